import { expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

const servers = (...hosts: string[]): string =>
  hosts.map((host) => `{Suffrage:Voter ID:${host}:8500 Address:${host}:8500}`).join(' ');
const voters = servers('192.0.2.7', '192.0.2.8');

function answer(lines: readonly string[]) {
  const report = readEvidence([memoryFile('consul.log', new TextEncoder().encode(`${lines.join('\n')}\n`))]);
  return report && answerOf(report).groups[0];
}

it.each([
  [
    'free text',
    `2026/03/02 08:00:00 [INFO] raft: Initial configuration (index=1): [${voters}]`,
    '2026/03/02 08:00:00 [INFO] raft: Node at 192.0.2.7:8300 [Follower] entering Follower state (Leader: "")',
    '2026/03/02 08:00:09 [WARN] raft: not part of stable configuration, aborting election',
  ],
  [
    'fields',
    `2026-03-02T08:00:00.000Z [INFO]  agent.server.raft: initial configuration: index=1 servers="[${voters}]"`,
    '2026-03-02T08:00:00.001Z [INFO]  agent.server.raft: entering follower state: follower="Node at 192.0.2.7:8300 [Follower]" leader-address= leader-id=',
    '2026-03-02T08:00:09.000Z [WARN]  agent.server.raft: not part of stable configuration, aborting election',
  ],
])('a server that is not a voter gets its member list and its address quoted, in %s', (_name, list, own, warning) => {
  const { cause, steps = [] } = answer([list, own, warning]) ?? {};
  expect([cause?.id, cause?.lines.map(({ text }) => text)]).toEqual(['not-a-voter', [warning, list, own]]);
  expect(steps.map(({ text }) => text)).toEqual([
    'Compare its ID, address and port with the member list. It is not promoted yet, was removed, or has a new ID.',
  ]);
  expect(answer([warning])?.cause?.lines.map(({ text }) => text)).toEqual([warning]);
});
