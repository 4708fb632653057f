import { describe, expect, it } from 'vitest';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { explain as prepareForPage } from '../../src/inspect/report/explain.ts';
import { redact } from '../../src/inspect/report/redact.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

function read(lines: readonly string[]) {
  const report = readEvidence([memoryFile('oak.log', new TextEncoder().encode(lines.join('\n')))]);
  if (report === undefined) throw new Error('The lines are of no known system.');
  return report;
}

const explain = (...lines: readonly string[]): string => describeEvidence(read(lines));
const time = (minute: number): string => new Date(Date.UTC(2026, 0, 2, 3, minute)).toISOString();
const etcd = (minute: number, msg: string, fields = {}): string =>
  JSON.stringify({ level: 'info', ts: time(minute), msg, ...fields });
const elected = etcd(0, 'raft.node: aaaa1111f0f0f0f0 elected leader bbbb2222f0f0f0f0 at term 7');
const wins = (host: number, term: number): readonly string[] => [
  `[INFO]  raft: entering candidate state: node="Node at 192.0.2.${host}:8300 [Candidate]" term=${term}`,
  `[INFO]  raft: entering leader state: leader="Node at 192.0.2.${host}:8300 [Leader]"`,
];
const timed = (lines: readonly string[]): readonly string[] => lines.map((line) => `${time(0)} ${line}`);

describe.each([
  (name: string) => `kernel: Out of memory: Killed process 42 (${name}) total-vm:9kB`,
  (name: string) => `kernel: oom-kill:constraint=CONSTRAINT_NONE,task=${name},pid=42,uid=0`,
  (name: string) => `kernel: ${name}[42]: segfault at 0 ip 1 sp 2 error 4`,
  (name: string) => `systemd[1]: ${name}.service: Main process exited, code=killed, status=9/KILL`,
])('a death that the machine reports, form %#', (death) => {
  const journal = (name: string): string =>
    explain(`Jan  2 03:00:00 oak1 ledger[7]: ${elected}`, `Jan  2 03:01:00 oak1 ${death(name)}`);

  it('is that of the server if it names its program', () => {
    expect(journal('ledger')).toMatch(/^\S+ (?:has stopped with a fatal error|was killed)/);
    expect(explain(elected, death('etcd'))).toMatch(/^\S+ (?:has stopped with a fatal error|was killed)/);
  });

  it('is only quoted if it names another program', () => {
    for (const text of [journal('nginx'), explain(elected, death('nginx'))]) {
      expect(text).toMatch(/follows the leader bbbb2222[^]*Fatal lines:\n.*nginx/);
      expect(text).not.toContain('Likely cause');
    }
  });
});

it('takes a fatal error as over when the server has started again', () => {
  const failed = etcd(0, 'discovery failed', {
    level: 'fatal',
    error: 'member aaaa1111f0f0f0f0 has already been bootstrapped',
  });
  const start = etcd(50, 'starting an etcd server', { name: 'oak1' });
  expect(explain(failed, start)).toMatch(/^oak1 was started again at 03:50:00/);
  const text = explain(elected, failed, start, etcd(51, 'ready to serve client requests'));
  expect(text).toMatch(/^The cluster looks healthy.*oak1 has a leader/);
  expect(text).not.toContain('Next step');
});

it('takes a wrong address as over when RKE2 runs', () => {
  const text = explain(
    `time="${time(0)}" level=info msg="this server is a not a member of the etcd cluster. Found [oak1=https://192.0.2.1:2380], expect: oak1=https://192.0.2.9:2380"`,
    `time="${time(2)}" level=info msg="rke2 is up and running"`,
  );
  expect(text).toMatch(/^The cluster looks healthy.*oak1 has a leader/);
});

