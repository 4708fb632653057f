import { listed, pluralize } from '../../../core/base/text.ts';
import { type Fact, type FactOf, listFacts } from '../facts/fact.ts';
import type { OtherWrites } from '../facts/other-writes.ts';
import { nameRequest } from '../names/report-names.ts';
import type { NotedRequest } from './chronicle.ts';
import { type Clause, linkClauses, namedClause, plainClause, type TimedClause } from './clause.ts';
import type { Episode } from './episodes.ts';
import { isReunion } from './own-results.ts';
import { joinGroups, MAX_NAMED_REQUESTS, noRequests, type RequestGroup } from './request-counts.ts';

/** `x=1 is committed, and y=2 is sent`. A request that outlasts its episode is named again where it succeeds. */
export function nameRequests(episode: Episode): readonly TimedClause[] {
  const {
    counts: { done, sent },
    facts,
    otherWrites,
  } = episode;
  const [read] =
    done.all === 1 && sent.all + otherWrites.all === 0
      ? listFacts(facts, 'outcome').filter(({ missed }) => missed)
      : [];
  if (read?.missed !== undefined) {
    const clause = namedClause(`${nameRequest(read.operation)} is stale, and misses ${nameRequest(read.missed)}`);
    return [{ clause, atUs: done.lastUs }];
  }
  const areFew = done.all + sent.all <= MAX_NAMED_REQUESTS;
  const name = (group: RequestGroup, verb: string): readonly TimedClause[] => {
    if (group.all === 0) return [];
    const names = areFew || group.all === 1 ? listRequests(group.first) : nameCount(group);
    return [{ clause: namedClause(`${names} ${group.all === 1 ? 'is' : 'are'} ${verb}`), atUs: group.lastUs }];
  };
  const own = { ...done, first: sortByLog(done.first, facts) };
  const isShared = otherWrites.all > 0 && done.reads === 0;
  const clauses = [
    ...(nameTurns(episode) ?? [
      ...(isShared ? [] : name(own, done.reads > 0 ? 'answered' : 'committed')),
      ...(otherWrites.all > 0 ? [nameCommitted(isShared ? own : noRequests.done, episode)] : []),
    ]),
    ...name(sent, 'sent'),
  ].sort((one, other) => one.atUs - other.atUs);
  const [first, second, ...rest] = clauses;
  return first === undefined || second === undefined ? clauses : [...linkClauses(first, ', and ', second), ...rest];
}

/**
 * `x=1 and y=2 are committed` and `get y is answered`, for reads of the page among the writes of several clients. One clause for the
 * page and one for the others would lose their order. Undefined unless all can be named.
 */
function nameTurns({ counts: { done }, otherWrites: others, facts }: Episode): readonly TimedClause[] | undefined {
  const areNamed = done.first.length === done.all && others.first.length === others.all && !others.isLowerBound;
  if (done.reads === 0 || others.all === 0 || !areNamed) return undefined;
  const requests = [
    ...done.first.map((one) => ({ ...one, atUs: one.end?.atUs ?? 0, entryIndex: findEntryIndex(one, facts) })),
    ...others.first,
  ].sort((one, other) => one.atUs - other.atUs);
  const turns: { readonly isRead: boolean; readonly members: typeof requests }[] = [];
  for (const request of requests) {
    const isRead = request.operation.type === 'get';
    const last = turns.at(-1);
    if (last?.isRead === isRead) last.members.push(request);
    else turns.push({ isRead, members: [request] });
  }
  return turns.map(({ isRead, members }) => {
    const names = listRequests(isRead ? members : members.toSorted((one, other) => one.entryIndex - other.entryIndex));
    const verb = `${members.length === 1 ? 'is' : 'are'} ${isRead ? 'answered' : 'committed'}`;
    return { clause: namedClause(`${names} ${verb}`), atUs: members.at(-1)?.atUs ?? 0 };
  });
}

