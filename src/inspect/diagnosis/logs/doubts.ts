import { look } from '../../model/step.ts';
import { nameOf } from '../../facts/members.ts';
import { type Phrase, say } from '../../model/phrase.ts';
import { describeExits, findRecentExits, isCutShort } from './restarts.ts';
import type { Trouble } from './trouble.ts';
import type { State } from './server-state.ts';
import { quote, when } from './spots.ts';
import type { Story } from './story.ts';

/** Why a group with a leader and without a known trouble is still not proven to be healthy. */
interface Doubt extends Trouble {
  readonly missing: Phrase;
}

/** `stories` are those that tell of the end. */
export function findDoubt({ leadership }: State, stories: readonly Story[]): Doubt | undefined {
  for (const story of stories) {
    const { error, self } = story;
    if (error === undefined || story.hasLeaderAfter(error) || error.order < (story.started?.order ?? 0)) continue;
    if (error.ms < (leadership?.spot.ms ?? -Infinity)) continue;
    return {
      id: 'unexplained-error',
      basis: 'seen',
      text: say`But ${nameOf(self)} logged a later error${when(' at', error)} that no rule explains.`,
      lines: quote(error),
      steps: [look(say`Read that error, and check that ${nameOf(self)} still answers requests.`)],
      missing: say`Proof that ${nameOf(self)} still works after that error, such as its current status.`,
      last: error,
      isPast: false,
    };
  }
  for (const story of stories) {
    const exits = findRecentExits(story);
    const last = exits[1]?.spot;
    if (last === undefined) continue;
    const name = nameOf(story.self);
    return {
      id: 'restarts',
      basis: 'seen',
      text: say`But ${name} ${describeExits(exits)}.`,
      lines: quote(last),
      steps: [look(say`If you did not restart ${name} yourself, find out what did.`)],
      missing: say`Later lines of ${name}, which would show whether it keeps running.`,
      last,
      isPast: false,
    };
  }
  return stories.map(doubtRestart).find((doubt) => doubt !== undefined);
}

function doubtRestart(story: Story): Doubt | undefined {
  const causes = [...story.messages].flatMap(([{ weight }, run]) => (weight === 'cause' ? run : []));
  const run = [...causes, ...story.slow.values()].find(
    ({ last }) => isCutShort(story, last) && !story.hasLeaderAfter(last),
  );
  if (run === undefined) return undefined;
  const name = nameOf(story.self);
  return {
    id: 'restarts',
    basis: 'seen',
    text: say`But ${name} had trouble before its last start, and its log ends soon after that start.`,
    lines: quote(story.started),
    steps: [look(say`Check that ${name} answers requests now.`)],
    missing: say`Later lines of ${name}, which would show whether the trouble returns.`,
    last: run.last,
    isPast: false,
  };
}

export function withDoubt(state: State, doubt: Doubt | undefined): State {
  if (doubt === undefined) return state;
  return { ...state, text: say`${state.text} ${doubt.text}`, lines: [...state.lines, ...doubt.lines] };
}
