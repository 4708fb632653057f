import { listed } from '../../base/text.ts';
import type { Violation } from '../../timeline/account/violation.ts';
import type { CaptionText } from './news.ts';

/** Returns the title and the detail of the headline. */
export function nameViolation({ found, damage }: Violation): readonly [title: string, detail: string] {
  switch (damage?.type) {
    case 'two-commits':
      return [
        damage.areApart
          ? `Both sides have committed entry ${damage.index}`
          : `Entry ${damage.index} is committed twice`,
        `${listed(damage.nodes)} have different entries there, which Raft forbids.`,
      ];
    case 'two-leaders':
      return [
        `${countWord(damage.nodes.length)} leaders in term ${damage.term}`,
        `${listed(damage.nodes)} lead at once, which Raft forbids.`,
      ];
    case undefined:
      return ['Safety is violated', `The check “${found?.property}” has failed.`];
  }
}

export function tellViolation(violation: Violation): CaptionText {
  const { found } = violation;
  if (found === undefined) return { text: nameViolation(violation)[1], why: [] };
  return {
    text: found.description,
    why: [`This violates “${found.property}”. After a violation, no write is known to be safe.`],
  };
}

export function countWord(count: number): string {
  return ['Two', 'Three', 'Four'][count - 2] ?? String(count);
}
