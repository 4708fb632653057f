import { expect, it } from 'vitest';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

function explain(...lines: readonly string[]): string {
  const report = readEvidence([memoryFile('stdin', new TextEncoder().encode(lines.join('\n')))]);
  return report === undefined ? '' : describeEvidence(report);
}

const vault = (minute: number, text: string): string =>
  `2026-01-02T03:0${minute}:00.000Z [WARN]  storage.raft: ${text}`;
const follows = vault(0, 'entering follower state: follower="Node at oak2:8201 [Follower]" leader-address=oak1:8201');
const refuses = vault(1, 'rejecting vote request since we have a leader: from=oak2:8201 leader=oak1:8201');

it('does not call a server a follower because it names the leader', () => {
  expect(explain(refuses)).toContain('This server knows oak1:8201 as the leader, at least since 03:01:00');
});

it('never says that a server refused its vote to itself', () => {
  expect(explain(follows, refuses)).toMatch(/Another server refused its vote to oak2/);
});

it('gives the lines after a sentence about other servers to another server', () => {
  const text = explain(
    follows,
    'And this is what we get on the other nodes:',
    vault(1, 'failed to contact: server-id=oak3 time=3s'),
  );
  expect(text).toMatch(/another server did not hear from oak3/i);
});

it('takes a passing symptom as the cause only if it lasts for minutes', () => {
  const failAt = (minute: number): string => vault(minute, 'write failed: error="node is not the leader"');
  expect(explain(follows, ...[1, 4, 8].map(failAt))).toMatch(/Likely cause.*may still act as the active server/);
  expect(explain(follows, ...[0, 0, 1].map(failAt))).not.toContain('Likely cause');
});

it('reads the pod column of a log viewer, and tells which server got a signal', () => {
  const text = explain(
    '2026-01-02 03:00:01.100 oak-1 2026/01/02 03:00:01 [INFO] agent: Caught: signal=terminated',
    '2026-01-02 03:00:09.100 oak-2 2026/01/02 03:00:09 [WARN] raft: Election timeout reached, restarting election',
  );
  expect(text).toMatch(/^oak-2 has no leader.*oak-1 was told to stop/);
});

it('counts the voters only if the excerpt has all requests of a round', () => {
  const lines = [4, 5].flatMap((term) =>
    [
      'became candidate',
      'received MsgVoteResp from aaaa1111f0f0f0f0',
      '[logterm: 3, index: 9] sent MsgVote request to bbbb2222f0f0f0f0',
    ].map((text) => `2026-01-02 03:00:0${term}.000000 I | raft: aaaa1111f0f0f0f0 ${text} at term ${term}`),
  );
  expect(explain(...lines.slice(1))).toContain('It needs 2 of 2.');
  expect(explain(...lines.slice(2))).not.toContain('It needs');
});

it('explains the panic of a shared library only if a line names the system', () => {
  const panic = 'panic: page 12 already freed';
  expect(explain('Our etcd does not come up.', panic)).toContain('bbolt database are damaged');
  expect(explain('Our wiki does not come up.', panic)).toBe('');
});

it('ends the leadership of a stream when JetStream shuts down after a damaged entry', () => {
  const text = explain(
    "[7] 2026/01/02 03:00:01.000000 [INF] JetStream cluster new stream leader for 'SHOP > CARTS'",
    '[7] 2026/01/02 03:00:02.000000 [ERR] RAFT [aaaaAAAA - S-R3F-bbbbBBBB] Critical write error: malformed or corrupt message',
    '[7] 2026/01/02 03:00:03.000000 [ERR] JetStream out of resources, will be DISABLED',
  );
  expect(text).toMatch(/Likely cause.*damaged entry/);
  expect(text).toContain('It turned Raft off');
});

it('reads the newest line first, with the times of a viewer between the lines', () => {
  const lines = [follows, ...[1, 2, 3].map((minute) => vault(minute, 'Election timeout reached, restarting election'))];
  const copied = lines.flatMap((line, minute) => [line, `2026-01-02 08:0${minute}:00\t`]).reverse();
  expect(explain(...copied)).toMatch(/^oak2\S* has no leader/);
});

const etcd = (second: number, text: string): string =>
  `2026-01-02 03:00:0${second}.000000 I | raft: aaaa1111f0f0f0f0 ${text}`;
const asksBoth = (request: string): readonly string[] =>
  ['bbbb2222f0f0f0f0', 'cccc3333f0f0f0f0'].map((peer) =>
    etcd(1, `[logterm: 3, index: 9] sent ${request} request to ${peer} at term 4`),
  );

