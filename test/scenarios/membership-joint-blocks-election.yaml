title: A learner that missed its promotion in a joint change blocks each election, until the voter that is down returns
section: thesis §4.2.1
seed: 1
config: { nodes: 3, preVote: true, checkQuorum: true, leaderStickiness: true, catchUpRounds: true, orderedLinks: true }
events: [fault, client]
steps: |
  by-hand on
  timeout 1
  deliver all
  add learner 4
  deliver all
  x=1
  deliver all
  members 1 2 4
  drop all
  timeout 2
  deliver PreVote 2>3
  deliver PreVoteReply 3>2
  deliver RequestVote 2>3
  deliver RequestVoteReply 3>2
  deliver AppendEntries 2>4
  drop all
  kill 2
  by-hand off
  wait 10000ms
  show logs
  show members
  show advice
  revive 2
  until leader
  y=2
  until y=2 on all
  show members
