title: The outsider
summary: >-
  n3 has missed a write, and the leader n1 is down. Make n3 the leader.
seed: 77
config: { nodes: 3, electionTimeoutMs: { min: 500000, max: 600000 } }
start: |
  timeout 1
  until committed 1 on all
  kill 3
  x=1
  until x=1 on all
  until answered
  kill 1
  wait 50ms
  revive 3
steps:
  - say: The timers are very slow here, so start elections with “Time out” in a node’s menu.
goal: [n3 leads, x=1 on n3]
forbid: [transfer, members, timing]
par: 2
hint: >-
  n2 refuses its vote to a node whose log is behind its own. Only a leader can bring n3 up to date.
rule: >-
  A node votes only for a candidate whose log is at least as up to date as its own (§5.4.1). So n3 could win only
  after it had the committed write.
solution: |
  timeout 2
  until x=1 on n3
  timeout 3
