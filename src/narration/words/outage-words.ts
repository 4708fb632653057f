import { durationOf, pluralize } from '../../base/text.ts';
import type { FactOf } from '../facts/fact.ts';
import { nameLeaderless, stopsWrites } from '../names/report-names.ts';
import { findOldLeader } from './election-words.ts';
import { cite } from './rules.ts';
import { always, type Source, type Wordings } from './wording.ts';

type Outage = FactOf<'outage'>;

const causes: Readonly<Record<Exclude<Outage['cause'], 'unknown'>, string>> = {
  'new-leader': 'The change of leader',
  'same-leader': 'The election',
  'no-quorum': 'A lost quorum',
  'leader-stayed': 'The outage',
  'failed-transfer': 'The failed transfer',
};

export const outageWords: Wordings<'outage'> = {
  outage: {
    part: 'detail',
    rank: 6,
    short(fact, now) {
      const { cause } = fact;
      // The leader of a program need not commit anything before it gets a write.
      if (cause === 'unknown' || fact.isByHand === true || now.origin === 'program' || now.leader === undefined) {
        return undefined;
      }
      const text = `${causes[cause]} stopped all writes for ${sumUp([fact])}`;
      if (cause === 'leader-stayed' || cause === 'failed-transfer') {
        const why =
          cause === 'leader-stayed' ? cite(now, 'commit-majority') : cite(now, 'transfer', 'transfer-timeout');
        return { text: `${text}, but the leader stayed.`, why, holds: always };
      }
      // Two leaders are the greater news.
      if (findOldLeader(now) !== undefined) return undefined;
      const change = now.view.leaderChanges.filter(({ electedUs }) => electedUs <= fact.atUs).at(-1);
      return { text: `${text}.`, why: cite(now, 'election-timeout', 'majority'), change, holds: always };
    },
    long: (fact, source) => `${nameEffect(source)} for ${sumUp([fact])}.`,
    together: (facts, _last, source) =>
      `${nameEffect(source)} during ${pluralize(facts.length, 'outage')}, of ${sumUp(facts)} in total.`,
  },
};

function nameEffect(source: Source): string {
  return stopsWrites(source) ? 'No new write could commit' : nameLeaderless(source);
}

function sumUp(outages: readonly Outage[]): string {
  const bound = outages.some(({ isLowerBound }) => isLowerBound) ? 'at least ' : '';
  return bound + durationOf(outages.reduce((sum, { lengthUs }) => sum + lengthUs, 0));
}
