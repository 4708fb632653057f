import { capitalize } from '../../core/base/text.ts';
import { nameInverse, nameStep } from '../../core/timeline/describe/name-action.ts';
import { isDemonstration } from './demonstration.ts';
import type { Playground } from './store.ts';

/** Names what Undo does, if there is anything to undo. A real cluster cannot go back, so there it names the inverse action. */
export function describeUndo(playground: Playground): string | undefined {
  const { clock, challenge, view } = playground;
  if (isDemonstration(playground)) return undefined;
  if (challenge !== undefined) return challenge.lastMove && 'Undo move';
  if (clock.real !== undefined) {
    return clock.inverse && capitalize(nameInverse(clock.inverse, playground.liveTimeline.view));
  }
  return clock.lastAction && `Undo ${nameStep(clock.lastAction, clock.lastGroup, view)}`;
}

export function describeRedo({ clock, view }: Playground): string | undefined {
  return clock.redoable && `Redo ${nameStep(clock.redoable, clock.redoableGroup, view)}`;
}
