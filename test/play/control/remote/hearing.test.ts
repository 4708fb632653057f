import { expect, it } from 'vitest';
import { Hearing } from '../../../../src/play/control/remote/nodes/hearing.ts';
import { eventBodies } from '../../../core/timeline/samples.ts';

/** The page has the events of n1 up to 1 s. */
function hearNode(): Hearing {
  const hearing = new Hearing(() => undefined);
  hearing.noteEvents('n1', [{ atUs: 1_000_000, actor: 'n1', event: eventBodies['timer-set'][0] }]);
  return hearing;
}

it('a node whose stream was complete until just before its stop lacks no events', () => {
  const hearing = hearNode();
  hearing.noteComplete('n1', 5_000_000);
  hearing.noteStop('n1', 5_100_000);
  expect(hearing.lacksLastEvents('n1')).toBe(false);
});

it('the marks of a new connection do not cover lost events if the node stops before its report', () => {
  const hearing = hearNode();
  hearing.change('n1', 'lost', 0);
  hearing.noteComplete('n1', 5_000_000);
  hearing.noteStop('n1', 5_100_000);
  expect(hearing.lacksLastEvents('n1')).toBe(true);
});
