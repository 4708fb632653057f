// Causes in the settings of a server, for which no data needs to be repaired.
import { describe, expect, it } from 'vitest';
import type { GroupAnswer } from '../../src/inspect/model/answer.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { stepsText } from './steps-text.ts';

function answer(...lines: readonly string[]): GroupAnswer | undefined {
  const report = readEvidence([memoryFile('a.log', Buffer.from(lines.join('\n')))]);
  return report && answerOf(report).groups[0];
}

function expectCause(found: GroupAnswer | undefined, id: string, advice: string): void {
  expect(found?.cause?.id).toBe(id);
  expect(stepsText(found)).toContain(advice);
  expect(found?.steps.map(({ risk }) => risk)).not.toContain('destroys');
}

const idsIn = (found: GroupAnswer | undefined): readonly string[] =>
  [found?.cause ?? [], found?.others ?? []].flat().map(({ id }) => id);
const json = (msg: string, fields: object = {}): string =>
  JSON.stringify({ level: 'warn', ts: '2026-01-02T03:04:05.000Z', msg, ...fields });
const hclog = (level: string, text: string): string => `2026-01-02T03:04:05.000Z [${level}]  ${text}`;

describe('a web proxy between members of etcd', () => {
  const peer = 'b2b2b2b2b2b2b2b2';
  const url = 'https://192.0.2.2:2380';
  const old = (text: string): string => `2026-01-02 03:04:05.000000 W | ${text}`;
  const probe = (error: string): string => json('prober detected unhealthy status', { 'remote-peer-id': peer, error });
  const calls: readonly ((error: string) => string)[] = [
    probe,
    (error) => old(`rafthttp: health check for peer ${peer} could not connect: ${error}`),
    (error) => old(`rafthttp: health check for peer ${peer} could not connect: ${error} (prober "SNAPSHOT")`),
    (error) => old(`rafthttp: failed to dial ${peer} on stream Message (${error})`),
    (error) => old(`etcdserver: failed to reach the peerURL(${url}) of member ${peer} (Get ${url}/version: ${error})`),
    (error) => old(`etcdserver: cannot get the version of member ${peer} (Get "${url}/version": ${error})`),
    (error) => json('failed to get version', { 'remote-member-id': peer, error: `Get "${url}/version": ${error}` }),
    (error) => json('failed to get cluster response', { address: url, error: `Get "${url}/members": ${error}` }),
  ];

  it.each([
    'Forbidden',
    'Proxy Authentication Required',
    'Service Unavailable',
    'Gateway Time-out',
    'unhandled http status 403',
    'unhandled http status 407',
    'proxyconnect tcp: dial tcp 127.0.0.1:3128: connect: connection refused',
    'proxyconnect tcp: dial tcp: lookup proxy.test: no such host',
    'proxyconnect tcp: tls: first record does not look like a TLS handshake',
    'proxyconnect tcp: x509: certificate signed by unknown authority',
  ])('is the cause of "%s" in each kind of call', (error) => {
    for (const call of calls) {
      const found = answer(call(error));
      expectCause(found, 'unreachable-proxy', 'NO_PROXY');
      expect(found?.cause?.text).not.toMatch(/3128|proxy\.test/);
      expect(found?.others).toEqual([]);
    }
  });

  it.each([
    'dial tcp 192.0.2.2:2380: connect: connection refused',
    'unhandled http status 503',
    'unexpected http status Service Unavailable while posting',
    'dial tcp: lookup etcd-proxy.test: no such host',
  ])('is not blamed for "%s"', (error) => {
    for (const call of calls) expect(idsIn(answer(call(error)))).not.toContain('unreachable-proxy');
  });

  it('is not blamed for a refusal of Kubernetes or of a registry', () => {
    const other = 'Jan 02 03:04:05 edge k3s[8]: failed to pull: Get "https://registry.test/v2/": Forbidden';
    expect(idsIn(answer(other))).toEqual([]);
  });

  it('is over when the peer is reached', () => {
    expect(answer(probe('Forbidden'), json('peer became active', { 'peer-id': peer }))?.cause).toBeUndefined();
  });

  it('puts a removal in doubt, because etcd takes each 403 for one', () => {
    const removed = json('server error', { error: 'the member has been permanently removed from the cluster' });
    const found = answer(probe('unhandled http status 403'), removed);
    expectCause(found, 'unreachable-proxy', 'NO_PROXY');
    expect(JSON.stringify(found)).not.toContain('was removed from the cluster');
  });

  it('is ruled out before the repair of a removed member, because its 403 can leave no other line', () => {
    const found = answer(old('etcdserver: the member has been permanently removed from the cluster'));
    expect(found?.cause?.id).toBe('etcd-removed');
    expect(found?.steps[0]?.risk).toBe('looks');
    expect(found?.steps[0]?.text).toContain('NO_PROXY');
  });

  it('explains why a new member gets no member list', () => {
    const refused = old(`etcdserver: could not get cluster response from ${url}: Get ${url}/members: Forbidden`);
    const ends = '2026-01-02 03:04:06.000000 C | etcdmain: cannot fetch cluster info from peer urls: no answer';
    expectCause(answer(refused, ends), 'unreachable-proxy', 'NO_PROXY');
  });
});

