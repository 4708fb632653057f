title: A learner with the best log blocks each election, until the voter that is down returns
section: thesis §4.2.1
seed: 1
config: { nodes: 3, preVote: true, checkQuorum: true, leaderStickiness: true, catchUpRounds: true, orderedLinks: true }
events: [fault, client]
steps: |
  by-hand on
  timeout 1
  deliver all
  x=1
  deliver all
  add 4
  deliver 1>2
  deliver 1>3
  deliver 2>1
  deliver 3>1
  cut 1 2
  cut 1 3
  deliver 1>4
  deliver 4>1
  deliver 1>4
  deliver 4>1
  drop all
  heal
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
  show stores
  show members
