import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sabotageNames } from '../../../../src/core/raft/rules.ts';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import { playChecked } from '../../../../src/core/sim/fuzz/play-checked.ts';

/**
 * The rows of docs/play/sabotages.md: the first seed that shows each sabotage, and the violation. If the fuzzer draws other runs, the seeds
 * change: `npm run bench -- sabotage` finds them anew.
 */
const table = readFileSync('docs/play/sabotages.md', 'utf8');
const rows = new Map(
  table.split('\n').flatMap((line) => {
    const [, name, , , , as, seed] = line.split('|').map((cell) => cell.trim());
    return name?.startsWith('`') === true ? [[name.replaceAll('`', ''), { as, seed: Number(seed) }] as const] : [];
  }),
);

describe('The fuzzer catches', () => {
  it.each(sabotageNames)(
    '%s with the seed in docs/play/sabotages.md, and finds nothing in the same run with the default rules',
    (name) => {
      const row = rows.get(name);
      const run = drawRun(row?.seed ?? 0, { sabotages: [name] });
      const { failure } = playChecked(run);
      expect(failure?.kind === 'invariant' ? failure.name : failure?.kind).toBe(row?.as);
      const { sabotages: _wrong, ...config } = run.config;
      expect(playChecked({ ...run, config }).failure).toBeUndefined();
    },
  );
});

it('the fuzzer finds a lost write of a former leader also in a run that it has drawn without knowing the sabotage', () => {
  const run = drawRun(333);
  expect(playChecked(run).failure).toBeUndefined();
  const broken = { ...run, config: { ...run.config, sabotages: ['writes-outlive-leadership' as const] } };
  expect(playChecked(broken).failure?.kind).toBe('linearizability');
});