describe('the quota of k3s and RKE2', () => {
  const alarm = 'WARN[0007] Alarm on etcd member 12345: NOSPACE ';

  it.each([
    alarm,
    'level=warning msg="Alarm on etcd server: NOSPACE"',
    'level=warning msg="Errors present on etcd cluster: memberID:12345 alarm:NOSPACE "',
    'level=info msg="failed to disarm etcd alarms: NOSPACE disarm failed: context deadline exceeded"',
  ])('is the cause of: %s', (line) => {
    expectCause(answer(line), 'etcd-quota', '--etcd-arg');
  });

  describe.each([
    'Alarms disarmed on etcd server',
    'NOSPACE disarmed successfully',
    'Disarmed 1 alarms on etcd cluster',
  ])('after "%s"', (text) => {
    const disarmed = `INFO[0008] ${text}`;

    it('is no cause', () => {
      expect(answer(alarm, disarmed)?.cause).toBeUndefined();
    });

    it('is raised first, without a running etcd, if the server exits at its next write', () => {
      const found = answer(alarm, disarmed, 'FATA[0009] etcdserver: mvcc: database space exceeded');
      expectCause(found, 'etcd-quota', '--etcd-arg');
      expect(found?.steps[0]?.text).toContain('--etcd-arg=quota-backend-bytes');
      expect(found?.steps[0]?.commands).toBeUndefined();
    });
  });

  it('is not blamed for another alarm', () => {
    expect(idsIn(answer(alarm.replace('NOSPACE', 'CORRUPT')))).toEqual([]);
  });
});

