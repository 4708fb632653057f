import { majorityOf } from './majority.ts';
import { pluralize } from './text.ts';

/** How many members of one set of voters count: they have granted a vote, or hold a copy. */
export interface Tally {
  readonly count: number;
  readonly voters: number;
  /** Defaults to a majority of the voters. A run with a broken rule can need fewer. */
  readonly needed?: number | undefined;
}

/** One tally, or in a joint configuration that of the old voters and then that of the new ones (§6). */
export type Tallies = readonly Tally[];

/** The thing that a tally counts. */
export type TallyUnit = 'vote' | 'pre-vote' | 'copy' | 'confirmation' | 'node';

export function neededIn({ needed, voters }: Tally): number {
  return needed ?? majorityOf(voters);
}

/** `2 votes, needs 3`. It avoids "2 of 3", which reads as a majority of three voters. */
export function describeTallies(tallies: Tallies, unit: TallyUnit): string {
  return tallies
    .map((tally, row) => {
      const count = pluralize(tally.count, unit, unit === 'copy' ? 'copies' : undefined);
      const among = tallies.length === 1 ? '' : ` among the ${row === 0 ? 'old' : 'new'} voters`;
      return `${count}${among}, needs ${neededIn(tally)}`;
    })
    .join('; ');
}
