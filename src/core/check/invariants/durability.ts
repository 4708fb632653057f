import type { NodeId } from '../../raft/types.ts';
import type { AnyMessage } from '../../timeline/events/event.ts';
import type { Checks, Invariant, TrackedNode } from './tracked-cluster.ts';
import type { ViolationDetails } from './invariant-catalog.ts';
import { Coverage } from './coverage.ts';

/**
 * Figure 2: the state that a message promises is on disk before the message is sent, and a restart brings it back. A disk
 * with a later term may have dropped the promised state rightly.
 */
export class OnDiskFirst implements Invariant {
  readonly name = 'on-disk-first';
  readonly coverage = new Coverage();

  readonly checks: Checks = {
    'message-sent': ({ to, message }, at, cluster) => {
      const promise = promiseOf(at.event.actor, to, message);
      if (promise === undefined) return undefined;
      const node = cluster.node(at.event.actor);
      const { term, log } = node.disk;
      if (term === undefined) return void this.coverage.skip({ type: 'unknown-state' }, at.event.atUs);
      const needsLog = term === promise.term && promise.matchIndex > 0;
      if (needsLog && log.lastIndex === undefined) this.coverage.skip({ type: 'unknown-state' }, at.event.atUs);
      else this.coverage.count();
      return checkPromise(node, to, promise);
    },
    started: (event, at, cluster) => {
      const { id, disk } = cluster.node(at.event.actor);
      if (disk.term === undefined) return undefined;
      const violation = (description: string): ViolationDetails => ({ description, nodes: [id] });
      if (event.term < disk.term) {
        return violation(`${id} starts in term ${event.term}, although it had treated term ${disk.term} as saved.`);
      }
      if (event.term === disk.term && disk.votedFor !== undefined && event.votedFor !== disk.votedFor) {
        return violation(
          `${id} starts without its vote for ${disk.votedFor} in term ${disk.term}, although it had treated that vote as saved.`,
        );
      }
      const { lastIndex = 0 } = disk.log;
      if (event.lastIndex >= lastIndex) return undefined;
      return violation(
        `${id} starts with a log up to entry ${event.lastIndex}, but its disk held entries up to ${lastIndex}.`,
      );
    },
  };
}

/** The state that must be on the sender's disk before a message is sent. */
interface DiskPromise {
  readonly name: string;
  readonly term: number;
  /** The candidate that gets the sender's vote. */
  readonly candidate?: NodeId;
  /** The last entry that the sender acknowledges; 0 for none. */
  readonly matchIndex: number;
}

/** Every reply promises its term (Figure 2); votes and acknowledgements promise more. */
function promiseOf(from: NodeId, to: NodeId, message: AnyMessage): DiskPromise | undefined {
  switch (message.type) {
    case 'request-vote':
      return { name: 'a vote request', term: message.term, candidate: from, matchIndex: 0 };
    case 'request-vote-reply':
      return message.granted
        ? { name: `a vote for ${to}`, term: message.term, candidate: to, matchIndex: 0 }
        : { name: 'a rejection', term: message.term, matchIndex: 0 };
    case 'append-entries-reply':
      return message.success
        ? { name: 'an acknowledgement', term: message.term, matchIndex: message.matchIndex }
        : { name: 'a rejection', term: message.term, matchIndex: 0 };
    case 'install-snapshot-reply':
      return { name: 'an acknowledgement', term: message.term, matchIndex: message.matchIndex };
    default:
      return undefined;
  }
}

function checkPromise(
  { id, disk }: TrackedNode,
  to: NodeId,
  { name, term, candidate, matchIndex }: DiskPromise,
): ViolationDetails | undefined {
  if (disk.term === undefined || disk.term > term) return undefined;
  if (disk.term < term) {
    return {
      description: `${id} sends ${name} in term ${term}, but its disk holds term ${disk.term}.`,
      nodes: [id, to],
    };
  }
  if (candidate !== undefined && disk.votedFor !== candidate) {
    const held = disk.votedFor === undefined ? 'no vote' : `a vote for ${disk.votedFor}`;
    const description = `${id} sends ${name} in term ${term}, but its disk holds ${held}.`;
    return { description, nodes: [id, candidate] };
  }
  const { lastIndex = matchIndex } = disk.log;
  if (lastIndex >= matchIndex) return undefined;
  const description = `${id} acknowledges entries up to ${matchIndex} to ${to}, but its disk holds entries up to ${lastIndex}.`;
  return { description, nodes: [id, to] };
}

/** A node halts when its own state is impossible (two leaders in a term, a leader that contradicts a committed entry). */
export class NoHalt implements Invariant {
  readonly name = 'no-halt';
  readonly coverage = new Coverage();

  readonly checks: Checks = {
    started: () => {
      this.coverage.count();
      return undefined;
    },
    halted: ({ reason }, { event: { actor } }) => ({ description: `${actor} halted: ${reason}`, nodes: [actor] }),
  };
}
