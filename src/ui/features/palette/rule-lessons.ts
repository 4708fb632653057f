import type { RuleId } from '../../../core/raft/rule-catalog.ts';

// A hit of Search leads to a lesson: the id of a chapter, or a page of the manual. The default is “Differences from Figure 2”.

export const lessonsOfRules: Readonly<Record<string, readonly RuleId[]>> = {
  elections: [
    'election-timeout',
    'vote-free',
    'vote-taken',
    'vote-repeat',
    'not-counted',
    'majority',
    'vote-tally',
    'leader-of-term',
  ],
  commits: ['leader-no-op', 'match-index', 'commit-majority', 'commit-from-leader'],
  failures: ['log-behind', 'commit-at-start'],
  partitions: ['overwrite-conflict'],
  'paused-leader': ['higher-term', 'stale-term'],
  'catching-up': [
    'log-matches',
    'log-too-short',
    'log-conflict',
    'next-index-back-off',
    'next-index-decrement',
    'match-index-reset',
  ],
  joining: [
    'membership',
    'one-change-at-a-time',
    'learner-caught-up',
    'configuration-on-append',
    'joint-consensus',
    'joint-left',
  ],
  snapshots: [
    'snapshot',
    'snapshot-needed',
    'snapshot-chunk',
    'snapshot-keeps-log',
    'snapshot-replaces-log',
    'configuration-from-snapshot',
  ],
  'stale-reads': ['read-own-term', 'read-index', 'read-confirmed', 'read-forwarded', 'read-leader'],
  leases: ['lease', 'lease-promised', 'lease-restart', 'lease-wait', 'lease-lost', 'lease-members', 'lease-transfer'],
  'play/membership-and-snapshots': [
    'configuration-undone',
    'commit-before-change',
    'removed-leader',
    'other-disk',
    'own-disk',
  ],
  'play/commands': ['transfer', 'transfer-timeout', 'timeout-now'],
};

export const lessonsOfDefinitions: Readonly<Record<string, readonly string[]>> = {
  elections: ['currentTerm', 'votedFor', 'RequestVote', 'candidateId', 'voteGranted', 'Election Safety'],
  commits: [
    'log[]',
    'commitIndex',
    'lastApplied',
    'AppendEntries',
    'leaderId',
    'entries[]',
    'leaderCommit',
    'Leader Append-Only',
    'State Machine Safety',
  ],
  failures: ['lastLogIndex', 'lastLogTerm', 'Leader Completeness', 'Election restriction'],
  disk: ['Persistent state', 'Volatile state'],
  'catching-up': ['nextIndex', 'matchIndex', 'prevLogIndex', 'prevLogTerm', 'success', 'Log Matching'],
  snapshots: ['InstallSnapshot', 'lastIncludedIndex', 'lastIncludedTerm', 'offset', 'data[]', 'done'],
  joining: ['Joint consensus'],
  'play/membership-and-snapshots': ['Snapshot loop'],
  'play/commands': ['Asymmetric partition', 'Out of order', 'Slow disk', 'Straggler', 'Corrupt disk'],
  'operating/limits': ['Byzantine faults', 'Paxos', 'Zab and Viewstamped Replication', 'Sharding', 'Multi-Raft'],
};

/** By the heading in Build's sheet of rules. */
export const lessonsOfSheet: Readonly<Record<string, string>> = {
  'All servers': 'commits',
  Followers: 'elections',
  Candidates: 'elections',
  'On RequestVote': 'failures',
  Leaders: 'commits',
  'On AppendEntries': 'catching-up',
  Crashes: 'disk',
  Snapshots: 'snapshots',
};
