import { describe, expect, it } from 'vitest';
import { MAX_SAVED_RUNS, requireRun, RunList } from '../../../../src/play/control/run/run-list.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { memoryRuns } from '../../../support/memory-runs.ts';

const run: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 1,
  config: defaultRunConfig,
  actions: [{ atUs: 100, action: { type: 'kill', node: 'n1' } }],
  untilUs: 200,
};
const longer: Run = {
  ...run,
  actions: [...run.actions, { atUs: 300, action: { type: 'revive', node: 'n1' } }],
  untilUs: 400,
};
const other: Run = {
  ...run,
  actions: [...run.actions, { atUs: 250, action: { type: 'kill', node: 'n2' } }],
  untilUs: 500,
};

describe('The list of saved runs', () => {
  it('names a run by what a person did in it', async () => {
    const { list } = memoryRuns();
    await list.add({ ...run, actions: [] });
    await list.add(longer);
    const { runs } = await list.read();
    expect(runs.map(({ name }) => name)).toEqual(['Kill n1, revive n1', '5 nodes, seed 1']);
  });

  it('cuts a long name between two emoji, and can read it again', async () => {
    const { list } = memoryRuns();
    const id = await list.add(run, { name: '🎉'.repeat(200) });
    expect((await list.read()).runs[0]?.name).toMatch(/^🎉+…$/u);
    await list.rename(id, `a${'🎉'.repeat(200)}`);
    expect((await list.read()).runs[0]?.name).toMatch(/^a🎉+$/u);
  });

  it('gives runs that begin alike names that say how they differ', async () => {
    const { list } = memoryRuns();
    const endingWith = (node: string, atUs: number): Run => ({
      ...longer,
      actions: [...longer.actions, { atUs, action: { type: 'pause', node } }],
      untilUs: 9_000,
    });
    const first = endingWith('n2', 1_000);
    const withPreVote = { ...first, config: { ...first.config, preVote: true } };
    for (const one of [first, endingWith('n3', 1_000), endingWith('n2', 2_000), withPreVote]) await list.add(one);
    const { runs } = await list.read();
    expect(runs.map(({ name }) => name).reverse()).toEqual([
      'Kill n1, revive n1 and more',
      'Kill n1, revive n1 and more (pause n3)',
      'Kill n1, revive n1 and more (pause n2 at 0.002 s)',
      'Kill n1, revive n1 and more (Pre-vote on)',
    ]);
  });

  it('never gives two runs the same name, also if it is long or the run was deleted in between', async () => {
    const { list } = memoryRuns();
    const name = 'long '.repeat(50);
    await list.add(run, { name });
    const [deleted] = (await list.read()).runs;
    await list.delete(deleted?.id ?? '');
    for (const one of [run, run, other]) await list.add(one, { name });
    if (deleted !== undefined) await list.restore(deleted);
    const { runs, damaged } = await list.read();
    expect(new Set(runs.map((saved) => saved.name)).size).toBe(4);
    expect(damaged).toEqual([]);
  });

  it('replaces a saved run only by one that continues it, and saves any other as its branch', async () => {
    const { list } = memoryRuns();
    const id = await list.add(run, { name: 'Mine' });
    expect(await list.save(longer, id)).toBe(id);
    // A replay that has not come to its end does not shorten its run.
    expect(await list.save(run, id)).toBe(id);
    const branch = await list.save(other, id);
    const { runs } = await list.read();
    expect(runs).toHaveLength(2);
    expect(runs.find((saved) => saved.id === id)).toMatchObject({ name: 'Mine', run: longer });
    expect(runs.find((saved) => saved.id === branch)).toMatchObject({ parent: { id, untilUs: 250 }, run: other });
  });

  it('keeps the runs that two tabs save at the same time', async () => {
    const { list, stored } = memoryRuns();
    const tab = memoryRuns(stored).list;
    const id = await list.add(run);
    await Promise.all([list.save(longer, id), tab.save(other, id), list.rename(id, 'Both')]);
    const { runs } = await list.read();
    expect(new Set(runs.map((saved) => saved.run.untilUs))).toEqual(new Set([longer.untilUs, other.untilUs]));
    expect(runs.some(({ name }) => name === 'Both')).toBe(true);
  });

  it('keeps the other runs if one is damaged', async () => {
    const { list, stored } = memoryRuns();
    const id = await list.add(run);
    stored.set('broken', { name: 'Broken', run: 'lost' });
    stored.set('half', { ...(stored.get(id) as object), run: { ...run, seed: 'none' } });
    const { runs, damaged } = await list.read();
    expect(damaged).toEqual(['broken']);
    expect(runs.map((saved) => saved.id).sort()).toEqual(['half', id].sort());
    const half = runs.find((saved) => saved.id === 'half');
    expect(() => half && requireRun(half)).toThrow('The saved run “Kill n1” is damaged: ');
  });

  it('is bounded, and takes a deletion back', async () => {
    const { list } = memoryRuns();
    for (let count = 0; count < MAX_SAVED_RUNS; count += 1) await list.add(run);
    await expect(list.add(run)).rejects.toThrow(
      '200 runs are saved, and there is no room for more: delete some of them.',
    );
    const [last] = (await list.read()).runs;
    if (last === undefined) throw new Error('No run is saved.');
    await list.delete(last.id);
    expect((await list.read()).runs).toHaveLength(MAX_SAVED_RUNS - 1);
    await list.restore(last);
    expect((await list.read()).runs[0]).toEqual(last);
  });

  it('says in one sentence that the storage is full', async () => {
    const full = new DOMException('No space left.', 'QuotaExceededError');
    const list = new RunList({
      records: {
        entries: async () => [],
        get: async () => undefined,
        update: () => Promise.reject(full),
        delete: async () => undefined,
      },
      nowMs: () => 0,
      createId: () => 'x',
    });
    await expect(list.add(run)).rejects.toThrow(
      /^The browser cannot save the run: its storage is full\. Delete entries of Runs, or save this one as a file\.$/,
    );
  });
});
