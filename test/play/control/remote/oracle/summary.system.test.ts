import { expect, it } from 'vitest';
import { judge } from './judge.ts';
import type { Situation, Trouble } from './situation.ts';
import { TrueRun } from './true-run.ts';
import { watch } from './watch.ts';

/** Returns the line "Outages" of the page's report, with each duration as its unit. */
async function tellOutages(situation: Situation): Promise<string> {
  const watched = await watch(situation);
  expect(judge(situation, watched)).toEqual([]);
  return (watched.page.summary[0]?.text ?? '').replaceAll(/[\d.]+\s(m?s)\b/g, 'N $1');
}

function transfer(run: TrueRun): void {
  run.act({ type: 'transfer', from: run.leader, to: run.followers[0] ?? '' });
  run.wait(3_000);
}

/** The page has no connection to those nodes during the steps, and has time to connect afterwards. */
function hide(run: TrueRun, nodes: readonly string[], play: () => void): readonly Trouble[] {
  const fromMs = run.nowMs;
  play();
  const troubles = nodes.map((node): Trouble => ({ type: 'closed', node, fromMs, toMs: run.nowMs }));
  run.wait(6_000);
  return troubles;
}

const BLIND = 'For N s, the page heard too few nodes to tell whether writes could commit.';

it('a summary puts a long blind spot and its election before a short outage', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const troubles = hide(run, run.nodes, () => {
    run.wait(5_000);
    transfer(run);
  });
  transfer(run);
  expect(await tellOutages({ run, faults: 'commands', troubles })).toBe(
    `${BLIND} It came back to a later term, so an election took place. The page also saw an outage for N ms.`,
  );
});

it('a summary tells of no election and no outage if the page comes back to the same term', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const troubles = hide(run, run.nodes, () => run.wait(8_000));
  expect(await tellOutages({ run, faults: 'commands', troubles })).toBe(BLIND);
});

it('a summary tells of the election in a blind spot that is not the longest', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const troubles = [
    ...hide(run, run.nodes, () => run.wait(15_000)),
    ...hide(run, run.nodes, () => {
      run.wait(3_000);
      transfer(run);
    }),
  ];
  expect(await tellOutages({ run, faults: 'commands', troubles })).toBe(
    `${BLIND} The page had 1 other blind spot, of N s. After that one the page came back to a later term, so an election took place.`,
  );
});

it('a summary puts an outage before a longer blind spot in which the leader kept committing', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const troubles = hide(run, run.followers, () => run.wait(10_000));
  const { followers } = run;
  for (const node of followers) run.act({ type: 'kill', node });
  run.wait(3_000);
  for (const node of followers) run.act({ type: 'revive', node });
  run.wait(6_000);
  expect(await tellOutages({ run, faults: 'commands', troubles })).toMatch(
    /^The cluster had no working leader for .*N s\. For N s, .* rule out an outage\. In that time a leader committed \d+ entries\./,
  );
});

it('a summary begins with the longest of several outages', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  transfer(run);
  transfer(run);
  expect(await tellOutages({ run, faults: 'commands', troubles: [] })).toBe(
    'The longest outage took N ms. The page saw 2 outages, of N ms in total.',
  );
});

it('an episode that begins with the end of a stream names the node', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const { leader, nowMs: fromMs } = run;
  run.wait(1_500);
  run.act({ type: 'kill', node: run.followers[0] ?? '' });
  run.wait(6_000);
  const troubles = [{ type: 'silent', node: leader, fromMs, toMs: run.nowMs }] as const;
  const { page } = await watch({ run, faults: 'commands', troubles });
  expect(page.report.episodes.map(({ title }) => title)).toContainEqual(
    expect.stringMatching(`^The page lacks events of ${leader}; \\d+ writes are committed$`),
  );
});

it('a report counts neither the opening of the page as lost contact, nor the old writes that a revived node applies', async () => {
  const run = new TrueRun(1, { nodes: 3, hasClient: true });
  const [follower = ''] = run.followers;
  run.act({ type: 'kill', node: follower });
  run.wait(3_000);
  run.attachMs = run.nowMs;
  run.wait(1_000);
  run.act({ type: 'revive', node: follower });
  run.wait(1_000);
  const { page } = await watch({ run, faults: 'commands', troubles: [], entry: run.leader });
  const facts = new Map(page.report.facts.map(({ subject, text }) => [subject, text]));
  expect(facts.get('Contact')).toBeUndefined();
  // The client writes every 250 ms, and the page watches for 2 s.
  const count = Number(/(\d+) writes were committed/.exec(facts.get('Writes') ?? '')?.[1]);
  expect([count >= 4, count <= 9]).toEqual([true, true]);
});
