import { firstWhere } from '../../../core/base/first-where.ts';
import { STALL_US } from '../../../core/timeline/view/stall-record.ts';
import { wordsOf } from './action-titles.ts';
import type { Episode } from './episodes.ts';
import type { NotedStall } from './stall-writer.ts';

/**
 * Gives each episode the stalls that begin in its time, and the first one also those before. A wait can become a stall after its episode
 * has ended, so this comes last. An episode whose stalls have not changed stays the same object.
 */
export function withStalls(episodes: readonly Episode[], all: readonly NotedStall[]): readonly Episode[] {
  let first = 0;
  return episodes.map((episode, place) => {
    const end = all.length === 0 ? 0 : Math.max(first, findEnd(episode, episodes[place + 1], all));
    const stalls = all.slice(first, end);
    first = end;
    const isSame = stalls.length === episode.stalls.length && stalls.every((one, at) => one === episode.stalls[at]);
    return isSame ? episode : { ...episode, stalls };
  });
}

/**
 * Returns the place of the first stall that belongs to a later episode.
 *
 * Under a load, a fault nearly always finds a write on its way, so its stall begins some milliseconds before it. That write was not late
 * yet if it had waited no longer than the slowest success of its episode. The episode of the fault then tells the stall.
 */
function findEnd({ counts }: Episode, next: Episode | undefined, all: readonly NotedStall[]): number {
  if (next === undefined) return all.length;
  const [action] = next.actions;
  const isFault = action?.atUs === next.fromUs && wordsOf(action).fault !== undefined;
  const untilUs = next.fromUs - (isFault ? Math.min(counts.slowestUs, STALL_US) : 0);
  return firstWhere(all.length, (at) => (all[at]?.fromUs ?? 0) >= untilUs);
}
