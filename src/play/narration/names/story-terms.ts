import type { Operation } from '../../../core/kv/command.ts';

export const details = ['roles', 'terms', 'timers', 'commits'] as const;

/** A detail of the stage and the logs. A story hides it until it has introduced the word. */
export type Detail = (typeof details)[number];

/** A story's words for writes: `Ann pays 5` for `ann=5`. */
export type Labels = Readonly<Record<string, string>>;

/** Returns the words for an operation, or for the short text of an entry, if there are any. */
export function findLabel(labels: Labels, subject: Operation | string): string | undefined {
  if (typeof subject === 'string') return Object.hasOwn(labels, subject) ? labels[subject] : undefined;
  return subject.type === 'set' ? findLabel(labels, `${subject.key}=${subject.value}`) : undefined;
}
