import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type Guest,
  MAX_GUESTS,
  MAX_HOSTED_NODES,
  mergeRosters,
  type Place,
  type Roster,
} from '../../../src/adapter/protocol/hosted/roster.ts';
import { JoinHandler } from '../../../src/adapter/hosted/join-handler.ts';
import type { Machine } from '../../../src/adapter/hosted/machine.ts';
import { MembersClient } from '../../../src/adapter/hosted/members-client.ts';
import { Seating } from '../../../src/adapter/hosted/seating.ts';
import { createMachineKey, isSigned, signPart } from '../../../src/adapter/hosted/signatures.ts';
import { HttpClient, type HttpResponse, NoResponseError } from '../../../src/adapter/server/net/http-client.ts';
import { deriveTabKey } from '../../../src/adapter/server/node/tab-key.ts';
import { localAddresses } from '../../support/localhost.ts';
import { createSavedHost } from './saved-host.ts';

const RELEASE = '1.0.0';
const CLOSED = 'The host has stopped further joins.';
const { signal } = new AbortController();
const key = createMachineKey();
const laptop: Guest = { id: 'n2', name: 'laptop', publicKey: key.publicKey, state: 'member' };
const tab: Guest = { id: 'n3', name: 'phone', state: 'member' };
const keyOf = (id: string): string => deriveTabKey('peers', id);
const nodeOf = (id: string): Place['nodes'][number] => ({ id, address: '127.0.0.1:4102' });
const placeOf = (part: Partial<Place> = {}, signer = key): Place =>
  signPart({ id: 'n2', name: 'laptop', address: '127.0.0.1:4101', nodes: [nodeOf('n2')], version: 1, ...part }, signer);

interface Host {
  readonly joins: JoinHandler;
  readonly machine: { readonly roster: Roster };
  readonly roles: Map<string, string>;
}

/** A host whose cluster has only n1, and adds each node at once. It sends nothing: `status` and `hasParent` are what it finds of a guest. */
function startHost(guests: readonly Guest[], { status = 200, hasParent = true } = {}): Host {
  const roles = new Map([['n1', 'voter']]);
  vi.spyOn(HttpClient.prototype, 'send').mockResolvedValue({ status } as HttpResponse);
  vi.spyOn(MembersClient.prototype, 'read').mockImplementation(async () => ({
    hasLeader: true,
    roles: new Map(roles),
  }));
  vi.spyOn(MembersClient.prototype, 'add').mockImplementation(async (id, role) => void roles.set(id, role));
  const saved = createSavedHost(guests);
  const machine = {
    saved,
    get roster(): Roster {
      return saved.roster;
    },
    merge(other: Roster): void {
      saved.roster = mergeRosters(saved.roster, other, isSigned);
    },
    members: {
      subscribe: () => undefined,
      async refresh(): Promise<void> {
        saved.roster = { ...saved.roster, members: { index: 1, voters: [...roles.keys()], learners: [] } };
      },
    },
    save: () => Promise.resolve(),
    mesh: { connections: [], find: () => (hasParent ? {} : undefined) },
  };
  const seating = new Seating(machine as unknown as Machine, { onNote: () => undefined, onChange: () => undefined });
  const joins = new JoinHandler(machine as unknown as Machine, seating, '127.0.0.1', RELEASE);
  onTestFinished(() => {
    joins.stop();
    vi.restoreAllMocks();
  });
  return { joins, machine, roles };
}

describe('The host refuses a tab', () => {
  it.each([
    ['without a key', 'n3', ''],
    ['with the key of another node', 'n3', keyOf('n4')],
    ['with a key that is derived from the invitation', 'n3', deriveTabKey('invitation', 'n3')],
    ['that it has not admitted', 'n4', keyOf('n4')],
    ['with the id of a machine', 'n2', keyOf('n2')],
  ])('%s', async (_title, id, tabKey) => {
    const { joins, machine, roles } = startHost([laptop, tab]);
    const { roster } = machine;
    await expect(joins.enrolTab(id, tabKey, signal)).rejects.toThrow(`The host does not know this tab as ${id}.`);
    expect(machine.roster).toBe(roster);
    expect(roles.size).toBe(1);
  });
});

