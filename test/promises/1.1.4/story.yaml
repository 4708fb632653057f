# Replace the title, the summary and each "say" by your own words.
# Drop this file on the page to play it, or run: whitewater check FILE
title: My story
summary: A run of 5 nodes with 5 actions.
seed: 1
config:
  nodes: 5
start: |
  timeout n2
steps:
  - say: "5 nodes start. Next: time out n2 now."
    # point: [n1]
    # ask:
    #   question: Will there be a leader after this step?
    #   choices: [Yes, No]
    #   answer: Yes
    #   because: A node leads once a majority has voted for it.
    do: |
      wait 199.998ms
    check: [n2 leads, committed 1]

  - say: "n2 leads. Next: split n1 n2 n5 | n3 n4."
    do: |
      split n1 n2 n5 | n3 n4
      wait 99.999ms
    check: [n2 leads, committed 1]

  - say: "n2 leads. Next: start n6, a new node that is cut off from n3 and n4, then add n6 as a voter (request to n2)."
    do: |
      action {"type":"start-node","node":"n6","cutFrom":["n3","n4"]}
      add n6
      wait 299.999ms
    check: [n2 leads, committed 3]

  - say: "n2 leads. Next: kill n2."
    do: |
      kill n2
      wait 899.998ms
    check: [no leader, n2 down]

  - say: No node leads. n2 is down. The run ends here.
