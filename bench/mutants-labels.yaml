# Mutants of examples/raft.ts by kind and reason: the survivors of samples 1 and 2, and harmless ones that the exam fails.
# They are model-labelled: a language model has read each change. No label is proved.
unsafe:
  A late snapshot drops acknowledged entries if the next entry has a later term.:
    - 'onInstallSnapshot: index → index + 1'
  A restart loses the term, the vote and the log.:
    - 'save: this.host.save({ currentTerm, votedFor, log, snapshot }); → {}'
stuck:
  No node asks for votes.:
    - "startElection: this.host.send(peer, { type: 'RequestVote', term: this.currentTerm, lastLogIndex, lastLogTerm }); → {}"
    - "onTimer: this.role === 'leader' → this.role !== 'leader'"
    - "onTimer: this.role === 'leader' → true"
    - 'resetElectionTimer: this.host.setTimer(ELECTION_MS * (1 + this.host.random())); → {}'
    - 'onTimer: this.startElection(); → {}'
  No leader appends a write.:
    - "onPropose: this.role !== 'leader' → true"
    - 'onPropose: this.log.push({ term: this.currentTerm, command }); → {}'
    - "onPropose: this.role !== 'leader' → this.role === 'leader'"
  A new leader repairs no log until it gets a write.:
    - 'becomeLeader: this.lastIndex() + 1 → (this.lastIndex() + 1) + 1'
