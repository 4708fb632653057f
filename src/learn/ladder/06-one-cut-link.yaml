title: One cut link
summary: >-
  Make the leader change three times, with nothing but one cut link at a time.
seed: 77
config: { nodes: 3 }
start: |
  timeout 1
  until committed 1 on all
goal: 3 leader changes
allow: [cut, heal]
keep: at most 1 link cut
# A cut changes the leader once or twice, so a lucky run needs only three moves.
par: 5
hint: >-
  A follower that does not hear the leader asks the third node for its vote. If the third node leads, heal the link
  and cut one of its own.
rule: >-
  Each change only delays writes, because every new leader has all committed entries (§5.4). With pre-vote, a node
  that still hears its leader supports no such election (thesis §9.6).
solution: |
  cut 1 2
  until n3 leads
  until n1 follows
  wait 100ms
  heal
  cut 3 1
  until n2 leads
  wait 100ms
  heal
  cut 2 3
