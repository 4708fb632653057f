import * as v from 'valibot';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import { countRevisions, updateBookmark } from './chapter-revisions.ts';
import { type BuiltInStory, type Chapter, chapters } from './chapters.ts';
import { betterOf, scoreOf } from './score.ts';
import { type Bookmark, START } from './story-session.ts';

const count = v.pipe(v.number(), v.integer(), v.minValue(0));
const progressSchema = v.object({
  step: count,
  answers: v.record(v.string(), v.string()),
  isDone: v.boolean(),
  score: v.optional(v.object({ right: count, total: count })),
});
const savedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ ...progressSchema.entries, revision: v.optional(count, 0) }),
);

/** `isDone` and `score` stay while a person goes through the chapter again. */
type Progress = v.InferOutput<typeof progressSchema>;

/** The key `learned` lists opened stories by these titles. */
const earlierTitles: Readonly<Record<string, string>> = {
  elections: 'The first election',
  commits: 'A write is committed',
  failures: 'The leader fails and is replaced',
  partitions: 'A network splits, three against two',
  'paused-leader': 'Heartbeats',
  'catching-up': 'A follower fails and catches up',
  'split-vote': 'A split vote',
  'three-groups': 'Three groups of three',
  'figure-8': 'Why counting copies is not enough',
  joining: 'A node joins the cluster',
  snapshots: 'A snapshot for a slow follower',
  'stale-reads': 'A read that would be stale',
};

export function readProgress({ id }: BuiltInStory): Progress {
  const saved = v.safeParse(savedSchema, webStorage.chapter(id).read());
  if (saved.success) {
    const { revision, ...progress } = saved.output;
    return { ...progress, ...updateBookmark(id, progress, revision) };
  }
  return {
    ...START,
    isDone: (webStorage.oldLearned.read() ?? '').split('\n').some((title) => title === earlierTitles[id]),
  };
}

/**
 * A finished chapter opens at its start again, without its answers. A later visit can then reach the ending past questions that
 * were answered before, so the best score stays. Another tab can have saved answers that this one lacks. Only a restart drops them.
 */
export function saveProgress(chapter: BuiltInStory, { step, answers: own }: Bookmark, isRestart = false): void {
  const before = readProgress(chapter);
  const answers = isRestart ? own : { ...before.answers, ...own };
  const progress: Progress =
    step < chapter.story.steps.length
      ? { ...before, step, answers }
      : { ...START, isDone: true, score: betterOf(before.score, scoreOf(chapter.story, answers)) };
  webStorage.chapter(chapter.id).write(JSON.stringify({ ...progress, revision: countRevisions(chapter.id) }));
  // An incident leaves the place in the course as it is.
  if (chapters.some(({ id }) => id === chapter.id)) webStorage.lastChapter.write(chapter.id);
}

/** False if the browser blocks its storage, or has no room left. Only a write can tell. */
export function canSaveProgress(): boolean {
  return webStorage.lastChapter.write(webStorage.lastChapter.read() ?? '');
}

/** The first unfinished chapter, from the one that was open last. Undefined if all are done. */
export function findNextChapter(): Chapter | undefined {
  const last = chapters.find(({ id }) => id === webStorage.lastChapter.read())?.number ?? 1;
  const unfinished = chapters.filter((chapter) => !readProgress(chapter).isDone);
  return unfinished.find(({ number }) => number >= last) ?? unfinished[0];
}
