import type { SabotageName } from './rules.ts';

/** The groups in which the screen shows sabotages. */
export type SabotageKind = 'elections' | 'replication' | 'membership' | 'snapshots' | 'reads and leases' | 'clients';

/**
 * The conditions under which a sabotage shows, besides crashes, partitions, elections and writes. The fuzzer only makes these
 * conditions frequent. It never plays a prepared scenario.
 */
export type SabotageNeed =
  /** Frequent elections and short partitions. */
  | 'elections'
  | 'restarts'
  /** At the end of the run just a majority is up. */
  | 'bare-majority'
  /** Nodes that lose their disks. */
  | 'empty-disks'
  /** Frequent restarts on slow disks. */
  | 'slow-disks'
  /** Duplicated messages. */
  | 'duplicates'
  /** Delayed and reordered messages. */
  | 'delays'
  /** One entry per append, one append at a time. */
  | 'small-appends'
  | 'even-nodes'
  | 'membership'
  | 'learners'
  /** Changes through a joint configuration. */
  | 'joint'
  | 'pre-vote'
  | 'transfers'
  | 'snapshots'
  | 'read-index'
  | 'follower-reads'
  | 'leases'
  /** Leases that are longer than an election. */
  | 'long-leases'
  /** Clock drift. */
  | 'drift'
  /** Clients that retry commands. */
  | 'retries'
  /** Bursts of writes and frequent elections, on slow nodes that apply entries in small steps. */
  | 'apply-backlog'
  /** Sessions that clients open explicitly. */
  | 'sessions';

/** A rule that is broken on purpose. */
export interface Sabotage {
  /** The wrong behaviour of the cluster, as one sentence. */
  readonly description: string;
  /** The section of the paper or the thesis that requires the right behaviour. */
  readonly section: string;
  readonly kind: SabotageKind;
  /** The number in `test/core/raft/common-bugs.test.ts`, for one of the twelve bugs that other implementations had. */
  readonly commonBug?: number;
  readonly needs: readonly SabotageNeed[];
  /** The bug violates no invariant. The cluster stops making progress. */
  readonly stalls?: true;
}

