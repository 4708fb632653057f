title: A stale read
summary: >-
  All nodes have x=1. Change x, and then make a node answer a read with the old value. “get x via stale on 3” asks n3
  for its own copy.
seed: 77
config: { nodes: 3 }
start: |
  timeout 1
  until committed 1 on all
  x=1
  until x=1 on all
  until answered
goal: stale read
forbid: load
par: 3
hint: >-
  A write needs only two of the three nodes. Keep the third from hearing of it.
rule: >-
  A read that asks no other node can be stale. For a safe read, the leader first confirms with a majority that it
  still leads (§8).
solution: |
  isolate 3
  x=2
  until answered
  get x via stale on 3
