import { isListed, stepStart } from '../../../core/timeline/view/step.ts';
import { describeOnScreen } from '../names/event-words.ts';
import { type Narrated, contextOf } from '../narrated.ts';
import type { Line } from '../words/wording.ts';
import { citeReason } from '../words/rules.ts';

const known = new WeakMap<NonNullable<Narrated['stepped']>, Line>();

/** Names the step that a person has just taken. Undefined if the screen came to its moment in another way. */
export function tellStep(narrated: Narrated): Line | undefined {
  const { stepped, timeline, view, clock, shownUs } = narrated;
  // The clock rests one microsecond after the events of a moment.
  const isThere = stepped?.eventCount === view.eventCount && stepped.atUs === view.atUs && shownUs <= view.atUs + 1;
  if (!isThere) return undefined;
  if (known.has(stepped)) return known.get(stepped);
  const start = stepStart(timeline, view.eventCount - 1);
  const indexes = Array.from({ length: view.eventCount - start }, (_, place) => start + place);
  const index =
    indexes.find((at) => isListed(timeline, at)) ??
    indexes.find((at) => timeline.at(at)?.event.type !== 'timer-set') ??
    start;
  const event = timeline.at(index);
  if (event === undefined) return undefined;
  const { text, why } = describeOnScreen(event, {
    isFile: clock.file !== undefined,
    isReal: clock.real !== undefined,
    before: index > timeline.first ? timeline.viewAfter(index - 1) : undefined,
  });
  const reasons = why === undefined ? [] : [citeReason(contextOf(narrated), event.event, why)];
  const caption = { text: text.replace(/\.?$/, '.'), why: reasons };
  known.set(stepped, caption);
  return caption;
}
