import type { Effect, Input } from '../../../src/core/raft/inputs-and-effects.ts';
import type { NodeId } from '../../../src/core/raft/types.ts';
import type { MembershipChange } from '../../../src/core/raft/membership-change.ts';
import type { Message } from '../../../src/core/raft/message.ts';
import { RaftNode } from '../../../src/core/raft/raft-node.ts';
import { defaultRules, type Rules } from '../../../src/core/raft/rules.ts';

interface InFlightMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

/** A cluster in which the test triggers every election, proposal and delivery. Disk writes take no time. */
export class ManualCluster {
  /** The reasons of all refusals. */
  readonly refused: string[] = [];
  private readonly nodes = new Map<NodeId, RaftNode>();
  private readonly inFlight: InFlightMessage[] = [];
  private nowUs = 0;

  constructor(members: readonly NodeId[], spares: readonly NodeId[], rules: Partial<Rules> = {}) {
    for (const id of [...members, ...spares]) {
      const config = {
        id,
        members: members.includes(id) ? members : [],
        electionTimeoutMinUs: 150_000,
        electionTimeoutMaxUs: 300_000,
        heartbeatUs: 50_000,
        maxEntriesPerAppend: 64,
        maxUncommittedEntries: 1_000,
        observe: true,
      };
      const disk = { term: 0, votedFor: undefined, entries: [] };
      this.nodes.set(id, new RaftNode(config, disk, 1, 0, { ...defaultRules, ...rules }));
      this.turn(id);
    }
  }

  node(id: NodeId): RaftNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`Unknown node: ${id}.`);
    return node;
  }

  turn(id: NodeId, ...inputs: readonly Input[]): void {
    this.handleEffects(id, this.node(id).step(this.nowUs, inputs));
  }

  /** Starts an election in the next term. A leader first receives a higher term. */
  startElection(id: NodeId): void {
    const { role, term } = this.node(id);
    const reply = { type: 'request-vote-reply', term: term + 1, granted: false } as const;
    const peer = this.node(id).configuration.voters.find((other) => other !== id) ?? id;
    if (role === 'leader') this.turn(id, { type: 'message', from: peer, message: reply });
    this.turn(id, { type: 'time-out-now' });
  }

  propose(id: NodeId, command: string): void {
    this.turn(id, { type: 'propose', proposalId: 1, command });
  }

  change(id: NodeId, change: MembershipChange): void {
    this.turn(id, { type: 'change-membership', change });
  }

  /** Delivers messages among these nodes, in order, until there are none. All other messages are lost, also those not of `types`. */
  settle(among: readonly NodeId[], types?: readonly Message['type'][]): void {
    for (let first = this.inFlight.shift(); first !== undefined; first = this.inFlight.shift()) {
      const { from, to, message } = first;
      if (!among.includes(from) || !among.includes(to)) continue;
      if (types !== undefined && !types.includes(message.type)) continue;
      this.turn(to, { type: 'message', from, message });
    }
  }

  /** Sends the leader's next heartbeat. */
  heartbeat(id: NodeId): void {
    this.nowUs = Math.max(this.nowUs, this.node(id).deadlineUs);
    this.turn(id, { type: 'timer' });
  }

  private handleEffects(id: NodeId, effects: readonly Effect[]): void {
    const held: InFlightMessage[] = [];
    let written = 0;
    for (const effect of effects) {
      if (effect.type === 'persist') written = effect.sequence;
      if (effect.type === 'membership-refused') this.refused.push(effect.reason);
      if (effect.type === 'send') held.push({ from: id, to: effect.to, message: effect.message });
    }
    this.inFlight.push(...held);
    if (written > 0) this.turn(id, { type: 'persisted', sequence: written });
  }
}
