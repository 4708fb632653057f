import { capitalize, durationOf, pluralize } from '../../../core/base/text.ts';
import { markDoubts } from '../../../core/timeline/describe/words.ts';
import type { Doubts } from '../../../core/timeline/events/outage-types.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { nameLeaderless, nameQuorum, reportMoment, stopsWrites } from '../names/report-names.ts';
import { ESTIMATE_MEANING } from '../words/outage-words.ts';
import { findLongestGapUs, hasLaterTerm } from './blind-spots.ts';
import type { Chronicle } from './chronicle.ts';
import { type Outage, saysNothing } from './outage-writer.ts';
import { findLongestStall, stallLengthOf, summarizeStalls, tellStallLength } from './stall-words.ts';
import { tellStretches, tellTotal } from './stretch-words.ts';
import { lengthOf } from './stretches.ts';
import { isAbsence } from './unseen-changes.ts';

/** The outages after the wait for the first leader, and the part of that wait after a setback. */
export function laterOutages({ outages, after }: Chronicle): readonly Outage[] {
  return outages.flatMap((one): Outage | readonly Outage[] => {
    if (one.isFirstWait === true) return one.setback === undefined ? [] : { start: one.setback, end: one.end };
    return saysNothing(one, after) ? [] : one;
  });
}

/**
 * The line "Outages" of a report. It begins with the longest stall, outage or blind spot, because a reader takes the first figure for
 * the worst that happened.
 */
export function tellOutages(chronicle: Chronicle, excerpt: Excerpt): string {
  const { toUs } = excerpt;
  const longest = findLongestStall(chronicle.stalls);
  const [stalls, others] = [summarizeStalls(chronicle.stalls), tellOutagesAndBlindSpots(chronicle, excerpt)];
  if (longest === undefined) return others;
  const isFirst =
    findLongestUs(laterOutages(chronicle), toUs) <= stallLengthOf(longest) &&
    chronicle.blindSpots.every((spot) => findLongestGapUs(spot, toUs) <= stallLengthOf(longest));
  return isFirst ? `${stalls} ${others}` : `${others} ${stalls}`;
}

/** For the title of a report: the longest stall, or else outages of more than a second in all. */
export function nameDowntime(chronicle: Chronicle, excerpt: Excerpt): string | undefined {
  const { toUs } = excerpt;
  const stall = findLongestStall(chronicle.stalls);
  if (stall !== undefined) return `writes stalled for ${tellStallLength(stall)}`;
  const outages = knowsOutages(chronicle, excerpt) ? laterOutages(chronicle) : [];
  if (outages.reduce((sum, one) => sum + lengthOf(one, toUs), 0) <= MIN_TITLE_US) return undefined;
  const isOpen = outages.at(-1)?.end === undefined;
  const total = tellTotal(outages, toUs, { ...doubtsOfAll(outages), ...(isOpen && { isLowerBound: true }) });
  const subject = stopsWrites(excerpt) ? 'writes stopped for' : `${outages.length > 1 ? 'outages' : 'an outage'} took`;
  return `${subject} ${total}${outages.length > 1 ? ' in total' : ''}`;
}

const MIN_TITLE_US = 1_000_000;

function knowsOutages({ blindSpots }: Chronicle, { knowsRoles, provenance }: Excerpt): boolean {
  return knowsRoles && (provenance.origin !== 'program' || blindSpots.length === 0);
}

function doubtsOfAll(outages: readonly Outage[]): Doubts {
  return {
    ...(outages.some(({ isEstimate }) => isEstimate) && { isEstimate: true }),
    ...(outages.some(({ isLowerBound }) => isLowerBound) && { isLowerBound: true }),
  };
}

function tellOutagesAndBlindSpots(chronicle: Chronicle, excerpt: Excerpt): string {
  const { toUs, knowsRoles } = excerpt;
  if (!knowsRoles) return 'Unknown, because the file does not say which nodes led.';
  if (!knowsOutages(chronicle, excerpt)) return 'Unknown, because the file lacks the state of some members.';
  const first = chronicle.outages.find(({ isFirstWait }) => isFirstWait === true);
  if (first !== undefined && first.end === undefined) {
    const what = stopsWrites(excerpt)
      ? 'No leader could commit a write'
      : 'No leader was seen to be ready with a majority';
    return `${what} in the whole ${durationOf(lengthOf(first, toUs))}.`;
  }
  const { blindSpots } = chronicle;
  const longestUs = findLongestUs(laterOutages(chronicle), toUs);
  const isSecond = blindSpots.some((spot) => findLongestGapUs(spot, toUs) > longestUs);
  const seen = tellSeenOutages(chronicle, first, excerpt, isSecond);
  const blind = tellBlindSpots(chronicle, toUs);
  if (blind === undefined) return seen ?? tellNoOutage(chronicle, first, excerpt);
  if (seen === undefined) return hasGlimpse(chronicle) ? `${blind} ${GLIMPSE}` : blind;
  return isSecond ? `${blind} ${seen}` : `${seen} ${blind}`;
}

function findLongestUs(outages: readonly Outage[], toUs: number): number {
  return outages.reduce((most, one) => Math.max(most, lengthOf(one, toUs)), 0);
}

const GLIMPSE = 'The page saw only a moment of an outage, because it lacked events.';