describe('The host refuses a machine', () => {
  it.each([
    ['that it has not admitted', placeOf({ id: 'n4', nodes: [nodeOf('n4')] })],
    ['with the id of a tab', placeOf({ id: 'n3', nodes: [nodeOf('n3')] })],
    ['with another key', placeOf({}, createMachineKey())],
    ['without a node', placeOf({ nodes: [] })],
    ['with the node of another machine', placeOf({ nodes: [nodeOf('n1')] })],
    ['with a second node', placeOf({ nodes: [nodeOf('n2'), nodeOf('n1')] })],
  ])('%s', async (_title, place) => {
    const { joins, machine, roles } = startHost([laptop, tab]);
    const { roster } = machine;
    await expect(joins.enrol(place, RELEASE, signal)).rejects.toThrow(`does not know this machine as ${place.id}.`);
    expect(machine.roster).toBe(roster);
    expect(roles.size).toBe(1);
  });

  it('of another release, also when it returns', async () => {
    const { joins } = startHost([laptop]);
    await expect(joins.admitMachine('lab', key.publicKey, '2.0.0', signal)).rejects.toThrow('another version');
    await expect(joins.enrol(placeOf(), '2.0.0', signal)).rejects.toThrow('another version');
  });

  it.each([
    ['whose node is not healthy', { status: 503 }, placeOf()],
    ['whose parent does not answer', { hasParent: false }, placeOf()],
    ['at an address that it may not dial', {}, placeOf({ nodes: [{ id: 'n2', address: 'localhost:4102' }] })],
  ])('%s', async (_title, found, place) => {
    const { joins, roles } = startHost([laptop], found);
    // Each wait is over at the first look at the clock.
    let nowMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 5_000));
    await expect(joins.enrol(place, RELEASE, signal)).rejects.toThrow('The host cannot reach this machine');
    expect(roles.size).toBe(1);
  });
});

it.each([
  ['/health', false, 'answers too slowly'],
  ['/machine', false, 'answers too slowly'],
  ['/health', true, 'a firewall blocks'],
  ['/machine', true, 'a firewall blocks'],
])('A machine that is silent at %s (no connection: %s) is told: %s', async (silentPath, wasNeverSent, words) => {
  const { joins } = startHost([laptop], { hasParent: false });
  vi.spyOn(HttpClient.prototype, 'send').mockImplementation(async ({ path }) => {
    if (path === silentPath) throw new NoResponseError('timeout', wasNeverSent);
    return { status: 200 } as HttpResponse;
  });
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 5_000));
  await expect(joins.enrol(placeOf(), RELEASE, signal)).rejects.toThrow(words);
});

it.runIf(localAddresses.includes('::1'))(
  'A busy machine at a remote address is not said to have a firewall',
  async () => {
    const { joins } = startHost([laptop], { hasParent: false });
    vi.spyOn(HttpClient.prototype, 'send').mockRestore();
    // Its node answers, and its parent stays silent until the time is up.
    const guest = createServer(({ url }, response) => (url === '/health' ? response.end() : vi.runOnlyPendingTimers()));
    await once(guest.listen(0, '127.0.0.1'), 'listening');
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => {
      vi.useRealTimers();
      guest.close().closeAllConnections();
    });
    let nowMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 5_000));
    // A client takes it for the address of another machine, but its traffic stays on this one.
    const address = `[::ffff:7f00:1]:${(guest.address() as AddressInfo).port}`;
    const place = placeOf({ address, nodes: [{ id: 'n2', address }] });
    await expect(joins.enrol(place, RELEASE, signal)).rejects.toThrow('answers too slowly');
  },
);

