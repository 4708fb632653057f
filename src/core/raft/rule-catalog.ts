import type { SabotageName } from './rules.ts';

/** The parts of the protocol that a run can switch off. */
export type RuleSetting =
  'electionTimers' | 'noOp' | 'preVote' | 'checkQuorum' | 'leaderStickiness' | 'pipelining' | 'forwarding' | 'leases';

/** A rule of the Raft paper ("In Search of an Understandable Consensus Algorithm") or of Ongaro's thesis, as one sentence. */
export interface Rule {
  /** `our own rule` if neither has it, and `variant of …` if we have changed it. */
  readonly section: string;
  readonly text: string;
  /** The rule holds only while this setting is on. */
  readonly setting?: RuleSetting;
  /** The rule as a clause with "would", for a run in which its setting is off. */
  readonly hypothetical?: string;
  /** The sabotages with which the nodes do not follow it. */
  readonly brokenBy?: readonly SabotageName[];
  /** Correct implementations can do this in another way, as etcd does. */
  readonly canDifferElsewhere?: true;
}

const secondVotes = [
  'votes-for-everyone',
  'vote-before-disk',
  'vote-cleared-on-step-down',
  'vote-not-on-disk',
  'term-not-on-disk',
  'empty-disk-counted',
] as const;

const miscountedVotes = ['half-is-majority', 'votes-counted-twice', 'old-votes-counted', 'learner-counted'] as const;

