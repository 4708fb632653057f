import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Action } from '../../../../../src/core/timeline/run/action.ts';
import { type Page, pass, Room, TAB } from './room.ts';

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
