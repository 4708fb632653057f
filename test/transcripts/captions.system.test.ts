import { describe, expect, it } from 'vitest';
import { parseChallenge } from '../../src/learn/challenges/challenge.ts';
import { solutionRun, startingRun } from '../../src/learn/challenges/play-challenge.ts';
import { course, ladder } from '../../src/learn/library.ts';
import { playStory } from '../../src/learn/stories/play-story.ts';
import { parseStory, type StoryStep } from '../../src/learn/stories/story.ts';
import type { TextLine } from '../../src/core/yaml/yaml-file.ts';
import { narrate } from './narrate.ts';

// `npm run transcripts` rewrites the files. Read their diff before you accept it.

const fileOf = (folder: string, place: number, id: string): string =>
  `${folder}/${String(place + 1).padStart(2, '0')}-${id}.txt`;

const headingOf = (name: string, lines: readonly TextLine[]): string =>
  lines.length === 0 ? name : `${name}: ${lines.map(({ text }) => text).join('; ')}`;

/** A chapter shows only some of the words. They are all recorded, because the same run has them in the playground. */
const nameStep = ({ scene, show }: StoryStep, place: number): string =>
  `Step ${place + 1} (shows ${scene === undefined ? show.join(', ') : 'a drawing'})`;

describe('The words of the screen are those of the transcript', () => {
  for (const [place, { id, yaml }] of course.flatMap(({ chapters }) => chapters).entries()) {
    it(`in the chapter ${id}`, async () => {
      const story = parseStory(yaml);
      const { steps } = playStory(story);
      const texts = [...new Set(steps.map(({ run }) => run))].map((run, branch) => {
        const own = story.steps.flatMap((step, at) => {
          const played = steps[at];
          return played?.run === run
            ? { ...played, heading: headingOf(nameStep(step, at), step.do), hide: step.hide }
            : [];
        });
        const heading = branch === 0 ? headingOf('Start', story.start) : 'Again from the start, up to the rewind';
        return narrate(run, [{ heading, hide: [], untilUs: own[0]?.fromUs ?? 0 }, ...own]);
      });
      await expect(`# ${story.title}\n${texts.join('')}`).toMatchFileSnapshot(fileOf('course', place, id));
    });
  }

  for (const [place, { id, yaml }] of ladder.entries()) {
    it(`in the solution of the challenge ${id}`, async () => {
      const challenge = parseChallenge(yaml);
      const run = solutionRun(challenge);
      const start = [...challenge.start, ...challenge.steps.flatMap((step) => step.do)];
      const parts = [
        { heading: headingOf('Start', start), untilUs: startingRun(challenge).untilUs, hide: [] },
        { heading: headingOf('Solution', challenge.solution), untilUs: run.untilUs, hide: [] },
      ];
      await expect(`# ${challenge.title}\n${narrate(run, parts)}`).toMatchFileSnapshot(fileOf('ladder', place, id));
    });
  }
});
