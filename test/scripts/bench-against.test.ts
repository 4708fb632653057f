import { describe, expect, it } from 'vitest';
import { compareFigures, findCommit } from '../../scripts/bench/bench-against.ts';

const figure = (name: string, value: number, unit = 'us') => ({ bench: 'core', case: name, value, unit });

describe('Benchmarks of two commits are compared', () => {
  it('by the medians of each case: the ratio is the present one over the older one', () => {
    const before = [30, 10, 20, 1_000, 25].map((value) => figure('append', value));
    const after = [9, 12, 10, 1, 11].map((value) => figure('append', value));
    expect(compareFigures(before, after)).toEqual([{ case: 'append', unit: 'us', before: 25, after: 10, ratio: 0.4 }]);
  });

  it('without a ratio where only one of them has the case, or has it in that unit', () => {
    const before = [figure('old', 1), figure('vote', 2, 'ms')];
    const after = [figure('new', 3), figure('vote', 2_000)];
    expect(compareFigures(before, after)).toEqual([
      { case: 'old', unit: 'us', before: 1, after: Number.NaN, ratio: Number.NaN },
      { case: 'vote', unit: 'ms', before: 2, after: Number.NaN, ratio: Number.NaN },
      { case: 'new', unit: 'us', before: Number.NaN, after: 3, ratio: Number.NaN },
      { case: 'vote', unit: 'us', before: Number.NaN, after: 2_000, ratio: Number.NaN },
    ]);
  });
});

describe('The commit to compare with', () => {
  /** A repository in which `known` is a commit with two benchmarks. */
  const git = ([command, ...args]: readonly string[]): Promise<{ ok: boolean; output: string }> => {
    if (command === 'ls-tree') {
      return Promise.resolve({ ok: true, output: 'bench/core.bench.ts\nbench/page.bench.ts\nbench/report.ts\n' });
    }
    if (args.includes('--git-dir')) return Promise.resolve({ ok: true, output: '.git\n' });
    return Promise.resolve(
      args.includes('known^{commit}') ? { ok: true, output: 'a1b2c3\n' } : { ok: false, output: '' },
    );
  };

  it('is found by any name that git knows', async () => {
    await expect(findCommit('known', ['core', 'page'], git)).resolves.toBe('a1b2c3');
  });

  it('is refused where the clone does not have it', async () => {
    await expect(findCommit('gone', ['core'], git)).rejects.toThrow(/^This clone has no commit gone: /);
  });

  it('is refused where it lacks the benchmark, with those that it has', async () => {
    await expect(findCommit('known', ['core', 'fold'], git)).rejects.toThrow(
      'Commit known has no benchmark fold; it has: core, page.',
    );
  });

  it('is refused outside a git clone, or without git', async () => {
    const none = () => Promise.resolve({ ok: false, output: 'fatal: not a git repository\n' });
    await expect(findCommit('known', ['core'], none)).rejects.toThrow(
      '--against needs git and a git clone. fatal: not a git repository',
    );
  });
});
