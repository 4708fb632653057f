/** By the id of a challenge: its title and task as they were when releases stored results under them. Never reword these. */
export const earlierResultKeys: Readonly<Record<string, string>> = {
  'no-leader': 'No leader/Kill as few nodes as you can, so that the cluster finds no leader any more.',
  'two-leaders': 'Two leaders/All nodes have x=1. Make two nodes lead at the same time, with different values for x.',
  'stale-read':
    'A stale read/All nodes have x=1. Change x, and then make a node answer a read with the old value. “get x via stale on 3” asks n3 for its own copy.',
  'lost-write': 'A lost write/Make a leader accept a write that is later overwritten.',
  outsider: 'The outsider/n3 has missed a write, and the leader n1 is down. Make n3 the leader.',
  'one-cut-link': 'One cut link/Make the leader change three times, with nothing but one cut link at a time.',
  'break-raft':
    'Break Raft/This cluster has a bug: two of its four nodes count as a majority. Make it lose a write that it has acknowledged.',
  'slow-clock':
    'A slow clock/A leader here holds a lease: it answers reads alone for 2 seconds after it last heard from a majority. Make “get x via lease on 1” return an outdated value.',
  'forgotten-vote':
    'A forgotten vote/This cluster has a bug: a node that has lost its disk may vote at once. Get two leaders in one term, with different data.',
  'longest-log':
    'The longest log/This cluster has a bug: voters prefer the longer log, whatever its terms. Make it lose a write that it has acknowledged.',
};
