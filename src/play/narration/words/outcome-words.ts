import { capitalize, durationOf, listed } from '../../../core/base/text.ts';
import { wordFailure } from '../../../core/kv/clerk-request.ts';
import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import type { ClientReadMode } from '../../../core/kv/command.ts';
import { accountOfRequest, type RequestAccount } from '../../cluster-state/request.ts';
import { hasBrokenRules } from '../../cluster-state/view-context.ts';
import { type FactOf, listFacts, type RequestFact } from '../facts/fact.ts';
import { chipLabel } from '../names/followed-writes.ts';
import { listedFew, nameRequest, nameText } from '../names/report-names.ts';
import { cite } from './rules.ts';
import { always, type Line, type Now, type Source, type Wordings } from './wording.ts';
import { explainRead, findRequest, nameSetback } from './request-words.ts';

// Only an acknowledged write can be "lost". A write whose client was never told of a success is "overwritten".
// A deadline ends a request without an answer, and so does a reload. The facts do not say which, so no client "gives up".

const ONCE = 'A client numbers its commands. If one reaches the log twice, only its first entry has an effect (§8).';

const UNKNOWN =
  'A write succeeds when its entry is committed and applied. Without that answer, its client cannot know its outcome (§5.3, §8).';

type Outcome = FactOf<'outcome'>;
type Success = Extract<RequestOutcome, { readonly type: 'committed' }>;

const readMethods: Readonly<Record<Exclude<ClientReadMode, 'stale'>, string>> = {
  log: 'through the log, in order with the writes',
  'read-index': 'after a majority confirmed the leader',
  follower: 'from a follower, which first asked the leader',
  lease: 'under the leader’s lease, without asking a majority',
};

/** The ends of a request: what its client learned, and what became of it in the logs. */
export const outcomeWords: Wordings<'outcome' | 'overwrite' | 'late-commit' | 'duplicate'> = {
  outcome: { category: 'result', rank: 9, short: tellOutcome, long: reportOutcome },
  overwrite: {
    category: 'result',
    rank: 11,
    short(fact, now) {
      if (isLoggedAgain(fact, now)) return undefined;
      const earlier = listOverwrites(now).filter(
        (one) => one !== fact && one.leader === fact.leader && one.index <= fact.index,
      );
      const cause = `${fact.leader} was replaced before it could commit ${earlier.length === 0 ? 'it' : 'them'}`;
      return {
        text: `${tellOverwritten([...earlier, fact])}, because ${cause}.`,
        why: cite(now, 'overwrite-conflict', 'commit-majority'),
      };
    },
    long: ({ operation, leader, entry, mayRetry }) =>
      mayRetry
        ? `One attempt at ${nameRequest(operation)} was overwritten, but its client was free to retry.`
        : `${nameRequest(operation)} was overwritten: ${leader} took it as entry ${entry.index} in term ${entry.term}, but never committed it.`,
    together: (facts) =>
      `The uncommitted entries of ${listWrites(facts)} were overwritten.${facts.some(({ mayRetry }) => mayRetry) ? ' A retry can still commit such a write.' : ''}`,
  },
  'late-commit': {
    category: 'result',
    rank: 11,
    short: ({ operation, isAwaited }, now) =>
      isAwaited === true
        ? undefined
        : {
            text: `${chipLabel(operation)} is committed after all, although you were never told.`,
            why: [UNKNOWN, ...cite(now, 'commit-majority')],
          },
    long: ({ operation, entry, isAwaited }) =>
      isAwaited === true
        ? `${nameRequest(operation)} from term ${entry.term} was committed as entry ${entry.index}, while its client still waited.`
        : `${nameRequest(operation)} was committed as entry ${entry.index} after its client had stopped waiting.`,
    together: (facts) =>
      `${listWrites(facts)} were committed ${facts.some(({ isAwaited }) => isAwaited === true) ? 'before their clients knew it' : 'after their clients had stopped waiting'}.`,
  },
  duplicate: {
    category: 'result',
    rank: 8,
    short: ({ operation, entryIndex }, now) => ({
      text: `${chipLabel(operation)} is in the log again as entry ${entryIndex}, but that copy changed nothing.`,
      why: explainOnce(now),
    }),
    long: ({ operation, entryIndex, firstIndex }) =>
      `Entry ${entryIndex} repeated ${nameRequest(operation)} and changed nothing, because entry ${firstIndex} had applied it.`,
  },
};

