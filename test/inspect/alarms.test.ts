import { expect, it } from 'vitest';
import { fatalKindOf, findAlarms } from '../../src/inspect/read/logs/alarms.ts';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { type EvidenceFile, type LogFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { readLogs } from '../../src/inspect/read/read-logs.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

const filesOf = (lines: readonly string[]): readonly EvidenceFile[] => [
  memoryFile('n1.log', Buffer.from(lines.join('\n'))),
];

function read(lines: readonly string[]): LogFile {
  const [log] = readLogs(filesOf(lines), { words: ['became leader'], frequentWords: [] }).logs;
  if (log === undefined) throw new Error('There is no log.');
  return log;
}

const filler = Array.from({ length: 200 }, (_, at) => `2026-01-02T03:04:05Z [INFO] request ${at} ${'x'.repeat(700)}`);

it.each([
  'panic: runtime error: index out of range [3]',
  "thread 'main' panicked at src/log.rs:7:9:",
  '{"level":"fatal","msg":"cannot open the log"}',
  'time="2026-01-02T03:04:05Z" level=fatal msg="cannot open the log"',
  '2026-01-02 03:04:05.000000 C | etcdmain: cannot open the log',
  'F0102 03:04:05.000000 7 log.cpp:7] cannot open the log',
  '2026.01.02 03:04:05.000000 [ 7 ] {} <Fatal> Application: cannot open the log',
  "store: src/log.c:7: append: Assertion `n > 0' failed.",
  'Killed',
  'etcd-1 exited with code 137',
  'SIGSEGV: segmentation violation',
  'store.service: Main process exited, code=killed, status=9/KILL',
  'Out of memory: Killed process 7 (store)',
  'Exception in thread "main" java.lang.IllegalStateException: no log',
  'Traceback (most recent call last):\n  File "log.py", line 7\n    append()\nKeyError: 7',
])('finds %j deep in a large log', (text) => {
  const { fatal } = findAlarms(read([...filler, text, ...filler]), () => true);
  expect(fatal.map(({ line }) => line.text)).toEqual(text.split('\n').slice(-1));
});

it.each([
  '{"level":"info","msg":"put [FATAL] panic: x"}',
  '[WARN] agent: Check failed: web',
  'store.service: Main process exited, code=killed, status=15/TERM',
  'Killed the old leader by hand, then:',
  '[ERROR] client.driver: task exited with code 137',
  'etcd-backup.service: Main process exited, code=exited, status=1/FAILURE',
  'kafka.service: Main process exited, code=exited, status=143/n/a',
  'E0102 03:04:05.000000 7 runtime.go:78] Observed a panic: killing connection',
  'There is no need to panic: it is not fatal.',
])('does not take %j for fatal', (text) => {
  expect(fatalKindOf(text)).toBeUndefined();
});

it('counts the warnings that are not explained by their shape, among thousands of others', () => {
  const rare = Array.from(
    { length: 2500 },
    (_, at) => `[WARN] ${String(at).replaceAll(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)))}`,
  );
  const lines = [
    '[ERROR] lost 192.0.2.1: key=a',
    '[ERROR] lost 192.0.2.2: key=b',
    ...rare,
    ...Array.from({ length: 3 }, () => '[WARN] known'),
  ];
  const { warnings } = findAlarms(read(lines), ({ text }) => text.includes('known'));
  expect(warnings[0]).toMatchObject({ count: 2, isEstimate: false, line: { number: 2 } });
  expect(warnings.length).toBeLessThanOrEqual(2000);
});

it('estimates a flood of warnings, and loses no election in it', () => {
  const lines = Array.from(
    { length: 240_000 },
    (_, at) => `[WARN] ${at % 4 === 0 ? 'late answer' : 'long queue'} ${at}`,
  );
  lines[777] = '[WARN] a1 became leader';
  const log = read(lines);
  expect(log.lines.length).toBeLessThan(2000);
  expect(log.lines.find(({ text }) => text.includes('leader'))?.number).toBe(778);
  const [first] = findAlarms(log, () => false).warnings;
  expect(first?.isEstimate).toBe(true);
  expect(Number(first?.count) / lines.length).toBeCloseTo(0.75, 1);
});

it('shows the fatal line of an unknown system only if the text is about Raft', () => {
  const report = readEvidence(filesOf(['[INFO] opening the raft store', 'panic: page 7 is torn']));
  expect(report && describeEvidence(report)).toContain('panic: page 7 is torn');
  expect(readEvidence(filesOf(['[INFO] saving a draft about aircraft', 'panic: page 7 is torn']))).toBeUndefined();
});