function hasGlimpse({ outages }: Chronicle): boolean {
  return outages.some(({ isLowerBound }) => isLowerBound);
}

function tellNoOutage(chronicle: Chronicle, first: Outage | undefined, excerpt: Excerpt): string {
  const { origin } = excerpt.provenance;
  if (hasGlimpse(chronicle)) return origin === 'program' ? 'The file shows an outage, but not when it began.' : GLIMPSE;
  const terms = new Set(
    [...excerpt.spans.values()].flat().flatMap(({ role, term }) => (role === 'leader' ? term : [])),
  );
  // A busy node can drop the events of its election.
  if (origin === 'real' && terms.size > 1) return 'The page saw none, but it saw leaders of several terms.';
  // The first outage of a real cluster is only the wait for its first reports.
  const start =
    first?.end && origin === 'simulator' ? `The first leader was ready at ${reportMoment(first.end.atUs)}. ` : '';
  const view = origin === 'simulator' ? '' : 'As far as the events show, ';
  if (chronicle.stalls.length === 0) {
    return start + capitalize(`${view}${start === '' ? '' : 'after that, '}there was no outage.`);
  }
  // Beside a stall, "no outage" would read as a contradiction.
  const quorum = nameQuorum(excerpt);
  const kept = start === '' ? `a leader kept its ${quorum} once there was one.` : `it kept its ${quorum}.`;
  return start + capitalize(view + (first === undefined ? `a leader had a ${quorum} all the time.` : kept));
}

/** `isSecond`: these sentences follow those of a blind spot, and must not read as the length of its election. */
function tellSeenOutages(
  chronicle: Chronicle,
  first: Outage | undefined,
  excerpt: Excerpt,
  isSecond: boolean,
): string | undefined {
  const { toUs } = excerpt;
  const later = laterOutages(chronicle);
  if (later.length === 0) return undefined;
  // Beside a stall, the outages are not all the times in which writes stopped.
  const isPlain = stopsWrites(excerpt) && chronicle.stalls.length === 0;
  const hasSeveral = later.length > 1;
  const isOpen = later.at(-1)?.end === undefined;
  const longestUs = findLongestUs(later, toUs);
  const doubts = doubtsOfAll(later);
  // An outage of which the page saw only a part can be longer than the longest.
  const length = markDoubts(durationOf(longestUs), {
    isEstimate: later.some((one) => one.isEstimate === true && lengthOf(one, toUs) === longestUs),
    isLowerBound: doubts.isLowerBound,
  });
  const mayLackOne =
    excerpt.provenance.origin !== 'program' && (chronicle.blindSpots.length > 0 || hasGlimpse(chronicle));
  const longest = hasSeveral && `The longest outage${mayLackOne ? ' that the page saw' : ''} took ${length}.`;
  const subject = isPlain
    ? `Writes stopped${hasSeveral || isOpen || mayLackOne ? '' : ' once,'}`
    : nameLeaderless(excerpt);
  const sentences = [
    ...(hasSeveral && excerpt.provenance.origin === 'real'
      ? [longest, `The page saw ${pluralize(later.length, 'outage')}, of ${tellTotal(later, toUs, doubts)} in total.`]
      : [`${isSecond ? 'The page also saw an outage' : subject} ${tellStretches(later, toUs, doubts)}.`, longest]),
    first?.setback !== undefined && `${hasSeveral ? 'The first one' : 'The outage'} began before any leader was ready.`,
    isOpen && `${hasSeveral ? 'The last one' : 'The outage'} was not over at the end.`,
    doubts.isEstimate === true && ESTIMATE_MEANING,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

function tellBlindSpots(chronicle: Chronicle, toUs: number): string | undefined {
  const [worst, ...others] = chronicle.blindSpots.toSorted(
    (one, other) => findLongestGapUs(other, toUs) - findLongestGapUs(one, toUs),
  );
  if (worst === undefined) return undefined;
  const { commits } = worst;
  const otherCommits = others.reduce((sum, spot) => sum + (spot.commits?.count ?? 0), 0);
  const question = commits === undefined ? 'tell whether writes could commit' : 'rule out an outage';
  const election = 'came back to a later term, so an election took place.';
  const isOnlyAway = chronicle.blindSpots.every((spot) => isAbsence(spot, chronicle));
  if (isOnlyAway) {
    // The line Contact has the length.
    const blind = 'The page cannot tell whether writes could commit while it was away.';
    return chronicle.blindSpots.some(hasLaterTerm) ? `${blind} It ${election}` : blind;
  }
  const lack = isAbsence(worst, chronicle) ? 'was away, so it cannot' : 'heard too few nodes to';
  const sentences = [
    `${capitalize(tellStretches([worst], toUs))}, the page ${lack} ${question}.`,
    hasLaterTerm(worst) && `It ${election}`,
    commits !== undefined && `In that time a leader committed ${pluralize(commits.count, 'entry', 'entries')}.`,
    others.length > 0 &&
      `The page had ${pluralize(others.length, 'other blind spot')}, of ${tellTotal(others, toUs)}${others.length > 1 ? ' in total' : ''}${otherCommits > 0 ? `, in which a leader committed ${pluralize(otherCommits, 'entry', 'entries')}` : ''}.`,
    !hasLaterTerm(worst) &&
      others.some(hasLaterTerm) &&
      `After ${others.length > 1 ? 'one of them' : 'that one'} the page ${election}`,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}
