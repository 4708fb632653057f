title: A follower that does not reply is probed, and catches up with one append when it returns
section: thesis §10.2.2
seed: 32
config: { nodes: 3, heartbeatMs: 100, electionTimeoutMs: { min: 350, max: 400 }, maxInflightMessages: 2 }
events: [replication, fault]
steps: |
  timeout 1
  until n1 leads
  until committed 1 on all
  pause 3
  a=1
  b=2
  c=3
  until committed 4 on n1
  until event “one append at a time”
  show logs
  resume 3
  until committed 4 on all
  show logs
