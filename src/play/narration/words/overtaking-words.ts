import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import { isKeyKnown } from '../../../core/timeline/view/known-keys.ts';
import type { FactOf } from '../facts/fact.ts';
import { chipLabel } from '../names/followed-writes.ts';
import { nameRequest, nameText } from '../names/report-names.ts';
import { shortenEnd, shortenMiddle } from '../names/shorten.ts';
import type { Now, Wordings } from './wording.ts';

/** The caption names two writes already, so it has little room for the key and the value. */
const MAX_LETTERS = 10;

export const overtakingWords: Wordings<'overtaking'> = {
  overtaking: {
    category: 'result',
    rank: 11,
    short(fact, now) {
      if (!isCurrent(fact, now)) return undefined;
      const { operation, by, value } = fact;
      const [first, second] = [chipLabel(operation), chipLabel(by.operation)];
      const key = nameText(shortenMiddle(operation.key, MAX_LETTERS));
      const result = value === undefined ? 'unset' : nameText(shortenEnd(value, MAX_LETTERS));
      return {
        text: `${second} reached the log before ${first}, so ${key} is ${result}. They overlapped, so either order is correct.`,
        why: [
          `No write was lost: the log has ${second} before ${first}, and the nodes apply them in that order.`,
          `${first} had no answer when ${second} was sent. Linearizability lets such requests take effect in either order (§8).`,
          'To fix the order of two writes, wait for the answer to the first before you send the second.',
        ],
      };
    },
    long({ operation, by, value }) {
      const [first, second] = [nameRequest(operation), nameRequest(by.operation)];
      const result = value === undefined ? 'was deleted' : `became ${nameText(value)}`;
      return `${second} reached the log before ${first}, so ${nameText(operation.key)} ${result}. Either order is correct, because ${first} had no answer when ${second} was sent.`;
    },
  },
};

/** Returns true if the node that has applied the most entries still has that value. */
function isCurrent({ operation, value }: FactOf<'overtaking'>, { view }: Now): boolean {
  const [ahead] = nodesOf(view).toSorted((one, other) => other.lastApplied - one.lastApplied);
  return ahead !== undefined && isKeyKnown(ahead, operation.key) && ahead.store.get(operation.key) === value;
}
