import type { NotedRequest } from './chronicle.ts';
import { lengthOf } from './stretches.ts';

/** More requests of an episode are only counted. */
export const MAX_NAMED_REQUESTS = 3;

/** Requests that a title names or counts together. Those of a steady load are in no group. */
export interface RequestGroup {
  readonly all: number;
  readonly reads: number;
  /** The earliest few. */
  readonly first: readonly NotedRequest[];
  /** When the last of them succeeded, or was sent. */
  readonly lastUs: number;
}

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
  /** They have succeeded in the episode. */
  readonly done: RequestGroup;
  /** The others that were sent in it. */
  readonly sent: RequestGroup;
}

export const noRequests: RequestCounts = countRequests([], 0, 0);

/** An answer at or after the event `endIndex` does not count. */
export function countRequests(requests: readonly NotedRequest[], firstIndex: number, endIndex: number): RequestCounts {
  const ended = requests.filter(({ end }) => end !== undefined && end.index < endIndex);
  const succeeded = ended.filter(({ outcome }) => outcome?.type === 'committed' && outcome.result.type === 'ok');
  const successes = new Set(succeeded);
  return {
    all: requests.length,
    reads: countReads(requests),
    ended: ended.length,
    succeeded: succeeded.length,
    unknown: ended.filter(({ outcome }) => outcome?.type === 'unknown').length,
    slowestUs: succeeded.reduce((most, one) => Math.max(most, lengthOf(one, 0)), 0),
    done: createGroup(succeeded, 'end'),
    sent: createGroup(
      requests.filter((one) => one.start.index >= firstIndex && !successes.has(one)),
      'start',
    ),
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
    done: joinGroups(one.done, other.done),
    sent: joinGroups(one.sent, other.sent),
  };
}

export function joinGroups(one: RequestGroup, other: RequestGroup): RequestGroup {
  const first = [...one.first, ...other.first].sort((left, right) => left.start.index - right.start.index);
  return {
    all: one.all + other.all,
    reads: one.reads + other.reads,
    first: first.slice(0, MAX_NAMED_REQUESTS),
    lastUs: Math.max(one.lastUs, other.lastUs),
  };
}

function createGroup(requests: readonly NotedRequest[], moment: 'start' | 'end'): RequestGroup {
  const own = requests.filter(({ isLoad }) => !isLoad);
  const lastUs = own.reduce((latestUs, one) => Math.max(latestUs, one[moment]?.atUs ?? 0), 0);
  return { all: own.length, reads: countReads(own), first: own.slice(0, MAX_NAMED_REQUESTS), lastUs };
}

function countReads(requests: readonly NotedRequest[]): number {
  return requests.filter(({ operation }) => operation.type === 'get').length;
}
