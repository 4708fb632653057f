import type { Fact } from '../facts/fact.ts';
import { actionWords } from './action-words.ts';
import { electionWords } from './election-words.ts';
import { logWords } from './log-words.ts';
import { membershipWords } from './membership-words.ts';
import { messageWords } from './message-words.ts';
import { outageWords } from './outage-words.ts';
import { outcomeWords } from './outcome-words.ts';
import { overtakingWords } from './overtaking-words.ts';
import { requestWords } from './request-words.ts';
import { stepDownWords } from './step-down-words.ts';
import type { Wording, Wordings } from './wording.ts';

const wordings: Wordings<Fact['type']> = {
  ...actionWords,
  ...electionWords,
  ...stepDownWords,
  ...outageWords,
  ...logWords,
  ...membershipWords,
  ...messageWords,
  ...requestWords,
  ...outcomeWords,
  ...overtakingWords,
};

export const factTypes: readonly string[] = Object.keys(wordings);

/** Pass only facts of the same type to the result. */
export function wordingOf({ type }: Fact): Wording<Fact> {
  return wordings[type];
}
