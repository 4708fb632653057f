import { countOf, listed, pluralize } from '../../core/base/text.ts';
import { ranks } from './report-episodes.ts';

/** The parts of an episode in Markdown. */
export interface EpisodeText {
  readonly rank: number;
  readonly heading: string;
  readonly story: string;
  readonly table: string;
  readonly hasEvents: boolean;
}

interface Fitted {
  /** For each episode. Empty if it is left out. */
  readonly texts: readonly string[];
  /** The characters for the lines of all lists of events. Undefined if there is no room for lists. */
  readonly eventRoom: number | undefined;
  /** A paragraph that says what is left out, or nothing. */
  readonly note: string;
}

/** The characters around the events of an episode, with the line that says how many are left out. */
const FOLD_LENGTH = 250;
const NOTE_LENGTH = 250;

/**
 * Fits episodes into that many characters. The lists of events go first, then tables of logs, and then whole episodes. Those of a low
 * rank go before the others, and late ones before early ones. Episodes with a violation keep their headings while those fit.
 */
export function fitEpisodes(episodes: readonly EpisodeText[], room: number): Fitted {
  const parts = episodes.map((episode) => ({ ...episode }));
  const listTexts = (): readonly string[] => parts.map(({ heading, story, table }) => heading + story + table);
  const spare = room - listTexts().join('').length;
  const folds = parts.filter(({ hasEvents }) => hasEvents).length;
  if (spare >= folds * FOLD_LENGTH) return { texts: listTexts(), eventRoom: spare - folds * FOLD_LENGTH, note: '' };
  let excess = NOTE_LENGTH - spare;
  const inOrder = parts.toReversed().sort((one, other) => one.rank - other.rank);
  const lost = { tables: 0, episodes: 0, stories: 0 };
  for (const part of inOrder) {
    if (excess <= 0 || part.table === '') continue;
    excess -= part.table.length;
    part.table = '';
    lost.tables += 1;
  }
  for (const part of inOrder) {
    if (excess <= 0) break;
    const keepsHeading = part.rank === ranks.violation;
    excess -= part.story.length + (keepsHeading ? 0 : part.heading.length);
    Object.assign(part, { story: '', heading: keepsHeading ? part.heading : '' });
    lost[keepsHeading ? 'stories' : 'episodes'] += 1;
  }
  for (const part of inOrder) {
    if (excess <= 0 || part.heading === '') continue;
    excess -= part.heading.length;
    part.heading = '';
    lost.stories -= 1;
    lost.episodes += 1;
  }
  const hasTables = parts.some(({ table }) => table !== '');
  const missing = [
    folds > 0 && 'the lists of events',
    lost.tables > 0 && (hasTables ? `${pluralize(lost.tables, 'table')} of logs` : 'the tables of logs'),
    lost.episodes > 0 && `${countOf(lost.episodes)} of its ${pluralize(parts.length, 'episode')}`,
    lost.stories > 0 && `the text of ${pluralize(lost.stories, 'episode')} with a violation`,
  ].filter((one) => one !== false);
  const note = `To fit into an issue on GitHub, this report leaves out ${listed(missing)}. The HTML report has all of them.\n\n`;
  return { texts: listTexts(), eventRoom: undefined, note };
}

/** Returns the most characters for one list, so that all fit into the room and only the longest are cut. */
export function findShare(lengths: readonly number[], room: number): number {
  let left = room;
  for (const [place, length] of lengths.toSorted((one, other) => one - other).entries()) {
    const share = left / (lengths.length - place);
    if (length > share) return share;
    left -= length;
  }
  return Infinity;
}
