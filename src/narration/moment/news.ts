import { isFlooded } from '../../timeline/view/busy.ts';
import { firstWhere } from '../../timeline/view/outline.ts';
import { readFacts } from '../episodes/shared-episodes.ts';
import { type Fact, isRoutine } from '../facts/fact.ts';
import type { Narrated } from '../narrated.ts';
import { wordingOf } from '../words/fact-words.ts';
import type { Line, Now } from '../words/wording.ts';

/** A fact in the words of a caption. */
export interface News extends Line {
  readonly fact: Fact;
}

/** The most facts of a scene that the caption considers. */
const MAX_SCENE_FACTS = 60;
/** The most facts that wait for the caption. With more, the words would lag too far behind the picture. */
const MAX_WAITING = 3;

/** The facts from the last action or request up to the moment shown. */
export function findScene(narrated: Narrated): readonly Fact[] {
  const { view } = narrated;
  const facts = readFacts(narrated);
  const end = firstWhere(facts.length, (place) => (facts[place]?.index ?? 0) >= view.eventCount);
  const recent = facts.slice(Math.max(0, end - MAX_SCENE_FACTS), end).filter((fact) => !(isFlooded(view) && isRoutine(fact)));
  const start = recent.map(({ type }) => type === 'action' || type === 'submission').lastIndexOf(true);
  return recent.slice(Math.max(0, start));
}

/**
 * Returns the latest news of a scene. A reader who has seen the events before `unreadIndex` first gets the turns and results that have
 * come since, in their order. So a scene is told to its end, also if it plays faster than one can read.
 */
export function chooseNews(scene: readonly Fact[], now: Now, unreadIndex: number): { readonly news: News | undefined; readonly isLatest: boolean } {
  const all: News[] = [];
  for (const fact of scene) {
    // The next election is a scene of its own.
    if (now.leader === undefined && fact.type === 'election') all.length = 0;
    const last = all.at(-1)?.fact;
    if (last !== undefined && partOf(last) === 'result' && partOf(fact) === 'detail') continue;
    const line = wordingOf(fact).short(fact, now);
    if (line === undefined) continue;
    if (last !== undefined && replaces(fact, last)) all.pop();
    all.push({ ...line, fact });
  }
  const unread = all.filter(({ fact }) => fact.index >= unreadIndex && partOf(fact) !== 'step');
  const [waiting] = unread.filter(({ fact }) => unread.length <= MAX_WAITING || partOf(fact) !== 'detail').slice(-MAX_WAITING);
  const latest = all.filter(({ fact }) => now.leader !== undefined || electionTypes.has(fact.type)).at(-1);
  return { news: waiting ?? latest, isLatest: waiting === undefined };
}

/** Without a leader, only these facts say more than that there is none. */
const electionTypes: ReadonlySet<Fact['type']> = new Set(['campaign', 'split-vote', 'step-down', 'restart-of-all']);

function partOf(fact: Fact): ReturnType<typeof wordingOf>['part'] {
  return wordingOf(fact).part;
}

/** Returns true if a fact says all that the one before it does. */
function replaces(fact: Fact, before: Fact): boolean {
  if (fact.type === 'overwrite' && before.type === 'truncation') return true;
  return fact.type === before.type && !('requestId' in fact);
}
