import { expect, it } from 'vitest';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import type { GroupAnswer } from '../../src/inspect/model/answer.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

type Lines = readonly string[];

function answer(lines: Lines): GroupAnswer | undefined {
  const report = readEvidence([memoryFile('pasted.log', Buffer.from(lines.join('\n')))]);
  return report && answerOf(report).groups[0];
}

const PROMPT = '$ etcdctl endpoint status --cluster';
const BORDER = '+------+------+';
const HEADER =
  '| ENDPOINT | ID | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS |';
const simple = (n: number): string =>
  `http://192.0.2.${n}:2379, ${`a${n}`.repeat(8)}, 3.5.9, 84 MB, ${n === 1}, false, 7, 900, 900, `;
const row = (n: number): string => `| ${simple(n).replaceAll(',', ' |')}|`;
const head = [PROMPT, BORDER, HEADER, BORDER];
const table = [...head, row(1), row(2), row(3), BORDER];
const mask = (lines: Lines, text: string): Lines => lines.map((line) => line.replace(/(?:a\d){8}/, text));
const peers = (...members: readonly number[]): Lines => [
  'Node  ID  Address  State  Voter  RaftProtocol',
  ...members.map(
    (n) => `elm${n}  ${`a${n}`.repeat(8)}  192.0.2.${n}:8300  ${n === 1 ? 'leader' : 'follower'}  true  3`,
  ),
];
const autopilot = [
  'Healthy: true',
  'Failure Tolerance: 1',
  'Servers:',
  ...[1, 2].flatMap((n) => [
    `a${n}`.repeat(8),
    `Name: elm${n}`,
    `Status: ${n === 1 ? 'leader' : 'voter'}`,
    'Healthy: true',
  ]),
];

it.each<readonly [string, Lines]>([
  ['no closing border', table.slice(0, -2)],
  ['no row of its leader', [...head, row(2), row(3)]],
  ['no header', [PROMPT, row(2), row(3), BORDER]],
  ['dots between its rows', [...head, row(1), '...', row(3), BORDER]],
  ['dots after its lines', [PROMPT, simple(1), simple(2), '…']],
  ['dots before its lines', [PROMPT, '[...]', simple(2), simple(3)]],
  ['letters for IDs', mask(table, 'xxxxxxxxxxxxxxxx')],
  ['zeros for IDs', mask(table, '0000000000000000')],
  ['one masked line', [PROMPT, simple(1), simple(2), ...mask([simple(3)], '<id>')]],
  ['dots after its peers', [...peers(2, 3), '...']],
  ['filtered peers', ['$ consul operator raft list-peers | head -3', ...peers(2, 3)]],
  ['masked peers', mask(peers(1, 2, 3), 'hidden')],
  ['dots after its servers', [...autopilot, '...']],
  ['masked servers', mask(autopilot, '****')],
  ['a snip in gossip', ['Name  Address  Port  Status  Leader', 'elm2.eu  192.0.2.2  4648  alive  false', '<snip>']],
])('does not know the health by a status with %s', (_, lines) => {
  expect(answer(lines)?.health).toBe('unknown');
  expect(answer(lines)?.state.text).toContain('cut or masked');
});

it('judges whole outputs, also between dots', () => {
  const pastes = [['...', ...table, '...'], autopilot, peers(2, 3)];
  expect(pastes.map((lines) => answer(lines)?.health)).toEqual(['healthy', 'healthy', 'down']);
});

it('names an alarm in a cut table, and believes a whole alarm list beside it', () => {
  const cut = [...head, row(1).replace(/\|$/, 'memberID:12 alarm:NOSPACE |')];
  expect(answer(cut)?.health).toBe('unknown');
  expect(answer(cut)?.cause?.text).toContain('NOSPACE');
  expect(answer([...cut, '$ etcdctl alarm list', 'memberID:12 alarm:NOSPACE'])?.health).toBe('down');
});

it('finds a member that lags among masked IDs', () => {
  const lines = [...head, row(1).replaceAll('900', '9900'), row(2), BORDER];
  expect(answer(mask(lines, 'xxxx'))?.cause?.id).toBe('member-behind');
});

it('tells rows with one masked address apart by their IDs', () => {
  const lines = table.slice(1).map((line) => line.replace(/192\.0\.2\.\d/, 'REDACTED'));
  expect(answer(lines)?.headline).toContain('is the leader');
});