describe('A host that has stopped further joins', () => {
  it.each(['member', 'left'] as const)(
    'refuses a device that is not in the cluster, and listed as %s',
    async (state) => {
      const { joins } = startHost([laptop, tab].map((guest) => ({ ...guest, state })));
      await joins.setClosed(true);
      await expect(joins.enrol(placeOf(), RELEASE, signal)).rejects.toThrow(CLOSED);
      await expect(joins.enrolTab('n3', keyOf('n3'), signal)).rejects.toThrow(CLOSED);
    },
  );

  it('refuses a machine whose join has failed, also if no node tells the members', async () => {
    const { joins } = startHost([{ ...laptop, state: 'left' }]);
    vi.spyOn(MembersClient.prototype, 'read').mockResolvedValue(undefined);
    await joins.setClosed(true);
    await expect(joins.enrol(placeOf(), RELEASE, signal)).rejects.toThrow(CLOSED);
  });

  it('refuses new devices, completes the joins that have begun, and lets a machine return', async () => {
    const { joins, roles } = startHost([]);
    await joins.admitMachine('laptop', key.publicKey, RELEASE, signal);
    expect(await joins.admitTab('phone', signal)).toEqual({ node: 'n3', key: keyOf('n3') });
    await joins.setClosed(true);
    await expect(joins.admitTab('late', signal)).rejects.toThrow(CLOSED);
    await Promise.all([joins.enrol(placeOf(), RELEASE, signal), joins.enrolTab('n3', keyOf('n3'), signal)]);
    await joins.enrol(placeOf({ version: 2 }), RELEASE, signal);
    expect(Object.fromEntries(roles)).toEqual({ n1: 'voter', n2: 'voter', n3: 'learner' });
  });
});

describe('The host gives up a join', () => {
  it('after 60 s in which the node has not caught up', async () => {
    const { joins, roles } = startHost([{ ...laptop, state: 'joining' }]);
    roles.set('n2', 'joining');
    let nowMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 5_000));
    await expect(joins.enrol(placeOf(), RELEASE, signal)).rejects.toThrow('within 60 s');
  });

  it('of a tab that stays idle, also without a leader', async () => {
    const { joins, machine, roles } = startHost([]);
    vi.spyOn(MembersClient.prototype, 'read').mockResolvedValue({ hasLeader: false, roles });
    await joins.admitTab('idle', signal);
    const laterMs = performance.now() + 60_000;
    vi.spyOn(performance, 'now').mockReturnValue(laterMs);
    await vi.waitFor(() => expect(machine.roster.list.guests[1]?.state).toBe('left'), 10_000);
  });
});

describe('A host that is nearly full', () => {
  it('gives its last place to one of two devices that ask at once', async () => {
    const { joins, roles } = startHost([]);
    while (roles.size < MAX_HOSTED_NODES - 1) roles.set(`n${100 + roles.size}`, 'voter');
    const [first, second] = [joins.admitTab('one', signal), joins.admitTab('other', signal)];
    await expect(second).rejects.toThrow('The cluster is full');
    expect(await first).toMatchObject({ node: 'n2' });
  });

  it('counts a guest that becomes a member while the members are read', async () => {
    const { joins, roles } = startHost([]);
    while (roles.size < MAX_HOSTED_NODES - 1) roles.set(`n${100 + roles.size}`, 'voter');
    await joins.admitTab('one', signal);
    vi.spyOn(MembersClient.prototype, 'read').mockImplementationOnce(async () => {
      const earlier = new Map(roles);
      await joins.enrolTab('n2', keyOf('n2'), signal);
      return { hasLeader: true, roles: earlier };
    });
    await expect(joins.admitTab('other', signal)).rejects.toThrow('The cluster is full');
  });

  it('admits no more devices than a roster can list', async () => {
    const gone = Array.from({ length: MAX_GUESTS - 2 }, (_, at): Guest => ({
      ...tab,
      id: `n${at + 2}`,
      state: 'left',
    }));
    const { joins } = startHost(gone);
    expect(await joins.admitTab('last', signal)).toMatchObject({ node: `n${MAX_GUESTS}` });
    await expect(joins.admitTab('late', signal)).rejects.toThrow('the host has to start over');
  });
});
