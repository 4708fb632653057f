import type { Playground } from '../store.ts';
import { type TypedAnswer, viewOf } from '../tab-view.ts';

/** Describes the run in Play if it comes from typed logs. */
export function typedAnswerOf({ control }: Pick<Playground, 'control'>): TypedAnswer | undefined {
  const view = viewOf(control);
  return view.type === 'run' ? view.typed : undefined;
}

/** The names that n1, n2 and so on have in the typed logs. Empty for any other run. */
export function typedNamesOf(playground: Pick<Playground, 'control'>): readonly string[] {
  return typedAnswerOf(playground)?.names ?? [];
}
