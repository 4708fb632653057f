title: A leader sends no more entries to a follower with two appends in flight, and continues when it replies
section: thesis §10.2.2
seed: 22
config:
  nodes: 3
  electionTimeoutMs: { min: 500000, max: 600000 }
  maxEntriesPerAppend: 1
  maxInflightMessages: 2
events: [replication]
steps: |
  timeout 1
  until n1 leads
  until committed 1 on all
  cut 1 3
  c1: a=1
  c1: b=2
  c1: c=3
  c1: d=4
  until d=4 on n2
  show logs
  heal
  until d=4 on n3
  show logs
