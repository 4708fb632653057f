import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { configurationOf } from '../../../../src/core/raft/types.ts';
import { type AdmissionPorts, ClusterAdmission } from '../../../../src/adapter/server/node/cluster-admission.ts';
import type { PeerIdentity } from '../../../../src/adapter/server/peers/handshake.ts';
import { silentLogger } from '../../../../src/adapter/server/system/logger.ts';
import type { Identity } from '../../../../src/core/storage/codec.ts';
import { identityOf } from '../peers/peer-identity.ts';

const created = { members: ['n1', 'n2'], disks: { n1: 'disk of n1', n2: 'disk of n2' } };
const empty: Identity = { cluster: 'test', node: 'n1', disk: 'disk of n1' };
const founder: Identity = { ...empty, clusterId: 'ours', created };
/** The disks of the learner n4 and the voter n5 have no names yet. n6 was removed. */
const configuration = {
  ...configurationOf(['n1', 'n2', 'n5'], { ...created.disks, n3: 'disk of n3', n6: 'disk of n6' }),
  learners: ['n3', 'n4'],
};

function createNode(
  identity: Identity,
  peers: readonly PeerIdentity[],
  part: Partial<AdmissionPorts> = {},
): AdmissionPorts & { readonly admission: ClusterAdmission } {
  const disk = {
    identity,
    async setIdentity(next: Identity): Promise<void> {
      disk.identity = await Promise.resolve(next);
    },
  };
  const ports: AdmissionPorts = {
    disk,
    members: created.members,
    logger: silentLogger,
    connectedPeers: () => peers,
    knownPeers: () => ['n2', 'n3'],
    contact: () => Promise.resolve(),
    isStopped: () => false,
    configuration: () => configuration,
    isLeader: () => false,
    stop: vi.fn(),
    admit: vi.fn(),
    onJoined: vi.fn(),
    onFirstDisk: vi.fn(),
    ...part,
  };
  return { ...ports, admission: new ClusterAdmission(ports) };
}

describe('A member of a cluster', () => {
  it.each([
    ['a voter with another disk', identityOf('n2', { disk: 'new' }), true],
    ['a learner with another disk', identityOf('n3', { disk: 'new' }), true],
    ['an empty voter whose disk has no name', identityOf('n5'), true],
    ['a removed node', identityOf('n6'), false],
    ['a node of another cluster', identityOf('n7', { clusterId: 'theirs' }), false],
  ])('does not admit %s', (_title, peer, hasProblem) => {
    const { admission, admit, onFirstDisk } = createNode(founder, [peer]);
    admission.review();
    expect(admission.isAdmitted(peer)).toBe(false);
    expect(admit).not.toHaveBeenCalled();
    expect(onFirstDisk).not.toHaveBeenCalled();
    expect(admission.problemOf(peer.id) !== undefined).toBe(hasProblem);
  });

  it('names a replaced disk only once it leads, and until the configuration names that disk', () => {
    const state = { isLeader: false, configuration };
    const { admission } = createNode(founder, [identityOf('n2', { clusterId: 'ours', disk: 'old' })], {
      isLeader: () => state.isLeader,
      configuration: () => state.configuration,
    });
    const isNamedWith = (change: Partial<typeof state>): boolean => {
      Object.assign(state, change);
      admission.review();
      return admission.problemOf('n2')?.includes('a disk that was replaced') === true;
    };
    const readmitted = { ...configuration, disks: { n2: 'old' } };
    const changes = [{}, { isLeader: true }, { isLeader: false }, { configuration: readmitted }];
    expect(changes.map(isNamedWith)).toEqual([false, true, true, false]);
  });

  it('admits the disks that the configuration names, and gives the first configuration only to a first member', () => {
    const { admission, admit } = createNode(founder, [identityOf('n2'), identityOf('n3'), identityOf('n4')]);
    admission.review();
    expect(vi.mocked(admit).mock.calls).toEqual([
      ['n2', { clusterId: 'ours', created }],
      ['n3', { clusterId: 'ours', created: undefined }],
    ]);
  });

  it('has a disk named only for a member that has none in the configuration', () => {
    const admitted = ['n2', 'n5', 'n7'].map((id) => identityOf(id, { clusterId: 'ours', disk: 'new' }));
    const { admission, onFirstDisk } = createNode(founder, [identityOf('n4'), ...admitted]);
    admission.review();
    expect(vi.mocked(onFirstDisk).mock.calls).toEqual([['n4'], ['n5']]);
  });

  it.each([
    ['ours', true],
    ['theirs', false],
  ])('keeps its cluster, and admits a peer that has joined %s: %s', async (clusterId, isAdmitted) => {
    const peer = identityOf('n7');
    const { admission } = createNode(founder, [peer]);
    admission.onAdmission(peer, { clusterId, created: undefined });
    await nextTurn();
    expect(admission.isAdmitted(peer)).toBe(isAdmitted);
    expect(admission.identity).toEqual(founder);
  });
});

