title: No leader
summary: >-
  Kill as few nodes as you can, so that the cluster finds no leader any more.
seed: 77
config: { nodes: 5 }
start: |
  timeout 1
  until committed 1 on all
steps:
  - say: To crash a node, select it and choose “Kill”. A node that still leads counts as a leader, even if it cannot commit.
goal: no leader for 1000ms
allow: [kill, revive, restart, timeout, write, read]
par: 3
hint: >-
  The others replace a dead leader. How many of the five votes does a candidate need? A node that already leads
  needs no more votes, so the order matters.
rule: >-
  A leader needs the votes of a majority (§5.2). Without one, the cluster stops but loses nothing. It continues when a
  third node returns. Another word for a majority is quorum.
solution: |
  kill 2
  kill 3
  kill 1
