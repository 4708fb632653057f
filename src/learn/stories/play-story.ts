import { errorMessage } from '../../base/errors.ts';
import { oneLine } from '../../base/text.ts';
import type { Run } from '../../timeline/run/run.ts';
import type { TextLine } from '../../yaml/yaml-file.ts';
import { ClusterError } from '../../cluster/cluster-control.ts';
import { ScenarioPlayer } from './scenario-player.ts';
import type { Story } from './story.ts';
import { describeAbsence } from './targets.ts';

/** A story with its run. `pausesUs` has the moment at which each step begins, and the end of the last one. Virtual microseconds. */
export interface PlayedStory {
  readonly run: Run;
  readonly pausesUs: readonly number[];
}

/** A condition that is false, a target that is missing, or a command that is impossible when its turn comes. */
export interface StoryFailure extends TextLine {
  /** Starts at 1. 0 is `start`. */
  readonly step: number;
  /** One or two sentences with what was found. */
  readonly found: string;
}

/** Computes the run of a story in the simulator. It goes on after a false `check`, and ends at a line that cannot be played. */
export function tryStory(story: Story): PlayedStory | { readonly failures: readonly StoryFailure[] } {
  const player = new ScenarioPlayer(story);
  const failures: StoryFailure[] = [];
  const pausesUs: number[] = [];
  for (const [step, part] of [{ do: story.start, check: [], point: [] }, ...story.steps].entries()) {
    for (const target of part.point) {
      const { text, line } = target;
      const instead = describeAbsence(target, player.view);
      if (instead !== undefined) failures.push({ step, text, line, found: `At the start of the step, ${instead}.` });
    }
    for (const line of part.do) {
      try {
        player.step(line.text);
      } catch (error) {
        return { failures: [...failures, { step, ...line, found: errorMessage(error) }] };
      }
    }
    for (const claim of part.check) {
      const instead = player.findContradiction(claim.text);
      if (instead !== undefined) failures.push({ step, ...claim, found: `After the step, ${instead}.` });
    }
    pausesUs.push(player.pause());
  }
  return failures.length > 0 ? { failures } : { run: player.run, pausesUs };
}

/** As {@link tryStory}, but throws a {@link ClusterError} that lists the failures. */
export function playStory(story: Story): PlayedStory {
  const played = tryStory(story);
  if ('failures' in played) throw new ClusterError(describeFailures(played.failures));
  return played;
}

/** One failure a line. */
export function describeFailures(failures: readonly StoryFailure[]): string {
  const lines = failures.map(({ step, line, text, found }) => {
    const where = step === 0 ? 'start' : `step ${step}`;
    return `Line ${line}: “${oneLine(text)}” fails in ${where}. ${found}`;
  });
  return lines.join('\n');
}
