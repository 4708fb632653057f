import { describe, expect, it } from 'vitest';
import { examples } from '../../../src/learn/typed-logs/examples.ts';
import { printLogs } from '../../../src/learn/typed-logs/print-logs.ts';
import { readLogs } from '../../../src/learn/typed-logs/read-logs.ts';

/** The logs in one line, and their notes. */
function read(text: string, nodes?: number): readonly string[] {
  const result = readLogs(text, { nodes });
  return 'error' in result ? [result.error] : [printLogs(result.typedLogs).replaceAll('\n', ' | '), ...result.notes];
}

const INDEXES = 'Line 1 was read as a row of indexes.';
const TITLE: unknown = expect.stringMatching(/^Line 1, “.+”, was left out as a (?:heading|remark)\.$/);
const LEADER: unknown = expect.stringMatching(
  /is only a name here\. To say that the node leads, write “.+ \(leader\)”/,
);

describe('Logs are read', () => {
  it.each<[string, ...unknown[]]>([
    ['n1: 1 2 4\nn2: -\nn3: 1 3 down\n', 'n1: 1 2 4 | n2: - | n3: 1 3 down'],
    ['1 2 4\r\n\r\n1 2\r\n-', 'n1: 1 2 4 | n2: 1 2 | n3: -'],
    [
      '1 2 3\n1 2\n1',
      'n1: 1 2 3 | n2: 1 2 | n3: 1',
      'Line 1 was read as a log. If it is a row of indexes, start it with “index”.',
    ],
    ['S1 = [1, 2, 4]\nS2 = []\nS3 = [12]', 'S1: 1 2 4 | S2: - | S3: [12]'],
    ['(a) 1,2,4\n(b) 1 (crashed)', 'a: 1 2 4 | b: 1 down'],
    ['a) 1 2\nb) 1', 'a: 1 2 | b: 1'],
    ['1. 1 2\n2. 1', 'n1: 1 2 | n2: 1'],
    ['Server 1 1 2\nServer 2 1', 'Server 1: 1 2 | Server 2: 1'],
    ['leader for term 8: 1 1 4\na 1 1\nb:', 'leader for term 8: 1 1 4 | a: 1 1 | b: -', LEADER],
    ['- **n1**: 1 2\n- **n2**: 1', 'n1: 1 2 | n2: 1'],
    ['n1\t1\t2\t\nn2\t1\t\t\nn3\t\t\t', 'n1: 1 2 | n2: 1 | n3: -'],
    ['1\t1\t2\n1\t\t', 'n1: 1 1 2 | n2: 1'],
    ['"n1","1","2"\n"n2","1",""', 'n1: 1 2 | n2: 1'],
    ['n1;1;2\nn2;1;', 'n1: 1 2 | n2: 1'],
    ['1 2 4 | 1 2 | - | 1 3 down', 'n1: 1 2 4 | n2: 1 2 | n3: - | n4: 1 3 down'],
    ['a: 1 2 | b: 1', 'a: 1 2 | b: 1'],
    ['1 | | 2', 'n1: 1 | n2: - | n3: 2'],
    ['[[1, 2], [], [1]]', 'n1: 1 2 | n2: - | n3: 1'],
    ['[\n  [1, 2],\n  [1]\n]', 'n1: 1 2 | n2: 1'],
    ['```\nn1:\u00a01 2\nn2: ?\n```', 'n1: 1 2 | n2: ?'],
    ['| n1 | 1 | 2 |\n| n2 | - | - |\n| n3 | 1 | - |', 'n1: 1 2 | n2: - | n3: 1'],
    ['| node | 1 | 2 |\n| --- | --- | --- |\n| n1 | 1 | 3 |\n| n2 | 1 | |', 'n1: 1 3 | n2: 1', INDEXES],
    ['| Node | Log |\n|-|-|\n| n1 | 1 3 |\n| n2 | 1 |', 'n1: 1 3 | n2: 1', TITLE],
    ['\t1\t2\nn1\t1\t3\nn2\t1', 'n1: 1 3 | n2: 1', INDEXES],
    ['node\t1\t2\nn1\t1\t3\nn2\t1', 'n1: 1 3 | n2: 1', INDEXES],
    ['| Server | 1 | 2 |\n|-|-|-|\n| 1 | 1 | 3 |\n| 2 | 1 | |', 'n1: 1 3 | n2: 1', INDEXES],
    ['node,log\n1,1 3\n2,1', 'n1: 1 3 | n2: 1', TITLE],
    ['n1: [1][1][2]\nn2: 1 1 (2)', 'n1: 1 1 2 | n2: 1 1 2'],
    ['(1) (1) (2)\n(1) (1)', 'n1: 1 1 2 | n2: 1 1'],
    ['"Server","1","2"\nS1,1,3\nS2,1,', 'S1: 1 3 | S2: 1', INDEXES],
    [',1,2\n,1,3\n,1,', 'n1: 1 3 | n2: 1', INDEXES],
    ['index: 1 2 3\n1 1 2\n1', 'n1: 1 1 2 | n2: 1', INDEXES],
    ['    1 2 3\nS1: 1 1 2\nS2: 1', 'S1: 1 1 2 | S2: 1', INDEXES],
    ['    10 11\nS1: 3\nS2: 3 4', 'S1: 3 | S2: 3 4', `${INDEXES} Its index 10 is entry 1 here.`],
    ['Figure 7\nn1: 1 2\nn2: 1', 'n1: 1 2 | n2: 1', TITLE],
    ['Question 2:\n1 2\n1', 'n1: 1 2 | n2: 1', TITLE],
    ['# Figure 8 (c)\n1 2 | 1', 'n1: 1 2 | n2: 1', TITLE],
    [
      '124\n12\n-',
      'n1: 1 2 4 | n2: 1 2 | n3: -',
      '124 was read as the terms 1, 2 and 4, and so was each other log. For one term, write [124].',
    ],
    [
      '12\n12 13',
      'n1: [12] | n2: 12 13',
      '12 was read as one term. For several entries, put spaces between their terms.',
    ],
  ])('as people write them: %j', (text, ...expected) => {
    expect(read(text)).toEqual(expected);
  });

  it.each<[string, string, ...RegExp[]]>([
    ['Leader: T1 T1 T2\nA: 1', 'Leader: 1 1 2 | A: 1', /write “Leader \(leader\)”/],
    ['1\nn2:\n1', 'n1: 1 | n2: - | n3: 1'],
    ['alpha:\nbeta: 1\ngamma: 1', 'alpha: - | beta: 1 | gamma: 1', /^Line 1 was read as a node with an empty log/],
    ['n1: 1\nn2: 1\nnew:', 'n1: 1 | n2: 1 | new: -', /^Line 3 was read as a node with an empty log/],
    ['L:\nF1: 1\nF2: 1', 'L: - | F1: 1 | F2: 1', /empty log/],
    ['(east) 1\n(west)\n(north) 1', 'east: 1 | west: - | north: 1', /empty log/],
    ['(leader)\n(a) 1\n(b) 1', 'leader: - | a: 1 | b: 1', /empty log/, /only a name/],
    ['n1\n1 2\n1\nn4\n1', 'n1: - | n2: 1 2 | n3: 1 | n4: - | n5: 1', /^Line 1 .* empty log/],
    ['New York: down\nParis: 1\nRome: 1', 'New York: - down | Paris: 1 | Rome: 1'],
    ['raft-0: 2\nraft-1:\nraft-2:', 'raft-0: 2 | raft-1: - | raft-2: -'],
    ['Given:\nParis: 1\nRome: 1', 'Paris: 1 | Rome: 1', /as a heading/],
    ['Tuesday:\nalpha: 1\nbeta: 1', 'alpha: 1 | beta: 1', /as a heading/],
    ['#1: 1 2\n#2: 1', 'n1: 1 2 | n2: 1'],
    ['1: 1 2\n#2: 1', 'n1: 1 2', /as a remark/],
    ['i: 1 2 3\nS1: 1 1 2\nS2: 1', 'S1: 1 1 2 | S2: 1', /as a row of indexes/],
    ['i 1 2 3\na 1 1 2\nb 1', 'a: 1 1 2 | b: 1', /as a row of indexes/],
    ['i: 1 2 3\nj: 1\nk: 1', 'i: 1 2 3 | j: 1 | k: 1'],
    ['Server ID,1,2\n1,1,1\n2,1,', 'n1: 1 1 | n2: 1', /as a row of indexes/],
    ['Peer,1,2\nalpha,1,1\nbeta,1,', 'alpha: 1 1 | beta: 1', /as a row of indexes/],
    ['Server/Index,1,2\nS1,1,1\nS2,1,', 'S1: 1 1 | S2: 1', /as a row of indexes/],
    ['x: 1 2 3\nS1: 1\nS2: 1', 'x: 1 2 3 | S1: 1 | S2: 1', /^Line 1 was read as a log/],
    ['x: 1 2 3\nS1: 1\nS2: 1\nS3: 1', 'x: [1 2 3] | S1: 1 | S2: 1 | S3: 1', /^Line 1 .* x is a node.*“index: 1 2 3”/],
    ['Rechner,1,2,3\nS1,1,1,2\nS2,1,1,\nS3,1,,', 'Rechner: [1 2 3] | S1: 1 1 2 | S2: 1 1 | S3: 1', /Rechner is a node/],
    ['x\t1\t2\t3\nS1\t1\nS2\t1\nS3\t1', 'x: [1 2 3] | S1: 1 | S2: 1 | S3: 1', /x is a node/],
    ['L: 1 2 3\nF1: 1\nF2: 1\nF3: 1', 'L: 1 2 3 | F1: 1 | F2: 1 | F3: 1'],
    ['x: [1 2 3]\nS1: 1\nS2: 1\nS3: 1', 'x: [1 2 3] | S1: 1 | S2: 1 | S3: 1'],
    ['node,term,log\n,-,\na,2,1', 'a (term 2): 1', /^Line 2 has neither a name nor an entry/, /columns/],
    ['a,1,1\n,-,-\nb,1,', 'a: 1 1 | n2: - | b: 1', /^Line 2 .* empty log/],
    ['S1: (1,1) (2,1) (3,2)\nS2: [(1, 1), (2, 1)]\nS3: (1,1)', 'S1: 1 1 2 | S2: 1 1 | S3: 1', /second number/],
    ['S1: (1,2)\nS2: (1,1)', 'S1: 1 2 | S2: 1 1'],
    ['a:\nb:', 'a: - | b: -'],
    ['Servers:\n1 2\n1', 'n1: 1 2 | n2: 1', /“Servers:”/],
    ['sep=,\nalpha,１,2.0\nbeta,1,', 'alpha: 1 2 | beta: 1', /“sep=,”/],
    ['T1: 1 2\nT2: 1', 'T1: 1 2 | T2: 1'],
    ['Old leader;1;2\nFollower 1;1', 'Old leader: 1 2 | Follower 1: 1', /only a name/],
    ['A: 1 term 2\nB: 1 <- leader', 'A (term 2): 1 | B (leader): 1'],
    ['S1 1 2 term=4\nS2 1', 'S1 (term 4): 1 2 | S2: 1'],
    ['S1 (follower, term 2): 1', 'S1 (term 2): 1', /do not use that S1 is a follower/],
    ['S1: 1 (was down) \nS2: 1 # not the leader', 'S1: 1 | S2: 1', /“was down”/, /“not the leader”/],
    ['term: 4\nn1: 1 2\nn2: 1', 'n1: 1 2 | n2: 1', /^Line 1, “term: 4”, was left out, because it names no node/],
    ['leader: n2\nterm: 4\n1 | 1', 'n1: 1 | n2 (leader, term 4): 1', /^Line 2.* about the leader, n2/],
    ['S (leader): 1 2\nS (term 1): 1', 'S 1 (leader): 1 2 | S 2 (term 1): 1', /named “S”, so they were numbered/],
    ['cluster-east: 1\ncluster-west: 1\nraft: 1', 'cluster-east: 1 | cluster-west: 1 | raft: 1'],
    ['Stale leader\n1 2\n1', 'n1: 1 2 | n2: 1', /as a heading/],
    ['Old leader:\nn1: 1 2\nn2: 1', 'n1: 1 2 | n2: 1', /as a heading/],
    ['Server 2 leads\n1 | 1', 'n1: 1 | n2 (leader): 1', /“Server 2” in line 1 was read as n2/],
    ['S1: 1\nS2: 1\ndown: S2', 'S1: 1 | S2: 1 down'],
    ['S1: 1\nterm: 2\nS2 (leader): 3', 'S1: 1 | S2 (leader): 3', /^Line 2.* names no node/],
    ['S1: 1\nS2: 1\nQ3: 2', 'S1: 1 | S2: 1 | Q3: 2', /^Line 3 was read as a node/],
    ['leader: 2\nS1: 1\nS2: 1', 'leader: 2 | S1: 1 | S2: 1', /If it says who leads, write “leader: S2”/, /only a name/],
    ['Nodes: 3\nn1: 1 2\nn2: 1', 'n1: 1 2 | n2: 1 | n3: ?'],
    ['round: 4\nn1: 1\nn2: 1', 'round: 4 | n1: 1 | n2: 1', /^Line 1 was read as a node named round/],
    ['(a)\n(b) 1\n(c)', 'a: - | b: 1 | c: -'],
    ['S1:\n  term: 3\n  log: 1 2\nS2:\n  log: 1\n  commit: 1', 'S1 (term 3): 1 2 | S2 (commit 1): 1'],
    ['10 11 <- slot\nS1 (commit 10): 3 3', 'S1 (commit 1): 3 3', /index 10 is entry 1/, /commit index 10 is 1/],
    ['node,1,2,votes\nS1,1,2,3', 'S1: 1 2', /column “votes”/, /row of indexes/],
    ['{"leader":"a","logs":{"a":[{"term":2,"op":"x"}]}}', 'a (leader): 2', /field “op”/],
    ['n1: 1\nn2: 1\nWho can win?', 'n1: 1 | n2: 1', /^Line 3, “Who can win\?”, was left out/],
  ])('with their facts, and a note on all that is left out: %j', (text, logs, ...notes) => {
    expect(read(text)).toEqual([logs, ...notes.map((note): unknown => expect.stringMatching(note))]);
  });

  it('with unknown logs for further nodes', () => {
    expect(read('n1: 1 2\nn3: 1', 4)).toEqual(['n1: 1 2 | n3: 1 | n4: ? | n5: ?']);
    expect(read('1 | 1 | 1', 2)).toEqual(['There are 3 logs, but only 2 nodes.']);
  });

  it.each(examples)('from the example $title, and printed as they were', ({ text }) => {
    expect(read(text)).toEqual([text.replaceAll('\n', ' | ')]);
  });
});

