// STORY=1 prints what happened in each test, beside what the page said.
import { expect, it } from 'vitest';
import { readClaims } from './claims.ts';
import { judge } from './judge.ts';
import { NEVER_MS, type Situation, type Trouble } from './situation.ts';
import { tellStory } from './story.ts';
import { TrueRun } from './true-run.ts';
import { watch, type Watched } from './watch.ts';

async function expectTruth(situation: Situation): Promise<Watched> {
  const watched = await watch(situation);
  if ('STORY' in process.env) process.stdout.write(`${tellStory(situation, watched)}\n`);
  expect(judge(situation, watched).join('\n')).toBe('');
  return watched;
}

it('a page on the machine that loses its network does not take its own silence for an outage', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const { leader, followers, nowMs: fromMs } = run;
  run.act({ type: 'isolate', node: leader });
  run.wait(10_000);
  run.act({ type: 'heal', links: undefined });
  const troubles = followers.map((node): Trouble => ({ type: 'silent', node, fromMs, toMs: run.nowMs }));
  run.wait(3_000);
  await expectTruth({ run, faults: 'machines', troubles });
});

it.each(['processes', 'machines'] as const)(
  'a short outage is not the longest after all %s were off for 30 s',
  async (faults) => {
    const run = new TrueRun(1, { nodes: 3, hasClient: true });
    const { nodes } = run;
    for (const waitMs of [1_500, 2_000]) {
      const { leader } = run;
      run.act({ type: 'kill', node: leader });
      run.wait(waitMs);
      run.act({ type: 'revive', node: leader });
      run.wait(waitMs);
    }
    for (const node of nodes) run.act({ type: 'kill', node });
    run.wait(30_000);
    for (const node of nodes) run.act({ type: 'revive', node });
    run.wait(4_000);
    await expectTruth({ run, faults, troubles: [] });
  },
);

it.each([
  { nodes: 3, preVote: false },
  { nodes: 3, preVote: true },
  { nodes: 5, preVote: true },
])('the page and its export give the same outage if the events of the winner are late: %o', async (settings) => {
  const run = new TrueRun(1, settings);
  const fromMs = run.nowMs;
  run.act({ type: 'kill', node: run.leader });
  run.wait(4_000);
  const troubles = [{ type: 'silent', node: run.leader, fromMs, toMs: fromMs + 2_500 }] as const;
  const { page, reopened } = await expectTruth({ run, faults: 'processes', troubles });
  expect(page.outages[0]?.fromMs).toBeCloseTo(reopened.outages[0]?.fromMs ?? 0, 0);
  expect(page.outages[0]?.toMs).toBeCloseTo(reopened.outages[0]?.toMs ?? 0, 0);
  for (const { outages, episodes } of [page, reopened]) {
    expect(outages).toHaveLength(1);
    expect(readClaims(episodes)).toMatchObject([{ isLowerBound: false }]);
  }
});

it('after a transfer to a node whose stream is 3 s late, the headline says that there is no news from it', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const [node = ''] = run.followers;
  const fromMs = run.nowMs;
  run.wait(4_000);
  run.act({ type: 'transfer', from: run.leader, to: node });
  run.wait(5_000);
  const troubles = [{ type: 'late', node, byMs: 3_000, fromMs, toMs: run.nowMs }] as const;
  run.wait(4_000);
  const { headlines } = await expectTruth({ run, faults: 'processes', troubles });
  expect(headlines.map(({ text }) => text.split('.')[0])).toContain(`No news from ${node}`);
});

it('the page does not speak of unreached voters if only the stream of the leader is late', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const fromMs = run.nowMs;
  run.wait(6_000);
  const troubles = [{ type: 'late', node: run.leader, byMs: 2_500, fromMs, toMs: run.nowMs }] as const;
  const { page, headlines } = await expectTruth({ run, faults: 'processes', troubles });
  expect(headlines.at(-1)?.text).toContain(`No news from ${run.leader}`);
  expect(page.episodes.map(({ text }) => text).join(' ')).not.toContain('still committed');
});