/** The recent overwrites that are still the last word on their writes. */
export function listOverwrites(now: Now): readonly FactOf<'overwrite'>[] {
  return listFacts(now.recentFacts, 'overwrite').filter((fact) => !isLoggedAgain(fact, now));
}

function isLoggedAgain(fact: FactOf<'overwrite'>, now: Now): boolean {
  const request = findRequest(now, fact);
  if (request === undefined) return fact.mayRetry;
  return request.outcome?.type === 'committed' || (accountOfRequest(now, request).entry?.term ?? 0) > fact.entry.term;
}

/** `x=7 was overwritten`. */
export function tellOverwritten(facts: readonly FactOf<'overwrite'>[]): string {
  const names = facts.slice(-2).map(({ operation }) => chipLabel(operation));
  return `${listed(facts.length > 2 ? [...names.slice(-1), 'earlier writes'] : names)} ${facts.length === 1 ? 'was' : 'were'} overwritten`;
}

function listWrites(facts: readonly RequestFact[]): string {
  return listedFew(
    [...new Map(facts.map(({ requestId, operation }) => [requestId, nameRequest(operation)])).values()],
    3,
  );
}

function explainOnce(now: Now): readonly string[] {
  return now.origin === 'program' || hasBrokenRules(now) ? [] : [ONCE];
}

function tellOutcome(fact: Outcome, now: Now): Line | undefined {
  const { operation, outcome, lastSetback, commit, isOverwritten } = fact;
  const label = chipLabel(operation);
  if (outcome.type === 'failed') {
    return {
      text: fact.isExpired
        ? `${label} changed nothing, because your session had expired.`
        : `${label} failed, and changed nothing.`,
      why: [capitalize(wordFailure(operation, outcome.reason)).replace(/\.?$/, '.')],
    };
  }
  if (operation.type === 'get') {
    const why = explainRead(now, outcome.type === 'committed' ? outcome.via : (operation.mode ?? now.config.reads));
    return {
      text:
        outcome.type === 'committed'
          ? tellRead(fact, outcome, now)
          : `The read of ${nameText(operation.key)} got no result.`,
      why,
    };
  }
  if (outcome.type === 'committed') return tellWrite(fact, outcome, now);
  const why = [UNKNOWN];
  if (commit !== undefined) return { text: `${label} is committed, although you were never told.`, why };
  if (lastSetback?.cause === 'leadership-lost') {
    return isOverwritten
      ? {
          text: `${nameSetback(lastSetback)}, and ${label} was overwritten.`,
          why: [...why, ...cite(now, 'overwrite-conflict')],
        }
      : { text: `${nameSetback(lastSetback)}, so the outcome of ${label} is unknown to you.`, why };
  }
  // The overwrite says more than the timeout.
  return isOverwritten
    ? undefined
    : { text: `No leader reported a commit of ${label}, so you cannot know its outcome.`, why };
}

function tellWrite(fact: Outcome, { result }: Success, now: Now): Line {
  const { operation, doubt, commit, isDuplicate } = fact;
  const label = chipLabel(operation);
  if (result.type !== 'ok') {
    return {
      text: `${label} changed nothing, because ${result.type === 'mismatch' ? 'its comparison failed' : 'the cluster refused it'}.`,
      why: [],
    };
  }
  const why = [...cite(now, 'commit-majority'), ...(doubt === undefined ? [] : explainOnce(now))];
  if (doubt !== undefined && isDuplicate && commit !== undefined) {
    return {
      text: `${commit.by} had ${label} and committed it as entry ${commit.entry.index}, so your retry changed nothing.`,
      why,
    };
  }
  const request = findRequest(now, fact);
  const account = request && accountOfRequest(now, request);
  const subject = doubt === undefined ? label : `${nameSetback(doubt)}, so you sent ${label} again, and it`;
  if (account?.isSafe !== true) return { text: `${subject} entered the committed log.`, why, holds: always };
  return { text: `${subject} is safe${doubt === undefined ? `: ${nameHolders(account)} it on disk` : ''}.`, why };
}

