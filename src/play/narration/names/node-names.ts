import type { Tallies, Tally } from '../../../core/base/tally.ts';
import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';

/** Lists a few nodes by name, and counts more of them. */
export function nameNodes(ids: readonly NodeId[], maxNames = 4): string {
  return ids.length > maxNames ? `${ids.length} nodes` : listed(ids);
}

/** Chooses the verb for these nodes. */
export function verbFor(ids: readonly NodeId[], one: string, many: string): string {
  return ids.length === 1 ? one : many;
}

/** `3 of 5`, and in a joint configuration `3 of 5 old and 2 of 3 new voters`. `unit` follows a single tally. */
export function nameShare(tallies: Tallies, countIn: (tally: Tally) => number, unit = ''): string {
  const [first, second] = tallies.map((tally) => `${countIn(tally)} of ${tally.voters}`);
  return second === undefined ? `${first} ${unit}`.trim() : `${first} old and ${second} new voters`;
}

/** A count at the start of a sentence. */
export function countWord(count: number): string {
  return ['Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine'][count - 2] ?? String(count);
}
