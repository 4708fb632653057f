import { setTimeout as delay } from 'node:timers/promises';
import type { NodeEventLoop } from '../../../core/driver/node-event-loop.ts';
import type { MembershipChange, MembershipRefusal } from '../../../core/raft/membership-change.ts';
import { describeNodes, nodesIn } from '../../../core/raft/named-nodes.ts';
import type { RaftNode } from '../../../core/raft/raft-node.ts';
import { MAX_MEMBERS, membersOf, type NodeId } from '../../../core/raft/types.ts';
import type { TabResult } from '../../protocol/tab-requests.ts';
import { refusalSentence } from '../../../core/timeline/describe/describe-membership.ts';
import type { Transport } from '../peers/transport.ts';
import type { CommandResult, TransferResult } from './command-results.ts';
import { MAX_NEW_MEMBER_WAIT_MS } from '../config/limits.ts';
/** How often a membership change checks whether its new nodes are connected, milliseconds. */
const CONNECT_POLL_MS = 5;

/** Checks membership changes and leadership transfers against the node's connections, and passes them to its core. */
export class MembershipCommands {
  /** The nodes that may become members. Undefined: all. */
  admitted: readonly NodeId[] | undefined;
  readonly #id: NodeId;
  readonly #transport: Transport;
  readonly #eventLoop: () => NodeEventLoop;
  /** Members that were added while they were not connected, and have connected since. The configuration does not name their disks yet. */
  readonly #unnamedMembers = new Set<NodeId>();

  constructor(id: NodeId, transport: Transport, eventLoop: () => NodeEventLoop) {
    this.#id = id;
    this.#transport = transport;
    this.#eventLoop = eventLoop;
  }

  get #core(): RaftNode {
    return this.#eventLoop().driver.core;
  }

  async changeMembership(change: MembershipChange): Promise<CommandResult<MembershipRefusal>> {
    const described = await this.#describe(change, this.#core.role === 'leader');
    if (typeof described === 'string') return { type: 'refused', reason: described, leader: this.#core.leader };
    const refusal = await this.#eventLoop().command({ type: 'change-membership', change: described });
    if (refusal?.type !== 'membership-refused') return { type: 'accepted' };
    const { reason, missing } = refusal;
    return { type: 'refused', reason, leader: this.#core.leader, ...(missing && { missing }) };
  }

  /** Adds what this node knows about the nodes of a change that a leader in a tab makes. */
  async describeFor(
    leader: NodeId,
    change: MembershipChange,
  ): Promise<MembershipChange | Extract<TabResult, { readonly type: 'refused' }>> {
    const described = await this.#describe(change, true);
    if (typeof described !== 'string') return described;
    return { type: 'refused', code: described, reason: refusalSentence({ change, reason: described }, leader) };
  }

  async #describe(change: MembershipChange, isForLeader: boolean): Promise<MembershipChange | MembershipRefusal> {
    if (nodesIn(change).length > MAX_MEMBERS) return 'not-understood';
    const find = (node: NodeId): ReturnType<Transport['findNode']> =>
      node === this.#id ? { diskId: this.#core.disk } : this.#transport.findNode(node);
    // A node that leaves may run in another cluster by now, or not at all.
    const isLeaving = change.type === 'remove' || change.type === 'demote';
    if (isForLeader && !isLeaving) {
      const others = nodesIn(change).filter((node) => node !== this.#id);
      if (this.#addsStranger(change)) return 'not-admitted';
      const isForeign = await Promise.all(others.map((node) => this.#transport.contact(node)));
      if (isForeign.includes(true)) return 'other-cluster';
      const absent = await this.#waitForNewNodes(change);
      // The leader names the disk of a learner when it connects. An unnamed voter could pass for one that has lost its disk.
      const votesAtOnce = change.type === 'set-voters' || (change.type === 'add-voter' && change.force === true);
      if (votesAtOnce && absent.length > 0) return 'not-connected';
    }
    // The names of disks enter the log, so they come from handshakes only, never from the caller.
    const { disks: _disks, ...wanted } = change;
    return describeNodes(wanted, find);
  }

  #addsStranger(change: MembershipChange): boolean {
    if (this.admitted === undefined || change.type === 'promote' || change.type === 'replace') return false;
    const allowed = new Set([...this.admitted, ...membersOf(this.#core.configuration)]);
    return nodesIn(change).some((node) => !allowed.has(node));
  }

  async transfer(to: NodeId): Promise<TransferResult> {
    const isReady = this.#transport.findNode(to) !== undefined && this.#core.progress(to)?.state !== 'snapshot';
    const isOtherVoter = to !== this.#id && this.#core.configuration.voters.includes(to);
    if (this.#core.role === 'leader' && isOtherVoter && !isReady) {
      return { type: 'refused', reason: 'target-not-ready', leader: this.#id };
    }
    const refusal = await this.#eventLoop().command({ type: 'transfer-leadership', to });
    if (refusal?.type !== 'transfer-refused') return { type: 'accepted' };
    return { type: 'refused', reason: refusal.reason, leader: this.#core.leader };
  }

  /** Call when a member has connected whose disk the configuration does not name. */
  addUnnamedMember(member: NodeId): void {
    this.#unnamedMembers.add(member);
  }

  /** Only one change of the configuration can be pending, so this waits until the member's addition is committed. */
  nameMembers(): void {
    if (this.#unnamedMembers.size === 0) return;
    const { role, term, log, commitIndex, configurationIndex, configuration } = this.#core;
    if (role !== 'leader' || commitIndex < configurationIndex || log.termAt(commitIndex) !== term) return;
    for (const node of this.#unnamedMembers) {
      this.#unnamedMembers.delete(node);
      if (!membersOf(configuration).includes(node) || configuration.disks?.[node] !== undefined) continue;
      // It rejects if this node stops first. Then the next leader names the disk.
      void this.changeMembership({ type: 'replace', node }).catch(() => undefined);
      return;
    }
  }

  /** A new node has often just been started, and will announce its address. Returns the new nodes that have not connected in time. */
  async #waitForNewNodes(change: MembershipChange): Promise<readonly NodeId[]> {
    const members = membersOf(this.#core.configuration);
    const findAbsent = (): readonly NodeId[] =>
      nodesIn(change).filter((id) => !members.includes(id) && this.#transport.findNode(id) === undefined);
    const untilMs = performance.now() + MAX_NEW_MEMBER_WAIT_MS;
    while (findAbsent().length > 0 && performance.now() < untilMs) await delay(CONNECT_POLL_MS);
    return findAbsent();
  }
}
