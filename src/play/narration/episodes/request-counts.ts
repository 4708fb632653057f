import { lengthOf, type NotedRequest } from './chronicle.ts';

/** What became of the requests of an episode by its end. */
export interface RequestCounts {
  readonly all: number;
  readonly reads: number;
  readonly ended: number;
  readonly succeeded: number;
  /** Their clients cannot know their outcome. */
  readonly unknown: number;
  /** The longest time that a successful request took. */
  readonly slowestUs: number;
}

export const noRequests: RequestCounts = { all: 0, reads: 0, ended: 0, succeeded: 0, unknown: 0, slowestUs: 0 };

/** An answer at or after the event `endIndex` does not count. */
export function countRequests(requests: readonly NotedRequest[], endIndex: number): RequestCounts {
  const ended = requests.filter(({ end }) => end !== undefined && end.index < endIndex);
  const succeeded = ended.filter(({ outcome }) => outcome?.type === 'committed' && outcome.result.type === 'ok');
  return {
    all: requests.length,
    reads: requests.filter(({ operation }) => operation.type === 'get').length,
    ended: ended.length,
    succeeded: succeeded.length,
    unknown: ended.filter(({ outcome }) => outcome?.type === 'unknown').length,
    slowestUs: succeeded.reduce((most, one) => Math.max(most, lengthOf(one, 0)), 0),
  };
}

export function addCounts(one: RequestCounts, other: RequestCounts): RequestCounts {
  return {
    all: one.all + other.all,
    reads: one.reads + other.reads,
    ended: one.ended + other.ended,
    succeeded: one.succeeded + other.succeeded,
    unknown: one.unknown + other.unknown,
    slowestUs: Math.max(one.slowestUs, other.slowestUs),
  };
}
