title: Break Raft
summary: >-
  This cluster has a bug: two of its four nodes count as a majority. Make it lose a write that it has acknowledged.
seed: 77
config: { nodes: 4, sabotages: [half-is-majority] }
start: |
  timeout 1
  until committed 1 on all
goal: acknowledged write lost
par: 3
hint: >-
  Four nodes have two halves. Let the old leader commit a write in its half, with “Write here…” in its menu. Then let
  the halves meet.
rule: >-
  A majority is more than half of the nodes, so any two majorities share a node (§5.2). That node would have the
  write, and would not vote for a candidate without it.
solution: |
  split 1 2 | 3 4
  x=7 on 1
  until answered
  until two leaders
  heal
