/** The fields of Figures 2 and 13 and of a node's state, each with its other names in programs and their traces. */
export const fieldNames = {
  type: ['kind', 'rpc', 'method'],
  term: ['currentTerm'],
  candidateId: ['candidate'],
  lastLogIndex: [],
  lastLogTerm: [],
  voteGranted: ['granted'],
  preVote: ['isPreVote'],
  leaderId: ['leader'],
  prevLogIndex: ['prevIndex', 'preLogIndex'],
  prevLogTerm: ['prevTerm', 'preLogTerm'],
  entries: ['logEntries', 'logs'],
  leaderCommit: ['leaderCommitIndex'],
  success: [],
  matchIndex: [],
  lastIncludedIndex: ['lastIncludeIndex', 'snapshotIndex'],
  lastIncludedTerm: ['lastIncludeTerm', 'snapshotTerm'],
  command: ['cmd', 'op', 'value', 'data'],
  role: [],
  vote: ['votedFor'],
  commit: ['commitIndex'],
  log: [],
  snapshot: [],
  index: [],
} as const;

export type FieldName = keyof typeof fieldNames;
