import * as v from 'valibot';
import { webStorage } from '../../../play/control/browser/stored-names.ts';

/** The characters of the steps in each direction that last through a reload. */
const MAX_STORED_LENGTH = 200_000;

export type Steps = Readonly<Record<'past' | 'future', readonly string[]>>;

const texts = v.array(v.string());
const storedSchema = v.pipe(v.string(), v.parseJson(), v.object({ text: v.string(), past: texts, future: texts }));

/** The steps around this text, if the tab has edited it last. */
export function readSteps(text: string): Steps {
  const stored = v.safeParse(storedSchema, webStorage.typedSteps.read());
  return stored.success && stored.output.text === text ? stored.output : { past: [], future: [] };
}

export function storeSteps(text: string, { past, future }: Steps): void {
  const stored = { text, past: takeFitting(past.toReversed()).reverse(), future: takeFitting(future) };
  webStorage.typedSteps.write(JSON.stringify(stored));
}

function takeFitting(steps: readonly string[]): string[] {
  let length = 0;
  return steps.filter((step) => (length += step.length) <= MAX_STORED_LENGTH);
}
