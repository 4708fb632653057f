import { expect, it } from 'vitest';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import { playChecked } from '../../../../src/core/sim/fuzz/play-checked.ts';

it('a repeated append whose long result did not fit into its session is linearizable', () => {
  expect(playChecked(drawRun(1_013_054)).failure).toBeUndefined();
});
