import { describe, expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { redact } from '../../src/inspect/report/redact.ts';
import { readEvidence, type Report } from '../../src/inspect/report/report.ts';

function read(...lines: readonly string[]): Report {
  const report = readEvidence([memoryFile('stdin', Buffer.from(lines.join('\n')))]);
  if (report === undefined) throw new Error('The lines are of no known system.');
  return report;
}

const explain = (...lines: readonly string[]): string => describeEvidence(read(...lines));
const causeIn = (...lines: readonly string[]): string => /^Likely cause.*/m.exec(explain(...lines))?.[0] ?? '';
const etcd = (text: string, second = 0): string =>
  `2026-01-02 ${new Date(second * 1000).toISOString().slice(11, 19)}.000000 W | ${text}`;
const nomad = (text: string): string => `2026-01-02T03:04:05.000Z [WARN]  nomad${text}`;
const k3s = (text: string): string => `Jan 02 03:04:05 edge k3s[8]: ${text}`;
const leads = nomad('.raft: entering leader state: leader="Node at 192.0.2.1:4647 [Leader]"');

describe('a failed look-up', () => {
  const error = 'lookup b.test on 192.0.2.53:53: no such host';

  it.each([
    etcd(`pkg/netutil: failed resolving host b.test:2380 (${error}); retrying in 1s`),
    JSON.stringify({ level: 'warn', msg: 'failed to resolve URL Host', error }),
    nomad(`: memberlist: Failed to resolve b.test: ${error}`),
    k3s(`level=fatal msg="failed to get CA certs: dial tcp: ${error}"`),
  ])('names the host, unless the report is redacted: %s', (line) => {
    expect(causeIn(line)).toContain('DNS look-up of b.test failed');
    expect(describeEvidence(redact(read(line)))).not.toContain('b.test');
  });

  it('tells nothing about the health in an unknown message', () => {
    expect(read(nomad(`: telemetry: ${error}`)).diagnosis.groups).toMatchObject([{ health: 'unknown' }]);
  });

  it('stays an unexplained warning beside a leader', () => {
    const { groups, warnings } = read(leads, nomad(`: telemetry: ${error}`)).diagnosis;
    expect(groups[0]?.cause).toBeUndefined();
    expect(warnings).toHaveLength(1);
  });
});

it.each([
  [17, 20, 1, 'harmless'],
  [200, 4, 1, 'too few'],
  [200, 9, 200, 'too few'],
  [200, 5, 1, 'but is slow'],
  [1000, 1, 1, 'but is slow'],
])('says of requests of %i ms, %i times and %i s apart: %s', (ms, length, pause, verdict) => {
  const lines = Array.from({ length }, (_, at) =>
    etcd(`etcdserver: apply entries took too long [${ms}ms for 1 entries]`, at * pause),
  );
  expect(explain(...lines)).toContain(verdict);
});

it.each([
  ': Check is now critical: check=web error="lookup web.test: no such host"',
  ': removed 3 expired certificates',
  ': error configuring seal "b": i/o timeout',
])('finds no cause in the warning%s', (text) => {
  expect(causeIn(nomad(text))).toBe('');
});

it('does not begin with "harmless" beside an unexplained warning', () => {
  const delay = etcd('etcdserver: apply entries took too long [17ms for 1 entries]');
  expect(JSON.stringify(read(delay).diagnosis.groups[0]?.headline)).toContain('harmless');
  expect(JSON.stringify(read(delay, etcd('wal: odd')).diagnosis.groups[0]?.headline)).not.toContain('harmless');
});

describe('the end of a process', () => {
  const deposed = nomad('.raft: peer has newer term, stopping replication: peer="{Voter b 192.0.2.2:4647}"');

  it.each([
    'Killed',
    'Killed: 9',
    'run.sh: line 6:    24 Killed      nomad agent',
    '[1]+  Killed      nomad agent',
    '[1]+  Killed      sudo A=1 /bin/nomad agent',
    'run.sh: line 6:    24 Killed      "$@"',
    '  State:  Waiting\n  Last State:  Terminated\n    Exit Code:  137\n  Ready:  False',
    'zsh: killed     nomad agent',
    'zsh: killed     ./ledger',
    'nomad.service: Main process exited, code=killed, status=9/KILL',
    'nomad-1 exited with code 137',
    '      Exit Code:    137',
  ])('comes before its effects, and claims no reason: %s', (line) => {
    expect(causeIn(deposed, line)).toContain('was killed (SIGKILL). The line does not say why.');
  });

  it.each([
    ['a lack of memory', 'Killed\nOut of memory: Killed process 7 (nomad)'],
    ['a panic', 'panic: nil map'],
    ['a signal', 'nomad-1 exited with code 139'],
    ['an error code', 'nomad.service: Main process exited, code=exited, status=2'],
  ])('is %s if a line says so', (how, line) => {
    expect(causeIn(deposed, line)).toMatch(new RegExp(`ended \\w+ ${how}`));
  });

  it.each([
    'web-1 exited with code 137',
    'nomad-backup-1 exited with code 137',
    'init-nomad-1 exited with code 1',
    '[1]+  Killed      tail -f nomad.log',
    'run.sh: line 4:  812 Aborted   python3 load.py',
    '0123456789ab   nginx   "nginx"   2 days ago   Exited (137) 2 days ago   web',
    '  State:  Running\n  Last State:  Terminated\n    Exit Code:  137\n  Ready:  True',
  ])('is only quoted if it is that of another process: %s', (line) => {
    const { groups, fatalLines } = read(leads, line).diagnosis;
    expect(groups).toMatchObject([{ health: 'healthy', cause: undefined }]);
    expect(fatalLines).toHaveLength(1);
  });

  it.each([
    ['nomad', 'down'],
    ['vault', 'healthy'],
  ])('of the service %s leaves Nomad %s', (unit, health) => {
    const lines = [`nomad[8]: ${leads}`, `systemd[1]: ${unit}.service: Main process exited, code=exited, status=1`];
    expect(read(...lines.map((line) => `Jan 02 03:04:05 edge ${line}`)).diagnosis.groups).toMatchObject([{ health }]);
  });

  it('is not put down to a look-up before its last error', () => {
    const lines = [nomad(': lookup b.test: no such host'), nomad(': bad key').replace('WARN', 'ERROR')];
    expect(causeIn(...lines, 'nomad-1 exited with code 1')).toContain('an error code');
  });

  it('is not put down to a panic that it has survived', () => {
    const lines = [etcd('embed: http: panic serving a: boom'), etcd('embed: hello', 900), '  /go/a.go:74 +0x7d'];
    expect(read(...lines).diagnosis.groups).toMatchObject([{ state: { id: 'stack-trace' }, cause: undefined }]);
  });

  it('is told with the suspicions before it, while one suspicion is harmless', () => {
    const refutes = nomad(': memberlist: Refuting a suspect message (from: b)');
    expect(explain(refutes, refutes, refutes, 'Killed')).toContain('suspected that this one had failed');
    expect(explain(leads, refutes)).toContain('looks healthy');
    const daily = ['03', '04', '05'].map((day) => refutes.replace('02T', `${day}T`));
    expect(explain(leads, ...daily)).toContain('looks healthy');
  });

  const dates = (side: string): string =>
    `F0102 03:04:05.0 8 a.go:1] x509: certificate has expired or is not yet valid: current time 2026-01-02T03:04:05Z is ${side}-01-01T00:00:00Z`;

  it.each([
    ['this line has its reason', 'nil map'],
    ['only valid from 2027', dates('before 2027')],
    ['only valid until 2025', dates('after 2025')],
  ])('has the reason of an observed panic: %s', (cause, reason) => {
    const lines = [
      `E0102 03:04:05.0 8 runtime.go:76] Observed a panic: ${reason}`,
      'goroutine 3 [running]:',
      '  /go/a.go:74 +0x7d',
    ];
    expect(causeIn(...lines.map(k3s))).toContain(cause);
  });
});

it.each([
  'Error parsing Seal configuration: Put "https://a.test:8200/v1/transit/encrypt/k": dial tcp 192.0.2.7:8200: connect: connection refused',
  'Error parsing Seal configuration: Error making API request.\n\nCode: 503. Errors:\n\n* Vault is sealed',
  'Error configuring seal "azurekeyvault": context deadline exceeded',
  'error parsing Seal configuration: NoCredentialProviders',
])('does not take Vault for a client if its seal service fails: %s', (error) => {
  const lines = ['$ vault server -config=a.hcl', error];
  expect(causeIn(...lines)).toMatch(/Vault does not start.*its seal/);
  expect(explain(...lines)).not.toMatch(/client|list-peers|operator unseal/);
});

it('counts the lines of a known message only for the host that it names', () => {
  const lines = ['b', 'c', 'b'].map((host) =>
    etcd(`pkg/netutil: failed resolving host ${host}.test:2380 (lookup ${host}.test: no such host); retrying in 1s`),
  );
  expect(read(...lines).diagnosis.groups[0]?.cause?.lines).toMatchObject([{ count: 2 }]);
});

describe('a start', () => {
  const raft = (second: number, text: string): string => `2026-01-02T03:04:${second}.000Z [INFO]  nomad.raft: ${text}`;
  const progress = raft(10, 'snapshot restore progress: id=2-9-1 size-in-bytes=5200000000 read-bytes=9');
  const restored = raft(40, 'restored from snapshot: id=2-9-1 size-in-bytes=5200000000');
  const starts = (second: number): string => raft(second, 'initial configuration: index=1 servers=[]');

  it('begins before the restore of its snapshot', () => {
    expect(explain(progress, restored, starts(40))).toContain(
      'was started at 03:04:10 or earlier, and had restored a snapshot of 5.2 GB at 03:04:40.',
    );
  });

  it('does not include the restore of an earlier lifetime', () => {
    expect(explain(progress, starts(50))).toContain('was started at 03:04:50.');
    expect(explain(progress, restored, starts(40), starts(50))).toContain('was started at 03:04:50.');
  });
});

describe('a server that leaves', () => {
  const consul = (text: string): string => `2026/01/02 03:04:05 [INFO] ${text}`;
  const stops = [
    '==> Caught signal: interrupt',
    consul('raft: Node at 192.0.2.1:8300 [Candidate] entering Candidate state'),
  ];
  const leaves = consul('serf: EventMemberLeave: oak 192.0.2.3');
  const server = 'oak (Addr: 192.0.2.3:8300) (DC: dc1)';
  const removes = consul(`consul: removing server ${server}`);

  it.each([removes, consul(`agent.server: Removing LAN server: server="${server}"`)])('is named after %s', (line) => {
    expect(explain(...stops, leaves, line)).toMatch(/oak left the cluster[^]*list-peers/);
    expect(describeEvidence(redact(read(...stops, leaves, line)))).not.toContain('oak');
  });

  it('is not a client, a failed server or one that is back', () => {
    for (const lines of [[leaves], [removes], [leaves, removes, consul(`consul: adding server ${server}`)]]) {
      expect(explain(...stops, ...lines)).not.toContain('left the cluster');
    }
  });
});

describe('a candidate that needs one vote', () => {
  const asks = (needed: number): readonly string[] => [
    nomad('.raft: entering candidate state: node="Node at 192.0.2.7:4647 [Candidate]" term=5'),
    nomad(`.raft: votes: needed=${needed}`),
  ];
  const timeout = nomad('.raft: Election timeout reached, restarting election');

  it('is not the only voter if it loses', () => {
    const text = explain(timeout, ...asks(1), timeout, ...asks(1));
    expect(text).toMatch(/^Likely cause.*had one voter, and that was not this server/m);
    expect(text).toContain('Compare the address');
    expect(text).not.toContain('may be down');
  });

  it.each([
    ['has won', [timeout, ...asks(1), leads]],
    ['has not lost that election yet', [...asks(2), timeout, ...asks(2), timeout, ...asks(1)]],
    ['needs more votes now', [...asks(1), timeout, ...asks(2)]],
    ['needed one before it led', [...asks(1), leads, timeout, timeout]],
  ])('can be a voter if it %s', (_, lines) => {
    expect(explain(...lines)).not.toContain('had one voter');
  });
});

it.each([
  'Error initializing storage of type raft: failed to create fsm: failed to open bolt file: invalid argument',
  'Error initializing storage of type raft: failed to create fsm: failed to open bolt file: no such device',
  '==> Error starting agent: Failed to start Consul server: Failed to start Raft: invalid argument',
])('names a file system without mmap as a known cause of: %s', (line) => {
  expect(causeIn(line)).toContain('file system without mmap');
});