function nameHolders({ copies }: RequestAccount): string {
  if (copies.length > 1) return 'both majorities have';
  return copies[0]?.voters === 1 ? 'the only voter has' : 'a majority has';
}

function tellRead({ operation: { key }, node }: Outcome, { result, via }: Success, now: Now): string {
  if (result.type !== 'ok') return `The cluster refused the read of ${nameText(key)}.`;
  const { value } = result;
  const read =
    value === undefined
      ? `You read the unset key ${nameText(key)}`
      : `You read ${chipLabel({ type: 'set', key, value })}`;
  if (via === 'stale') return `${read} from ${node ?? 'one node'}, which asked no other node.`;
  return now.origin === 'program' || hasBrokenRules(now) ? `${read}.` : `${read} ${readMethods[via ?? 'log']}.`;
}

function tellLength({ lengthUs, isByHand }: Outcome): string {
  return isByHand ? '' : ` after ${durationOf(lengthUs)}`;
}

function reportOutcome(fact: Outcome, source: Source): string {
  const { operation, outcome, lastSetback, commit } = fact;
  const [name, time] = [nameRequest(operation), tellLength(fact)];
  if (outcome.type === 'committed') return reportSuccess(fact, outcome, source);
  const cause = lastSetback?.cause;
  if (fact.isExpired) return `${name} failed${time}. Its entry changed nothing, because its session had expired.`;
  if (outcome.type === 'failed') {
    const reason =
      lastSetback && (cause === 'redirect' || cause === 'no-leader') ? `: ${nameSetback(lastSetback)}` : '';
    return `${name} failed${time}, and was never applied${reason}.`;
  }
  if (commit !== undefined) {
    return `${name} was committed as entry ${commit.entry.index}, but its request ended${time} without that answer.`;
  }
  return lastSetback && cause === 'leadership-lost'
    ? `${nameSetback(lastSetback)}, so the client of ${name} could not know its outcome.`
    : `${name} ended${time}, and its client could not know the outcome.`;
}

function reportSuccess(fact: Outcome, { result, index, via }: Success, source: Source): string {
  const { operation, doubt, commit, isDuplicate, node } = fact;
  const [name, time] = [nameRequest(operation), tellLength(fact)];
  if (result.type !== 'ok') return `${name} was answered${time}, but changed nothing.`;
  if (operation.type === 'get') {
    const found = result.value === undefined ? 'found no such key' : `returned ${nameText(result.value)}`;
    const read = `${name} ${found}${time}${via === 'stale' ? `, from ${node ?? 'one node'} alone` : ''}.`;
    return fact.missed === undefined
      ? read
      : `${read} That is stale: it missed ${nameRequest(fact.missed)}, which was acknowledged before.`;
  }
  // The index of a reply can be that of a second entry.
  const first = commit?.entry.index ?? (doubt === undefined ? index : 0);
  const committed = `committed${first > 0 ? ` as entry ${first}` : ''}`;
  if (doubt === undefined) return `${name} was ${committed} and acknowledged${time}.`;
  const retry = `${nameSetback(doubt)}, so the client sent ${name} again.`;
  if (isDuplicate) return `${retry} It was already ${committed}, so the retry changed nothing.`;
  const once = source.provenance.origin === 'simulator' && !hasBrokenRules(source) ? ', applied once,' : '';
  return `${retry} It was ${committed}${once} and acknowledged${time}.`;
}
