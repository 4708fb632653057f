import { afterEach, assert, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseChallenge } from '../../../../src/learn/challenges/challenge.ts';
import { ladder } from '../../../../src/learn/library.ts';
import type { Story } from '../../../../src/learn/stories/story.ts';
import { earlierResultKeys } from '../../../../src/ui/features/learn/challenge/earlier-result-keys.ts';
import { recallBestMoves, saveResult } from '../../../../src/ui/features/learn/challenge/results.ts';
import { chapters } from '../../../../src/ui/features/learn/chapters.ts';
import { incidents } from '../../../../src/ui/features/learn/incidents.ts';
import { findNextChapter, readProgress, saveProgress } from '../../../../src/ui/features/learn/progress.ts';
import { readFixture } from '../../../promises/fixtures.ts';
import { listReleasesWith } from '../../../promises/releases.ts';
import { stubStorage } from '../../../promises/stub-storage.ts';

afterEach(() => vi.unstubAllGlobals());

const NO_LEADER = ladder[0]?.yaml ?? '';
const listRight = ({ steps }: Story) =>
  steps.flatMap(({ ask }, step) => (ask === undefined ? [] : [[step, ask.answer[0] ?? ''] as const]));
const listResults = () => ladder.flatMap(({ id }) => recallBestMoves(id) ?? []);

describe('the score of a chapter', () => {
  const chapter = chapters.find(({ id }) => id === 'duplicate-requests');
  assert(chapter !== undefined);
  const right = listRight(chapter.story);
  const total = right.length;
  const end = chapter.story.steps.length;
  const [first, rest] = [Object.fromEntries(right.slice(0, 1)), Object.fromEntries(right.slice(1))];
  beforeEach(() => void stubStorage());

  it('stays when a later visit answers only some questions', () => {
    saveProgress(chapter, { step: end, answers: { ...first, ...rest } });
    for (const answers of [rest, first, {}]) {
      saveProgress(chapter, { step: end - 1, answers });
      saveProgress(chapter, { step: end, answers });
      expect(readProgress(chapter).score).toEqual({ right: total, total });
    }
  });

  it('rises with a better attempt', () => {
    saveProgress(chapter, { step: end, answers: first });
    expect(readProgress(chapter).score).toEqual({ right: 1, total });
    saveProgress(chapter, { step: end, answers: { ...first, ...rest } });
    expect(readProgress(chapter).score).toEqual({ right: total, total });
  });

  it('counts the answers of two tabs', () => {
    saveProgress(chapter, { step: end - 1, answers: first });
    saveProgress(chapter, { step: 0, answers: {} });
    saveProgress(chapter, { step: end, answers: rest });
    expect(readProgress(chapter).score).toEqual({ right: total, total });
  });

  it('counts no answer from before a restart', () => {
    saveProgress(chapter, { step: end - 1, answers: first });
    saveProgress(chapter, { step: 0, answers: {} }, true);
    saveProgress(chapter, { step: end, answers: rest });
    expect(readProgress(chapter).score).toEqual({ right: total - 1, total });
  });

  it('stays if a release with fewer questions stored a better share', () => {
    const score = { right: 1, total: 1 };
    stubStorage().set(
      `whitewater.chapter.${chapter.id}`,
      JSON.stringify({ step: 0, answers: {}, isDone: true, score }),
    );
    saveProgress(chapter, { step: end, answers: rest });
    expect(readProgress(chapter).score).toEqual(score);
  });
});

describe('saved progress', () => {
  it('has the chapters and the challenge that a release stored', () => {
    stubStorage(readFixture('browser-storage-learn.json'));
    expect(chapters.slice(0, 2).map((chapter) => readProgress(chapter))).toEqual([
      { step: 0, answers: {}, isDone: true, score: { right: 1, total: 2 } },
      { step: 3, answers: { 1: '', 2: '' }, isDone: false },
    ]);
    expect(findNextChapter()?.id).toBe('elections');
    expect(recallBestMoves('no-leader')).toBe(37);
    expect(listResults()).toEqual([37]);
  });

  it.each(listReleasesWith('browser-storage.json'))('has the chapters and challenges that $name stored', (release) => {
    stubStorage(release.read('browser-storage.json'));
    const { progress } = release.expected;
    expect(Object.fromEntries(chapters.map((chapter) => [chapter.id, readProgress(chapter)]))).toMatchObject(
      progress.chapters,
    );
    expect(findNextChapter()?.id).toBe(progress.nextChapter);
    expect(Object.fromEntries(ladder.map(({ id }) => [id, recallBestMoves(id)]))).toEqual(progress.bestMoves);
  });

  it('has the step of an incident, and keeps the place in the course', () => {
    stubStorage();
    for (const story of [...chapters.slice(3, 4), ...incidents.slice(0, 1).map(({ cure }) => cure)]) {
      saveProgress(story, { step: 1, answers: {} });
    }
    expect(
      incidents.flatMap(({ failure, cure }) => [failure, cure]).filter((one) => readProgress(one).step === 1),
    ).toEqual([incidents[0]?.cure]);
    expect(findNextChapter()).toBe(chapters[3]);
  });

  it('is empty in the storage of a release without a course', () => {
    stubStorage(readFixture('browser-storage.json'));
    expect(findNextChapter()?.number).toBe(1);
    expect(listResults()).toEqual([]);
  });

  it('moves the better of an old and a new result under the id', () => {
    const items = stubStorage(readFixture('browser-storage-learn.json'));
    saveResult(parseChallenge(NO_LEADER), 40);
    expect(items.get('whitewater.challenge.no-leader')).toBe('37');
    saveResult(parseChallenge(NO_LEADER), 3);
    expect(recallBestMoves('no-leader')).toBe(3);
  });

  it('counts the result of a reworded challenge', () => {
    stubStorage();
    const reworded = NO_LEADER.replace('title: ', '# New\ntitle: Still ').replace('summary: >-', '$&\n  Try this.');
    saveResult(parseChallenge(reworded), 4);
    expect(recallBestMoves('no-leader')).toBe(4);
  });

  it('does not count a file with the words of a built-in challenge and an easier goal', () => {
    stubStorage();
    saveResult(parseChallenge(NO_LEADER.replace('for 1000ms', 'for 1ms')), 1);
    expect(listResults()).toEqual([]);
  });

  it('keeps the result of each challenge apart', () => {
    stubStorage();
    for (const [moves, { yaml }] of ladder.entries()) saveResult(parseChallenge(yaml), moves);
    expect(listResults()).toEqual([...ladder.keys()]);
  });

  it('finds every id that a release has used', () => {
    const chapterIds =
      `the-problem elections commits failures partitions paused-leader catching-up split-vote three-groups
      figure-8 joining snapshots stale-reads leases`.split(/\s+/);
    expect(chapters.map(({ id }) => id)).toEqual(expect.arrayContaining(chapterIds));
    expect(ladder.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(earlierResultKeys)));
  });
});