it('takes a request as unanswered when the next election begins', () => {
  const round = [etcd(1, 'became candidate at term 4'), ...asksBoth('MsgVote')];
  expect(explain(...round, etcd(3, 'became candidate at term 5'))).toMatch(
    /^aaaa1111 has no majority.* It asked once, and bbbb2222 and cccc3333 never answered. It needs 2 of 3./,
  );
  expect(explain(...round)).not.toMatch(/no majority|may be down/);
});

it('does not take the vote after a pre-vote as the next election', () => {
  const lines = [
    etcd(1, 'became pre-candidate at term 4'),
    ...asksBoth('MsgPreVote'),
    etcd(2, 'received MsgPreVoteResp from bbbb2222f0f0f0f0 at term 4'),
    etcd(2, 'became candidate at term 5'),
  ];
  expect(explain(...lines)).not.toContain('may be down');
});

it('names a peer with a loopback address, unless the whole cluster is on one machine', () => {
  const campaign = (own: string, other: string): string =>
    explain(
      vault(1, `entering candidate state: node="Node at ${own}:8201 [Candidate]" term=4`),
      vault(1, 'asking for pre-vote: term=4 from=oak1 address=127.0.0.1:8211'),
      vault(1, `asking for pre-vote: term=4 from=oak3 address=${other}:8231`),
    );
  expect(campaign('oak2.test', 'oak3.test')).toMatch(/Likely cause \(seen\): .* calls oak1 at 127\.0\.0\.1:8211/);
  expect(campaign('127.0.0.1', 'localhost')).not.toContain('Likely cause');
});

it('asks for later lines if the log ends with the election', () => {
  const wins = vault(0, 'entering leader state: leader="Node at oak2:8201 [Leader]"');
  expect(explain(wins)).toContain('Missing: The lines after 03:00:00, because the log ends right after the election.');
  expect(explain(wins, vault(2, 'pipelining replication: peer="{Voter oak1 oak1:8201}"'))).not.toContain('Missing');
});

it('explains a file of a NATS group that is gone, without any line about a leader', () => {
  const text = explain(
    '[7] 2026/01/02 03:00:02.000000 [ERR] RAFT [aaaaAAAA - S-R3F-bbbbBBBB] Resource not found: open /srv/js/tav.idx: no such file or directory',
  );
  expect(text).toMatch(/Likely cause.*removed while the server ran/);
  expect(text).toContain('System: NATS JetStream.');
});

it('knows NATS by any warning of a Raft group', () => {
  const text = explain('[7] 2026/01/02 03:00:02.000000 [WRN] RAFT [aaaaAAAA - _meta_] Something new has happened');
  expect(text).toMatch(/no rule explains:\n.*Something new[^]*System: NATS JetStream/);
});

it('tells why the certificate of a peer is refused', () => {
  const text = explain(
    '2026/01/02 03:00:01 [ERR] raft: Failed to make RequestVote RPC to 192.0.2.4:8300: remote error: bad certificate',
    '2026/01/02 03:00:01 [ERR] consul.rpc: failed to read byte: x509: certificate has expired or is not yet valid from=192.0.2.4:40000',
  );
  expect(text).toMatch(/Likely cause.*has expired, or is not valid yet/);
});

it('says that a server has a leader if it refuses a vote for that reason', () => {
  const line =
    '[logterm: 3, index: 9, vote: 0] ignored MsgVote from bbbb2222f0f0f0f0 [logterm: 2, index: 4] at term 3: lease is not expired';
  expect(explain(etcd(1, line))).toMatch(/^aaaa1111 had a leader at 03:00:01, and refused its vote/);
});

it('does not name a server after the program that forwards its lines', () => {
  const text = explain(
    ...['**Jan  2 03:00:01 oak1 docker', 'Jan  2 03:00:01 oak1 journal'].map(
      (prefix) =>
        `${prefix}: 2026-01-02 03:00:01.000000 W | rafthttp: health check for peer bbbb2222f0f0f0f0 could not connect: EOF`,
    ),
  );
  expect(text).toMatch(/^(?:This server|oak1) cannot talk to bbbb2222/);
});

it('reads the banner of a new leader of NuRaft', () => {
  expect(explain('2026.01.02 03:00:01.000000 [ 7 ] {} <Information> NuRaft:   === LEADER (term 5) ===')).toContain(
    'is the leader in term 5',
  );
});