/** The rules that events name as their reason. The screen shows them through `cite`, which fits them to the run. */
export const ruleCatalog = {
  'higher-term': { section: '§5.1', text: 'A node that sees a higher term adopts it and becomes a follower.' },
  'stale-term': {
    section: '§5.1',
    text: 'A node rejects messages with an older term.',
    brokenBy: ['old-leader-obeyed', 'stale-term-unanswered'],
  },
  'election-timeout': {
    section: '§5.2',
    text: 'A follower that hears from no leader for an election timeout starts an election.',
    setting: 'electionTimers',
    hypothetical: 'a follower that hears from no leader would start an election',
  },
  'vote-free': {
    section: '§5.2',
    text: 'A node votes at most once per term, first come, first served.',
    brokenBy: secondVotes,
  },
  'vote-taken': {
    section: '§5.2',
    text: 'A node votes at most once per term, and this node voted for another one.',
    brokenBy: secondVotes,
  },
  'vote-repeat': { section: 'Figure 2', text: 'A node may repeat its vote for the same candidate.' },
  'log-behind': {
    section: '§5.4.1',
    text: 'A node refuses its vote to a candidate whose log is less up to date than its own.',
    brokenBy: ['longer-log-wins'],
  },
  'not-counted': {
    section: '§5.2',
    text: 'A candidate counts only votes of its own term, each voter once.',
    brokenBy: ['votes-counted-twice', 'old-votes-counted'],
  },
  majority: {
    section: '§5.2',
    text: 'A candidate with the votes of a majority becomes the leader.',
    brokenBy: miscountedVotes,
  },
  'vote-tally': {
    section: '§5.2',
    text: 'A candidate collects votes until it has a majority.',
    brokenBy: miscountedVotes,
  },
  'leader-of-term': { section: '§5.2', text: 'A candidate that hears from the leader of its term follows it.' },
  'leader-no-op': {
    section: '§8',
    text: 'A new leader appends a no-op, through which it learns what is committed.',
    setting: 'noOp',
    hypothetical: 'a new leader would append an empty entry, and so learn what is committed',
    brokenBy: ['no-op-left-out'],
  },
  'log-matches': {
    section: '§5.3',
    text: 'A follower accepts entries if its log has the previous entry with the same term.',
    brokenBy: ['previous-term-unchecked'],
  },
  'log-too-short': { section: '§5.3', text: 'A follower refuses entries if its log lacks the previous entry.' },
  'log-conflict': {
    section: '§5.3',
    text: 'A follower refuses entries if its previous entry has another term.',
    brokenBy: ['previous-term-unchecked'],
  },
  'overwrite-conflict': {
    section: '§5.3',
    text: 'A follower removes an entry that conflicts with the leader’s log, and all later ones.',
    brokenBy: ['removes-what-agrees'],
  },
  'next-index-back-off': {
    section: '§5.3',
    text: 'After a refusal the leader goes back, a whole term at a time, until the logs match.',
    brokenBy: ['commit-past-message'],
    canDifferElsewhere: true,
  },
  'next-index-decrement': {
    section: 'Figure 2',
    text: 'After a refusal the leader goes back by one entry, until the logs match.',
  },
  'match-index': {
    section: '§5.3',
    text: 'The leader tracks how far each follower’s log matches its own.',
    brokenBy: ['match-index-kept'],
  },
  'match-index-reset': {
    section: 'Figure 2',
    text: 'A new leader sets the matchIndex of each follower to 0.',
    brokenBy: ['match-index-kept'],
  },
  'commit-majority': {
    section: '§5.3, §5.4.2',
    text: 'An entry of the current term is committed once a majority holds it, and so are all earlier entries.',
    brokenBy: [
      'figure-8',
      'half-is-majority',
      'learner-counted',
      'undurable-entries-counted',
      'acknowledged-before-disk',
      'match-index-kept',
    ],
  },
  'commit-from-leader': {
    section: 'Figure 2',
    text: 'A follower adopts the leader’s commit index, but not past the last entry that the message confirms.',
    brokenBy: ['commit-past-message', 'commit-past-log'],
  },
  'commit-at-start': {
    section: 'variant of Figure 2',
    text: 'When a node starts, only the entries in its snapshot are known to be committed.',
    brokenBy: ['log-committed-at-start'],
    canDifferElsewhere: true,
  },
  pipelining: {
    section: 'thesis §10.2.2',
    text: 'A leader sends new entries without waiting for the reply to earlier ones.',
    setting: 'pipelining',
  },
  'window-full': {
    section: 'our own rule',
    text: 'The follower must reply before the leader sends it more entries, because its window is full.',
  },
  'probe-silent': {
    section: 'variant of thesis §10.2.2',
    text: 'A follower that does not reply for an election timeout gets one append at a time, if its window is full or silent nodes are probed.',
  },
  forwarding: {
    section: 'thesis §6.2',
    text: 'A follower forwards a client’s request to the leader and returns the answer.',
    setting: 'forwarding',
  },
  'pre-vote': {
    section: 'thesis §9.6',
    text: 'Before a node starts an election in a new term, it asks whether a majority would vote for it.',
    setting: 'preVote',
    hypothetical: 'a node would first ask whether a majority would vote for it, and raise its term only then',
  },
  'pre-vote-free': {
    section: 'thesis §9.6',
    text: 'A node grants a pre-vote if the log is up to date and it has not heard from a leader recently.',
    setting: 'preVote',
    brokenBy: ['longer-log-wins'],
  },
  'pre-vote-tally': {
    section: 'thesis §9.6',
    text: 'A node starts an election once a majority granted its pre-vote.',
    setting: 'preVote',
    brokenBy: ['half-is-majority', 'learner-counted'],
  },
  'leader-heard': {
    section: 'thesis §4.2.3',
    text: 'A node that heard from a leader within the minimum election timeout ignores vote requests and their terms.',
    setting: 'leaderStickiness',
    hypothetical: 'a node that has just heard from a leader would ignore vote requests and their terms',
  },
  'quorum-lost': {
    section: 'thesis §6.2',
    text: 'A leader that hears from no majority for an election timeout steps down.',
    setting: 'checkQuorum',
    hypothetical: 'a leader that hears from no majority for an election timeout would step down',
  },
  transfer: {
    section: 'thesis §3.10',
    text: 'To transfer its leadership, a leader refuses new commands, brings the other node up to date and lets it start an election.',
  },
  'transfer-timeout': {
    section: 'thesis §3.10',
    text: 'A leadership transfer that takes longer than an election timeout is cancelled.',
    brokenBy: ['transfer-outlives-term'],
  },
  'timeout-now': {
    section: 'thesis §3.10, §4.2.3',
    text: 'The target of a leadership transfer starts an election at once, and all nodes may vote for it.',
    brokenBy: ['timeout-now-asks-first'],
  },
  'configuration-on-append': {
    section: 'thesis §4.1',
    text: 'A node uses the latest configuration in its log, committed or not.',
    canDifferElsewhere: true,
  },
  'configuration-undone': {
    section: 'thesis §4.1',
    text: 'When a configuration is removed from the log, the previous one is active again.',
  },
  membership: { section: 'thesis §4.1', text: 'The leader changes the membership with an entry in its log.' },
  'one-change-at-a-time': {
    section: 'thesis §4.1',
    text: 'A leader starts no membership change before the previous one is committed.',
    brokenBy: ['two-changes-at-once'],
  },
  'commit-before-change': {
    section: 'thesis errata',
    text: 'A leader starts no membership change before it has committed an entry of its own term.',
    brokenBy: ['change-before-commit'],
  },
  'joint-consensus': {
    section: '§6',
    text: 'In a joint configuration, decisions need a majority of the old and of the new voters.',
    brokenBy: ['one-majority-in-joint', 'joint-consensus-skipped'],
  },
  'joint-left': {
    section: '§6',
    text: 'Once the joint configuration is committed, the leader ends it, and the new voters decide alone.',
  },
  'cluster-created': {
    section: 'variant of thesis §4.4',
    text: 'A cluster starts with the configuration that it was created with.',
  },
  'majority-answers': {
    section: 'our own rule',
    text: 'A leader starts no membership change after which the voters that answer would not be a majority.',
  },
  'other-disk': {
    section: 'thesis §3.8',
    text: 'A node that lost its disk has forgotten its votes and its log, so it does not count until it has been re-admitted.',
    brokenBy: ['empty-disk-counted'],
  },
  'own-disk': {
    section: 'our own rule',
    text: 'A node with another disk is another node, so a reply or a notice for one disk does not count for the other.',
    brokenBy: ['empty-disk-counted'],
  },
  'removed-node': {
    section: 'our own rule',
    text: 'A removed node starts no more elections once a member has told it that its removal is committed.',
  },
  'learner-caught-up': {
    section: 'thesis §4.2.1',
    text: 'A learner must have the log before it gets a vote, so that it does not delay commits.',
    brokenBy: ['learner-counted', 'match-index-kept'],
  },
  'removed-leader': {
    section: 'thesis §4.2.2',
    text: 'A removed leader steps down once its removal is committed. Until then it leads without counting itself.',
    brokenBy: ['removed-leader-leaves-at-once'],
  },
  snapshot: {
    section: '§7',
    text: 'A node replaces applied entries with a snapshot of its state machine and removes them from its log.',
    brokenBy: ['compacts-past-applied'],
  },
  'snapshot-needed': {
    section: '§7',
    text: 'A follower that needs entries which the leader has compacted gets the leader’s snapshot.',
  },
  'snapshot-chunk': {
    section: 'variant of Figure 13',
    text: 'A snapshot is sent in chunks, in order. Each reply names the next byte.',
  },
  'snapshot-stale': {
    section: 'our own rule',
    text: 'A follower ignores a snapshot that ends at or before its commit index.',
    brokenBy: ['old-snapshot-wipes-log'],
  },
  'snapshot-keeps-log': {
    section: 'Figure 13',
    text: 'If the log has the snapshot’s last entry, the later entries stay.',
    brokenBy: ['old-snapshot-wipes-log'],
  },
  'snapshot-replaces-log': {
    section: 'Figure 13',
    text: 'If the log lacks the snapshot’s last entry, the snapshot replaces the whole log and the state machine.',
    brokenBy: ['old-snapshot-wipes-log'],
  },
  'configuration-from-snapshot': {
    section: '§7',
    text: 'A snapshot contains the configuration that was active at its last entry.',
    brokenBy: ['stale-membership-after-snapshot', 'born-membership-at-restart'],
  },
  'read-own-term': {
    section: 'thesis §6.4',
    text: 'A leader answers no read before it has committed an entry of its own term, because it does not know what is committed.',
    brokenBy: ['read-before-commit'],
  },
  'read-index': {
    section: 'thesis §6.4',
    text: 'The leader notes its commit index as the read index and sends a heartbeat, to confirm that it still leads.',
  },
  'read-confirmed': {
    section: 'thesis §6.4',
    text: 'A read is confirmed once a majority has acknowledged a heartbeat that was sent after the read arrived.',
    brokenBy: ['late-answer-confirms-read', 'half-is-majority'],
  },
  'read-forwarded': {
    section: 'thesis §6.4',
    text: 'A follower asks the leader for the read index, applies its log up to there, and answers the read.',
    brokenBy: ['read-before-applied'],
  },
  'read-leader': { section: 'thesis §6.4', text: 'Only a leader can confirm a read.' },
  'read-ends': { section: 'our own rule', text: 'When the leader changes, waiting reads are refused.' },
  'read-bound': { section: 'our own rule', text: 'A node refuses reads while too many are waiting.' },
  lease: {
    section: 'thesis §6.4.1',
    text: 'A heartbeat that a majority acknowledged gives the leader a lease. Until it expires, the leader answers reads alone.',
    setting: 'leases',
    hypothetical: 'a leader would answer reads alone for a while after a majority acknowledged its heartbeat',
    brokenBy: ['lease-counts-from-answer', 'lease-ignores-drift'],
  },
  'lease-promised': {
    section: 'variant of thesis §6.4.1',
    text: 'A follower remembers until when the leader may hold a lease, with a margin for clock drift.',
    setting: 'leases',
    brokenBy: ['lease-ignores-drift'],
  },
  'lease-restart': {
    section: 'variant of thesis §6.4.1',
    text: 'A restarted node has forgotten which leases it promised, so it assumes the longest possible one.',
    setting: 'leases',
    brokenBy: ['promise-forgotten-at-restart'],
  },
  'lease-wait': {
    section: 'variant of thesis §6.4.1',
    text: 'A new leader commits nothing until the lease of the previous leader has expired.',
    setting: 'leases',
    brokenBy: ['lease-not-waited-out'],
  },
  'lease-lost': {
    section: 'variant of thesis §6.4.1',
    text: 'A leader that cannot renew its lease steps down.',
    setting: 'leases',
  },
  'lease-members': {
    section: 'our own rule',
    text: 'When the members change, a leader keeps no longer lease than the new members promise.',
    setting: 'leases',
  },
  'lease-transfer': {
    section: 'thesis §6.4.1',
    text: 'A leader gives up its lease for the rest of its term before it transfers its leadership.',
    setting: 'leases',
    brokenBy: ['lease-kept-in-transfer'],
  },
  'too-far-ahead': {
    section: 'our own rule',
    text: 'A node ignores a message whose term or index is impossibly far ahead, because it would use up the numbers.',
  },
  'not-understood': {
    section: 'our own rule',
    text: 'A node ignores replies from nodes that are not members, and messages that no correct node could have sent.',
  },
  'late-reply': {
    section: 'our own rule',
    text: 'A node ignores a late or repeated reply only if it no longer needs it.',
  },
} as const satisfies Record<string, Rule>;

export type RuleId = keyof typeof ruleCatalog;
