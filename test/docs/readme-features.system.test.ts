import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseCommandLine } from '../../src/play/control/commands/parse.ts';
import { playSeeds } from '../../src/core/sim/fuzz/play-seeds.ts';
import { hasCommittedNoOp, isAnswered, PacedPage } from '../support/paced-page.ts';

/** The seed of a new page. */
const PAGE_SEED = 77;

/** Returns the commands of each feature in the table "What its Raft has". */
function readRows(): { feature: string; lines: string[] }[] {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const section = readme.split(/^## /m).find((text) => text.startsWith('What its Raft has')) ?? '';
  return [...section.matchAll(/^\| (.+?) +\| `(.+?)` +\|/gm)].map(([, feature = '', cell = '']) => ({
    feature,
    lines: cell.split('`, `'),
  }));
}

async function typeAll(page: PacedPage, lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    await page.type(line);
    await page.play(4_000);
    await page.playUntil(isAnswered);
    await page.playUntil(hasCommittedNoOp);
    await page.play(4_000);
  }
}

function valuesOf({ shown }: PacedPage, key: string): Set<string | undefined> {
  return new Set(Object.values(shown.view.nodes).map(({ store }) => store.get(key)));
}

const checks: Record<string, (page: PacedPage, lines: readonly string[]) => Promise<void>> = {
  async Replication(page, lines) {
    await typeAll(page, lines);
    expect(valuesOf(page, 'x')).toEqual(new Set(['5']));
  },
  async Elections(page, lines) {
    const { leader, term } = await page.cluster.status();
    await typeAll(page, lines);
    expect(page.leader).not.toBe(leader);
    expect(Object.values(page.shown.view.nodes).every((node) => node.term > term)).toBe(true);
  },
  async Snapshots(page, lines) {
    await typeAll(page, lines);
    const compacted = Object.values(page.shown.view.nodes).filter(({ base }) => base.index > 0);
    expect(compacted.map(({ id }) => id)).toEqual(['n3']);
  },
  async 'Joint consensus'(page, lines) {
    await typeAll(page, lines.slice(0, -1));
    expect((await page.cluster.status()).configuration.outgoing).toHaveLength(5);
    await typeAll(page, lines.slice(-1));
    expect((await page.cluster.status()).configuration).toMatchObject({ voters: ['n1', 'n2', 'n3'], outgoing: [] });
  },
  async 'Leader leases'(page, lines) {
    await typeAll(page, lines);
    expect(page.shown.view.requests.last()?.outcome).toMatchObject({ via: 'lease', result: { value: '5' } });
  },
  async 'Exactly-once clients'(page, lines) {
    await typeAll(page, lines);
    expect(page.captions.map(({ text }) => text).join('\n')).toContain('you sent y+=7 again, and it is safe');
    expect(valuesOf(page, 'y')).toEqual(new Set(['7']));
  },
  async 'Checked invariants and linearizability'(page, lines) {
    await typeAll(page, lines.slice(0, -1));
    const { world } = page.shown.view;
    const parsed = parseCommandLine(lines.at(-1) ?? '', world.nodes, page.leader, world);
    expect(parsed).toMatchObject({ command: { type: 'fuzz' } });
    // The dialog starts with the first seed and the broken rule of the cluster.
    expect(playSeeds(1, 50, { sabotages: page.shown.config.sabotages ?? [] }).found).toBeDefined();
  },
};

it('the commands in the table of the README show each feature, in their order', async () => {
  const rows = readRows();
  expect(rows.map(({ feature }) => feature)).toEqual(Object.keys(checks));
  const page = await PacedPage.open(PAGE_SEED);
  page.frameMs = 100;
  await page.playUntil(hasCommittedNoOp);
  for (const { feature, lines } of rows) await checks[feature]?.(page, lines);
});