describe('A node with an empty disk', () => {
  it.each([
    ['while a first member is missing', [identityOf('n3')], {}],
    ['if a peer has one', [identityOf('n2'), identityOf('n3', { clusterId: 'ours' })], {}],
    ['if it is no first member', [identityOf('n2')], { members: [] }],
    ['before it has tried the other nodes', [identityOf('n2')], { contact: () => new Promise(() => undefined) }],
    ['after it has stopped', [identityOf('n2')], { isStopped: () => true }],
  ])('creates no cluster %s', async (_title, peers, part) => {
    const { admission } = createNode(empty, peers, part);
    void admission.start();
    await nextTurn();
    expect(admission.identity).toEqual(empty);
  });

  it('advises a command only if it keeps waiting, because a faster first member can still admit it', async () => {
    const faster = identityOf('n2', { clusterId: 'ours' });
    const { admission } = createNode(empty, [faster]);
    await admission.start();
    expect(admission.waiting).toContain('If it keeps waiting, run whitewater member replace n1');
    admission.onAdmission(faster, { clusterId: 'ours', created });
    await nextTurn();
    expect(admission.waiting).toBeUndefined();
  });

  it('creates a cluster from the disks of the first members alone', async () => {
    const { admission } = createNode(empty, [identityOf('n2'), identityOf('n3')]);
    await admission.start();
    await nextTurn();
    expect(admission.identity.created).toEqual(created);
  });

  it('computes the same cluster id as the other first member', async () => {
    const nodes = [
      createNode(empty, [identityOf('n2')]),
      createNode({ ...empty, node: 'n2', disk: 'disk of n2' }, [identityOf('n1')]),
    ];
    for (const { admission } of nodes) await admission.start();
    await nextTurn();
    for (const { onJoined } of nodes) {
      expect(onJoined).toHaveBeenCalledWith(configurationOf(created.members, created.disks));
    }
    expect(new Set(nodes.map(({ admission }) => admission.identity.clusterId)).size).toBe(1);
  });

  it('announces its joining only within the cluster, because the same frame would admit a stranger', async () => {
    const member = identityOf('n2', { clusterId: 'ours' });
    const { admission, admit } = createNode(empty, [member, identityOf('n7')]);
    admission.onAdmission(member, { clusterId: 'ours', created: undefined });
    await nextTurn();
    admission.review();
    expect(admit).toHaveBeenCalledExactlyOnceWith('n2', { clusterId: 'ours', created: undefined });
  });

  it('takes no first configuration that names its earlier disk', async () => {
    const { admission } = createNode({ ...empty, disk: 'new' }, []);
    admission.onAdmission(identityOf('n2'), { clusterId: 'ours', created });
    await nextTurn();
    expect(admission.identity).toEqual({ ...empty, disk: 'new', clusterId: 'ours' });
  });

  it('joins only the first of two clusters, and admits nobody before it has stored that', async () => {
    const [first, second] = [identityOf('n2'), identityOf('n7', { clusterId: 'theirs' })];
    const { admission } = createNode(empty, [first, second]);
    admission.onAdmission(first, { clusterId: 'ours', created });
    admission.onAdmission(second, { clusterId: 'theirs', created: undefined });
    expect(admission.isAdmitted(first)).toBe(false);
    await nextTurn();
    expect(admission.identity).toEqual(founder);
    expect([first, second].map((peer) => admission.isAdmitted(peer))).toEqual([true, false]);
  });
});
