import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Action } from '../../../../../src/core/run/action.ts';
import { type Page, pass, type Process, PROCESSES, Room, TAB } from './room.ts';

let room: Room;
const onSend = vi.fn<(page: Page, action: Action) => void>();
beforeEach(() => {
  vi.useFakeTimers();
  room = new Room(undefined, { onSend });
});
afterEach(async () => {
  for (const name of room.pages.keys()) room.close(name);
  await pass(100);
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

/** Long enough for a page to give up a silent node, or to reach one that is back. */
const NOTICE_MS = 6_000;
const heal: Action = { type: 'heal', links: undefined };
const isolate = (node: string): Action => ({ type: 'isolate', node });

async function open(name: string): Promise<Page> {
  const page = await room.open(name);
  if (page === undefined) throw new Error(`${name} has not opened.`);
  await pass(500);
  return page;
}

const act = (page: Page, action: Action) => Promise.all([page.act(action), pass(300)]);
const countShown = ({ nodes }: Page) => nodes.world?.cuts.size;
const listWaiting = ({ nodes }: Page) =>
  nodes.status().flatMap(({ id, awaitsHeal, keptHeals }) => (awaitsHeal ? [[id, keptHeals]] : []));

async function supervise(verb: Parameters<Room['supervise']>[0], node: string): Promise<void> {
  room.supervise(verb, node);
  await pass(1_500);
}

it('a page follows the heal of a node that is down, and does not cut it off again', async () => {
  const [a, b] = [await open('a'), await open('b')];
  await act(a, isolate('n3'));
  await supervise('kill', 'n3');
  await act(a, heal);
  expect([countShown(a), countShown(b)]).toEqual([0, 0]);
  await supervise('revive', 'n3');
  expect(room.listCuts()).toEqual([]);
});

it('every page learns the moved nodes of a gesture, although no action names them', async () => {
  const [a, b] = [await open('a'), await open('b')];
  await act(a, isolate('n1'));
  const split: Action = { type: 'split', groups: [['n1'], ['n2'], ['n3']] };
  await Promise.all([a.act({ ...split, moved: ['n2'] }, 'loop'), pass(300)]);
  for (const { events } of [a, b]) {
    const tags = events.flatMap(({ event }) =>
      event.type === 'action' && event.command?.id === 'loop' ? event.command : [],
    );
    const tag = { id: 'loop', action: split, moved: ['n2'] };
    expect(tags).toEqual([tag, tag]);
  }
  expect(onSend.mock.calls.filter(([, action]) => 'moved' in action)).toEqual([]);
});

it.each([
  ['soon', 0],
  ['after the command has stopped waiting', 2_000],
  ['after they have given it up', 2 * NOTICE_MS],
])('each cut has the tag of its command, if the pages reach a started node only %s', async (_, awayMs) => {
  const [a, b] = [await open('a'), await open('b')];
  await supervise('kill', 'n3');
  room.away.add('n3');
  await supervise('revive', 'n3');
  expect([a, b].map(({ nodes }) => nodes.world?.machines['n3']?.status)).toEqual(['up', 'up']);
  const done = a.act(isolate('n3'), 'late');
  await pass(100 + awayMs);
  room.away.delete('n3');
  await Promise.all([done, pass(2 * NOTICE_MS)]);
  expect(room.listCuts()).toHaveLength(4);
  for (const { events } of [a, b]) {
    const tags = events.flatMap(({ event }) =>
      event.type === 'action' && event.action.type === 'cut' ? [event.command?.id] : [],
    );
    expect(tags).toEqual(['late', 'late', 'late']);
  }
});

it('a page that slept through a heal does not cut the links of a tab again', async () => {
  const [phone, sleeper] = [await open('phone'), await open('a')];
  await act(phone, isolate(TAB));
  expect(countShown(sleeper)).toBe(6);
  room.away.add('a');
  await pass(2 * NOTICE_MS);
  await act(phone, heal);
  room.away.delete('a');
  await pass(NOTICE_MS);
  expect([room.listCuts(), countShown(sleeper)]).toEqual([[], 0]);
});

it('a page that slept through a heal starts its own node without cuts', async () => {
  const [phone, a] = [await open('phone'), await open('a')];
  await act(a, isolate(TAB));
  await act(a, { type: 'kill', node: TAB });
  phone.device.isFrozen = true;
  await pass(NOTICE_MS);
  await act(a, heal);
  room.close('a');
  phone.device.thaw();
  await pass(NOTICE_MS);
  await act(phone, { type: 'revive', node: TAB });
  expect([room.isTabRunning, room.listCuts(), countShown(phone)]).toEqual([true, [], 0]);
});

it('a heal does not wait for a tab that left before the cut, and is still sent when the tab returns', async () => {
  await open('phone');
  const a = await open('a');
  room.close('phone');
  await pass(500);
  await act(a, isolate('n3'));
  expect(countShown(a)).toBe(6);
  await act(a, heal);
  expect([countShown(a), listWaiting(a)]).toEqual([0, []]);
  onSend.mockClear();
  await open('phone');
  expect(onSend.mock.calls.map(([, action]) => action)).toEqual([{ type: 'heal', links: [{ from: TAB, to: 'n3' }] }]);
});

it('only the page that will send a waiting heal keeps it', async () => {
  const [a, b] = [await open('a'), await open('b')];
  await act(a, isolate('n3'));
  room.away.add('n3');
  await pass(3 * NOTICE_MS);
  await act(a, heal);
  expect([listWaiting(a), listWaiting(b)]).toEqual([[['n3', ['n1', 'n2']]], [['n3', []]]]);
});

it.each(['before', 'after'])(
  'a node that is killed %s a partition is on its side again, although the cutting page has closed',
  async (when) => {
    const [a, b] = [await open('a'), await open('b')];
    if (when === 'before') await supervise('kill', 'n3');
    await act(a, { type: 'split', groups: [['n3']] });
    await supervise('kill', 'n3');
    room.close('a');
    await supervise('revive', 'n3');
    expect(room.listCuts().filter((link) => link.startsWith('n3'))).toEqual(['n3>n1', 'n3>n2']);
    expect(countShown(b)).toBe(4);
  },
);

it('the node of a tab is on its side again after a kill, also if its page has slept', async () => {
  const phone = await open('phone');
  await act(phone, isolate(TAB));
  phone.device.isFrozen = true;
  await pass(NOTICE_MS);
  phone.device.thaw();
  await pass(NOTICE_MS);
  await act(phone, { type: 'kill', node: TAB });
  await act(phone, { type: 'revive', node: TAB });
  expect(room.listCuts()).toHaveLength(6);
});

it('the old reports of a tab that have waited in a paused node bring no cut back', async () => {
  await open('phone');
  const a = await open('a');
  for (const relay of ['n1', 'n2']) await supervise('pause', relay);
  await act(a, { type: 'cut', links: [{ from: TAB, to: 'n3' }] });
  room.close('phone');
  const phone = await open('phone');
  await pass(NOTICE_MS);
  await act(phone, heal);
  await act(a, { type: 'kill', node: TAB });
  for (const relay of ['n1', 'n2']) await supervise('resume', relay);
  await act(phone, { type: 'revive', node: TAB });
  await pass(1_000);
  expect([room.listCuts(), countShown(a)]).toEqual([[], 0]);
});

it('a cut and a heal reach the node of a page that is just starting it', async () => {
  const phone = await open('phone');
  await act(phone, { type: 'cut', links: [{ from: TAB, to: 'n1' }] });
  await act(phone, { type: 'kill', node: TAB });
  onSend.mockImplementationOnce(() => {
    void phone.act(heal);
    void phone.act({ type: 'cut', links: [{ from: TAB, to: 'n2' }] });
  });
  await act(phone, { type: 'revive', node: TAB });
  expect([room.listCuts(), [...(phone.nodes.world?.cuts ?? [])]]).toEqual([['n4>n2'], ['n4>n2']]);
});

it('a paused process gets its cuts when it resumes', async () => {
  const a = await open('a');
  for (const node of ['n1', 'n2']) await supervise('pause', node);
  await act(a, { type: 'cut', links: [{ from: 'n1', to: 'n2' }] });
  await supervise('resume', 'n1');
  expect(room.listCuts()).toEqual(['n1>n2']);
});

describe('a laptop that leaves the network with its page and its node', () => {
  async function openLaptops(): Promise<readonly [Page, Page]> {
    room.laptops.set('a', 'n1').set('b', 'n2');
    return [await open('a'), await open('b')];
  }

  async function whileAway(nodes: readonly string[], steps: () => Promise<unknown>): Promise<void> {
    for (const node of nodes) room.away.add(node);
    await pass(NOTICE_MS);
    await steps();
    for (const node of nodes) room.reconnect(node);
    await pass(NOTICE_MS);
  }

  it.each(['n3', 'n2', TAB])('brings no cut of %s back that was healed meanwhile', async (node) => {
    if (node === TAB) await open('phone');
    const [a, b] = await openLaptops();
    await act(a, isolate(node));
    await whileAway(['n2'], async () => {
      expect(PROCESSES.filter((id) => b.nodes.isConnected(id))).toEqual(['n2']);
      await act(a, heal);
    });
    expect([room.listCuts(), countShown(a), countShown(b)]).toEqual([[], 0, 0]);
  });

  it('brings no healed cut back to a node that answers before its machine', async () => {
    const [a] = await openLaptops();
    room.rejoinMs = Infinity;
    await act(a, isolate('n3'));
    await whileAway(['n2'], () => act(a, heal));
    expect(room.listCuts()).toEqual([]);
  });

  it('brings no healed cut back to a node that was down when it left, and is revived after its return', async () => {
    const [a, b] = await openLaptops();
    await act(a, isolate('n3'));
    await supervise('kill', 'n3');
    await whileAway(['n2'], () => act(a, heal));
    await supervise('revive', 'n3');
    expect([room.listCuts(), countShown(a), countShown(b)]).toEqual([[], 0, 0]);
  });

  it('restores a cut that has lasted through its absence', async () => {
    const [a] = await openLaptops();
    await act(a, isolate('n3'));
    await whileAway(['n2'], async () => room.close('a'));
    for (const node of ['n2', 'n3']) {
      await supervise('kill', node);
      await supervise('revive', node);
    }
    expect(room.listCuts()).toHaveLength(4);
  });

  it('gets the waiting heal from a page that has reached only its own laptop', async () => {
    const [a] = await openLaptops();
    await act(a, isolate('n2'));
    await whileAway(['n2', 'n3'], () => act(a, heal));
    expect(room.listCuts()).toEqual([]);
  });
});

describe('the timeline of a page', () => {
  /** Each link that has opened, with its reason. */
  const listOpened = ({ events }: Page): string[] =>
    events
      .flatMap(({ event }) => {
        if (event.type !== 'action' || event.action.type !== 'heal') return [];
        const tag = event.openReason !== undefined && event.command !== undefined ? ' with a tag' : '';
        return (event.action.links ?? []).map(({ from, to }) => `${from}>${to} ${event.openReason ?? 'heal'}${tag}`);
      })
      .sort();
  const cut = (from: string, to: string): Action => ({ type: 'cut', links: [{ from, to }] });

  async function sleep(page: Page, steps: () => Promise<unknown>): Promise<void> {
    room.away.add(page.name);
    await pass(NOTICE_MS);
    await steps();
    room.away.delete(page.name);
    await pass(NOTICE_MS);
  }

  it('has no heal if all nodes have ended, and have started without their cuts', async () => {
    const a = await open('a');
    await act(a, isolate('n3'));
    for (const node of ['n1', 'n2']) await supervise('kill', node);
    await supervise('kill', 'n3');
    for (const node of PROCESSES) room.supervise('revive', node);
    await pass(NOTICE_MS);
    // No node was left to report the end of n3.
    expect(listOpened(a)).toEqual(['n1>n3 restart', 'n2>n3 restart', 'n3>n1 unknown', 'n3>n2 unknown']);
  });

  it.each(['n3', TAB])('gives no reason if it has missed the heal of %s, which restarted earlier', async (node) => {
    const [phone, a] = [await open('phone'), await open('a')];
    await act(phone, cut(node, 'n1'));
    for (const type of ['kill', 'revive'] as const) {
      await (node === TAB ? act(phone, { type, node }) : supervise(type, node));
    }
    await pass(1_000);
    await sleep(a, () => act(phone, heal));
    expect([listOpened(phone), listOpened(a)]).toEqual([[`${node}>n1 heal`], [`${node}>n1 unknown`]]);
  });

  it('does not say that its own node has started without a cut before that node runs', async () => {
    const [phone, a] = [await open('phone'), await open('a')];
    await act(a, cut(TAB, 'n1'));
    await act(a, { type: 'kill', node: TAB });
    phone.device.isFrozen = true;
    await pass(NOTICE_MS);
    await act(a, heal);
    room.close('a');
    phone.device.thaw();
    await pass(NOTICE_MS);
    await act(phone, { type: 'revive', node: TAB });
    expect([room.isTabRunning, listOpened(phone)]).toEqual([true, [`${TAB}>n1 unknown`]]);
  });

  it.each(['is away', 'is down', 'ends while it is away'])(
    'has the heal of any page for a node that %s',
    async (how) => {
      const [a, b] = [await open('a'), await open('b')];
      await act(a, isolate('n3'));
      if (how === 'is down') await supervise('kill', 'n3');
      else room.away.add('n3');
      await pass(NOTICE_MS);
      await act(a, heal);
      if (how === 'ends while it is away') {
        await supervise('kill', 'n3');
        expect([countShown(a), countShown(b)]).toEqual([0, 0]);
      }
      room.away.delete('n3');
      await supervise('revive', 'n3');
      await pass(NOTICE_MS);
      const healed = ['n1>n3 heal', 'n2>n3 heal', 'n3>n1 heal', 'n3>n2 heal'];
      expect([listOpened(a), listOpened(b)]).toEqual([healed, healed]);
    },
  );

  it.each(['n3', TAB])('has a waiting heal of another page that has reached %s first', async (node) => {
    const [, a, b] = [await open('phone'), await open('a'), await open('b')];
    const absent = node === TAB ? 'phone' : node;
    await act(a, {
      type: 'cut',
      links: [
        { from: node, to: 'n1' },
        { from: 'n1', to: node },
      ],
    });
    room.away.add(absent);
    await pass(NOTICE_MS);
    await act(a, heal);
    await sleep(b, async () => {
      room.away.delete(absent);
      await pass(NOTICE_MS);
    });
    expect(listOpened(b)).toEqual([`n1>${node} heal`, `${node}>n1 heal`]);
  });
});

it('a page still sends its waiting heal after another page has healed too, and has closed', async () => {
  const [a, b] = [await open('a'), await open('b')];
  await act(a, isolate('n3'));
  room.away.add('n3');
  await pass(NOTICE_MS);
  await act(a, heal);
  await act(b, { type: 'cut', links: [{ from: 'n1', to: 'n2' }] });
  await act(b, heal);
  room.close('b');
  room.away.delete('n3');
  await pass(NOTICE_MS);
  expect(room.listCuts()).toEqual([]);
});

it('a page that was off the network brings no healed cut back if it first hears a node that was paused', async () => {
  const [a, b] = [await open('a'), await open('b')];
  await act(a, { type: 'cut', links: [{ from: 'n1', to: 'n2' }] });
  await supervise('pause', 'n3');
  room.away.add('b');
  await pass(NOTICE_MS + 1_400);
  await act(a, heal);
  room.away.delete('b');
  await supervise('resume', 'n3');
  await pass(NOTICE_MS);
  expect([room.listCuts(), countShown(b)]).toEqual([[], 0]);
});

it('a late part of a command does not undo a newer heal', async () => {
  const [a] = [await open('a'), await open('b')];
  await supervise('kill', 'n3');
  room.away.add('n1');
  void a.act(isolate('n3'));
  await pass(300);
  const links = [
    { from: 'n2', to: 'n3' },
    { from: 'n3', to: 'n2' },
  ];
  await act(a, { type: 'heal', links });
  room.away.delete('n1');
  await pass(1_000);
  room.close('a');
  await supervise('revive', 'n3');
  expect(room.listCuts()).toEqual(['n1>n3', 'n3>n1']);
});

it('a cut whose heal was lost does not come back when its node restarts', async () => {
  const [a] = [await open('a'), await open('b')];
  await act(a, isolate('n3'));
  room.away.add('n3');
  await pass(NOTICE_MS);
  await act(a, heal);
  room.close('a');
  room.away.delete('n3');
  await pass(NOTICE_MS);
  expect(room.listCuts()).toEqual(['n3>n1', 'n3>n2']);
  await supervise('kill', 'n3');
  await supervise('revive', 'n3');
  expect(room.listCuts()).toEqual([]);
});

it('a node that is down gets a cut from before the watch if a person asks for it again', async () => {
  const a = await open('a');
  await act(a, { type: 'cut', links: [{ from: 'n3', to: 'n1' }] });
  await supervise('kill', 'n3');
  room.away.add('a');
  await pass(NOTICE_MS);
  room.away.delete('a');
  await pass(NOTICE_MS);
  await act(a, isolate('n3'));
  await supervise('revive', 'n3');
  expect(room.listCuts()).toHaveLength(4);
});

it('a new node does not get the cuts of a former member with its name', async () => {
  await open('phone');
  const a = await open('a');
  await act(a, { type: 'cut', links: [{ from: TAB, to: 'n1' }] });
  room.close('phone');
  await pass(500);
  a.nodes.setDeparted([TAB]);
  a.nodes.setDeparted([]);
  await open('phone');
  expect([room.isTabRunning, room.listCuts()]).toEqual([true, []]);
});

it('a cut that a process has refused is not made when it restarts', async () => {
  const a = await open('a');
  vi.spyOn((room.processes.get('n1') as Process).faults, 'apply').mockImplementationOnce(() => {
    throw new Error('Refused.');
  });
  await expect(act(a, { type: 'cut', links: [{ from: 'n1', to: 'n2' }] })).rejects.toThrow('Refused.');
  await supervise('kill', 'n1');
  await supervise('revive', 'n1');
  expect(room.listCuts()).toEqual([]);
});