describe('a gossip key', () => {
  const plain = 'Encryption is configured but remote state is not encrypted';
  const encrypted = 'Remote state is encrypted and encryption is not configured';
  const undecrypted = 'No installed keys could decrypt the message';
  const received = (error: string): string =>
    hclog('ERROR', `agent.server.memberlist.lan: memberlist: failed to receive: ${error} from=192.0.2.7:50000`);

  it.each([
    [plain, 'missing-there'],
    ['SecretKey is configured but remote state is not encrypted', 'missing-there'],
    [`remote error: ${encrypted}`, 'missing-there'],
    [encrypted, 'missing-here'],
    ['Remote state is encrypted and SecretKey is not configured', 'missing-here'],
    [`remote error: ${plain}`, 'missing-here'],
    [undecrypted, 'differs'],
  ])('is the cause of "%s": %s', (error, kind) => {
    for (const text of [error, error.replace(/\b(?:Enc|Rem|No )/, (start) => start.toLowerCase())]) {
      for (const line of [
        received(text),
        `2026/01/02 03:04:05 [ERR] memberlist: failed to receive: ${text} from=192.0.2.7:50000`,
        hclog('ERROR', `nomad: memberlist: Push/Pull with b.global failed: ${text}`),
        `\t* Failed to join 192.0.2.7:8301: ${text}`,
      ]) {
        expectCause(answer(line), `gossip-key-${kind}`, '"encrypt"');
      }
    }
  });

  it.each([
    [undecrypted, 'differs'],
    ['Unsupported encryption version 12', 'missing-there'],
  ])('is the cause of a packet with "%s"', (error, kind) => {
    const line = hclog('ERROR', `nomad: memberlist: Decrypt packet failed: ${error} from=192.0.2.7:4648`);
    expectCause(answer(line), `gossip-key-${kind}`, 'server/serf.keyring');
  });

  it('has a step for a cluster whose working agents have no key', () => {
    expect(stepsText(answer(received(encrypted)))).toContain(
      'If those have no key, the other agent must have none either',
    );
  });

  it('explains why a server has no member list', () => {
    const alone = hclog('WARN', 'agent.server.raft: no known peers, aborting election');
    expect(answer(alone, received(plain))?.cause?.id).toBe('gossip-key-missing-there');
  });

  it('does not explain a call of Raft that fails', () => {
    const call = hclog(
      'ERROR',
      'agent.server.raft: failed to make requestVote RPC: target="{Voter b 192.0.2.2:8300}" error="dial tcp 192.0.2.2:8300: connect: connection refused"',
    );
    expect(idsIn(answer(call, received(plain)))).toEqual(['unreachable-refused', 'gossip-key-missing-there']);
  });

  it('is not read into the log of Docker', () => {
    const line = `time="2026-01-02T03:04:05Z" level=error msg="memberlist: Decrypt packet failed: ${undecrypted}"`;
    expect(idsIn(answer(line))).toEqual([]);
  });
});

describe('a server of Vault that is not initialized', () => {
  const core = (text: string): string => hclog('INFO', `core: ${text}`);
  const empty = core('security barrier not initialized');
  const noKeys = hclog('WARN', 'failed to unseal core: error="stored unseal keys are supported, but none were found"');
  const starts = core('Initializing version history cache for core');
  const banner = '==> Vault server started! Log data will stream in below:';
  const joins = core('attempting to join possible raft leader node: leader_addr=https://192.0.2.2:8200');

  it.each([
    ['says so', [empty], 'seen'],
    ['has no seal configuration', [core('seal configuration missing, not initialized')], 'seen'],
    ['says so between attempts to unseal', [noKeys, empty, noKeys], 'seen'],
    ['prints its banner last', [starts, empty, banner], 'seen'],
    ['tried to join only before its restart', [starts, joins, starts, empty], 'seen'],
    ['says so again after lines that are cut out', [empty, '...', empty], 'seen'],
    ['only lacks stored keys', [noKeys], 'inferred'],
  ])('is named if it %s', (_, lines, basis) => {
    const found = answer(...lines);
    expectCause(found, 'uninitialized', 'retry_join');
    expect(found?.cause?.basis).toBe(basis);
    expect(found?.avoid).toContain('Do not run vault operator init');
  });

  it.each([
    ['tries to join', [joins, empty]],
    ['tries to join before its banner', [starts, joins, banner, empty]],
    ['has retry_join', [core('raft retry join initiated'), empty]],
    ['gets no challenge', [empty, core('failed to get raft challenge: leader_addr=https://192.0.2.2:8200'), empty]],
    ['is initialized afterwards', [empty, core('security barrier initialized: stored=1 shares=5 threshold=3')]],
    ['is unsealed afterwards', [noKeys, core('vault is unsealed')]],
    ['has started again', [empty, banner, starts]],
    ['can have joined in lines that are cut out', [starts, empty, '...', core('a line that says nothing')]],
  ])('is not named if it %s', (_, lines) => {
    expect(idsIn(answer(...lines))).not.toContain('uninitialized');
  });
});
