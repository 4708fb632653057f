import { describe, expect, it } from 'vitest';
import { playStory } from '../../../../src/learn/stories/play-story.ts';
import type { Story } from '../../../../src/learn/stories/story.ts';
import { playInParts } from '../../../../src/core/sim/simulator.ts';
import type { AnyMessage } from '../../../../src/core/timeline/events/event.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';
import { chapters } from '../../../../src/ui/features/learn/chapters.ts';
import { chipOf } from '../../../../src/ui/views/stage/message-chip.ts';
import { type MessageShape, shapeOf } from '../../../../src/ui/views/stage/message-mark.ts';

const shapes: Readonly<Record<MessageShape['form'], RegExp>> = {
  ballot: /\bdiamonds?\b/,
  block: /\bsquares?\b/,
  client: /\bsquares?\b/,
  entries: /\brectangles?\b/,
  // The dots above a candidate are no messages.
  heartbeat: /\bdots?\b(?! above)/,
  arrow: /\btriangles?\b/,
  check: /\b(?:tick|circle)s?\b/,
};

const meanings: Readonly<Partial<Record<AnyMessage['type'], RegExp>>> = {
  'append-entries': /heartbeat|cop(?:y|ies)/,
  'append-entries-reply': /confirm|refus/,
  'request-vote-reply': /vote/,
  'install-snapshot': /snapshot/,
  'client-reply': /answer/,
};

/** The sentences that name a shape, although no message on the stage has that shape and the meaning that they give it. */
function findFalseSentences(story: Story): readonly string[] {
  return playStory(story).steps.flatMap(({ run, fromUs, untilUs }, at) => {
    const { say = '', ask, show = [] } = story.steps[at] ?? {};
    const hasStage = show.some((part) => part === 'stage' || part === 'map');
    const judge = (text: string, nowUs: number): readonly string[] =>
      text
        .split(/(?<=[.?!]) /)
        .filter((sentence) => Object.values(shapes).some((shape) => shape.test(sentence)))
        .filter((sentence) => {
          const events = [...playInParts(run)].flat().filter(({ atUs }) => atUs < nowUs);
          const shown = /\b(?:was|were)\b/.test(sentence)
            ? events.flatMap(({ atUs, event }) =>
                atUs >= fromUs && event.type === 'message-sent' ? [event.message] : [],
              )
            : [...fold(initialView(run.config), events).messages.values()].map(({ message }) => message);
          const fits = (message: AnyMessage): boolean =>
            chipOf(message) === undefined &&
            shapes[shapeOf(message).form].test(sentence) &&
            meanings[message.type]?.test(sentence) === true;
          return !hasStage || !shown.some(fits);
        });
    return [...judge(`${say} ${ask?.question ?? ''}`, fromUs), ...judge(ask?.because ?? '', untilUs)];
  });
}

describe('Words about the shapes of messages', () => {
  it.each(chapters)('match the stage in $id', ({ story }) => {
    expect(findFalseSentences(story)).toEqual([]);
  });

  it.each(['The small square is its confirmation.', 'The tick is its confirmation.'])(
    'are false in “%s” after the confirmation has arrived',
    (because) => {
      const found = chapters
        .filter(({ id }) => id === 'commits')
        .flatMap(({ story }) => {
          const steps = story.steps
            .slice(0, 3)
            .map((step) => (step.ask ? { ...step, ask: { ...step.ask, because } } : step));
          return findFalseSentences({ ...story, steps });
        });
      expect(found).toEqual([because]);
    },
  );
});
