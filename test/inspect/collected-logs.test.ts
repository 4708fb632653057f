import { expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { summaryOf } from '../../src/inspect/report/summary.ts';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';

/** Two members of Consul. Only the place of the message differs between the tools that collect logs. */
const messages = [
  ['s1', '2026-01-02T03:04:05.100Z [INFO]  raft: entering candidate state: node="Node at 192.0.2.1:8300" term=4'],
  ['s2', '2026-01-02T03:04:05.200Z [INFO]  raft: entering follower state: follower="Node at 192.0.2.2:8300" leader='],
  ['s1', '2026-01-02T03:04:05.300Z [INFO]  raft: entering leader state: leader="Node at 192.0.2.1:8300"'],
  ['s2', '2026-01-02T03:04:07.000Z [INFO]  raft: entering candidate state: node="Node at 192.0.2.2:8300" term=5'],
  ['s1', '2026-01-02T03:04:07.100Z [INFO]  raft: entering follower state: follower="Node at 192.0.2.1:8300" leader='],
  ['s2', '2026-01-02T03:04:07.300Z [INFO]  raft: entering leader state: leader="Node at 192.0.2.2:8300"'],
] as const;

const usOf = (at: number): string => String(Date.UTC(2026, 0, 2, 3, 4, 5) * 1000 + at);

const forms: Readonly<Record<string, (member: string, message: string, at: number) => string>> = {
  'docker compose logs': (member, message) => `\u001B[32m${member}  |\u001B[0m ${message}\n`,
  'kubectl logs --prefix': (member, message) => `[pod/${member}/consul] ${message}\n`,
  'journalctl -o short': (member, message) => `Jan  2 03:04:05 ${member} consul[7]: ${message}\n`,
  'journalctl -o json': (member, message, at) =>
    `${JSON.stringify({ __REALTIME_TIMESTAMP: usOf(at), _HOSTNAME: member, _SYSTEMD_UNIT: 'consul.service', MESSAGE: message })}\n`,
  'journalctl -o json, with colours': (member, message, at) => {
    const bytes = [...Buffer.from(`\u001B[32m${message}\u001B[0m`)];
    const record = { __REALTIME_TIMESTAMP: usOf(at), _HOSTNAME: member, _SYSTEMD_UNIT: 'consul.service' };
    return `${JSON.stringify({ ...record, MESSAGE: bytes })}\n`;
  },
  'journalctl -o export, with colours': (member, message, at) => {
    const coloured = `\u001B[32m${message}\u001B[0m`;
    const size = Buffer.alloc(8);
    size.writeUInt32LE(Buffer.byteLength(coloured));
    const fields = `__CURSOR=s=${at}\n__REALTIME_TIMESTAMP=${usOf(at)}\n_HOSTNAME=${member}`;
    return `${fields}\nMESSAGE\n${size.toString('latin1')}${coloured}\n\n`;
  },
  'journalctl -o export': (member, message, at) =>
    `__CURSOR=s=${at}\n__REALTIME_TIMESTAMP=${usOf(at)}\n_HOSTNAME=${member}\nMESSAGE=${message}\n\n`,
};

it.each(Object.entries(forms))('tells the members apart that %s puts into one file', (_, format) => {
  // Lines that are not about Raft, so that the numbers of the others matter.
  const filler = Array.from({ length: 30 }, (_line, at) => format('s1', `2026-01-02T03:04:04Z request ${at}`, at));
  const text = [...filler, ...messages.map(([member, message], at) => format(member, message, at))].join('');
  const report = readEvidence([memoryFile('cluster.log', Buffer.from(text, 'latin1'))]);
  expect(report && summaryOf(report)).toEqual({
    system: 'hashicorp',
    members: {},
    leaders: { 4: ['s1'], 5: ['s2'] },
  });
  const lines = text.split('\n');
  const cited = report?.groups[0]?.elections.map(({ seen }) => lines[(seen?.line ?? 0) - 1] ?? '') ?? [];
  // A line with colours has the message as a list of bytes.
  const list = [...Buffer.from('entering leader state')].join(',');
  expect(cited.every((line) => line.includes('entering leader state') || line.includes(list))).toBe(true);
});

it.each(Object.entries(forms))('reads what %s writes after other lines, and with other line ends', (_, format) => {
  const text = `${'Collected for the ticket\n'.repeat(25)}${messages.map(([member, message], at) => format(member, message, at)).join('')}`;
  for (const end of ['\n', '\r\n', '\r']) {
    const report = readEvidence([memoryFile('cluster.log', Buffer.from(text.replaceAll('\n', end), 'latin1'))]);
    expect(report && summaryOf(report)).toMatchObject({ leaders: { 4: ['s1'], 5: ['s2'] } });
  }
});

it('tells logs of the same name apart that start with the same banner', () => {
  const files = ['s1', 's2'].map((server) => {
    const lines = messages.flatMap(([member, message]) => (member === server ? [message] : []));
    return memoryFile(`${server}/consul.log`, Buffer.from(`${'Welcome\n'.repeat(25)}${lines.join('\n')}`));
  });
  const report = readEvidence(files);
  expect(report && summaryOf(report)).toMatchObject({ leaders: { 4: ['s1'], 5: ['s2'] } });
});

it('reads a log whose newest line comes first', () => {
  const text = messages
    .filter(([member]) => member === 's1')
    .map(([, message]) => message)
    .reverse()
    .join('\n');
  const report = readEvidence([memoryFile('s1.log', Buffer.from(text))]);
  expect(report?.groups[0]?.elections.map(({ term, seen }) => [term, seen?.line])).toEqual([[4, 2]]);
});

it('believes in a log of an unknown system only lines that name a term', () => {
  const text = [
    '2026-01-02T03:04:04Z starting up',
    '2026-01-02T03:04:05Z scheduler: became leader of the lease',
    '2026-01-02T03:04:06Z raft: node 7 becomes candidate, term: 8',
    '2026-01-02T03:04:07Z raft: node 7 becomes leader, term: 8',
  ].join('\n');
  const report = readEvidence([
    memoryFile('a.log', Buffer.from(text)),
    memoryFile('b.log', Buffer.from(text.slice(0, 40))),
  ]);
  if (report === undefined) throw new Error('No line was understood.');
  expect(summaryOf(report)).toEqual({ system: 'unknown', members: {}, leaders: { 8: ['a'] } });
  const answer = describeEvidence(report);
  expect(answer).toContain('Unknown format, read as plain text.');
  expect(answer).toContain(
    'No line about Raft was understood in b.log. It begins with: 2026-01-02T03:04:04Z starting up',
  );
});
