import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type MachineState, proveSecret } from '../../../src/adapter/protocol/hosted/machine-protocol.ts';
import { mergeRosters, type Place, type Roster } from '../../../src/adapter/protocol/hosted/roster.ts';
import { HostedLink } from '../../../src/play/control/remote/hosted-link.ts';
import { RemoteCluster } from '../../../src/play/control/remote/remote-cluster.ts';
import { readMachine } from '../../../src/adapter/hosted/machine-folder.ts';
import { createMachineKey, isSigned, signPart } from '../../../src/adapter/hosted/signatures.ts';
import { FakeSocket } from '../../support/fake-socket.ts';
import { createSavedHost } from './saved-host.ts';

const [HOST, GUEST] = ['10.0.0.1:4101', '10.0.0.2:4101'];
const key = createMachineKey();
const saved = createSavedHost([{ id: 'n2', name: 'lab', publicKey: key.publicKey, state: 'member' }]);
const { secret } = saved;
const placeAt = (id: string, address: string) => ({ id, name: 'lab', address, nodes: [{ id, address }], version: 1 });
const hostPlace = signPart(placeAt('n1', HOST), saved.key);
const roster: Roster = { ...saved.roster, places: [hostPlace, signPart(placeAt('n2', GUEST), key)] };
const lastSlowMotion = { isOn: true, version: Number.MAX_SAFE_INTEGER };

function withGuestPlace(change: Partial<Place>): Roster {
  return { ...roster, places: [hostPlace, signPart({ ...placeAt('n2', GUEST), ...change, version: 2 }, key)] };
}

describe('A parent', () => {
  it.each<Partial<Place>>([
    ...['10.0.0.2:99999', '10.0.0.2:0', '10.0.0.256:1', '0.0.0.0:1', '[:::]:1'].map((address) => ({ address })),
    { nodes: [{ id: 'n2', address: '10.0.0.2:99999' }] },
    { nodes: [{ id: 'n1', address: GUEST }] },
    { nodes: [HOST, GUEST].map((address) => ({ id: 'n2', address })) },
  ])('does not store the place %j', (change) => {
    expect(mergeRosters(roster, withGuestPlace(change), isSigned)).toBe(roster);
  });

  it('takes no version of slow motion that none could follow', () => {
    expect(mergeRosters(roster, { ...roster, slowMotion: lastSlowMotion }, isSigned)).toBe(roster);
  });

  it('opens a folder that has such parts, without them', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-guests-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const stored = { ...withGuestPlace({ address: '10.0.0.2:99999' }), slowMotion: lastSlowMotion };
    await writeFile(join(folder, 'machine.json'), JSON.stringify({ ...saved, roster: stored }));
    expect(await readMachine(folder)).toEqual({
      ...saved,
      roster: { ...roster, places: [hostPlace], slowMotion: { isOn: true, version: 0 } },
    });
  });
});

/** The host's page, on sockets without a network. */
async function openHostPage(servedAt = HOST) {
  const sockets = new Map<string, FakeSocket>();
  const socketOf = (address: string): FakeSocket => sockets.get(`ws://${address}/machine`) ?? expect.unreachable();
  const openSocket = (url: string): FakeSocket => {
    const socket = new FakeSocket();
    sockets.set(url, socket);
    return socket;
  };
  const tell = (address: string, change: Partial<MachineState>): void => {
    const state = { cluster: 'test', machine: address === GUEST ? 'n2' : 'n1', roster, processes: [], pages: 1 };
    socketOf(address).receive({ type: 'state', state: { ...state, ...change } });
  };
  const greet = (address: string): void => {
    const socket = socketOf(address);
    socket.emit('open');
    socket.receive({ type: 'challenge', nonce: 'bb' });
    const proof = proveSecret(secret, 'node', { pageNonce: String(socket.sent[0]?.['nonce']), nodeNonce: 'bb' });
    socket.receive({ type: 'welcome', proof, isHost: address !== GUEST });
    tell(address, {});
  };
  const connected = HostedLink.connect({ address: servedAt, secret, hostSecret: 'host' }, openSocket);
  greet(servedAt);
  greet(GUEST);
  const link = await connected;
  onTestFinished(() => link.close());
  return { link, sockets, socketOf, openSocket, tell, greet };
}

