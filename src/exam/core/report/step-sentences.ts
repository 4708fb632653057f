import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { describeInput, type Step } from '../program/step.ts';
import type { Finding } from '../rules/exam-rules.ts';
import type { Sentence } from './sentences.ts';

// Sentences about what only the steps of the nodes show, and not the events of the timeline.

export interface StepSentence {
  readonly step: Step;
  readonly sentence: Sentence;
  /** It follows the events of the step. */
  readonly isAtEnd?: boolean;
}

/** What the service of a node gives and gets. Nothing else is known of its log if the messages cannot be read. */
export function serviceSentences(step: Step): readonly StepSentence[] {
  const { atUs, node, input, outputs } = step;
  const does = (one: string, many: string, rest: string, more?: Partial<Sentence>): readonly StepSentence[] => [
    { step, sentence: { atUs, nodes: [node], verb: [one, many], rest, ...more } },
  ];
  const compacts = (index: number): readonly StepSentence[] => does('takes', 'take', `a snapshot up to entry ${index}`);
  return [
    ...(input.type === 'propose' ? does('gets', 'get', `the write ${input.command}`) : []),
    ...(input.type === 'snapshot' ? compacts(input.index) : []),
    ...outputs.flatMap((output) => {
      if (output.type === 'compact') return compacts(output.index);
      if (output.type === 'restore') return does('restores', 'restore', `a snapshot up to entry ${output.index}`);
      return output.type === 'apply' ? does('applies', 'apply', '', { range: [output.index, output.index] }) : [];
    }),
  ];
}

/** The step at which the state went wrong. The last step needs no such sentence, because the finding tells it. */
export function originSentences(
  steps: readonly Step[],
  origin: Finding['origin'],
  place: string | undefined,
): readonly StepSentence[] {
  const possible = steps.filter(({ node, atUs }) => node === origin?.node && atUs === origin.atUs);
  const [step] = possible;
  if (step === undefined || possible.at(-1) === steps.at(-1)) return [];
  const { node, atUs, input, at } = step;
  const goes = origin?.isGuess === true ? 'may go' : 'goes';
  const general =
    possible.length === 1
      ? `${describeInput(node, input)}, the node's state ${goes} wrong${at === undefined || at !== place ? '' : ` (${at})`}.`
      : `The state of ${node} ${goes} wrong here.`;
  return [
    { step, isAtEnd: origin?.what !== undefined, sentence: { atUs, nodes: [node], rest: origin?.what ?? general } },
  ];
}

/** Returns true if the sentence comes before that event. */
export function precedes({ step: { atUs, node, input }, isAtEnd }: StepSentence, timed: TimelineEvent): boolean {
  const { event, actor } = timed;
  if (timed.atUs !== atUs) return timed.atUs > atUs;
  if (isAtEnd === true) return false;
  if (event.type !== 'action') return actor === node && event.type !== 'message-received';
  return event.action.type === 'kill' && event.action.node === node && input.type !== 'start';
}
