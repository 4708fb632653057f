import * as v from 'valibot';
import { openChapter } from '../../state/places.ts';
import type { BuiltInStory } from './chapters.ts';
import { readProgress, saveProgress } from './progress.ts';
import type { Bookmark } from './story-session.ts';

// A finished chapter opens at its start. But its ending links to several exercises, and Back must return there.
// So the entry in the browser's history records that it showed the ending.

const isAtEnding = ({ id }: BuiltInStory): boolean => v.is(v.object({ endingOf: v.literal(id) }), history.state);

/** The place at which this entry of the history opens the chapter. A later attempt at the chapter keeps its step. */
export function readVisit(chapter: BuiltInStory): Bookmark {
  const { step, answers, isDone } = readProgress(chapter);
  return { step: isDone && step === 0 && isAtEnding(chapter) ? chapter.story.steps.length : step, answers };
}

export function saveVisit(chapter: BuiltInStory, bookmark: Bookmark, isRestart: boolean): void {
  saveProgress(chapter, bookmark, isRestart);
  const hasEnded = bookmark.step >= chapter.story.steps.length;
  if (hasEnded === isAtEnding(chapter)) return;
  history.replaceState({ ...history.state, endingOf: hasEnded ? chapter.id : undefined }, '');
}

/** Opens the story before the present one: a finished one at its last step, and an unfinished one at its saved step. */
export function returnTo(earlier: BuiltInStory): void {
  const progress = readProgress(earlier);
  if (progress.isDone) saveProgress(earlier, { ...progress, step: earlier.story.steps.length - 1 });
  openChapter(earlier.id);
}
