title: A follower whose replies are lost gets no entries beyond its window, until its reply to a heartbeat frees the window
section: thesis §10.2.2
seed: 31
config: { nodes: 3, electionTimeoutMs: { min: 500000, max: 600000 }, maxInflightMessages: 2 }
events: [replication, fault]
steps: |
  timeout 1
  until n1 leads
  until committed 1 on all
  wait 100ms
  cut 3 > 1
  a=1
  until committed 2 on n1
  b=2
  until committed 3 on n1
  c=3
  until committed 4 on n1
  wait 60ms
  show logs
  heal
  until committed 4 on all
  show logs
