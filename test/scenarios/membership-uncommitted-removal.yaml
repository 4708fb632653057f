title: A removal that is not committed does not stop the only node that can win
section: thesis §4.2.2
seed: 1
config: { nodes: 3, preVote: true, checkQuorum: true, leaderStickiness: true }
events: [fault, client]
steps: |
  by-hand on
  timeout 1
  deliver all
  remove 3
  drop all
  kill 1
  timeout 3
  deliver all
  kill 2
  restart 3
  revive 1
  show logs
  show members
  by-hand off
  until n3 leads
  x=1
  until x=1 on n1 n3
  show members
