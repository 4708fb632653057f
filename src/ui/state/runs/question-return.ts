import type { PlaygroundContextValue } from '../hooks.ts';
import { openChapter } from '../places.ts';
import type { Playground } from '../store.ts';
import { viewOf } from '../tab-view.ts';
import { returnToOwnCluster } from './own-cluster.ts';

/** The address in Learn of the practice question whose run Play shows. */
export function questionOf({ control }: Playground): string | undefined {
  const view = viewOf(control);
  return view.type === 'run' ? view.question : undefined;
}

export async function returnToQuestion(
  { store, actions }: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  question: string,
): Promise<void> {
  // First, so that it cannot close a run that the question opens next.
  await returnToOwnCluster(store, actions);
  openChapter(question);
}
