import type { Outcome } from '../../src/exam/core/exam.ts';
import type { ExamFailure } from '../../src/exam/core/report/failure.ts';
import type { TimelineEvent } from '../../src/core/timeline/events/event.ts';

export function failureOf(outcome: Outcome | undefined): ExamFailure {
  if (outcome !== undefined && 'rule' in outcome && outcome.failure !== undefined) return outcome.failure;
  throw new Error(`No failure: ${JSON.stringify(outcome)}`);
}

export const storyOf = ({ steps }: ExamFailure): string => steps.map(({ text }) => text).join('\n');

const changes: Record<string, string> = { loses: 'drop', 'holds back': 'delay', repeats: 'duplicate' };

/** The messages of a timeline, with what became of them. */
function messagesOf(events: readonly TimelineEvent[]) {
  return events.flatMap(({ atUs: sentUs, actor: from, event: sent }) => {
    if (sent.type !== 'message-sent') return [];
    const { messageId, to, message } = sent;
    const arrival = events.find(({ event }) => event.type === 'message-received' && event.messageId === messageId);
    const fates = events.flatMap(({ atUs, event }) =>
      event.type === 'action' && event.action.type === 'change-message' && event.action.messageId === messageId
        ? [{ atUs, ...event.action }]
        : [],
    );
    return [{ from, to, message, sentUs, arrivalUs: arrival?.atUs ?? Infinity, fates }];
  });
}

/** Reads the steps as a person would, and returns those that the messages in the saved run contradict. */
export function untrueSteps({ steps, timeline }: ExamFailure): readonly string[] {
  const events = timeline
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => JSON.parse(line) as TimelineEvent);
  const messages = messagesOf(events);
  const between = (from = '', to = '') => messages.filter((one) => one.from === from && one.to === to);
  const claims: readonly (readonly [RegExp, (words: string[], atUs: number) => boolean])[] = [
    [
      /^The network (loses|holds back|repeats) .* from (n\d) to (n\d)\.$/,
      ([verb = '', from, to], atUs) =>
        between(from, to).some(
          ({ fates, sentUs, arrivalUs }) =>
            sentUs <= atUs &&
            atUs <= arrivalUs &&
            fates.some((fate) => fate.atUs === atUs && fate.change.type === changes[verb] && fate.to === to),
        ),
    ],
    [
      /^(n\d) gets .* from (n\d)/,
      ([to, from], atUs) =>
        events.some(
          (one) =>
            one.atUs === atUs && one.actor === to && one.event.type === 'message-received' && one.event.from === from,
        ),
    ],
    [
      /^(n\d) (accepts|refuses) (?:AppendEntries from|to vote for) (n\d)/,
      ([from, verb, to], atUs) =>
        between(from, to).some(
          ({ sentUs, message }) => sentUs === atUs && Object.values(message).includes(verb === 'accepts'),
        ),
    ],
    [
      /^The network is split: (.*)/,
      ([sides = ''], atUs) => {
        const next = events.find(
          ({ atUs: laterUs, event }) =>
            laterUs > atUs && event.type === 'action' && /split|cut|heal|isolate/.test(event.action.type),
        );
        return messages
          .filter(({ sentUs, arrivalUs }) => sentUs > atUs && arrivalUs < (next?.atUs ?? Infinity))
          .every(({ from, to }) => sides.split('|').some((side) => side.includes(from) && side.includes(to)));
      },
    ],
  ];
  return steps.slice(0, -1).flatMap(({ atUs, text }) =>
    claims.flatMap(([pattern, isTrue]) => {
      const words = pattern.exec(text)?.slice(1);
      return words === undefined || isTrue(words, atUs) ? [] : [`${atUs}: ${text}`];
    }),
  );
}
