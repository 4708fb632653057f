import type { RaftConfig } from '../src/core/raft/config.ts';
import type { Entry, NodeId } from '../src/core/raft/types.ts';
import type { Input } from '../src/core/raft/inputs-and-effects.ts';
import { RaftNode } from '../src/core/raft/raft-node.ts';

/** The maximum number of commands per cluster. */
export const MAX_PROPOSALS = 50_000;

/** Commands of 16 bytes. */
const commands = Array.from({ length: MAX_PROPOSALS }, (_, proposal) => `command ${String(proposal).padStart(8, '0')}`);

/** A node with its inputs and the number of commands that it has applied. */
export interface BenchNode {
  readonly node: RaftNode;
  /** The inputs of its next turn. `spare` is the array of the last turn, for reuse. */
  inbox: Input[];
  spare: Input[];
  applied: number;
}

/** A cluster in one thread. Messages arrive at once, and writes are durable at once. */
export class Cluster {
  private readonly nodes: BenchNode[] = [];
  private readonly byId = new Map<NodeId, BenchNode>();
  private readonly proposals: Input[] = [];
  private nowUs = 0;

  /** The number of messages between nodes. */
  sent = 0;

  /** Every node starts with the log `entries` of term 1. */
  constructor(size: number, config: Partial<RaftConfig> = {}, entries: readonly Entry[] = []) {
    const members = Array.from({ length: size }, (_, position) => `n${position + 1}`);
    for (const id of members) {
      const whole: RaftConfig = {
        id,
        members,
        electionTimeoutMinUs: 150_000,
        electionTimeoutMaxUs: 300_000,
        heartbeatUs: 50_000,
        maxEntriesPerAppend: 64,
        maxUncommittedEntries: 1_000,
        observe: false,
        ...config,
      };
      const node = new RaftNode(whole, { term: entries.length > 0 ? 1 : 0, votedFor: undefined, entries }, 1, 0);
      const member: BenchNode = { node, inbox: [], spare: [], applied: 0 };
      this.nodes.push(member);
      this.byId.set(id, member);
    }
  }

  /** Makes the last node the leader, so that `deliverAll` starts with the followers. */
  elect(): BenchNode {
    const last = this.nodes.at(-1);
    if (last === undefined) throw new Error('A cluster has at least one node.');
    this.runTurn(last, [{ type: 'time-out-now' }]);
    this.deliverAll();
    if (last.node.role !== 'leader') throw new Error('The node was not elected.');
    return last;
  }

  propose(leader: BenchNode, first: number, count: number): void {
    const inputs = this.proposals;
    while (inputs.length > 0) inputs.pop();
    for (let position = 0; position < count; position++) {
      const proposalId = first + position;
      inputs.push({ type: 'propose', proposalId, command: commands[proposalId] });
    }
    this.runTurn(leader, inputs);
  }

  /** Sends the leader's next heartbeat, which carries the last commit index. */
  sendHeartbeat(leader: BenchNode): void {
    this.nowUs = leader.node.deadlineUs;
    this.runTurn(leader, [{ type: 'timer' }]);
  }

  /** Runs turns until no node has inputs. */
  deliverAll(): void {
    let busy = true;
    while (busy) {
      busy = false;
      for (const member of this.nodes) {
        if (member.inbox.length === 0) continue;
        busy = true;
        const inputs = member.inbox;
        member.inbox = member.spare;
        this.runTurn(member, inputs);
        while (inputs.length > 0) inputs.pop();
        member.spare = inputs;
      }
    }
  }

  /** Throws unless every node has applied all commands. */
  verify(proposals: number): void {
    for (const { node, applied } of this.nodes) {
      if (applied !== proposals) throw new Error(`${node.id} applied ${applied} of ${proposals} commands.`);
    }
  }

  private runTurn(member: BenchNode, inputs: readonly Input[]): void {
    const { node } = member;
    for (const effect of node.step(this.nowUs, inputs)) {
      switch (effect.type) {
        case 'persist':
          member.inbox.push({ type: 'persisted', sequence: effect.sequence });
          break;
        case 'send':
          this.sent++;
          this.byId.get(effect.to)?.inbox.push({ type: 'message', from: node.id, message: effect.message });
          break;
        case 'apply':
          for (const entry of effect.entries) {
            if (entry.type !== 'command') continue;
            if (entry.command !== commands[member.applied]) throw new Error(`${node.id} applied the wrong command.`);
            member.applied++;
          }
          break;
        case 'proposal-refused':
          throw new Error(`A proposal was refused: ${effect.reason}.`);
        case 'transfer-refused':
        case 'membership-refused':
          throw new Error(`Unexpected refusal: ${effect.reason}.`);
        case 'restore':
          throw new Error('A node without a snapshot restored one.');
        case 'read-ready':
        case 'read-refused':
          throw new Error('Unexpected answer to a read.');
        case 'event':
          throw new Error(`A node without observers emitted an event: ${JSON.stringify(effect.event)}`);
        case 'proposal-accepted':
          break;
      }
    }
  }
}
