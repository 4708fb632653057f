import { neededIn, type Tallies } from '../../../../core/base/tally.ts';
import { listed } from '../../../../core/base/text.ts';
import type { Count } from '../../../../core/raft/check.ts';
import type { Voice } from '../voice.ts';

// Phrases for the checks that count a majority: of votes, of copies of an entry, or of replies that confirm a read.

/** "3 of 5", or in a joint configuration "2 of 3 old and 3 of 5 new voters". */
export function nameCounts(tallies: Tallies): string {
  const [first = 'no voters', second] = tallies.map(({ count, voters }) => `${count} of ${voters}`);
  return second === undefined ? first : `${first} old and ${second} new voters`;
}

/** Only a broken rule counts a learner. Without this sentence, the count would look like a true majority. */
export function nameCountedLearners(count: Count): string {
  const counted = listCountedLearners(count);
  return counted.length === 0 ? '' : `${listed(counted)} ${counted.length === 1 ? 'is a learner' : 'are learners'}. `;
}

/** The section that says who counts. `plain` is the one for a single set of voters. */
export function sectionOfCount(count: Count, plain: string): string {
  if (listCountedLearners(count).length > 0) return 'thesis §4.2.1';
  return count.tallies.length > 1 ? '§6' : plain;
}

function listCountedLearners({ voters, configuration }: Count): Count['voters'] {
  return voters.filter((id) => !configuration.voters.includes(id) && !configuration.outgoing.includes(id));
}

/** Continues the counts with ", a majority", or with ", and needs 3". */
export function nameMajority(
  { tallies, result }: { readonly tallies: Tallies; readonly result: boolean },
  { s }: Voice,
): string {
  if (result) return tallies.length > 1 ? ', a majority of both' : ', a majority';
  return tallies.length === 0 ? '' : `, and need${s} ${listed(tallies.map((tally) => String(neededIn(tally))))}`;
}
