import { createHash } from 'node:crypto';
import type { NodeFailure } from '../../../core/driver/node-event-loop.ts';
import {
  type Configuration,
  configurationOf,
  type DiskId,
  type Disks,
  membersOf,
  type NodeId,
} from '../../../core/raft/types.ts';
import type { Identity } from '../../../core/storage/codec.ts';
import type { Admission } from '../peers/frame.ts';
import type { PeerIdentity } from '../peers/handshake.ts';
import type { NodeDisk } from '../disk/node-disk.ts';
import { describeEmptyDisk, describeReplacedDisk } from './disk-problems.ts';
import { listed } from '../../../core/base/text.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeLogger } from '../system/logger.ts';

export interface AdmissionPorts {
  readonly disk: Pick<NodeDisk, 'identity' | 'setIdentity'>;
  /** The voters of a new cluster according to the configuration. Empty for a node that joins one. */
  readonly members: readonly NodeId[];
  readonly logger: NodeLogger;
  readonly connectedPeers: () => readonly PeerIdentity[];
  /** All other nodes whose addresses are known. */
  readonly knownPeers: () => readonly NodeId[];
  /** Resolves when the peer is connected, or when an attempt to reach it has failed. */
  readonly contact: (peer: NodeId) => Promise<unknown>;
  readonly isStopped: () => boolean;
  /** Stops the node, because its disk has failed. */
  readonly stop: (failure: NodeFailure) => void;
  readonly admit: (peer: NodeId, admission: Admission) => void;
  /** The latest configuration in this node's log. */
  readonly configuration: () => Configuration;
  readonly isLeader: () => boolean;
  /** The node belongs to a cluster now. `created` is the first configuration, if the node was created with the cluster. */
  readonly onJoined: (created: Configuration | undefined) => void;
  /** A member that was added while it was not connected has connected. Only the leader can tell the others the name of its disk. */
  readonly onFirstDisk: (member: NodeId) => void;
}

/**
 * Decides to which cluster this node belongs, and which peers belong to it (docs/reference/peer-protocol.md). A cluster is created once: when all
 * its first members are connected and all their disks are empty. Later a disk without a cluster joins only if the configuration names it.
 */
export class ClusterAdmission {
  readonly #ports: AdmissionPorts;
  readonly #id: NodeId;
  /** Peers that had no cluster when they connected, and have joined this one since. */
  readonly #joined = new WeakSet<PeerIdentity>();
  /** Peers of this cluster whose disks this node has found replaced while it led. */
  readonly #replaced = new WeakSet<PeerIdentity>();
  /** Peers that this node has told of its joining. Undefined unless it has joined since it started. */
  #informed: WeakSet<PeerIdentity> | undefined;
  #isJoining = false;
  #hasContactedOtherNodes = false;
  /** The members that are connected with another disk than the configuration names, each with the reason as a sentence. */
  #strangers: ReadonlyMap<NodeId, string> = new Map();
  #waiting: string | undefined;
  #isLeftOut = false;

  constructor(ports: AdmissionPorts) {
    this.#ports = ports;
    this.#id = ports.disk.identity.node;
  }

  get identity(): Identity {
    return this.#ports.disk.identity;
  }

  /** Why this node takes part in no cluster yet, as a sentence. */
  get waiting(): string | undefined {
    return this.identity.clusterId === undefined ? this.#waiting : undefined;
  }

  /** Like {@link waiting}, but only if the cluster exists already. Then an operator has to add or replace this node. */
  get exclusion(): string | undefined {
    return this.#isLeftOut ? this.waiting : undefined;
  }

  /** Why a connected peer does not count, as a sentence. */
  problemOf(peer: NodeId): string | undefined {
    return this.#strangers.get(peer);
  }

  /** Returns true if this node exchanges messages with the peer. */
  isAdmitted(peer: PeerIdentity): boolean {
    const { clusterId } = this.identity;
    if (clusterId === undefined) return false;
    return peer.clusterId === undefined ? this.#joined.has(peer) : peer.clusterId === clusterId;
  }

