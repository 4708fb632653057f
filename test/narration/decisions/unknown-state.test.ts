import { expect, test } from 'vitest';
import { readNodeState } from '../../../src/narration/decisions/node-state.ts';
import { Simulator } from '../../../src/sim/simulator.ts';
import { defaultRunConfig as config } from '../../../src/timeline/run/run.ts';
import { fold, initialView } from '../../../src/timeline/view/fold.ts';

const simulator = new Simulator({ seed: 4, config });
simulator.act({ type: 'time-out-now', node: 'n1' });
simulator.advance(400_000);
const view = fold(initialView(config), simulator.takeEvents());

test('a program tells neither its disk nor its progress, and a file of messages tells nothing', () => {
  expect(readNodeState(view, 'n1', { origin: 'program' })).toMatchObject({
    disk: { currentTerm: 'unknown' },
    memory: { currentTerm: 1, role: 'leader', progress: 'unknown' },
  });
  expect(readNodeState(view, 'n1', { origin: 'program', invariants: [] }).memory?.role).toBe('unknown');
});

test('an unreachable node has an unknown state, and does not count as killed', () => {
  const action = { type: 'crash', node: 'n1', reason: 'No answer.', isUnreachable: true } as const;
  const lost = fold(view, [{ atUs: view.atUs, actor: 'n1', event: { type: 'action', action } }]);
  expect(readNodeState(lost, 'n1', { origin: 'real' }).memory?.currentTerm).toBe('unknown');
});
