import { type Finding, type GroupAnswer, keyOf } from '../../model/answer.ts';
import { type Phrase, say, wordsOf } from '../../model/phrase.ts';
import type { RankedTroubles } from './rank-troubles.ts';
import type { State } from './server-state.ts';
import { when } from './spots.ts';
import { isCause, isNoise, type Trouble } from './trouble.ts';

const MAX_OTHERS = 5;

/** The main statements of the report, which come before the other findings. */
interface Told {
  readonly health: GroupAnswer['health'];
  readonly state: State;
  readonly news: Trouble | undefined;
  readonly cause: Trouble | undefined;
}

/**
 * Lists what else the logs show. Several rules can read one line, and several servers can log one message. So a trouble is listed only
 * if it adds something to the state, the cause and the findings before it. Example: three servers log the same known message, and it is
 * the cause. The list is then empty.
 */
export function otherFindings(troubles: RankedTroubles, told: Told): readonly Finding<Phrase>[] {
  const shown = told.cause === undefined ? [] : [told.cause];
  const others: Finding<Phrase>[] = [];
  for (const trouble of worthListing(troubles, told.health)) {
    if (isInState(trouble, told) || repeats(trouble, shown)) continue;
    shown.push(trouble);
    others.push(findingOf(trouble));
    if (others.length === MAX_OTHERS) break;
  }
  return others;
}

/** Harmless lines are the question only if nothing else is. Of the past, only causes are of interest. */
function worthListing({ lasting, past }: RankedTroubles, health: Told['health']): readonly Trouble[] {
  const serious = lasting.filter((trouble) => !isNoise(trouble));
  const isQuiet = serious.length === 0 && health !== 'down';
  return [...(isQuiet ? lasting : serious), ...past.filter(isCause)];
}

/** The state `no-majority` says itself that the leader has stepped down. */
function isInState(trouble: Trouble, { state, news }: Told): boolean {
  return (
    trouble === news || (state.id === 'no-majority' && trouble.id === 'stepped-down-no-majority' && !trouble.isPast)
  );
}

/** A trouble without lines has no new line either. It is a guess, which is shown only as the cause. */
function repeats({ id, text, lines, last }: Trouble, shown: readonly Trouble[]): boolean {
  const isKnownMessage = id === last.message?.id;
  const shownLines = new Set(shown.flatMap((other) => other.lines.map(keyOf)));
  return (
    (isKnownMessage && shown.some((other) => other.last.message?.id === id)) ||
    shown.some((other) => wordsOf(other.text) === wordsOf(text)) ||
    lines.every((line) => shownLines.has(keyOf(line)))
  );
}

function findingOf({ id, basis, text, lines, isPast, last }: Trouble): Finding<Phrase> {
  return { id, basis, text: isPast ? say`Earlier${when(', at', last)}: ${text}` : text, lines: lines.slice(0, 1) };
}
