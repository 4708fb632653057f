interface CommonQuestion {
  readonly question: string;
  readonly answer: string;
  /** Other words with which people ask it. */
  readonly keywords: readonly string[];
  /** The id of the chapter that shows the most of it, or else a page of the manual. */
  readonly chapter: string;
}

/** Questions of students that no single rule answers. Search shows them. The answers describe the Raft of the extended paper. */
export const commonQuestions: readonly CommonQuestion[] = [
  {
    question: 'Which problem does Raft solve?',
    answer:
      'Consensus: several nodes agree on one log, although some fail. Each applies it to a deterministic state machine, so all reach the same state (§2).',
    keywords: ['replicated state machine', 'introduction', 'overview', 'basics'],
    chapter: 'the-problem',
  },
  {
    question: 'How many nodes can fail?',
    answer: 'Fewer than half. 2f + 1 nodes tolerate f failures: one of three, two of five, three of seven (§2).',
    keywords: ['fault tolerance', 'quorum size', 'minimum cluster size'],
    chapter: 'the-problem',
  },
  {
    question: 'Why do clusters have an odd number of nodes?',
    answer:
      'Four nodes need three for a majority, so they survive one failure, just as three nodes do. More nodes also make more work for the leader.',
    keywords: ['even number', 'cluster size'],
    chapter: 'joining',
  },
  {
    question: 'What if one of two nodes fails?',
    answer:
      'A majority of two is both, so the cluster commits no new write until the node is back (§2). A follower that loses its leader starts elections, but cannot win with only its own vote (§5.2). Three nodes survive one failure.',
    keywords: ['two-node cluster', 'follower loses its leader with two nodes'],
    chapter: 'the-problem',
  },
  {
    question: 'How does a node find the other nodes?',
    answer:
      'Raft has no discovery. The operator gives the first list of members, the configuration. Each change is an entry in the log, so a new leader already has the list (§6). Addresses come from that list or from the node’s settings.',
    keywords: ['leader finds the other servers', 'peer discovery', 'addresses'],
    chapter: 'joining',
  },
  {
    question: 'What is a majority?',
    answer:
      'More than half of all voters, whether they run or not: two of three, three of four or of five. An election and a commit each need one (§5.2, §5.3).',
    keywords: ['quorum', 'how many votes are needed', 'how many nodes make a majority', 'definition of majority'],
    chapter: 'the-problem',
  },
  {
    question: 'Why is a majority enough?',
    answer:
      'Any two majorities share a node. So a term has at most one leader (§5.2). And a candidate that lacks a committed entry needs the vote of a node that has it, which refuses (§5.4.1).',
    keywords: ['quorum overlap', 'intersection', 'wait for all followers'],
    chapter: 'the-problem',
  },
  {
    question: 'Which roles can a node have?',
    answer:
      'Each node starts as a follower. At a timeout it becomes a candidate, and with a majority the leader. A higher term makes it a follower again (Figure 4).',
    keywords: ['states', 'transitions', 'first leader'],
    chapter: 'elections',
  },
  {
    question: 'What is a term for?',
    answer:
      'Terms number the elections, so that nodes can recognise an old leader or message. A node raises its term when it starts an election or sees a higher one (§5.1).',
    keywords: ['logical clock', 'epoch', 'currentTerm'],
    chapter: 'elections',
  },
  {
    question: 'How long does a term last?',
    answer:
      'A term has no fixed length. It lasts until a node starts the next election. So it goes on for as long as the heartbeats of its leader arrive (§5.1, §5.2).',
    keywords: ['term length', 'term duration', 'when does a term end', 'term expires', 'how many seconds is a term'],
    chapter: 'elections',
  },
  {
    question: 'When is the election timer reset?',
    answer:
      'When the node hears from the current leader, grants a vote or starts an election (Figure 2). A refused vote does not restart it, even if the request raises the follower’s term.',
    keywords: ['reset election timeout', 'RequestVote'],
    chapter: 'elections',
  },
  {
    question: 'What are heartbeats for?',
    answer:
      'A heartbeat is an AppendEntries without entries. It restarts the follower’s timer and carries the commit index (§5.3). When heartbeats stop, followers assume that the leader has failed (§5.2).',
    keywords: [
      'failure detection',
      'empty AppendEntries',
      'AppendEntries with no entries',
      'leader sends empty messages',
      'idle',
      'keepalive',
      'ping',
    ],
    chapter: 'elections',
  },
  {
    question: 'How long should the election timeout be?',
    answer:
      'Far longer than a round trip, and far shorter than the time between failures (§5.6). It must exceed the heartbeat interval. A short one causes needless elections, and a long one delays failover. §9.3 recommends 150 to 300 ms.',
    keywords: ['timing', 'broadcastTime', 'MTBF', 'choose value'],
    chapter: 'paused-leader',
  },
  {
    question: 'Why are election timeouts random?',
    answer:
      'With equal timeouts, candidates can start together and split the vote again and again. With random ones, one node usually wins before the next starts (§5.2).',
    keywords: ['same timeout', 'fixed timeout'],
    chapter: 'split-vote',
  },
  {
    question: 'Can elections go on forever?',
    answer:
      'Yes, if votes keep splitting or messages are too slow. A term without a winner has no leader, and the next timeout starts another. Raft stays safe, but progress depends on timing (§5.6).',
    keywords: ['liveness', 'FLP', 'livelock', 'nobody wins', 'termination'],
    chapter: 'split-vote',
  },
  {
    question: 'When is votedFor reset?',
    answer:
      'Only when the node’s term rises. Within a term a node never changes its vote, even after it steps down or restarts (§5.2). Figure 2 only implies the reset: votedFor is the vote of the current term.',
    keywords: ['vote twice'],
    chapter: 'elections',
  },
  {
    question: 'Does a duplicated vote count twice?',
    answer:
      'No. A candidate needs the votes of a majority of the nodes, so it counts each voter once in a term (§5.2). A node can grant a repeated request again, because its vote goes to the same candidate (Figure 2).',
    keywords: ['duplicate votes', 'duplicate RequestVote'],
    chapter: 'elections',
  },
  {
    question: 'Which of two logs is more up to date?',
    answer:
      'The one whose last entry has the higher term. Only with equal last terms does the longer log win. So a node with a shorter log can become the leader (§5.4.1).',
    keywords: ['election restriction', 'compare logs'],
    chapter: 'failures',
  },
  {
    question: 'Can there be two leaders at the same time?',
    answer:
      'Yes, but never in the same term (§5.2). The old leader cannot commit new entries, because a majority has moved to a higher term and refuses them (§5.1).',
    keywords: ['split brain', 'at once'],
    chapter: 'partitions',
  },
  {
    question: 'When does a leader stop leading?',
    answer:
      'It steps down when it sees a higher term in any request or reply (§5.1). An old leader that returns learns of the new term in this way. In Figure 2, a leader that hears nothing keeps leading.',
    keywords: ['leader steps down', 'old leader rejoins', 'higher term in AppendEntries reply'],
    chapter: 'paused-leader',
  },
  {
    question: 'What happens to a leader in the minority of a partition?',
    answer:
      'It still appends writes, but cannot commit them. The majority elects another leader. When the partition heals, the old leader steps down and its conflicting entries are overwritten (§5.3).',
    keywords: ['isolated leader'],
    chapter: 'partitions',
  },
  {
    question: 'What if a node returns with a higher term?',
    answer:
      'A follower that is cut off becomes a candidate, and keeps raising its term. On its return, that term makes the leader step down. The node cannot win without all committed entries. Pre-vote prevents the disruption (thesis §9.6).',
    keywords: ['disruptive server', 'pre-vote', 'partitioned follower', 'term inflation'],
    chapter: 'paused-leader',
  },
  {
    question: 'What does a node do with a reply of an earlier term?',
    answer:
      'It ignores the reply. A late vote or acknowledgement says nothing about the current term. Figure 2 does not state this rule.',
    keywords: ['stale reply', 'AppendEntries reply', 'RequestVote reply'],
    chapter: 'paused-leader',
  },
  {
    question: 'What if AppendEntries replies arrive late or out of order?',
    answer:
      'Within a term, matchIndex only rises (Figure 2). A success confirms the entries of its own request, up to prevLogIndex plus their number. So the leader takes the higher of that index and matchIndex.',
    keywords: ['reordered reply', 'update matchIndex'],
    chapter: 'catching-up',
  },
  {
    question: 'What if the leader crashes before an entry is committed?',
    answer:
      'The entry can survive or be lost. A new leader that has it commits it along with an entry of its own term. It is lost once a leader without it commits another entry at that index (§5.4.2).',
    keywords: ['uncommitted entries', 'during replication'],
    chapter: 'figure-8',
  },
  {
    question: 'What if the leader crashes after the commit, before it answers the client?',
    answer:
      'The write stays, but the client cannot know that, and retries. Each command has a serial number, so the state machine does not apply it twice (§8).',
    keywords: ['duplicate request', 'client timeout', 'exactly once', 'lost reply'],
    chapter: 'duplicate-requests',
  },
  {
    question: 'Is a client told when its write is rolled back?',
    answer:
      'Not reliably. It is told of success only after the commit. Until then, silence or a change of leader leaves the outcome unknown. So it retries with the same serial number (§8).',
    keywords: ['client notified', 'rollback', 'overwritten', 'error'],
    chapter: 'duplicate-requests',
  },
  {
    question: 'Can a request take effect although it timed out?',
    answer:
      'Yes. It can be committed already, or later, and the client cannot know that (§8). Whitewater calls that outcome unknown, and says failed only if the write is never applied.',
    keywords: ['failed but later', 'succeeded anyway', 'unknown outcome'],
    chapter: 'library/consistency',
  },
  {
    question: 'Can a committed entry be lost?',
    answer:
      'Not while nodes keep their disks. A majority has the entry, and refuses to vote for a candidate without it. So every later leader has it (§5.4.3).',
    keywords: ['Leader Completeness', 'overwritten', 'safety proof'],
    chapter: 'failures',
  },
  {
    question: 'Is an entry on a majority always committed?',
    answer:
      'No. Copies count only if the leader that created the entry made them in that term. An entry of an earlier term may still be overwritten, until the leader commits one of its own after it (§5.4.2, Figure 8).',
    keywords: ['commit previous term'],
    chapter: 'figure-8',
  },
  {
    question: 'How do committed and applied differ?',
    answer:
      'A committed entry stays in the log for good. A node applies it afterwards, by executing its command in the state machine. So lastApplied never passes commitIndex (§5.3).',
    keywords: ['commitIndex lastApplied'],
    chapter: 'commits',
  },
  {
    question: 'When does the leader answer the client?',
    answer:
      'After it has committed and applied the entry. That normally takes one round trip to a majority, so a slow minority does not delay it (§5.3).',
    keywords: ['write latency'],
    chapter: 'commits',
  },
  {
    question: 'How does a client find the leader?',
    answer:
      'It sends its request to any node. A follower refuses, and names the last leader that it knows. Without an answer, as during an election, the client tries another node (§8).',
    keywords: ['redirect', 'write to a follower', 'contact'],
    chapter: 'commits',
  },
  {
    question: 'Can commitIndex go backwards?',
    answer:
      'Not while a node runs: it ignores a lower leaderCommit, which a new leader can send (Figure 2). After a restart it begins at 0, or at the node’s snapshot. The entries stay committed (thesis §3.8).',
    keywords: ['commitIndex decrease', 'monotonic'],
    chapter: 'failures',
  },
  {
    question: 'Why are commitIndex and lastApplied not on disk?',
    answer:
      'A restarted node learns the commit index from the leader, and applies its log again. A state machine on disk must save lastApplied too (thesis §3.8).',
    keywords: ['volatile', 'replay'],
    chapter: 'disk',
  },
  {
    question: 'What must a node keep on disk, and why?',
    answer:
      'currentTerm and votedFor, so that it cannot vote twice in a term after a restart. And its log, because the leader has counted those copies (Figure 2, thesis §3.8).',
    keywords: ['persistent state', 'save to stable storage', 'remember after a crash'],
    chapter: 'disk',
  },
  {
    question: 'What if a node loses its disk?',
    answer:
      'It has forgotten its vote and its entries, so it cannot safely return as the same member. It can join as a new one, by a membership change (thesis §3.8).',
    keywords: ['amnesia'],
    chapter: 'disk',
  },
  {
    question: 'What if a follower crashes?',
    answer:
      'The others go on while they are a majority. The leader keeps retrying, and the follower catches up after its restart (§5.5).',
    keywords: ['candidate crashes'],
    chapter: 'catching-up',
  },
  {
    question: 'What if all nodes crash?',
    answer:
      'They restart as followers, with the term, vote and log from their disks. Once a majority runs, it elects a leader. No committed entry is lost.',
    keywords: ['power failure', 'whole cluster'],
    chapter: 'failures',
  },
  {
    question: 'What if a majority is down?',
    answer:
      'The cluster elects no leader and commits no new write until a majority is back (§2). In terms of the CAP theorem, Raft keeps consistency and gives up availability.',
    keywords: ['CP or AP', 'quorum lost', 'unavailable', 'more than half'],
    chapter: 'three-groups',
  },
  {
    question: 'What if a message is lost, duplicated or reordered?',
    answer:
      'The leader sends unanswered entries again, and a repeated request does no harm (§5.5). Terms and the consistency check protect against late ones. Lost heartbeats can cause an election.',
    keywords: ['unreliable network', 'duplicate AppendEntries', 'out of order'],
    chapter: 'catching-up',
  },
  {
    question: 'How do nextIndex and matchIndex differ?',
    answer:
      'nextIndex is a guess of what to send next. It starts at the leader’s last index + 1, and falls after a refusal. matchIndex is what the follower has confirmed. It starts at 0, and decides commits (Figure 2).',
    keywords: [],
    chapter: 'catching-up',
  },
  {
    question: 'When does a follower delete entries?',
    answer:
      'When a new entry has the same index and another term. It deletes its own and all after it. Extra entries without a conflict stay, also after a heartbeat or a late AppendEntries (Figure 2).',
    keywords: ['truncate log', 'follower log longer than leader'],
    chapter: 'catching-up',
  },
  {
    question: 'Can a log have gaps?',
    answer:
      'No. A follower accepts entries only if it has the one before them (§5.3). This consistency check applies to heartbeats too (Figure 2).',
    keywords: ['prevLogIndex'],
    chapter: 'catching-up',
  },
  {
    question: 'Why does a new leader append a no-op?',
    answer:
      'It can commit entries of earlier terms only along with one of its own (§5.4.2). The no-op does that without waiting for a client, so the leader learns what is committed (§8).',
    keywords: ['empty entry'],
    chapter: 'commits',
  },
  {
    question: 'Can a follower answer a read?',
    answer:
      'Not by itself, because its data can be stale. It asks the leader for its commit index, the read index. The leader first checks with a majority that it still leads. The follower answers when it has applied that index (thesis §6.4).',
    keywords: [],
    chapter: 'stale-reads',
  },
  {
    question: 'What is linearizability?',
    answer:
      'Each operation seems to happen at one moment between its request and its answer. So a read sees every write that was answered before it began (§8).',
    keywords: ['strong consistency', 'eventual consistency'],
    chapter: 'stale-reads',
  },
  {
    question: 'Does Raft depend on clocks?',
    answer:
      'Its safety does not: a wrong clock can only cause or delay elections (§5.6). Reads with a lease are the exception, because they need a bound on clock drift (§8).',
    keywords: [],
    chapter: 'leases',
  },
  {
    question: 'Why can the members not all change at once?',
    answer:
      'Nodes switch at different moments, so an old and a new majority could each elect a leader. Joint consensus prevents that (§6), and so does one change at a time (thesis §4.1).',
    keywords: ['membership change', 'configuration change'],
    chapter: 'joining',
  },
  {
    question: 'Why is there no leader after a node was removed?',
    answer:
      'A removed node does not count, even if it runs. An election needs a majority of the remaining voters: of two, both. If the leader itself was removed, it steps down, and the others must elect one (§6).',
    keywords: ['no quorum after member removal', 'election stuck'],
    chapter: 'joining',
  },
  {
    question: 'Can a learner vote?',
    answer:
      'No. A learner receives the log, but counts for no majority, and starts no election. It gets a vote when the leader promotes it (thesis §4.2.1).',
    keywords: ['non-voting member'],
    chapter: 'joining',
  },
  {
    question: 'What is in a snapshot?',
    answer:
      'The state machine’s data, the index and term of the last entry that it replaces, and the configuration at that index. Each node takes its own when its log has grown large, and only of applied entries (§7).',
    keywords: ['log compaction', 'snapshot contains', 'who takes a snapshot'],
    chapter: 'snapshots',
  },
  {
    question: 'What if a candidate receives AppendEntries or a heartbeat?',
    answer:
      'If the term is at least its own, another node has won, and the candidate becomes its follower. Otherwise it refuses, and stays a candidate (§5.2).',
    keywords: [],
    chapter: 'elections',
  },
  {
    question: 'Does a candidate vote for another candidate?',
    answer:
      'Not in the same term, because it has voted for itself. A RequestVote with a higher term makes it a follower. It then votes for the sender, if the sender’s log is at least as up to date (Figure 2).',
    keywords: ['candidate receives RequestVote'],
    chapter: 'split-vote',
  },
  {
    question: 'How does Raft differ from two-phase commit?',
    answer:
      'Two-phase commit needs a yes from every participant, and can block when its coordinator fails. Raft needs only a majority, and elects another leader.',
    keywords: ['2PC'],
    chapter: 'commits',
  },
  {
    question: 'What happens when the leader fails?',
    answer:
      'Its heartbeats stop, so a follower times out and starts an election. Writes wait until a majority has elected a new leader, which has all committed entries (§5.2, §5.4).',
    keywords: ['leader crashes', 'failover'],
    chapter: 'failures',
  },
  {
    question: 'How does a new leader repair the logs of its followers?',
    answer:
      'After each refused AppendEntries it lowers nextIndex and tries again, until the logs match there. The follower then replaces conflicting entries with those of the leader (§5.3).',
    keywords: ['log inconsistency', 'consistency check fails'],
    chapter: 'catching-up',
  },
  {
    question: 'When does the leader advance commitIndex?',
    answer:
      'When a majority has stored an entry of its current term. It counts its own log and each follower’s matchIndex. That commits all earlier entries too (Figure 2).',
    keywords: ['when is an entry committed'],
    chapter: 'commits',
  },
  {
    question: 'How does a follower learn that an entry is committed?',
    answer:
      'Each AppendEntries, even a heartbeat, carries the leader’s commit index in leaderCommit. So followers learn of a commit with a later message (§5.3).',
    keywords: [],
    chapter: 'commits',
  },
  {
    question: 'Why does a follower take the minimum of leaderCommit and the last new entry?',
    answer:
      'The message confirms its log only up to that entry. Later entries can be left from an old leader, and must not be committed (Figure 2).',
    keywords: ['min', 'follower commitIndex'],
    chapter: 'catching-up',
  },
  {
    question: 'When does a follower refuse AppendEntries?',
    answer:
      'If the leader’s term is lower than its own: the leader then steps down. Or if it has no entry at prevLogIndex with prevLogTerm: the leader then lowers nextIndex and retries (Figure 2).',
    keywords: ['success false'],
    chapter: 'catching-up',
  },
  {
    question: 'When does a node grant its vote?',
    answer:
      'If the candidate’s term is not lower than its own, it has voted for no other node in that term, and the candidate’s log is at least as up to date (Figure 2).',
    keywords: ['refuse RequestVote', 'conditions'],
    chapter: 'elections',
  },
  {
    question: 'Can entries with the same index and term differ?',
    answer:
      'No. A term has at most one leader, which creates at most one entry at each index. The consistency check makes all earlier entries equal too (§5.3).',
    keywords: ['Log Matching property'],
    chapter: 'catching-up',
  },
  {
    question: 'Do more nodes make Raft faster?',
    answer:
      'No. Each write goes through the leader, which sends it to every follower. More nodes tolerate more failures. Batching and pipelining raise the throughput (thesis §10.2.2).',
    keywords: ['leader bottleneck', 'scalability', 'scale', 'performance'],
    chapter: 'commits',
  },
];