export const sabotageCatalog: Readonly<Record<SabotageName, Sabotage>> = {
  'longer-log-wins': {
    description: 'Voters compare logs by length alone, so a longer log with an older last term wins votes.',
    section: '§5.4.1',
    kind: 'elections',
    commonBug: 1,
    needs: ['elections'],
  },
  'vote-before-disk': {
    description: 'A node sends its vote before it is on disk, so after a crash it may vote again in the same term.',
    section: 'Figure 2',
    kind: 'elections',
    commonBug: 2,
    needs: ['slow-disks'],
  },
  'vote-cleared-on-step-down': {
    description: 'A node that steps down forgets its vote, although the term is still the same.',
    section: '§5.2',
    kind: 'elections',
    commonBug: 3,
    needs: ['delays'],
  },
  'removes-what-agrees': {
    description: 'A follower replaces all entries after the previous one, even those that match the leader’s.',
    section: '§5.3',
    kind: 'replication',
    commonBug: 4,
    needs: ['delays', 'duplicates'],
  },
  'commit-past-message': {
    description: 'A follower commits up to the end of its log, past the last entry that the message confirms.',
    section: '§5.3',
    kind: 'replication',
    commonBug: 5,
    needs: ['small-appends'],
  },
  'figure-8': {
    description: 'A leader commits an entry of an earlier term as soon as a majority holds it.',
    section: '§5.4.2',
    kind: 'replication',
    commonBug: 6,
    needs: ['elections', 'small-appends', 'slow-disks'],
  },
  'change-before-commit': {
    description: 'A leader changes the membership before it has committed an entry of its own term.',
    section: 'thesis errata',
    kind: 'membership',
    commonBug: 7,
    needs: ['membership', 'elections'],
  },
  'two-changes-at-once': {
    description: 'A leader starts a membership change while the previous one is uncommitted.',
    section: 'thesis §4.1',
    kind: 'membership',
    commonBug: 7,
    needs: ['membership', 'elections'],
  },
  'read-before-commit': {
    description: 'A new leader answers reads before it has committed an entry of its own term.',
    section: 'thesis §6.4',
    kind: 'reads and leases',
    commonBug: 8,
    needs: ['read-index', 'elections'],
  },
  'late-answer-confirms-read': {
    description:
      'When a late reply confirms an earlier read that still waits, the leader also answers all newer reads.',
    section: 'thesis §6.4',
    kind: 'reads and leases',
    commonBug: 8,
    needs: ['read-index', 'delays'],
  },
  'stale-term-unanswered': {
    description: 'Nodes do not reply to messages of an older term, so the sender never learns the current term.',
    section: '§5.1',
    kind: 'elections',
    commonBug: 9,
    needs: ['pre-vote', 'transfers', 'bare-majority'],
    stalls: true,
  },
  'old-snapshot-wipes-log': {
    description: 'A snapshot replaces the whole log, even if the log already holds newer entries.',
    section: 'Figure 13',
    kind: 'snapshots',
    commonBug: 10,
    needs: ['snapshots', 'delays', 'duplicates'],
  },
  'stale-membership-after-snapshot': {
    description: 'A follower that installs a snapshot keeps its old configuration.',
    section: '§7',
    kind: 'snapshots',
    commonBug: 10,
    needs: ['membership', 'snapshots', 'elections'],
  },
  'transfer-outlives-term': {
    description: 'A leadership transfer does not end with the term, so the node rejects proposals when it leads again.',
    section: 'thesis §3.10',
    kind: 'elections',
    commonBug: 11,
    needs: ['transfers', 'bare-majority'],
    stalls: true,
  },
  'timeout-now-asks-first': {
    description:
      'The target of a leadership transfer starts a pre-vote, which nodes in contact with the leader reject.',
    section: 'thesis §3.10',
    kind: 'elections',
    commonBug: 11,
    needs: ['pre-vote', 'transfers'],
    stalls: true,
  },
  'lease-ignores-drift': {
    description: 'Leases are calculated as if all clocks ran at the same speed.',
    section: 'thesis §6.4.1',
    kind: 'reads and leases',
    commonBug: 12,
    needs: ['long-leases', 'drift'],
  },
  'lease-kept-in-transfer': {
    description: 'A leader keeps its lease while it transfers its leadership.',
    section: 'thesis §6.4.1',
    kind: 'reads and leases',
    commonBug: 12,
    needs: ['long-leases', 'transfers'],
  },
  'votes-counted-twice': {
    description: 'A candidate counts a duplicated vote twice.',
    section: '§5.2',
    kind: 'elections',
    needs: ['duplicates'],
  },
  'old-votes-counted': {
    description: 'A candidate counts votes from an earlier term.',
    section: '§5.2',
    kind: 'elections',
    needs: ['elections', 'delays'],
  },
  'half-is-majority': {
    description: 'Half of the voters count as a majority.',
    section: '§5.2',
    kind: 'elections',
    needs: ['even-nodes'],
  },
  'votes-for-everyone': {
    description: 'A node votes for every candidate whose log is up to date, even if it has already voted in that term.',
    section: '§5.2',
    kind: 'elections',
    needs: ['elections'],
  },
  'vote-not-on-disk': {
    description: 'A node writes its term to disk, but not its vote.',
    section: 'Figure 2',
    kind: 'elections',
    needs: ['restarts', 'elections'],
  },
  'term-not-on-disk': {
    description: 'A node does not save its term, so it restarts in the term of its last entry.',
    section: 'Figure 2',
    kind: 'elections',
    needs: ['restarts', 'elections'],
  },
  'old-leader-obeyed': {
    description: 'Nodes treat messages of older terms as messages of the current term.',
    section: '§5.1',
    kind: 'elections',
    needs: ['delays'],
  },
  'no-op-left-out': {
    description: 'A new leader appends no no-op, so it does not learn what is committed until a client writes.',
    section: '§8',
    kind: 'reads and leases',
    needs: ['read-index'],
    stalls: true,
  },
  'previous-term-unchecked': {
    description:
      'A follower accepts entries if its log is long enough, without comparing the term of the previous entry.',
    section: '§5.3',
    kind: 'replication',
    needs: [],
  },
  'new-leader-drops-tail': {
    description: 'A new leader removes the entries of its log that it does not know to be committed.',
    section: '§5.3',
    kind: 'replication',
    needs: [],
  },
  'match-index-kept': {
    description:
      'A node that leads again keeps each matchIndex of its earlier term, so it counts copies that are gone.',
    section: 'Figure 2',
    kind: 'replication',
    needs: ['elections'],
  },
  'acknowledged-before-disk': {
    description: 'A follower acknowledges entries before they are on its disk.',
    section: 'Figure 2',
    kind: 'replication',
    needs: ['slow-disks'],
  },
  'undurable-entries-counted': {
    description: 'A leader counts its own log towards the majority before it is on its disk.',
    section: 'thesis §10.2.1',
    kind: 'replication',
    needs: ['slow-disks'],
  },
  'commit-past-log': {
    description: 'A follower adopts the leader’s commit index even if it lacks those entries.',
    section: '§5.3',
    kind: 'replication',
    needs: ['small-appends'],
  },
  'log-committed-at-start': {
    description: 'A node that starts treats its whole log as committed.',
    section: 'Figure 2',
    kind: 'replication',
    needs: ['restarts', 'elections'],
  },
  'joint-consensus-skipped': {
    description: 'A leader changes several members at once, without joint consensus.',
    section: 'Figure 10',
    kind: 'membership',
    needs: ['membership', 'joint'],
  },
  'one-majority-in-joint': {
    description: 'In a joint configuration, a majority of the new voters decides alone.',
    section: '§6',
    kind: 'membership',
    needs: ['membership', 'joint'],
  },
  'removed-leader-leaves-at-once': {
    description: 'A leader that removes itself steps down at once, before its removal is committed.',
    section: 'thesis §4.2.2',
    kind: 'membership',
    needs: ['membership'],
    stalls: true,
  },
  'learner-counted': {
    description: 'Votes and acknowledgements of learners count towards the majority.',
    section: 'thesis §4.2.1',
    kind: 'membership',
    needs: ['membership', 'learners'],
  },
  'born-membership-at-restart': {
    description: 'A node that starts from a snapshot uses the cluster’s first configuration.',
    section: '§7',
    kind: 'membership',
    needs: ['membership', 'snapshots', 'restarts'],
  },
  'compacts-past-applied': {
    description: 'A node compacts its log past the last entry that its state machine has applied.',
    section: '§7',
    kind: 'snapshots',
    needs: ['snapshots', 'delays'],
  },
  'lease-counts-from-answer': {
    description: 'A lease starts when the acknowledgements arrive, not when the leader sent the heartbeat.',
    section: 'thesis §6.4.1',
    kind: 'reads and leases',
    needs: ['leases', 'delays'],
  },
  'lease-not-waited-out': {
    description: 'A new leader commits entries while the previous leader may still hold a lease.',
    section: 'variant of thesis §6.4.1',
    kind: 'reads and leases',
    needs: ['long-leases', 'elections'],
  },
  'promise-forgotten-at-restart': {
    description: 'A node that restarts forgets that it has promised a lease.',
    section: 'variant of thesis §6.4.1',
    kind: 'reads and leases',
    needs: ['long-leases', 'restarts', 'elections'],
  },
  'read-before-applied': {
    description: 'A node answers a read before its state machine has applied the read index.',
    section: 'thesis §6.4',
    kind: 'reads and leases',
    needs: ['follower-reads', 'delays'],
  },
  'empty-disk-counted': {
    description: 'A node that comes back with an empty disk is taken for the old one, so it may vote twice in a term.',
    section: 'Figure 2',
    kind: 'membership',
    needs: ['elections', 'empty-disks'],
  },
  'retry-applied-twice': {
    description: 'The state machine executes a command again when a client’s retry puts it into the log twice.',
    section: '§8',
    kind: 'clients',
    needs: ['retries'],
  },
  'sessions-not-in-snapshot': {
    description: 'Snapshots do not contain the client sessions.',
    section: 'thesis §6.3',
    kind: 'clients',
    needs: ['retries', 'snapshots'],
  },
  'writes-outlive-leadership': {
    description: 'A former leader with entries to apply keeps its uncommitted writes, and may acknowledge a lost one.',
    section: '§8',
    kind: 'clients',
    needs: ['apply-backlog'],
  },
};
