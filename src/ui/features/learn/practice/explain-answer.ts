import type { Question } from '../../../../learn/practice/question.ts';
import { type DecisionWords, wordDecision } from '../../../../play/narration/words/decision-words.ts';
import { secondPerson } from '../../../../play/narration/words/voice.ts';

/** Tells the student the node's decision. It leaves out the election timer, which does not run by hand. */
export function explainAnswer({ decision, run: { config } }: Question): DecisionWords {
  const effects = decision.effects.filter(({ type }) => type !== 'timer');
  return wordDecision({ ...decision, effects }, { config, provenance: { origin: 'simulator' } }, false, secondPerson);
}