it.each([
  ['', /^There is no log/],
  ['n1: 1 2\nn2: 1 x 3', /^Line 2: x is not a term/],
  ['n1: 1 o 2\nn2: 1', /^Line 1: o is not a term/],
  ['1 l 2\n1', /^Line 1: l is not a term/],
  ['n1: 1 2.5', /^Line 1: 2.5 is not a term/],
  ['n1: 1 -2', /^Line 1: -2 is not a term/],
  ['n1: 1 2\nSome words\nn2: 1', /^Line 2: /],
  ['n1: 0 1', /^Line 1: 0 is not a term here, because terms go from 1 to 999/],
  ['n1\t1\t\t2\nn2\t1', /^Line 1: a log has no gaps/],
  ['n1\t1\nn2\t\t2', /^Line 2: a log has no gaps/],
  ['n1: 1 - 2', /^Line 1: a log has no gaps/],
  ['1 2 4; 1 2; 1', /^Line 1: the numbers are in several groups/],
  ['1 2 4, 1 2, 1', /^Line 1: the numbers are in several groups/],
  ['1,2,4; 1,2; 1', /^Line 1: the numbers are in several groups/],
  ['[1, 2], [1], [1]', /^Line 1: the numbers are in several groups/],
  ['(1,1) (2,1)\n(1,1)', /^Line 1: the numbers are in several groups/],
  ['1 2 | 1 2\n1 | 1', /^Line 1: the numbers are in several groups/],
  ['| index | n1 | n2 |\n|-|-|-|\n| 1 | 1 | 1 |\n| 2 | 3 | |', /^Line 1: the nodes are the columns/],
  ['a b c\n1 1 1\n2 2 3', /^Line 1: the nodes are the columns/],
  ['n1: 1 1\nn2: 1\nindex: 1 2', /^Line 3: index is not a node/],
  ['n1: 1 1\nn2: 1\ncommitIndex = 1 1', /^Line 3: commitIndex is not a node/],
  ['term: 3 3\nn1: 1 1\nn2: 1', /^Line 1: “term” could be a log or the terms of the nodes/],
  ['S1: 3 or 3 3 or 3 4\nS2: 3 or 3 or 3', /^Line 1: “or” joins several cases/],
  ['S1: 3   S1: 3 3\nS2: 3 or S2: 3', /^Line 2: “or” joins several cases/],
  ['Node 2 log: index 21\nNode 3 log: index 55', /^Line 1: an index or a length does not say which terms/],
  ['{"n1": 21, "n2": 5}', /^Line 1: “n1” has a number in place of a list/],
  ['{"matchIndex": {"n1": 21, "n2": 5}}', /^Line 1: an index or a length/],
  ['[\n[\n1,\n2\n],\n[\n1', /^Line 7: the JSON has an error or ends too early/],
  ['{"a": [1],\n"a": [2]}', /^Line 2: the JSON has “a” twice/],
  ['[[1.2], [1]]', /^Line 1: “1.2” is not a term/],
  ['S1:\n1 2\n1', /^Line 1: several logs follow “S1:”/],
  ['S1: 1\n(b)\nS2: 1', /^Line 2: “b” could be a heading or a node/],
  ['Cities:\nParis: 1\nRome: 1\nOslo: 1', /^Line 1: “Cities” could be a heading or a node/],
  ['A:\nS1: 1\nS2: 1\nB:\nS3: 1', /^Line 1: “A” could be a heading or a node/],
  ['East:\nS1: 1\nS2: 1\nWest:\nS3: 1', /^Line 4: “West” could be a heading or a node/],
  ['S1: 1\nS2: 1\nSolution:', /^Line 3: “Solution” could be a heading or a node/],
  ['Term: 1 2 3\nS1: 1\nS2: 1\nS3: 1', /^Line 1: “Term” could be a log or the terms/],
  ['Logs: (1,1) (2,1)', /^Line 1: the numbers are in several groups/],
  ['S1: 1\nS2: 1\nS1 is not down', /^Line 3: this is neither a log nor a known fact/],
  ['S1: 1\nS2: 1 not down', /^Line 2: this is neither a log nor a known fact/],
  ['S1: 1\nS2: 1\ndown: 2', /^Line 3: “down:” needs the name of one node/],
  ['alpha 1,2\nbeta 1,2', /^Line 1: the number in “alpha 1” could be a term/],
  ['Server 1: x\nServer 2: 1', /^Line 1: x is not a term/],
  ['Server 1 x\nServer 2 1', /^Line 1: x is not a term/],
  ['A(1,2)\nB(1,2)', /^Line 1: A is not a term/],
  ['S1: 1 (term 1) 2 (term 1)', /^Line 1: /],
  ['N = 5\nS1: 1\nS2: 1', /^Line 1: “N” could be a node or the number of nodes/],
  ['S1: 1\nS2: 1\nmajority: 2', /^Line 3: “majority” is not a node/],
  ['S1: 1\nleaderCommit: 1\nprevLogIndex: 2', /^Line 2: “leaderCommit” is not a node/],
  ['S1 (term 1): 1\nS1 (term 2): 1', /^Line 2: an earlier line already has a node named S1/],
  ['a,1\nb,1\nTotal,2', /^Line 3: “Total” is not a node/],
  ['alpha;1;x\nbeta;1', /^Line 1: x is not a term/],
  ['A: term 2\nB: 1', /^Line 1: this could be an entry or the current term/],
  ['leader: S9\nS1: 1', /^Line 1: no node is named “S9”/],
  ['S1 (term 2): 1\nS1 is in term 3', /^Line 2: one node has two current terms, 2 and 3/],
  ['nodes: 2\n1 | 1 | 1', /^Line 1: there are 3 logs, but only 2 nodes/],
  ['node,1,2,commit\nS1,1,1', /^Line 2: the row has 3 cells, but the head has 4/],
  ['Node Term Log\nS1 3 1 2', /^Line 1: spaces do not show where a column ends/],
  ['node,index,term\nS1,1,1', /^Line 1: this table has a row for each entry/],
  ['1.1 1.2\n1.1 2.1', /^Line 2: index and term have another order/],
  ['2.5 2.6', /^Line 1: each entry has two numbers/],
  [`${'ab\n'.repeat(6_600)}n1: 1`, /^Line 101: the text has more than 100 lines/],
  ['1'.repeat(2_001), /^Line 1: the line has more than 2000 characters/],
  ['n1: 1*3 2', /^Line 1: "1\*3" is not a term/],
  ['a: 1\na: 2', /^Line 2: an earlier line already has a node named a/],
  ['1\n'.repeat(10), /^Line 10: there are 10 nodes, and the limit is 9/],
  ['1 '.repeat(31), /^Line 1: the log has 31 entries, and the limit is 30/],
  [
    Array.from({ length: 16 }, (_, place) => place + 1).join(' '),
    /^The logs have 16 different terms, and the limit is 15/,
  ],
  ['1'.repeat(20_001), /the limit is 20,000/],
])('a text that cannot be read as logs gets one sentence: %#', (text, expected) => {
  expect(read(text)).toEqual([expect.stringMatching(expected)]);
});

describe('The head of a table with facts', () => {
  it('is not said to be left out', () => {
    const [, ...notes] = read('| Server | Term | Log |\n| - | - | - |\n| S1 | 2 | 1 2 |\n| S2 | 2 | 1 |');
    expect(notes).toEqual(['Line 1 was read as the names of the columns.']);
  });
});