describe.each(['NOSPACE', 'CORRUPT'])('the alarm %s of etcd', (alarm) => {
  const raised = etcd(1, 'alarm raised', { alarm });

  it('lasts without being logged again', () => {
    const text = explain(elected, raised, etcd(30, 'compact tree index'));
    expect(text).toMatch(/Likely cause \(inferred\).*No later line says that this has ended/);
    expect(text).not.toContain('healthy');
  });

  it('ends when it is disarmed', () => {
    const text = explain(elected, raised, etcd(2, 'alarm disarmed', { alarm }));
    expect(text).toMatch(/^The cluster looks healthy[^]*Earlier, at 03:01:00/);
  });
});

it('has room again when the alarm is disarmed', () => {
  const full = etcd(1, 'failed to apply request', { error: 'etcdserver: no space' });
  expect(explain(elected, full)).toContain('has no room for writes');
  expect(explain(elected, full, etcd(2, 'alarm disarmed', { alarm: 'NOSPACE' }))).toMatch(/^The cluster looks healthy/);
});

it('keeps a leader that passes on the error of another cluster', () => {
  const error = `${time(1)} [ERROR] agent.http: Request error: error="rpc error making call: No cluster leader"`;
  expect(explain(...timed(wins(1, 4)), error)).toContain('192.0.2.1:8300 is the leader in term 4');
  expect(explain(error)).toMatch(/^This server has no leader/);
});

it('orders two logs without times by their terms', () => {
  const text = explain(
    'first server:',
    ...wins(1, 4),
    '[WARN]  raft: failed to contact quorum of nodes, stepping down',
    'second server:',
    ...wins(2, 5),
  );
  expect(text).toMatch(/^192\.0\.2\.2 is the leader in term 5/);
});

it('does not join bare messages that are equally long', () => {
  const round = [
    'aaaa1111f0f0f0f0 became pre-candidate at term 7',
    ...['bbbb2222', 'cccc3333'].map(
      (peer) => `aaaa1111f0f0f0f0 [logterm: 7, index: 90] sent MsgPreVote request to ${peer}f0f0f0f0 at term 7`,
    ),
  ];
  expect(explain(...round, ...round, ...round)).toContain('bbbb2222 and cccc3333 never answered. It needs 2 of 3.');
});

it('reads a log whose first line ends with a NUL byte', () => {
  expect(explain(`${etcd(0, 'compact tree index')}\0`, elected)).toContain('follows the leader bbbb2222');
});

it('gives a server one pseudonym in the answer and in the history', () => {
  const text = describeEvidence(redact(read(timed(wins(1, 4)))));
  expect(text).toMatch(/member-1 is the leader in term 4[^]*term 4: member-1/);
});

it('has no picture for the changes of one server whose log names no other member', () => {
  const lines = timed(wins(1, 4));
  const servers = [1, 2, 3].map((host) => `{Suffrage:Voter ID:id${host} Address:192.0.2.${host}:8300}`).join(' ');
  const list = timed([`[INFO]  raft: initial configuration: index=1 servers="[${servers}]"`]);
  expect(prepareForPage(read(lines)).groups[0]?.hasPicture).toBe(false);
  expect(prepareForPage(read([...list, ...lines])).groups[0]?.hasPicture).toBe(true);
});

it('shortens the ID of a server whose paste has only a fatal line', () => {
  const crash = etcd(1, 'failed to save Raft hard state and entries', {
    level: 'fatal',
    'local-member-id': 'bbbb2222f0f0f0f0',
  });
  const report = readEvidence([memoryFile('paste', Buffer.from(elected)), memoryFile('paste-2', Buffer.from(crash))]);
  expect(report && describeEvidence(report)).toContain('bbbb2222 has stopped');
});

it('says in every form of a healthy answer that the data was not compared', () => {
  const { report, answer, html } = prepareForPage(read([elected]));
  for (const text of [report, JSON.stringify(answer), html]) expect(text).toContain('was not compared');
});

it('has the quota in the headline if only its alarm is logged', () => {
  expect(explain(elected, etcd(1, 'alarm raised', { alarm: 'NOSPACE' }))).toMatch(/^.*has no room for writes/);
});
