import { type Phrase, say } from '../../model/phrase.ts';
import type { Assessment } from './health.ts';
import { type State, wholeTextOf } from './server-state.ts';
import type { Trouble } from './trouble.ts';

/**
 * Returns the trouble that the report begins with, if the lines tell no state. A person who pastes one warning asks what it means, so
 * "The lines do not tell whether a has a leader" would be no answer.
 *
 * The news is the main trouble, unless it may have nothing to do with Raft. Without one, it is that some delays are harmless. That
 * would read as "all is well", so it needs logs without an unexplained warning.
 */
export function findNews(
  state: State,
  mainTrouble: Trouble | undefined,
  lasting: readonly Trouble[],
  hasUnexplainedWarning: boolean,
): Trouble | undefined {
  // An unknown state with lines still tells something, such as "a had no leader at 11:04:02".
  if (state.id !== 'unknown' || state.lines.length > 0) return undefined;
  if (mainTrouble !== undefined) return mainTrouble.mayBeUnrelated === true ? undefined : mainTrouble;
  return hasUnexplainedWarning ? undefined : lasting.find(({ id }) => id === 'short-delays');
}

/** A cause has its own place in the report, so the state only announces it. */
export function withNews(state: State, news: Trouble | undefined): State {
  if (news === undefined) return state;
  const more = say` ${wholeTextOf(state)}`;
  switch (news.weight) {
    case 'noise':
      return { ...state, text: news.text, more, lines: news.lines };
    case 'symptom':
      return { ...state, text: news.text, more: [], basis: news.basis, lines: news.lines };
    case undefined:
      return { ...state, text: say`The log ends with a known trouble.`, more };
  }
}

export function headlineOf({ text }: State, { health, hasDamage }: Assessment, group: string | undefined): Phrase {
  return health === 'healthy'
    ? say`The ${[group === undefined ? 'cluster' : 'group']} looks healthy in these lines: ${text}`
    : say`${text}${hasDamage && say` But the data files of a member are not safe to start from.`}`;
}
