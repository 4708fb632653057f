import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { InvariantChecker } from '../../src/core/check/invariants/invariant-checker.ts';
import { readTrace } from '../../src/core/check/traces/read-content.ts';
import { nodesOf } from '../../src/core/timeline/view/selectors.ts';
import { outagesIn } from '../../src/core/timeline/view/view.ts';
import { Timeline } from '../../src/core/timeline/timeline.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { explain } from '../../src/inspect/report/explain.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { roleText } from '../../src/play/narration/moment/node-status.ts';
import { fixtures } from './sample-files.ts';

/** One member of three. It follows n1 in term 2, wins term 3, and follows n1 again in term 4. */
const log = gunzipSync(readFileSync(`${fixtures}etcd/leader-killed-3.5.30/n3.log.gz`))
  .toString()
  .split('\n');
const lineOf = (words: string): number => log.findIndex((line) => line.includes(words));
const stepDown = lineOf('with higher term from 1c193d8936c737fd [term: 4]');

function draw(lines: readonly string[]) {
  const report = readEvidence([memoryFile('n3.log', new TextEncoder().encode(lines.join('\n')))]);
  const [group] = report === undefined ? [] : explain(report).groups;
  const read = readTrace(group?.trace ?? '');
  if (read === undefined || 'error' in read) throw new Error(read?.error);
  const timeline = new Timeline(read.trace.config);
  timeline.append(read.trace.events);
  const { view } = timeline;
  const roles = nodesOf(view).map((node) => roleText(node, view.world.machines[node.id]));
  const lost = read.trace.events.filter(({ event }) => event.type === 'message-sent' && event.delivery === 'lost');
  const outages = outagesIn(view, view.atUs).filter(({ fromUs }) => fromUs > 0);
  return { lost, outages, hasPicture: group?.hasPicture, roles, leadership: view.leadership.state };
}

it('a leader of which the log has only heard is drawn as the leader, and the third member as unknown', () => {
  expect(draw(log)).toEqual({
    lost: [],
    outages: [],
    hasPicture: true,
    roles: ['leader of term 4', 'role unknown', 'follower in term 4'],
    leadership: 'leader',
  });
});

it('such a leader is unknown again once a later term has begun', () => {
  expect(draw(log.slice(0, stepDown)).roles).toEqual(['role unknown', 'role unknown', 'leader of term 3']);
});

it('the cluster is not drawn as leaderless while an unknown member can lead', () => {
  expect(draw(log.slice(0, stepDown + 2)).leadership).toBe('unknown');
});

it.each([
  ['begins with a vote', log.slice(lineOf('received MsgVoteResp from 74699b8b25d1b88a at term 3'), stepDown)],
  [
    'lacks the requests for votes',
    log
      .slice(lineOf('is starting a new election at term 2'), stepDown)
      .filter((line) => !line.includes('sent MsgVote')),
  ],
])('all three members count if a part of the log %s', (_, lines) => {
  expect(draw(lines).roles.toSorted()).toEqual(['leader of term 3', 'role unknown', 'role unknown']);
});

describe('a follower with pre-vote that has lost its quorum', () => {
  const alone = gunzipSync(readFileSync(`${fixtures}etcd/lost-quorum-pre-vote-3.4.16/n3.log.gz`))
    .toString()
    .trimEnd()
    .split('\n');
  const timeOf = (line = ''): number => Date.parse((JSON.parse(line) as { readonly ts: string }).ts);
  const lossMs = timeOf(alone.find((line) => line.includes('lost leader')));
  const linesOf = (lines: readonly string[]): readonly { readonly time: number; readonly role?: string }[] => {
    const report = readEvidence([memoryFile('n3.log', new TextEncoder().encode(lines.join('\n')))]);
    const trace = report === undefined ? '' : (explain(report).groups[0]?.trace ?? '');
    return trace
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { readonly time: number; readonly role?: string });
  };

  it('has no leader on the stage from the moment of the loss', () => {
    expect(draw(alone).roles.toSorted()).toEqual(['follower in term 2', 'role unknown', 'role unknown']);
    expect(linesOf(alone).findLast(({ role }) => role === 'unknown')?.time).toBeCloseTo(lossMs, -2);
  });

  it('is shown until its last pre-vote', () => {
    const lastMs = timeOf(alone.findLast((line) => line.includes('became pre-candidate')));
    expect(Math.max(...linesOf(alone).map(({ time }) => time))).toBeCloseTo(lastMs, -1);
  });

  it('has its leader again if that returns in the same term, and not in between', () => {
    const elected = JSON.parse(alone.find((line) => line.includes('elected leader')) ?? '') as object;
    const returned = [...alone, JSON.stringify({ ...elected, ts: new Date(lossMs + 60_000).toISOString() })];
    expect(draw(returned).roles).toContain('leader of term 2');
    const roles = linesOf(returned).flatMap(({ role }) => (role === 'leader' || role === 'unknown' ? role : []));
    expect(roles.slice(-3)).toEqual(['leader', 'unknown', 'leader']);
  });
});

it('a former leader whose role is unknown breaks no invariant with the entries of a later leader', () => {
  const lines = [
    { node: 'a', role: 'leader', term: 1 },
    { node: 'a', role: 'unknown' },
    { node: 'b', role: 'leader', term: 2 },
    { node: 'a', log: { from: 1, entries: [{ term: 1 }] } },
  ];
  const read = readTrace(lines.map((line, at) => JSON.stringify({ time: at * 100, ...line })).join('\n'));
  if (read === undefined || 'error' in read) throw new Error(read?.error);
  const { config, events, invariants: only, isPartial } = read.trace;
  const checker = new InvariantChecker(config, { only, isPartial });
  for (const event of events) checker.see(event);
  expect(checker.violation?.description).toBeUndefined();
});
