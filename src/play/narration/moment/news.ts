import { findCandidates } from '../../account/elections.ts';
import { isFlooded } from '../../../core/timeline/view/busy.ts';
import { firstWhere } from '../../../core/timeline/view/outline.ts';
import { readFacts } from '../episodes/shared-episodes.ts';
import { type Fact, isRoutine } from '../facts/fact.ts';
import type { Narrated } from '../narrated.ts';
import { wordingOf } from '../words/fact-words.ts';
import type { Line, Now, Wording } from '../words/wording.ts';

/** A fact in the words of a caption. */
export interface News extends Line {
  readonly fact: Fact;
}

/** The caption considers at most this many recent facts. */
const MAX_RECENT_FACTS = 60;
/** The most facts that wait for the caption. With more, the words would lag too far behind the picture. */
const MAX_WAITING = 3;

/** The facts from the last action or request up to the moment shown. Before them are the unread results of earlier requests. */
export function findRecentFacts(narrated: Narrated, unreadIndex: number): readonly Fact[] {
  const { view } = narrated;
  const facts = readFacts(narrated);
  const end = firstWhere(facts.length, (place) => (facts[place]?.index ?? 0) >= view.eventCount);
  const recent = facts
    .slice(Math.max(0, end - MAX_RECENT_FACTS), end)
    .filter((fact) => !(isFlooded(view) && isRoutine(fact)));
  const start = recent.map(({ type }) => type === 'action' || type === 'submission').lastIndexOf(true);
  // The page gives up a silent leader just after its outage, and records that as an action.
  const canWait = (fact: Fact): boolean => isFate(fact) || (fact.type === 'outage' && fact.isEstimate === true);
  return recent.filter((fact, place) => place >= start || (fact.index >= unreadIndex && canWait(fact)));
}

/** The recent facts that have something to say now, in their order. */
export function listNews(now: Now): readonly News[] {
  const all: News[] = [];
  for (const fact of now.recentFacts) {
    const last = all.at(-1)?.fact;
    if (last !== undefined && hides(last, fact)) continue;
    const line = wordingOf(fact).short(fact, now);
    if (line === undefined) continue;
    if (last !== undefined && replaces(fact, last)) all.pop();
    all.push({ ...line, fact });
  }
  return all;
}

/**
 * A reader who has seen the events before `unreadIndex` first gets the turns and results that have come since, in their order. So a
 * chain of consequences is told to its end, also if it plays faster than one can read.
 */
export function findUnread(all: readonly News[], unreadIndex: number): News | undefined {
  const unread = all.filter(({ fact }) => fact.index >= unreadIndex && partOf(fact) !== 'step');
  const kept = unread
    .filter(({ fact }) => unread.length <= MAX_WAITING || partOf(fact) !== 'detail')
    .slice(-MAX_WAITING);
  return unread.find((news) => kept.includes(news) || isOfMessage(news.fact));
}

/** Without a leader, only the latest round of the election and an answer since then say more than that there is none. */
export function findLatest(all: readonly News[], now: Now): News | undefined {
  const { leader, recentFacts, view } = now;
  if (leader !== undefined) return all.at(-1);
  const round = recentFacts
    .filter((fact) => fact.type === 'election' || (fact.type === 'campaign' && !fact.isInMinority))
    .at(-1);
  const isCurrent = ({ fact }: News): boolean => {
    if (fact.type === 'campaign') return true;
    if (fact.index < (round?.index ?? 0)) return false;
    if (fact.type === 'outcome') {
      return (
        fact.outcome.type === 'committed' && fact.outcome.via !== undefined && fact.atUs > (view.leadership.lostUs ?? 0)
      );
    }
    // With stopped timers, the person must learn that the nodes wait.
    if (fact.type === 'step-down') return view.world.manualElections !== true || findCandidates(now).length > 0;
    return isOfMessage(fact) || fact.type === 'split-vote' || fact.type === 'restart-of-all';
  };
  return all.filter(isCurrent).at(-1);
}

export function isOfMessage({ type }: Fact): boolean {
  return type === 'arrival' || type === 'message-loss';
}

/** Returns true for the end of a request, or of a message that a person has changed. */
export function isFate(fact: Fact): boolean {
  return isOfMessage(fact) || ('requestId' in fact && partOf(fact) === 'result');
}

function partOf(fact: Fact): Wording<Fact>['part'] {
  return wordingOf(fact).part;
}

/** A result stays in place of a detail. A catch-up repeats the overwrite that it ends, so nothing is lost by it. */
function hides(before: Fact, fact: Fact): boolean {
  return (
    partOf(before) === 'result' &&
    partOf(fact) === 'detail' &&
    !(before.type === 'overwrite' && fact.type === 'catch-up')
  );
}

/** Returns true if a fact says all that the one before it does. */
function replaces(fact: Fact, before: Fact): boolean {
  if (fact.type === 'overtaking') {
    return before.index === fact.index && 'requestId' in before && before.requestId === fact.requestId;
  }
  if (fact.type === 'overwrite') {
    return before.type === 'truncation' || (before.type === 'overwrite' && before.leader === fact.leader);
  }
  return fact.type === before.type && !('requestId' in fact) && !isOfMessage(fact);
}
