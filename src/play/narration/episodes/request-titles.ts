import { listed, pluralize } from '../../../core/base/text.ts';
import { type Fact, listFacts } from '../facts/fact.ts';
import { nameRequest } from '../names/report-names.ts';
import type { NotedRequest } from './chronicle.ts';
import type { Episode } from './episodes.ts';
import { joinGroups, MAX_NAMED_REQUESTS, type RequestGroup } from './request-counts.ts';

/** `x=1 is committed, and y=2 is sent`. A request that outlasts its episode is named again where it succeeds. */
export function nameRequests({ counts: { done, sent }, facts }: Episode): string | undefined {
  const areFew = done.all + sent.all <= MAX_NAMED_REQUESTS;
  const name = (group: RequestGroup, verb: string): readonly string[] => {
    if (group.all === 0) return [];
    if (group.all === 1) return [`${listRequests(group.first)} is ${verb}`];
    return [`${areFew ? listRequests(group.first) : nameCount(group)} are ${verb}`];
  };
  const clauses = [
    ...name({ ...done, first: sortByLog(done.first, facts) }, done.reads > 0 ? 'answered' : 'committed'),
    ...name(sent, 'sent'),
  ];
  return clauses.length === 0 ? undefined : clauses.join(', and ');
}

/** Undefined unless an old and a new leader have appended all requests of the episode between them. */
export function nameRivalWrites({ counts: { done, sent }, facts }: Episode): string | undefined {
  const { all, first } = joinGroups(done, sent);
  const appends = listFacts(facts, 'append').filter((fact) => first.some((one) => one.requestId === fact.requestId));
  const ranks = new Set(appends.map(({ rank }) => rank));
  const areAllTaken = new Set(appends.map(({ requestId }) => requestId)).size === all;
  return all > 1 && areAllTaken && ranks.has('old') && ranks.has('new')
    ? `Two leaders take ${listRequests(first)}`
    : undefined;
}

export function nameCount({ all, reads }: Pick<RequestGroup, 'all' | 'reads'>): string {
  return pluralize(all, reads === 0 ? 'write' : reads === all ? 'read' : 'request');
}

/** Puts successful writes into the order in which they took effect. Reads keep their places, because they need no entry. */
function sortByLog(requests: readonly NotedRequest[], facts: readonly Fact[]): readonly NotedRequest[] {
  // The index of a reply can be that of a second entry, which changed nothing.
  const indexOf = ({ requestId, outcome }: NotedRequest): number =>
    listFacts(facts, 'outcome').find((fact) => fact.requestId === requestId)?.commit?.entry.index ??
    (outcome?.type === 'committed' ? outcome.index : 0);
  const isWrite = ({ operation }: NotedRequest): boolean => operation.type !== 'get';
  const writes = requests.filter(isWrite).sort((one, other) => indexOf(one) - indexOf(other));
  return requests.map((request) => (isWrite(request) ? (writes.shift() ?? request) : request));
}

function listRequests(requests: readonly NotedRequest[]): string {
  return listed(requests.map(({ operation }) => nameRequest(operation)));
}
