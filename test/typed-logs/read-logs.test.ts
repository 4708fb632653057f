import { describe, expect, it } from 'vitest';
import { examples } from '../../src/typed-logs/examples.ts';
import { printLogs } from '../../src/typed-logs/print-logs.ts';
import { readLogs } from '../../src/typed-logs/read-logs.ts';

/** The position in one line, and its notes. */
function read(text: string, nodes?: number): readonly string[] {
  const result = readLogs(text, { nodes });
  return 'error' in result ? [result.error] : [printLogs(result.position).replaceAll('\n', ' | '), ...result.notes];
}

const INDEXES = 'Line 1 was read as a row of indexes.';
const TITLE = 'Line 1 was read as a title.';

describe('Logs are read', () => {
  it.each([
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
    ['leader for term 8: 1 1 4\na 1 1\nb:', 'leader for term 8: 1 1 4 | a: 1 1 | b: -'],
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
  ['| node | term | log |\n|-|-|-|\n| n1 | 3 | 1 2 |', /^Line 3: the numbers are in several groups/],
  ['| index | n1 | n2 |\n|-|-|-|\n| 1 | 1 | 1 |\n| 2 | 3 | |', /^Line 1: the nodes are the columns/],
  ['a b c\n1 1 1\n2 2 3', /^Line 1: the nodes are the columns/],
  ['n1: 1 1\nn2: 1\nindex: 1 2', /^Line 3: index is not a node/],
  ['n1: 1 1\nn2: 1\ncommitIndex = 1', /^Line 3: commitIndex is not a node/],
  ['current term: 3\nn1: 1 1', /^Line 1: "current term" is not a node/],
  ['n1: 1*3 2', /^Line 1: "1\*3" is not a term/],
  ['a: 1\na: 2', /^Line 2: an earlier line already has a node named a/],
  ['1\n'.repeat(10), /^Line 10: there are 10 nodes, and the limit is 9/],
  ['1 '.repeat(31), /^Line 1: the log has 31 entries, and the limit is 30/],
  [
    Array.from({ length: 16 }, (_, place) => place + 1).join(' '),
    /^The logs have 16 different terms, and the limit is 15/,
  ],
  ['1'.repeat(20_001), /the limit is 20,000/],
])('a text that is no position gets one sentence: %#', (text, expected) => {
  expect(read(text)).toEqual([expect.stringMatching(expected)]);
});
