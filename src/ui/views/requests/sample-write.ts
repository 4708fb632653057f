import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import type { Playground } from '../../state/store.ts';

/** The key and the first value of the tour. */
const KEY = 'x';
const FIRST_VALUE = 5;

interface SampleWrite {
  readonly key: string;
  readonly value: string;
  /** The key can hold real data, so the write only fills the box. */
  readonly needsConfirmation: boolean;
}

/** Returns a write for a person who types none. Its value is new, so that it can be told from earlier writes in the logs. */
export function chooseSampleWrite({ view, clock: { real } }: Pick<Playground, 'view' | 'clock'>): SampleWrite {
  const used = new Set(nodesOf(view).map(({ store }) => store.get(KEY)));
  for (const { operation } of view.requests) {
    if (operation.key === KEY && 'value' in operation) used.add(operation.value);
  }
  let value = FIRST_VALUE;
  while (used.has(String(value))) value += 1;
  return { key: KEY, value: String(value), needsConfirmation: real !== undefined && real.hosted === undefined };
}
