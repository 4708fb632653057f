import { expect, it } from 'vitest';
import { findSlowdown } from '../../../../src/play/control/run/slowdown.ts';
import { contextOf } from '../../../../src/play/narration/narrated.ts';
import { narrateSteps } from '../../../support/narrated.ts';

it('a write that is stuck on the leader no longer slows the clock down', () => {
  const steps = 'timeout 1; until committed 1 on all; clog 5000 on 1 2; clog 5000 on 1 3; x=5; until entries 2 on n1';
  const settings = { nodes: 3, manualElections: true };
  const copying = contextOf(narrateSteps(steps, settings));
  expect(findSlowdown(copying)?.cause.type).toBe('request');

  const stuck = contextOf(narrateSteps(`${steps}; wait 150ms`, settings));
  expect(stuck.view.leadership.state).toBe('leader');
  expect(stuck.view.traffic.pending).toBe(1);
  expect(findSlowdown(stuck)).toBeUndefined();
});
