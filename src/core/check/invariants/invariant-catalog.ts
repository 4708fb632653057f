import type { Entry, NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';

interface InvariantDescription {
  readonly title: string;
  readonly section: string;
  readonly text: string;
}

/** All invariants, in the order in which they are checked. Sections are those of the Raft paper, or of the thesis if it says so. */
export const invariantCatalog = {
  'election-safety': {
    title: 'Election Safety',
    section: '§5.2',
    text: 'At most one leader is elected in a term.',
  },
  'one-vote': {
    title: 'One vote per term',
    section: '§5.2',
    text: 'A node votes for at most one candidate in a term, even if it restarts in between.',
  },
  'leader-append-only': {
    title: 'Leader Append-Only',
    section: '§5.3',
    text: 'A leader never overwrites or deletes entries in its log; it only appends new entries.',
  },
  'log-matching': {
    title: 'Log Matching',
    section: '§5.3',
    text: 'If two logs contain an entry with the same index and term, they are identical up to that entry.',
  },
  'leader-completeness': {
    title: 'Leader Completeness',
    section: '§5.4',
    text: 'An entry that is committed in a term is in the logs of the leaders of all later terms.',
  },
  'session-exactly-once': {
    title: 'Commands apply exactly once',
    section: '§8, thesis §6.3',
    text: 'A command takes effect at one log index only, even if its client sends it several times.',
  },
  'state-machine-safety': {
    title: 'State Machine Safety',
    section: '§5.4.3',
    text: 'No two nodes commit or apply different entries at the same index, and an entry has the same effect on all nodes.',
  },
  'snapshot-equals-log': {
    title: 'Snapshots match the log',
    section: '§7',
    text: 'A snapshot equals the state after applying the log up to its last entry. A node discards only entries that its snapshot covers.',
  },
  monotonic: {
    title: 'Terms and commits never decrease',
    section: '§5.1, Figure 2',
    text: 'The term of a node never decreases. While a node runs, neither do commitIndex and lastApplied, and it applies only committed entries.',
  },
  'configuration-safety': {
    title: 'Quorums overlap',
    section: '§6, thesis §4.1',
    text: 'Each election and each commit has a quorum, and any two quorums in use share a node.',
  },
  'lease-exclusivity': {
    title: 'Leases are exclusive',
    section: 'variant of thesis §6.4.1',
    text: 'While a leader holds a lease, no leader of a later term commits. It answers lease reads only while the lease is valid. Clocks must drift less than the configured limit.',
  },
  'on-disk-first': {
    title: 'Persist before replying',
    section: 'Figure 2',
    text: 'A node sends a vote or an acknowledgement only after its disk holds the state that it promises, and the disk keeps it.',
  },
  'no-halt': {
    title: 'No node halts',
    section: '§5',
    text: 'No node reaches a state that Raft rules out, such as two leaders in one term.',
  },
} as const satisfies Readonly<Record<string, InvariantDescription>>;

export type InvariantName = keyof typeof invariantCatalog;

export const invariantNames: readonly InvariantName[] = Object.keys(invariantCatalog).filter(
  (name): name is InvariantName => name in invariantCatalog,
);

/** An event and its position on the timeline, counted from 0 since the run began. */
export interface EventRef {
  readonly index: number;
  readonly event: TimelineEvent;
}

/** A remembered event: only its index if the checker can find it again, because thousands of events take megabytes. */
export type KeptEvent = EventRef | number;

/** A violation that a check finds in an event. */
export interface ViolationDetails {
  /** One sentence that can be understood without the events. */
  readonly description: string;
  /** An earlier event that contradicts this one. */
  readonly earlier?: KeptEvent | undefined;
  readonly nodes: readonly NodeId[];
  readonly entries?: readonly Entry[];
}

/** A violated invariant, with its evidence. */
export interface Violation {
  readonly invariant: InvariantName;
  readonly section: string;
  readonly description: string;
  /** The earlier event, if there is one, and then the event that violates the invariant. */
  readonly events: readonly EventRef[];
  /** Each node once. */
  readonly nodes: readonly NodeId[];
  /** In the order in which the description names them. */
  readonly entries: readonly Entry[];
}