/** `x=1 and y=2 are committed`, for the writes of other clients together with these of the page. */
function nameCommitted(own: RequestGroup, { otherWrites: others, counts, facts }: Episode): TimedClause {
  const all = own.all + others.all;
  const named = [
    ...own.first.map((request) => ({ operation: request.operation, entryIndex: findEntryIndex(request, facts) })),
    ...others.first,
  ].sort((one, other) => one.entryIndex - other.entryIndex);
  const tell = (subject: string, create = namedClause): TimedClause => ({
    clause: create(`${subject} ${all === 1 ? 'is' : 'are'} committed`),
    atUs: Math.max(own.lastUs, others.lastUs),
  });
  if (all <= MAX_NAMED_REQUESTS && named.length === all && !others.isLowerBound) return tell(listRequests(named));
  if (own.all === 0 || own.all >= MAX_NAMED_REQUESTS) {
    return tell(countOtherWrites({ ...others, all }, own.all === 0 && counts.all > counts.reads), plainClause);
  }
  return tell(listed([...own.first.map(({ operation }) => nameRequest(operation)), countOtherWrites(others, true)]));
}

/** `4 writes`, or `at least 4 other writes`. */
export function countOtherWrites({ all, isLowerBound }: OtherWrites, followsOwn: boolean): string {
  return `${isLowerBound ? 'at least ' : ''}${pluralize(all, followsOwn ? 'other write' : 'write')}`;
}

/** Undefined unless an old and a new leader have appended all requests of the episode between them. */
export function nameRivalWrites({ counts: { done, sent }, facts }: Episode): Clause | undefined {
  const { all, first } = joinGroups(done, sent);
  const appends = listFacts(facts, 'append').filter((fact) => first.some((one) => one.requestId === fact.requestId));
  const ranks = new Set(appends.map(({ rank }) => rank));
  const areAllTaken = new Set(appends.map(({ requestId }) => requestId)).size === all;
  return all > 1 && areAllTaken && ranks.has('old') && ranks.has('new')
    ? namedClause(`Two leaders take ${listRequests(first)}`)
    : undefined;
}

/** `x=1 is overwritten`. Names the writes of earlier episodes that the actions have caused to be overwritten, or else committed. */
export function nameEarlierWrites(episode: Episode): Clause | undefined {
  if (!isReunion(episode)) return undefined;
  const { facts, counts } = episode;
  const named = new Set([...counts.done.first, ...counts.sent.first].map(({ requestId }) => requestId));
  // An episode with many requests keeps no facts of their appends, so any of them can be a retry.
  const mayBeRetried = ({ requestId, index }: FactOf<'overwrite'>): boolean =>
    counts.all > MAX_NAMED_REQUESTS ||
    listFacts(facts, 'append').some((fact) => fact.requestId === requestId && fact.index > index);
  const overwritten = listFacts(facts, 'overwrite').filter((fact) => !named.has(fact.requestId) && !mayBeRetried(fact));
  const committed = listFacts(facts, 'late-commit').filter((fact) => !named.has(fact.requestId));
  return nameWrites(overwritten, 'overwritten') ?? nameWrites(committed, 'committed');
}

function nameWrites(writes: readonly Pick<NotedRequest, 'operation'>[], verb: string): Clause | undefined {
  const [first] = writes;
  if (first === undefined) return undefined;
  return writes.length === 1
    ? namedClause(`${nameRequest(first.operation)} is ${verb}`)
    : plainClause(`writes are ${verb}`);
}

export function nameCount({ all, reads }: Pick<RequestGroup, 'all' | 'reads'>): string {
  return pluralize(all, reads === 0 ? 'write' : reads === all ? 'read' : 'request');
}

/** Puts successful writes into the order in which they took effect. Reads keep their places, because they need no entry. */
function sortByLog(requests: readonly NotedRequest[], facts: readonly Fact[]): readonly NotedRequest[] {
  const isWrite = ({ operation }: NotedRequest): boolean => operation.type !== 'get';
  const writes = requests
    .filter(isWrite)
    .sort((one, other) => findEntryIndex(one, facts) - findEntryIndex(other, facts));
  return requests.map((request) => (isWrite(request) ? (writes.shift() ?? request) : request));
}

/** The index of a reply can be that of a second entry, which changed nothing. */
function findEntryIndex({ requestId, outcome }: NotedRequest, facts: readonly Fact[]): number {
  const commit = listFacts(facts, 'outcome').find((fact) => fact.requestId === requestId)?.commit;
  return commit?.entry.index ?? (outcome?.type === 'committed' ? outcome.index : 0);
}

function listRequests(requests: readonly Pick<NotedRequest, 'operation'>[]): string {
  return listed(requests.map(({ operation }) => nameRequest(operation)));
}