harmless:
  The result is the same for all values that can occur.:
    - 'constructor: host.disk !== null → true'
    - 'constructor: this.snapshot.index > 0 → this.snapshot.index !== 0'
    - 'onAppendEntries: entries.length > 0 → entries.length !== 0'
    - 'onAppendEntriesReply: term !== this.currentTerm → term < this.currentTerm'
    - 'advanceCommit: index > this.commitIndex → index >= this.commitIndex'
    - 'onRequestVote: term === this.currentTerm → term >= this.currentTerm'
    - 'onAppendEntries: index <= this.snapshot.index → index < this.snapshot.index'
    - 'commit: index <= this.commitIndex → index < this.commitIndex'
    - 'onAppendEntriesReply: success → true'
    - 'advanceCommit: this.lastIndex() → this.lastIndex() + 1'
    - 'onAppendEntries: prevLogIndex > this.snapshot.index → prevLogIndex >= this.snapshot.index'
  No node reads that field in such a reply.:
    - 'acknowledge: 0 → 0 + 1'
    - 'refuse: 0 → 0 - 1'
    - 'acknowledge: 0 → 0 - 1'
    - 'refuse: 0 → 0 + 1'
  The service of a script never offers a snapshot that is older than the present one.:
    - 'onSnapshot: index <= this.snapshot.index → false'
    - 'onSnapshot: index <= this.snapshot.index → index < this.snapshot.index'
    - 'onSnapshot: index <= this.snapshot.index → index === this.snapshot.index'
  The leader goes back to another index that is low enough, and sends some entries again.:
    - 'becomeLeader: this.lastIndex() + 1 → (this.lastIndex() + 1) - 1'
    - 'onAppendEntriesReply: before → before - 1'
    - 'onInstallSnapshot: 0 → 0 + 1'
    - 'firstIndexOfTermAt: this.snapshot.index + 1 + this.log.findIndex(({ term }) => term === this.termAt(index)) → (this.snapshot.index + 1 + this.log.findIndex(({ term }) => term === this.termAt(index))) - 1'
    - 'onAppendEntriesReply: Math.min(before, retryIndex) → retryIndex'
    - 'firstIndexOfTermAt: this.snapshot.index + 1 + this.log.findIndex(({ term }) => term === this.termAt(index)) → this.log.findIndex(({ term }) => term === this.termAt(index))'
    - 'firstIndexOfTermAt: this.snapshot.index + 1 → this.snapshot.index - 1'
    - 'onAppendEntries: 0 → 0 + 1'
    - 'onAppendEntries: 0 → 0 - 1'
    - 'onAppendEntriesReply: success ? before : Math.min(before, retryIndex) → (success ? before : Math.min(before, retryIndex)) - 1'
    - 'firstIndexOfTermAt: this.snapshot.index + 1 + this.log.findIndex(({ term }) => term === this.termAt(index)) → this.snapshot.index + 1 - this.log.findIndex(({ term }) => term === this.termAt(index))'
    - 'onAppendEntries: this.lastIndex() + 1 → this.lastIndex() - 1'
    - 'firstIndexOfTermAt: this.snapshot.index + 1 → 1'
    - 'onAppendEntries: this.lastIndex() + 1 → 1'
    - 'onAppendEntriesReply: before → before + 1'
    - 'becomeLeader: this.lastIndex() + 1 → this.lastIndex()'
    - 'onAppendEntriesReply: Math.max(matched + 1, success ? before : Math.min(before, retryIndex)) → matched + 1'
    - 'onAppendEntries: this.lastIndex() + 1 → this.lastIndex()'
    - 'onAppendEntries: prevLogIndex → prevLogIndex - 1 (2)'
    - 'onAppendEntries: this.lastIndex() + 1 → (this.lastIndex() + 1) - 1'
    - 'onAppendEntries: this.firstIndexOfTermAt(prevLogIndex) → this.firstIndexOfTermAt(prevLogIndex) - 1'
    - 'firstIndexOfTermAt: term === this.termAt(index) → term >= this.termAt(index)'
    - 'firstIndexOfTermAt: this.snapshot.index + 1 + this.log.findIndex(({ term }) => term === this.termAt(index)) → this.snapshot.index + 1'
    - 'onAppendEntriesReply: success → false (2)'
    - 'becomeLeader: this.lastIndex() + 1 → this.lastIndex() - 1'
    - 'onInstallSnapshot: 0 → 0 - 1'
  The next check refuses the message.:
    - 'onAppendEntries: return this.refuse(leader, this.lastIndex() + 1); → this.refuse(leader, this.lastIndex() + 1);'
    - 'onAppendEntries: prevLogIndex > this.lastIndex() → false'
  Entries leave once more, or with the next heartbeat.:
    - 'onAppendEntriesReply: this.replicate(peer); → {}'
    - 'onAppendEntriesReply: next !== before → next > before'
    - 'onAppendEntriesReply: next <= this.lastIndex() → next >= this.lastIndex()'
    - 'onAppendEntriesReply: next !== before && next <= this.lastIndex() → false'
    - 'onAppendEntriesReply: next !== before && next <= this.lastIndex() → next !== before || next <= this.lastIndex()'
    - 'onAppendEntriesReply: next !== before && next <= this.lastIndex() → next !== before'
    - 'onAppendEntriesReply: next <= this.lastIndex() → next < this.lastIndex()'
    - 'onAppendEntriesReply: next !== before → next < before'
    - 'onAppendEntriesReply: next <= this.lastIndex() → next === this.lastIndex()'
    - 'onAppendEntriesReply: next !== before → next === before'
    - 'onAppendEntriesReply: next !== before && next <= this.lastIndex() → next <= this.lastIndex()'
  The commit waits for a later reply.:
    - 'advanceCommit: matched >= index → matched === index'
    - 'advanceCommit: 1 → 1 + 1'
    - 'onAppendEntriesReply: this.matchIndex.get(peer) ?? 0 → (this.matchIndex.get(peer) ?? 0) - 1'
  Only a timeout or the size of a batch changes.:
    - 'resetElectionTimer: ELECTION_MS * (1 + this.host.random()) → (ELECTION_MS * (1 + this.host.random())) - 1'
    - 'sendHeartbeats: HEARTBEAT_MS → HEARTBEAT_MS - 1'
    - 'replicate: MAX_ENTRIES → MAX_ENTRIES + 1'
  An election can come early or late, but a leader is still found.:
    - 'onRequestVote: this.resetElectionTimer(); → {}'
    - "enterTerm: this.role === 'leader' → false"
    - 'becomeLeader: this.sendHeartbeats(); → {}'
    - "enterTerm: this.role === 'leader' → this.role !== 'leader'"
  All nodes start to count at another number.:
    - 'snapshot: 0 → 0 + 1'
    - 'currentTerm: 0 → 0 - 1'
    - 'commitIndex: 0 → 0 - 1'
    - 'snapshot: 0 → 0 + 1 (2)'
    - 'currentTerm: 0 → 0 + 1'
  Terms skip a number.:
    - 'startElection: 1 → 1 + 1'
    - 'save: currentTerm → currentTerm: currentTerm + 1'
  Candidate and voter misstate their last term by the same amount.:
    - 'lastTerm: this.log.at(-1)?.term ?? this.snapshot.term → (this.log.at(-1)?.term ?? this.snapshot.term) + 1'
    - 'lastTerm: this.log.at(-1)?.term ?? this.snapshot.term → (this.log.at(-1)?.term ?? this.snapshot.term) - 1'
  The node saves again what it has saved.:
    - 'onAppendEntries: entries.length > 0 → true'
    - 'onAppendEntries: entries.length > 0 → entries.length >= 0'
  The service starts with an empty snapshot.:
    - 'constructor: this.snapshot.index > 0 → true'
    - 'constructor: this.snapshot.index > 0 → this.snapshot.index >= 0'
  The log is never compacted.:
    - 'onSnapshot: index <= this.snapshot.index → true'
  The old leader learns of the new term from another message.:
    - 'onInstallSnapshot: return this.refuse(leader, 0); → return;'
    - 'onAppendEntries: return this.refuse(leader, 0); → return;'
  The snapshot of an old leader has only committed entries.:
    - 'onInstallSnapshot: term < this.currentTerm → false'
    - 'onInstallSnapshot: return this.refuse(leader, 0); → this.refuse(leader, 0);'
  The conflicting entries after the snapshot win no election, and the leader overwrites them.:
    - 'onInstallSnapshot: this.termAt(index) === lastIncludedTerm → true'
    - 'onInstallSnapshot: this.termAt(index) === lastIncludedTerm → this.termAt(index) >= lastIncludedTerm'
  The vote for an old request is the only one of the present term, and the log is still compared.:
    - 'onRequestVote: isCurrent && isFree → isFree'
    - 'onRequestVote: term === this.currentTerm → term <= this.currentTerm'
