import { describe, expect, it } from 'vitest';
import { type LogFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { readLogs } from '../../src/inspect/read/read-logs.ts';

function read(lines: readonly string[], paths = ['paste']): readonly LogFile[] {
  const files = paths.map((path) => memoryFile(path, Buffer.from(lines.join('\n'))));
  return readLogs(files, { words: [], frequentWords: [] }).logs;
}
const linesOf = (...lines: readonly string[]): LogFile['lines'] => read(lines).flatMap((log) => log.lines);
const textsOf = (...lines: readonly string[]): readonly string[] => linesOf(...lines).map(({ text }) => text);
const serversOf = (lines: readonly string[], paths?: string[]): Readonly<Record<string, readonly number[]>> =>
  Object.fromEntries(read(lines, paths).map((log) => [log.label, log.lines.map(({ number }) => number)]));

const at = (second: number): string => `2026-01-02T03:04:${10 + second}.100Z`;
const etcd = (second: number, msg = 'a1 became leader at term 27'): string =>
  JSON.stringify({ level: 'info', ts: at(second), msg });
const consul = (second: number, host = '192.0.2.1'): string =>
  `${at(second)} [INFO]  raft: entering candidate state: node="Node at ${host}:8300 [Candidate]" term=14`;
const nameless = (second: number): string => `${at(second)} [WARN]  raft: Election timeout reached`;

describe.each([
  ['JSON', etcd],
  ['text', consul],
])('a record in %s', (_, record) => {
  const records = [record(1), record(2)];

  it.each([
    'Jan  2 04:04:11 cp-1 k3s[7]: ',
    'janv. 02 04:04:11 cp-1 k3s[7]: ',
    '2026-01-02T04:04:11+0100 cp-1 k3s[7]: ',
    'Fri 2026-01-02 04:04:11 CET cp-1 k3s[7]: ',
    '[  812.123456] cp-1 k3s[7]: ',
    '^[[32mstore_1  |^[[0m ',
    `[pod/store-0/store] ${at(1)} `,
    'store-0 store ',
    `${at(1)} stderr F `,
    '192.0.2.71: ',
    'logs/store.log.1:812:',
    'store.log-',
    '812:',
    '   812\t',
    '> > ',
    '＞',
    '    ',
  ])('loses the prefix %j', (prefix) => {
    expect(textsOf(...records.map((text) => prefix + text))).toEqual(records);
  });

  it.each<[string, (text: string) => string]>([
    ['Docker', (log) => JSON.stringify({ log: `${log}\n`, time: at(1) })],
    ['a logger with JSON', (msg) => JSON.stringify({ level: 'info', msg })],
    ['logfmt', (text) => `time="${at(1)}" level=info msg=${JSON.stringify(text)}`],
    ['two loggers', (text) => JSON.stringify({ log: `level=info msg=${JSON.stringify(text)}` })],
    ['JSON without its end', (log) => JSON.stringify({ log }).slice(0, -2)],
    ['JSON without its start', (text) => JSON.stringify(text).slice(1, -1)],
    ['a table', (text) => `| ${at(1)} | ${text} |`],
    ['backticks', (text) => `\`${text}\``],
    ['a fence', (text) => `\`\`\`log\n${text}\n\`\`\``],
    ['partial lines of CRI', (text) => `${at(1)} stderr P ${text.slice(0, 9)}\n${at(1)} stderr F ${text.slice(9)}`],
    ['a narrow window', (text) => `${text.slice(0, 66)}\n${text.slice(66)}`],
    ['a window that doubles a letter', (text) => `${text.slice(0, 66)}\n${text.slice(65)}`],
  ])('is taken out of %s', (_name, wrap) => {
    expect(textsOf(...records.map(wrap))).toEqual(records);
  });

  it('is joined where a space has become a line end', () => {
    expect(textsOf(record(1).replace(' term', '\nterm'), record(2))).toEqual(records);
  });

  it('is parted from another one on its line', () => {
    expect(textsOf(records.join(' '))).toEqual(records);
    expect(textsOf(records.join(''))).toEqual(records);
  });
});

it('joins JSON that is indented or broken in a number, and believes no number that a pager has cut', () => {
  expect(textsOf(JSON.stringify(JSON.parse(etcd(1)), undefined, 2))).toEqual([etcd(1)]);
  expect(textsOf(etcd(1).replace('27', '2\n7'))).toEqual([etcd(1)]);
  expect(textsOf('a1 became leader at term 2>')).toEqual(['a1 became leader at term …']);
  expect(textsOf(etcd(1).slice(0, 70), 'panic: no log')).toHaveLength(2);
});

it.each(['...', '[…]', '<snip>', '--', '... 200 more lines ...', 'Ten minutes later:'])(
  'reads %j as a gap, in both orders',
  (mark) => {
    const lines = [etcd(1), etcd(2), mark, etcd(3)];
    const expected = [1, 2, 3].map((second) => ({ text: etcd(second), isAfterGap: second === 3 }));
    expect(linesOf(...lines)).toMatchObject(expected);
    expect(linesOf(...lines.reverse())).toMatchObject(expected);
  },
);

it.each([
  ['Dec 31 23:59:59 h1 store[7]: a', 'Jan  1 00:00:01 h1 store[7]: b', 2000],
  ['W0228 23:59:59.500000 7 node.cpp:1] a', 'I0229 00:00:01.000000 7 node.cpp:1] b', 1500],
  ['[2026-01-01 23:59:59,750] INFO a', '[2026-01-02 00:00:01,000] INFO b', 1250],
  ['2026.01.01 23:59:59.750000 [ 7 ] a', '2026.01.02 00:00:01.000000 [ 7 ] b', 1250],
  ['{"ts":1767311999.5}', '{"ts":1767312001}', 1500],
  ['Jan  1 23:59:59 h1 store[7]: 2026-01-01T18:29:59Z a', 'Jan  2 00:00:01 h1 systemd[1]: b', 2000],
])('knows the time from %j to %j', (one, other, ms) => {
  const [first, second] = linesOf(one, other).map(({ time }) => time);
  expect([Number(second?.ms) - Number(first?.ms), second?.clock]).toEqual([ms, '00:00:01']);
});

describe('several servers in a paste', () => {
  it.each([
    'node#:',
    '### Logs of node#',
    '**node#** (follower)',
    '==> node#.log <==',
    'root@node#:~# journalctl -u consul',
    'me@desk:~$ kubectl logs -n prod --tail 20 node#',
  ])('are told apart by %j', (form) => {
    const heading = (number: number): string => form.replace('node#', `node${number}`);
    const lines = [heading(1), nameless(1), heading(2), nameless(2), heading(1), nameless(3)];
    expect(serversOf(lines)).toEqual({ node1: [2, 6], node2: [4] });
  });

  it('are named from their lines, with or without headings', () => {
    const [one, other] = [
      [consul(3), nameless(4)],
      [nameless(1), consul(2, '192.0.2.2')],
    ];
    expect(serversOf(['first server:', ...one, 'second server:', ...other])).toEqual({
      '192.0.2.1': [2, 3],
      '192.0.2.2': [5, 6],
    });
    expect(serversOf([...one, ...other])).toEqual({ '192.0.2.1': [1, 2], '192.0.2.2': [3, 4] });
    expect(serversOf([etcd(1), etcd(2, 'b2 became follower at term 27'), etcd(3)])).toEqual({ a1: [1, 3], b2: [2] });
  });

  it.each(['[::]', '127.0.0.1', 'x.x.x.x'])('stay apart if both call themselves %s', (host) => {
    expect(serversOf(['s1:', consul(1, host), 's2:', consul(2, host)])).toEqual({ s1: [2], s2: [4] });
  });

  it('are not made up from a restart with a new address, or from systemd', () => {
    const lines = [consul(1), `${at(2)} [INFO]  raft: initial configuration`, consul(3, '192.0.2.9')];
    expect(Object.values(serversOf(lines))).toEqual([[1, 2, 3]]);
    const journal = ['systemd[1]: Started', `k3s[7]: ${etcd(1)}`, 'kernel: a', 'cron[9]: b'].map(
      (text) => `Jan  2 03:04:11 h1 ${text}`,
    );
    expect(serversOf(journal)).toEqual({ h1: [1, 2, 3], 'h1/cron': [4] });
  });

  it('are named after their files only if there are several', () => {
    expect(serversOf([consul(1)], ['s1.log'])).toEqual({ '192.0.2.1': [1] });
    expect(serversOf([consul(1), consul(2, '192.0.2.2')], ['s1.log', 's2.log'])).toEqual({ s1: [1, 2], s2: [1, 2] });
  });
});
