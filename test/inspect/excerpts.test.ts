import { expect, it } from 'vitest';
import { type EvidenceFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { redact } from '../../src/inspect/report/redact.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';

const fileOf = (text: string): EvidenceFile => memoryFile('pasted.log', new TextEncoder().encode(text));

/** A few lines, as people paste them, and the trouble that they show. The addresses are of no real network. */
const pasted = [
  [
    'the data of an older cluster',
    '2026/01/02 03:04:05 rafthttp: streaming request ignored (cluster ID mismatch got a1 want b2)',
  ],
  [
    'a write took up to 7.5 s',
    `Jan  2 03:04:05 host k3s[7]: {"level":"warn","ts":"2026-01-02T03:04:05.000+0100","caller":"wal/wal.go:806","msg":"slow fdatasync","took":"1.2s","expected-duration":"1s"}
Jan  2 03:04:15 host k3s[7]: {"level":"warn","ts":"2026-01-02T03:04:15.000+0100","caller":"wal/wal.go:806","msg":"slow fdatasync","took":"7.4544s","expected-duration":"1s"}`,
  ],
  [
    'clocks of two members differ',
    '2026-01-02 03:04:05.123456 W | rafthttp: the clock difference against peer a1 is too high [12.3s > 1s]',
  ],
  [
    'the candidate is not a voter in its member list',
    'node1-1  | 2026-01-02T03:04:05.374Z [WARN]  agent.server.raft: rejecting vote request since node is not in configuration: from=192.0.2.4:8300',
  ],
  [
    'refused its vote to 192.0.2.4:8300',
    '    2026/01/02 03:04:05 [WARN] raft: Rejecting vote request from 192.0.2.4:8300 since our last index is greater (64, 10)',
  ],
  [
    'could not reach 192.0.2.4:8300',
    '    2026/01/02 03:04:05 [ERR] raft: Failed to heartbeat to 192.0.2.4:8300: dial tcp 192.0.2.4:8300: i/o timeout',
  ],
  [
    'could not reach vault-1 at 192.0.2.4:8201',
    '2026-01-02T03:04:05.000Z [ERROR] storage.raft: failed to appendEntries to: peer="{Voter vault-1 192.0.2.4:8201}" error="dial tcp 192.0.2.4:8201: connect: connection refused"',
  ],
  [
    'A member is listed with a local address',
    '2026-01-02T03:04:05.000Z [INFO]  storage.raft: initial configuration: index=60 servers="[{Suffrage:Voter ID:a Address:127.0.0.1:8201} {Suffrage:Voter ID:b Address:b.vault:8201}]"',
  ],
  [
    'The server is not in its own list of members',
    "W20260102 03:04:05.000000   109 node.cpp:1494] node default_group:192.0.2.4:8107 can't do pre_vote as it is not in 192.0.2.5:8107,192.0.2.6:8107",
  ],
  [
    'A stream or consumer could not reach a majority',
    "[7] 2026/01/02 03:04:05.123456 [WRN] JetStream cluster stream 'ORDERS > KV' has NO quorum, stalled.",
  ],
  [
    'A rescue command made this node the only member',
    "2026-01-02 03:04:05.123456+00:00 [warning] <0.372.0> queue 'orders' in vhost '/': Forcing cluster change. New cluster #{{'%2F_orders',rabbit@a} => #{status => normal}}",
  ],
] as const;

it.each(pasted)('finds in a few pasted lines that %s', (trouble, text) => {
  const report = readEvidence([fileOf(text)]);
  if (report === undefined) throw new Error('The lines are of no known system.');
  expect(describeEvidence(report)).toContain(trouble);

  expect(describeEvidence(redact(report))).not.toContain('192.0.2.4');
});

it('says nothing about logs without trouble', () => {
  const report = readEvidence([fileOf('2026/01/02 03:04:05 raft: a1 became follower at term 3')]);
  expect(report?.diagnosis.groups).toMatchObject([{ cause: undefined, others: [] }]);
  expect(readEvidence([fileOf('An unrelated note about a leader.')])).toBeUndefined();
});

it.each([
  ['OVSDB', 'cluster-to-standalone', '2026-01-02T03:04:05Z|00009|raft|INFO|term 2: elected leader by 2+ of 3 servers'],
  ['dqlite', 'recover-from-quorum-loss', '2026/01/02 03:04:05 WARN: attempt 2: server 192.0.2.4:9000: no known leader'],
  ['NATS', '/raftz shows only', '[7] 2026/01/02 03:04:05.123456 [INF] Self is new JetStream cluster metadata leader'],
  [
    'RabbitMQ',
    'can name a dead leader',
    "2026-01-02 03:04:05.123456+00:00 [info] <0.372.0> queue 'orders' in vhost '/': detected a new leader {'%2F_orders',rabbit@a} in term 2",
  ],
])('leaves out the cautions of %s about a recovery if there is only a log', (_, trap, line) => {
  const report = readEvidence([fileOf(line)]);
  expect(report && describeEvidence(report)).toSatisfy((text: string) => !text.includes(trap));
});

it('names the Raft group even if the log tells only of one', () => {
  const line = "[7] 2026/01/02 03:04:05.123456 [INF] JetStream cluster new stream leader for 'ORDERS > KV'";
  const report = readEvidence([fileOf(line)]);
  expect(report && describeEvidence(report)).toContain('Raft group ORDERS > KV:');
});
