title: A replaced disk that leads does not promote its new disk, so the cluster keeps its majority
section: thesis §4.2.1
seed: 1
config:
  {
    nodes: 4,
    preVote: true,
    checkQuorum: true,
    leaderStickiness: true,
    catchUpRounds: true,
    transfersWhenRemoved: true,
    orderedLinks: true,
  }
events: [fault, client]
steps: |
  by-hand on
  timeout 1
  deliver all
  x=1
  deliver all
  kill 4
  copy 4
  wipe 4
  revive 4
  replace 4
  deliver 1>4
  deliver 4>1
  kill 4
  restore 4
  revive 4
  deliver all
  kill all
  revive 1 2 4
  timeout 4
  deliver all
  show members
  by-hand off
  wait 5000ms
  y=2
  until y=2 on n1 n2
  show leaders
  show members