it('the first events of a connection keep their times if the page reads them 2.5 s late', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const fromMs = run.nowMs;
  run.wait(9_000);
  const troubles = run.followers.flatMap((node): readonly Trouble[] => [
    { type: 'closed', node, fromMs, toMs: fromMs + 100 },
    { type: 'late', node, byMs: 2_500, fromMs: fromMs + 100, toMs: fromMs + 3_000 },
  ]);
  await expectTruth({ run, faults: 'processes', troubles });
});

it('a page that opens without a quorum gives that outage as a lower bound', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const { leader, followers } = run;
  for (const node of followers) run.act({ type: 'kill', node });
  run.wait(3_000);
  run.attachMs = run.nowMs;
  run.wait(2_000);
  for (const node of followers) run.act({ type: 'revive', node });
  run.wait(3_000);
  const { page, reopened } = await expectTruth({ run, faults: 'commands', troubles: [], entry: leader });
  for (const { summary } of [page, reopened]) {
    expect(summary[0]?.text).not.toContain('kept its');
    expect(readClaims(summary)).toMatchObject([{ isLowerBound: true }]);
  }
});

it('a page that opens after the leader was cut off gives the rest of that outage as a lower bound', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  run.act({ type: 'isolate', node: run.leader });
  run.wait(50);
  run.attachMs = run.nowMs;
  run.wait(3_000);
  const { page } = await expectTruth({ run, faults: 'machines', troubles: [] });
  expect(page.outages).toMatchObject([{ isLowerBound: true }]);
});

it('a page that loses all nodes while one has never reported sees no outage', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const [unheard = '', other = ''] = run.followers;
  const span = { fromMs: run.nowMs, toMs: run.nowMs + 2_000 };
  run.wait(6_000);
  const troubles: readonly Trouble[] = [
    { type: 'silent', node: unheard, fromMs: 0, toMs: NEVER_MS },
    ...[run.leader, other].map((node): Trouble => ({ type: 'closed', node, ...span })),
  ];
  const { page, headlines } = await expectTruth({ run, faults: 'machines', troubles, entry: other });
  expect(page.outages).toEqual([]);
  expect(headlines.map(({ text }) => text)).not.toContain('Starting. ');
});

it('the headline does not count a follower whose stream is late as one that the leader misses', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const [node = ''] = run.followers;
  const fromMs = run.nowMs;
  run.wait(5_000);
  const troubles = [{ type: 'late', node, byMs: 2_000, fromMs, toMs: run.nowMs }] as const;
  const { headlines } = await expectTruth({ run, faults: 'processes', troubles });
  expect(headlines.at(-1)?.text).toContain(`This page has no news from ${node}.`);
});

it('a reply that a frozen leader reads after the freeze does not prove that it had its majority until then', async () => {
  const run = new TrueRun(1, { nodes: 3, preVote: false, checkQuorum: false });
  const { leader } = run;
  const [, frozen = ''] = run.followers;
  run.waitForReply(frozen);
  run.act({ type: 'pause', node: frozen }, { type: 'pause', node: leader });
  run.wait(900);
  run.act({ type: 'resume', node: leader });
  run.wait(3);
  run.act({ type: 'resume', node: frozen });
  run.wait(2_000);
  const { page, reopened } = await expectTruth({ run, faults: 'machines', troubles: [] });
  for (const { outages } of [page, reopened]) expect(outages).toMatchObject([{ isLowerBound: true }]);
});

it('the headline does not deny a quorum while the page hears no node that could tell of a revival', async () => {
  const run = new TrueRun(1, { nodes: 3 });
  const { leader, followers } = run;
  for (const node of followers) run.act({ type: 'kill', node });
  run.wait(500);
  const fromMs = run.nowMs;
  run.wait(500);
  for (const node of followers) run.act({ type: 'revive', node });
  run.wait(2_000);
  const troubles = run.nodes.map((node): Trouble => ({ type: 'silent', node, fromMs, toMs: run.nowMs }));
  run.wait(3_000);
  await expectTruth({ run, faults: 'commands', troubles, entry: leader });
});