describe('The host’s local page', () => {
  const LOCAL = '127.0.0.1:4301';

  it('stays connected through loopback while the host moves, and shows its new invitation', async () => {
    const { link, tell, sockets } = await openHostPage(LOCAL);
    for (const [at, moved] of ['10.0.0.3:4101', '10.0.0.4:4101'].entries()) {
      const place = signPart({ ...placeAt('n1', moved), version: 2 + at }, saved.key);
      tell(LOCAL, { roster: { ...roster, places: [place] } });
      expect(link.status).toMatchObject({ isHost: true, invitation: `http://${moved}/#join=${secret}` });
      expect(link.dialledNodes.map(({ address }) => address).sort()).toEqual([GUEST, moved]);
    }
    expect([...sockets.keys()]).toEqual([`ws://${LOCAL}/machine`, `ws://${GUEST}/machine`]);
  });

  it('dials no guest at a loopback address', async () => {
    const { link, tell, sockets } = await openHostPage(LOCAL);
    tell(GUEST, { roster: withGuestPlace(placeAt('n2', '127.0.0.1:9')) });
    expect([...sockets.keys()]).not.toContain('ws://127.0.0.1:9/machine');
    expect(link.dialledNodes.map(({ id }) => id)).toEqual(['n1']);
  });

  it('notices that the host runs a new cluster', async () => {
    const { link, socketOf } = await openHostPage(LOCAL);
    socketOf(LOCAL).receive({ type: 'rejected', cause: 'secret' });
    expect(link.status.hasEnded).toBe(true);
  });
});

describe('The host’s page', () => {
  it('proves the secret of the host to no guest, who could pass the proof on', async () => {
    const { socketOf } = await openHostPage();
    expect(socketOf(HOST).sent[1]).toHaveProperty('hostProof');
    expect(Object.keys(socketOf(GUEST).sent[1] ?? {})).toEqual(['type', 'proof']);
  });

  const guests = roster.list.guests.map((guest) => ({ ...guest, state: 'left' as const }));
  it.each<[string, Partial<MachineState>]>([
    ['the host has left', { roster: { ...roster, list: signPart({ guests, isClosed: false, version: 9 }, key) } }],
    ['the host has moved', { roster: withGuestPlace({ id: 'n1' }) }],
    ['the cluster has another name', { cluster: 'other' }],
    ['the node of the host is down', { processes: [{ node: 'n1', status: 'down' }] }],
  ])('does not believe a guest that %s', async (_claim, change) => {
    const { link, tell } = await openHostPage();
    tell(GUEST, change);
    expect(link.status).toMatchObject({ isHost: true, invitation: `http://${HOST}/#join=${secret}` });
    expect(link.introduction.cluster).toBe('test');
    expect(link.states.flatMap(({ processes }) => processes)).toEqual([]);
  });

  it('takes the members from the host while it reaches the host', async () => {
    const { link, tell } = await openHostPage();
    tell(HOST, { roster: { ...roster, members: { index: 5, voters: ['n1', 'n2'], learners: [] } } });
    tell(GUEST, { roster: { ...roster, members: { index: Number.MAX_SAFE_INTEGER, voters: [], learners: [] } } });
    expect(Object.keys(link.status.devices)).toEqual(['n1', 'n2']);
    expect(link.status.isHost).toBe(true);
  });

  it('follows the host to an address that it has signed, and not to a guest with its id', async () => {
    const { link, tell, greet, socketOf } = await openHostPage();
    const moved = '10.0.0.3:4101';
    socketOf(HOST).close();
    tell(GUEST, { roster: { ...roster, places: [signPart({ ...placeAt('n1', moved), version: 2 }, saved.key)] } });
    tell(GUEST, { machine: 'n1' });
    greet(moved);
    link.startOver().catch(() => undefined);
    expect(socketOf(moved).sent[1]).toHaveProperty('hostProof');
    await expect.poll(() => socketOf(moved).sent.at(-1)).toMatchObject({ request: { type: 'start-over' } });
  });

  it.each([
    ['10.0.0.9:4101', 2],
    ['127.0.0.1:4101', 0],
    ['203.0.113.1:4101', 0],
    ['10.0.0.2:99999', 0],
  ])('dials a guest and its node at %s %i times', async (address, count) => {
    const { link, tell, sockets, openSocket } = await openHostPage();
    let nowUs = 0;
    const page = { frames: () => () => undefined, nowUs: () => (nowUs += 100_000), clientName: 'page' };
    const cluster = await RemoteCluster.attach({ ...page, address: `ws://${HOST}`, token: secret, link, openSocket });
    tell(GUEST, { roster: withGuestPlace(placeAt('n2', address)) });
    await cluster.dispose();
    expect([...sockets.keys()].filter((url) => url.includes(address))).toHaveLength(count);
  });
});