  /** Before it creates a cluster, a node tries to reach the known nodes that are not among the first members. */
  async start(): Promise<void> {
    const { members, knownPeers, contact, isStopped } = this.#ports;
    const canCreate = this.identity.clusterId === undefined && members.includes(this.#id);
    const others = canCreate ? knownPeers().filter((id) => !members.includes(id)) : [];
    if (others.length > 0) {
      this.review();
      await Promise.all(others.map(contact));
    }
    this.#hasContactedOtherNodes = true;
    if (!isStopped()) this.review();
  }

  /** Call when a peer has connected or disconnected, when the configuration has changed, and when this node becomes the leader. */
  review(): void {
    if (this.#isJoining) return;
    const peers = this.#ports.connectedPeers();
    if (this.identity.clusterId === undefined) return this.#createIfComplete(peers);
    this.#announceJoining(peers);
    this.#admitKnown(peers.filter((peer) => !this.isAdmitted(peer)));
    this.#reportStrangers(peers);
    // A former member is admitted already. Its messages count only when the configuration names its disk again.
    const configuration = this.#ports.configuration();
    for (const peer of peers) {
      const isUnnamed = peer.disk !== undefined && configuration.disks?.[peer.id] === undefined;
      if (isUnnamed && this.isAdmitted(peer) && membersOf(configuration).includes(peer.id)) {
        this.#ports.onFirstDisk(peer.id);
      }
    }
  }

  /** `peer` takes this node into its cluster, or tells that it belongs to the same. */
  onAdmission(peer: PeerIdentity, { clusterId, created }: Admission): void {
    const own = this.identity.clusterId;
    if (own === undefined) {
      const isFounder = created?.disks[this.#id] === this.identity.disk;
      this.#joined.add(peer);
      return void this.#join(clusterId, isFounder ? created : undefined);
    }
    if (own === clusterId) this.#joined.add(peer);
  }

  #createIfComplete(peers: readonly PeerIdentity[]): void {
    const { members } = this.#ports;
    const { cluster, disk } = this.identity;
    const name = JSON.stringify(cluster);
    const member = peers.find(({ clusterId }) => clusterId !== undefined);
    if (member !== undefined) {
      const [add, replace] = ['add', 'replace'].map((verb) => `whitewater member ${verb} ${this.#id}`);
      // Only the cluster knows its members: it may have added this node later, or be a new one that whitewater recover has created.
      const command = members.includes(this.#id)
        ? `${replace}, or ${add} if the cluster was recovered or restored`
        : `${add}, or ${replace} if it was a member before`;
      // The admission can be on its way, for example from a first member that has created the cluster a moment earlier.
      return this.#wait(
        `${this.#id} has an empty disk and waits until cluster ${name} admits it. If it keeps waiting, run ${command}. If a majority has lost its disks, use whitewater recover.`,
        true,
      );
    }
    if (!members.includes(this.#id)) {
      return this.#wait(`${this.#id} waits until a member of cluster ${name} adds it.`);
    }
    const disks: Record<NodeId, DiskId> = { [this.#id]: disk ?? '' };
    for (const peer of peers) if (members.includes(peer.id)) disks[peer.id] = peer.disk ?? '';
    const missing = members.filter((id) => disks[id] === undefined);
    if (missing.length > 0) {
      return this.#wait(`${this.#id} waits for ${listed(missing)} before it creates cluster ${name}.`);
    }
    // The cluster may exist already: it can have grown beyond its first members, whose disks were then lost.
    if (this.#hasContactedOtherNodes) void this.#join(clusterIdOf(disks), { members, disks });
  }

  #wait(reason: string, isLeftOut = false): void {
    if (reason !== this.#waiting) this.#ports.logger[isLeftOut ? 'warn' : 'info']({}, reason);
    this.#waiting = reason;
    this.#isLeftOut = isLeftOut;
  }

  async #join(clusterId: string, created: Admission['created']): Promise<void> {
    // Frames still arrive while the connections of a stopped node close.
    if (this.#isJoining || this.#ports.isStopped()) return;
    this.#isJoining = true;
    const { disk, logger, onJoined, stop } = this.#ports;
    try {
      await disk.setIdentity({ ...disk.identity, clusterId, ...(created && { created }) });
    } catch (error) {
      const message = `${this.#id} stopped, because it could not store the identity of its cluster: ${errorMessage(error)}`;
      stop({ reason: 'failed', message });
      return;
    }
    this.#isJoining = false;
    this.#informed = new WeakSet();
    const verb = created === undefined ? 'joined' : 'created';
    logger.info({ clusterId }, `${this.#id} has ${verb} cluster ${JSON.stringify(disk.identity.cluster)}.`);
    onJoined(created && configurationOf(created.members, created.disks));
    this.review();
  }

  /**
   * The handshake of this node may have named no cluster. A member that has missed its addition would then ignore it, even as the leader.
   * A handshake can still be in progress when the node joins, so later connections get the frame too.
   */
  #announceJoining(peers: readonly PeerIdentity[]): void {
    const { clusterId } = this.identity;
    if (clusterId === undefined || this.#informed === undefined) return;
    for (const peer of peers) {
      if (peer.clusterId !== clusterId || this.#informed.has(peer)) continue;
      this.#informed.add(peer);
      this.#ports.admit(peer.id, { clusterId, created: undefined });
    }
  }

  /** Takes in the peers whose disks the configuration names. */
  #admitKnown(peers: readonly PeerIdentity[]): void {
    const { clusterId = '', created } = this.identity;
    const configuration = this.#ports.configuration();
    const { learners, disks } = configuration;
    for (const peer of peers) {
      const { id, disk } = peer;
      if (membersOf(configuration).includes(id) && disks?.[id] === disk) {
        this.#joined.add(peer);
        this.#ports.admit(id, { clusterId, created: created?.disks[id] === disk ? created : undefined });
      } else if (learners.includes(id) && disks?.[id] === undefined) this.#ports.onFirstDisk(id);
    }
  }

  #reportStrangers(peers: readonly PeerIdentity[]): void {
    const strangers = new Map<NodeId, string>();
    for (const peer of peers) {
      const problem = this.#findProblem(peer);
      if (problem === undefined) continue;
      if (problem !== this.#strangers.get(peer.id)) this.#ports.logger.error({ peer: peer.id }, problem);
      strangers.set(peer.id, problem);
    }
    this.#strangers = strangers;
  }

  /**
   * A disk that belongs to the cluster, but is not in the configuration, is either replaced or newer than this node's log. Only a
   * leader can rule out the latter. It keeps its finding when it steps down, because that is when the missing voter matters.
   */
  #findProblem(peer: PeerIdentity): string | undefined {
    const { id, disk } = peer;
    const { cluster } = this.identity;
    const configuration = this.#ports.configuration();
    const named = configuration.disks?.[id];
    if (!membersOf(configuration).includes(id) || named === disk) {
      this.#replaced.delete(peer);
      return undefined;
    }
    if (!this.isAdmitted(peer)) {
      const isFirstDisk = named === undefined && configuration.learners.includes(id);
      return isFirstDisk ? undefined : describeEmptyDisk(id, cluster);
    }
    if (named !== undefined && this.#ports.isLeader()) this.#replaced.add(peer);
    return this.#replaced.has(peer) ? describeReplacedDisk(id, cluster) : undefined;
  }
}

/** All first members compute the same identity. It is random, because the names of their disks are. */
function clusterIdOf(disks: Disks): string {
  const sorted = Object.entries(disks).sort(([one], [other]) => (one < other ? -1 : 1));
  return createHash('sha256').update(JSON.stringify(sorted)).digest('hex').slice(0, 32);
}
