title: A forgotten vote
summary: >-
  This cluster has a bug: a node that has lost its disk may vote at once. Get two leaders in one term, with different
  data.
seed: 77
config: { nodes: 3, electionTimeoutMs: { min: 500000, max: 600000 }, sabotages: [empty-disk-counted] }
start: |
  isolate 3
  timeout 1
  until n1 leads
  x=1
  until x=1 on n2
  until answered
steps:
  - say: The timers are very slow here, so start elections with “Time out” in a node’s menu.
goal: [two leaders in one term, leaders disagree]
par: 5
hint: >-
  n2 has voted for n1 in term 1, and n3 knows nothing of it. “wipe 2” empties the disk of n2 while it is down.
  Afterwards n2 must hear n3, but not n1.
rule: >-
  A node votes once in a term, and keeps its vote on disk (§5.2). A node that has lost its disk must join as a new
  member before it counts again.
solution: |
  kill 2
  wipe 2
  split 1 | 2 3
  revive 2
  timeout 3
