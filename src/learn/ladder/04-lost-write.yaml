title: A lost write
summary: >-
  Make a leader accept a write that is later overwritten.
seed: 77
config: { nodes: 5 }
start: |
  timeout 1
  until committed 1 on all
goal: write overwritten
par: 3
hint: >-
  The write must not reach a majority. You can write to a chosen node: “Write here…” is in its menu. Then let that
  node meet a newer leader.
rule: >-
  A leader acknowledges a write only after a majority has it (§5.3). This entry was never committed, so no client was
  told that it is safe.
solution: |
  isolate 1
  x=7 on 1
  until another leader
  until committed 2
  heal
