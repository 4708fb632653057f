title: The longest log
summary: >-
  This cluster has a bug: voters prefer the longer log, whatever its terms. Make it lose a write that it has
  acknowledged.
seed: 77
config: { nodes: 3, electionTimeoutMs: { min: 500000, max: 600000 }, sabotages: [longer-log-wins] }
start: |
  timeout 1
  until committed 1 on all
steps:
  - say: The timers are very slow here, so start elections with “Time out” in a node’s menu.
goal: acknowledged write lost
forbid: [disk, damage, wipe, swap, restore]
par: 8
hint: >-
  A leader that is cut off can fill its log with writes that never commit. Let the others commit a write. Their leader
  must be gone before it can repair the long log.
rule: >-
  Voters compare the terms of the last entries first, and the lengths only if the terms are equal (§5.4.1). So a long
  log of an old term never beats a committed write.
solution: |
  isolate 1
  a=1 on 1
  b=1 on 1
  timeout 2
  until n2 leads
  x=7 on 2
  until x=7 on n3
  kill 2
  heal
  until n1 follows
  timeout 1
