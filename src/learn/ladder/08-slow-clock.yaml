title: A slow clock
summary: >-
  A leader here holds a lease: it answers reads alone for 2 seconds after it last heard from a majority. Make “get x
  via lease on 1” return an outdated value.
seed: 77
config: { nodes: 3, leases: { durationMs: 2000, driftPpm: 10000 } }
start: |
  timeout 1
  until committed 1 on all
  x=1
  until x=1 on all
  until answered
goal: stale read via lease
par: 4
hint: >-
  The next leader waits until the lease is over, by its own clock. “drift -500000 on 1” makes the clock of n1 run at
  half speed. Read as soon as the next leader has committed a write.
rule: >-
  Leases are safe only while clocks keep within a known drift (thesis §6.4.1). Writes and reads via read index depend
  on no clock, so they stay correct.
solution: |
  drift -500000 on 1
  isolate 1
  until another leader
  x=2
  until answered
  get x via lease on 1
