import { expect, it } from 'vitest';
import { describeCause } from '../../../../src/ui/views/events/leader-change.tsx';
import { narrateSteps } from '../../../support/narrated.ts';

function tellCause(steps: string): string | undefined {
  const { timeline, view } = narrateSteps(`timeout 1; wait 300ms; ${steps}; wait 500ms`, {
    nodes: 3,
    manualElections: true,
  });
  const change = view.leaderChanges[1];
  return change && describeCause(timeline, change);
}

it('a higher term is the cause if the leader still reaches the follower that enters it', () => {
  expect(tellCause('cut 1 2; wait 100ms; timeout 2')).toBe('n3 left n1 for a higher term');
});

it('a leader that is cut off has lost its majority, although a higher term follows', () => {
  expect(tellCause('isolate 1; wait 100ms; timeout 2')).toBe('n1 lost its majority');
});

it('the earlier campaign of a node that is cut off is not the cause', () => {
  expect(tellCause('isolate 3; timeout 3; wait 100ms; kill 2; wait 100ms; heal; wait 200ms; timeout 1')).toBe(
    'n1 lost its majority',
  );
});
