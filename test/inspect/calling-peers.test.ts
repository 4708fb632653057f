import { describe, expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

/** Each line is its second and its text. */
type Line = readonly [number, string];

function answer(...lines: readonly Line[]) {
  const text = lines.map(([second, line]) => `${new Date(Date.UTC(2024, 2, 1, 6, 0, second)).toISOString()} ${line}`);
  const report = readEvidence([memoryFile('a.log', Buffer.from(text.join('\n')))]);
  const group = report && answerOf(report).groups[0];
  if (group === undefined) throw new Error('The log has no answer.');
  return { ...group, offersRemoval: group.steps.some(({ risk }) => risk === 'destroys') };
}

const leads: Line = [0, '[INFO]  nomad.raft: entering leader state: leader="Node at 192.0.2.1:4647 [Leader]"'];
const fails = (second: number, address = '192.0.2.2:4647'): Line => [
  second,
  `[ERROR] nomad.raft: failed to heartbeat to: peer=${address} backoff time=10ms error="dial tcp ${address}: connect: connection refused"`,
];
const rejects = (second: number, host = '192.0.2.2'): Line => [
  second,
  `[ERROR] nomad.rpc: rejecting client for exceeding maximum RPC connections: remote_addr=${host}:40001 limit=100`,
];
const refusesVote = (second: number): Line => [
  second,
  '[WARN]  nomad.raft: rejecting vote request since we have a leader: from=192.0.2.2:4647 leader=192.0.2.1:4647',
];

describe('A peer that cannot be reached', () => {
  it.each([
    ['a connection', rejects(3)],
    ['a request for a vote', refusesVote(3)],
  ])('is not taken for gone if %s arrives from it meanwhile', (_, call) => {
    const { cause, offersRemoval } = answer(leads, fails(2), call, fails(4));
    expect(cause?.text).toMatch(/could not reach 192\.0\.2\.2:4647\. But calls from 192\.0\.2\.2:4647 still arrived\./);
    expect(offersRemoval).toBe(false);
  });

  it('gets the advice for the limit at which its calls were rejected', () => {
    expect(answer(leads, fails(2), rejects(3), fails(4)).steps[0]?.text).toContain('rpc_max_conns_per_client');
  });

  it.each<[string, readonly Line[]]>([
    ['only before the failure', [rejects(1), fails(2), fails(4)]],
    ['only at the moment of the failure', [fails(2), refusesVote(2), fails(4)]],
    ['only long before the log ends', [fails(2), rejects(3), fails(200), fails(400)]],
    ['from another machine', [fails(2), rejects(3, '192.0.2.9'), fails(4)]],
    [
      'from a machine that it shares',
      [fails(2, '192.0.2.1:5647'), rejects(3, '192.0.2.1'), fails(4, '192.0.2.1:5647')],
    ],
  ])('can be removed if calls came %s', (_, lines) => {
    expect(answer(leads, ...lines).offersRemoval).toBe(true);
  });
});

it('A server of Nomad without a member list is told that bootstrap_expect counts for each region', () => {
  const { steps } = answer([0, '[WARN]  nomad.raft: no known peers, aborting election']);
  expect(steps.map(({ text }) => text).join(' ')).toContain('for each region');
});
