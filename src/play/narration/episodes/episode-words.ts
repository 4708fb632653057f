import { countOf, durationOf, listed } from '../../../core/base/text.ts';
import { isAway } from '../../../core/timeline/view/absence.ts';
import { workingLeader } from '../../../core/timeline/view/membership.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { timeOf } from '../../../core/timeline/events/event.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { tellConnectionChanges } from './connection-words.ts';
import { describeTime } from './episode-time.ts';
import type { Episode } from './episodes.ts';
import { MAX_NAMED_REQUESTS } from './request-counts.ts';
import { nameCount } from './request-titles.ts';
import { nameNode, nameRequest, stopsWrites } from '../names/report-names.ts';
import { type Fact, type FactOf, listFacts } from '../facts/fact.ts';
import { tellUnknownRoles } from '../names/unknown-roles.ts';
import { wordingOf } from '../words/fact-words.ts';
import { listActions } from './action-list-titles.ts';
import { labelEpisode } from './episode-labels.ts';
import { titleOf } from './episode-titles.ts';
import { findLongestStall, tellEpisodeStalls } from './stall-words.ts';
import { tellStretches } from './stretch-words.ts';

/** The events around an episode. */
interface EpisodeContext extends Pick<Excerpt, 'provenance' | 'config' | 'knowsRoles' | 'toUs' | 'spacing'> {
  /** The index after the last event. */
  readonly endIndex: number;
  /** The episode has not ended, so what is open in it can still succeed. */
  readonly isOngoing: boolean;
}

export interface EpisodeWords {
  readonly title: string;
  /** One to three words, for the diagram. */
  readonly label: string;
  /** `0.60 to 0.68 s`, or `Moves 3 to 7`. */
  readonly time: string;
  /** Empty if the title says all. */
  readonly sentences: readonly string[];
}

const MAX_SENTENCES = 5;
/** How long the clients waited outranks every fact, so an episode always tells it. */
const CLIENT_RANK = 12;
/** Of one kind. Many of them have no sentence, or the same. */
const MAX_TOLD_FACTS = 50;

/** A sentence, with the place of its fact in the episode. */
interface Sentence {
  readonly text: string | undefined;
  readonly rank: number;
  readonly order: number;
}

/** Tells the facts of an episode in their order, and then what is still open at its end. */
export function tellEpisode(episode: Episode, context: EpisodeContext): EpisodeWords {
  const atEnd = (rank: number, text: string | undefined): Sentence => ({ text, rank, order: episode.facts.length });
  const facts = selectFacts(episode);
  const { counts } = episode;
  const stallUs = findLongestStall(episode.stalls)?.fromUs ?? 0;
  const all: readonly Sentence[] = [
    { text: listActions(episode.actions, context), rank: 11, order: -1 },
    { text: tellAbsence(episode, context), rank: 11, order: -2 },
    { text: tellInitialLeader(episode, context), rank: 8, order: -1 },
    ...tellFacts(facts, context, findSlowest(episode)),
    ...tellLeaseWaits(episode, facts, context),
    ...tellConnectionChanges(episode.connections, context).map(({ text, atUs }) => ({
      text,
      rank: 9,
      order: facts.filter((fact) => timeOf(fact) <= atUs).length - 0.5,
    })),
    {
      text: tellEpisodeStalls(episode.stalls, context),
      rank: CLIENT_RANK,
      order: facts.filter((fact) => timeOf(fact) <= stallUs).length - 0.5,
    },
    atEnd(counts.all > MAX_NAMED_REQUESTS && counts.succeeded > 0 ? CLIENT_RANK : 9, tellRequests(episode, context)),
    atEnd(8, context.knowsRoles ? tellOpenOutage(episode, context) : 'The file does not say which nodes led.'),
    atEnd(episode.after.hasHearing === true ? 10 : 8, tellBlindSpot(episode, context)),
    atEnd(12, tellViolation(episode, context)),
  ];
  const sentences = all
    .filter(({ text }, place) => text !== undefined && all.findIndex((one) => one.text === text) === place)
    .sort((one, other) => other.rank - one.rank)
    .slice(0, MAX_SENTENCES)
    .sort((one, other) => one.order - other.order)
    .flatMap(({ text }) => text ?? []);
  return {
    title: titleOf(episode, context),
    label: labelEpisode(episode),
    time: describeTime(episode, context),
    sentences,
  };
}

/** Leaves out the facts that a later one includes, and those that are beside the point. */
function selectFacts({ facts, cause }: Episode): readonly Fact[] {
  const splitTerms = new Set(listFacts(facts, 'split-vote').map(({ term }) => term));
  const committed = new Set(
    listFacts(facts, 'configuration').flatMap((one) => (one.isCommitted ? [one.entryIndex] : [])),
  );
  const wonTerm = listFacts(facts, 'election').at(-1)?.term ?? 0;
  const has = new Set(facts.map(({ type }) => type));
  const isElecting = facts.some((fact) => fact.type === 'campaign' && !fact.isInMinority);
  return judgeByLater(facts).filter((fact) => {
    if (fact.type === 'campaign') {
      return fact.isInMinority
        ? cause !== 'request' && !isElecting
        : !splitTerms.has(fact.term) && fact.term >= wonTerm;
    }
    if (fact.type === 'outage') return fact.isByHand !== true;
    if (fact.type === 'configuration') return fact.isCommitted || !committed.has(fact.entryIndex);
    return !(fact.type === 'action' && has.has('restart-of-all'));
  });
}

/** An outage can go on after its repair, or leave its leader in place. The last action of a moment has the harm of all. */
function judgeByLater(facts: readonly Fact[]): readonly Fact[] {
  const stayed = new Set(listFacts(facts, 'leader-stay').map(({ outage }) => outage.index));
  // One late event can reveal several outages, so its index does not tell them apart.
  const startOf = (one: FactOf<'outage'>): string => `${one.evidence[0]} ${timeOf(one) - one.lengthUs}`;
  const wholeOutages = new Map(listFacts(facts, 'outage').map((one) => [startOf(one), one]));
  const lastActions = new Map(listFacts(facts, 'action').map((one) => [one.atUs, one]));
  return facts.flatMap((fact): Fact | readonly Fact[] => {
    if (fact.type === 'outage') {
      if (wholeOutages.get(startOf(fact)) !== fact) return [];
      return stayed.has(fact.index) ? { ...fact, hasStayed: true } : fact;
    }
    const isPassing = fact.type === 'action' && fact.harm?.reach !== 'stopped' && lastActions.get(fact.atUs) !== fact;
    return isPassing ? { ...fact, harm: undefined } : fact;
  });
}

/** Of a few requests each has its own sentence. This returns the fact of the slowest one that succeeded. */
function findSlowest({ facts, counts }: Episode): Fact | undefined {
  if (counts.all < 2) return undefined;
  return listFacts(facts, 'outcome').find(
    ({ outcome, lengthUs }) => outcome.type === 'committed' && lengthUs === counts.slowestUs,
  );
}

function tellFacts(facts: readonly Fact[], context: EpisodeContext, slowest: Fact | undefined): readonly Sentence[] {
  return [...new Set(facts.map(({ type }) => type))].flatMap((type) => {
    const same = listFacts(facts, type);
    const [first, last] = [same[0], same.at(-1)];
    if (first === undefined || last === undefined) return [];
    const wording = wordingOf(last);
    // A person can replay a simulation, but the length of a real outage is only here.
    const rank = type === 'outage' && context.provenance.origin === 'real' ? 10 : wording.rank;
    const text = same.length > 1 ? wording.together?.(same, last, context) : undefined;
    // Causes stand where they began, and results where they were complete.
    if (text !== undefined) {
      return [
        { text, rank, order: facts.indexOf(wording.category === 'progress' || type === 'step-down' ? first : last) },
      ];
    }
    return same.slice(-MAX_TOLD_FACTS).map((fact) => ({
      text: wording.long(fact, context),
      rank: fact === slowest ? CLIENT_RANK : rank,
      order: facts.lastIndexOf(fact),
    }));
  });
}

function tellLeaseWaits(episode: Episode, facts: readonly Fact[], context: EpisodeContext): readonly Sentence[] {
  const { outages, firstIndex, endIndex } = episode;
  return outages.flatMap(({ phases = [], end }) =>
    phases.flatMap((phase, place) => {
      const lastIndex = (phases[place + 1]?.start ?? end)?.index ?? Infinity;
      if (phase.state !== 'lease' || phase.start.index >= endIndex || lastIndex <= firstIndex) return [];
      const verb = context.isOngoing && lastIndex >= endIndex ? 'waits' : 'waited';
      const text = `${nameNode(context, phase.leader)} ${verb} for the old leader’s lease to expire.`;
      return { text, rank: 9, order: facts.filter(({ index }) => index <= phase.start.index).length - 0.5 };
    }),
  );
}

function tellInitialLeader({ firstIndex, after }: Episode, context: EpisodeContext): string | undefined {
  if (context.provenance.origin !== 'real' || firstIndex > 0 || after.leaderChanges.length > 0) return undefined;
  const leader = workingLeader(after);
  return leader && `The page found ${nameNode(context, leader.id)} as the leader of term ${leader.term}.`;
}

function tellOpenOutage({ outages, endIndex, after }: Episode, context: EpisodeContext): string | undefined {
  const last = outages.at(-1);
  if (last === undefined || (last.end !== undefined && last.end.index < endIndex)) return undefined;
  // By hand such a leader only waits for the next moves.
  if (after.world.byHand === true && after.leadership.state === 'leader') return undefined;
  if (context.isOngoing) return tellOngoingOutage(after, context);
  if (context.provenance.origin === 'real') return 'The page saw no working leader at the end.';
  const isPlain = stopsWrites(context);
  if (after.leadership.state === 'no-quorum') {
    if (context.provenance.origin !== 'simulator') return 'No node was known to reach a majority of the voters.';
    return `No node reached a majority of the voters${isPlain ? ', so no new write could commit' : ''}.`;
  }
  if (after.leadership.state !== 'leader') return 'At the end, no leader had a majority.';
  return isPlain ? 'At the end, the leader was not yet able to commit new writes.' : undefined;
}

function tellAbsence({ actions }: Episode, { toUs }: EpisodeContext): string | undefined {
  const absence = actions[0]?.absence;
  return absence && `It recorded nothing ${tellStretches([absence], toUs)}, so that time is a blind spot.`;
}

function tellBlindSpot(
  { actions, before, after, fromUs, hasBlindSpot }: Episode,
  context: EpisodeContext,
): string | undefined {
  if (context.provenance.origin === 'program') return tellUnknownRoles(after);
  if (isAway(after.absence)) return actions[0]?.absence ? undefined : 'The page was away.';
  // The wait for a majority's reports after an absence is no second blind spot.
  const isReturning = actions[0]?.absence !== undefined || before.absence !== undefined;
  if (isReturning && (after.leadership.state !== 'unknown' || after.absence !== undefined)) return undefined;
  const { state, proof } = after.leadership;
  const hasRecord = after.hasHearing === true;
  if (hasRecord && !hasBlindSpot) return undefined;
  if (state !== 'unknown') {
    return hasRecord ? 'For a time, the page heard too few nodes to tell whether writes could commit.' : undefined;
  }
  if (proof !== undefined && proof.atUs >= fromUs) {
    return `${nameNode(context, proof.leader)} still committed, with voters that the page did not reach.`;
  }
  return `The leader or its majority ${context.isOngoing ? 'is' : 'was'} out of the page’s sight.`;
}

function tellOngoingOutage({ leadership: { state } }: View, context: EpisodeContext): string | undefined {
  const { origin } = context.provenance;
  const isPlain = stopsWrites(context);
  if (origin === 'real') return 'The page sees no working leader.';
  if (state === 'leader') return isPlain ? 'The leader cannot commit new writes yet.' : undefined;
  if (state !== 'no-quorum') return 'No leader has a majority now.';
  if (origin !== 'simulator') return 'No node is known to reach a majority of the voters.';
  return `No node reaches a majority of the voters${isPlain ? ', so no new write can commit' : ''}.`;
}

/** Tells the requests that have no fact for their outcome. */
function tellRequests(episode: Episode, { isOngoing }: EpisodeContext): string | undefined {
  const { requests, facts, endIndex, before, after } = episode;
  const { all: total, ended, succeeded, unknown, slowestUs } = episode.counts;
  if (total <= MAX_NAMED_REQUESTS && listFacts(facts, 'outcome').length === ended) {
    const open = requests.flatMap(({ end, operation }) =>
      end === undefined || end.index >= endIndex ? [nameRequest(operation)] : [],
    );
    if (open.length === 0) return undefined;
    return `${listed(open)} ${isOngoing ? `${open.length === 1 ? 'has' : 'have'} no answer yet` : 'had no answer by the end of this episode'}.`;
  }
  const all = nameCount(episode.counts) + (episode.otherWrites.all > 0 ? ' of this page' : '');
  const isByHand = before.world.byHand === true || after.world.byHand === true;
  if (succeeded === total) {
    const time = `${total === 1 ? '' : ', the slowest'} after ${durationOf(slowestUs)}`;
    return `${total === 1 ? '' : 'All '}${all} succeeded${isByHand ? '' : time}.`;
  }
  const waiting = total - ended;
  const counts: readonly (readonly [number, string])[] = [
    [succeeded, 'succeeded'],
    [ended - succeeded - unknown, 'changed nothing'],
    [unknown, 'ended with an unknown outcome'],
    [waiting, isOngoing ? `${waiting === 1 ? 'has' : 'have'} no answer yet` : 'still waited at the end'],
  ];
  const whole = counts.find(([count]) => count === total);
  if (whole !== undefined) return `All ${all} ${whole[1]}.`;
  const fates = listed(counts.flatMap(([count, what]) => (count === 0 ? [] : [`${countOf(count)} ${what}`])));
  const slowest = ` The ${succeeded === 1 ? '' : 'slowest '}success took ${durationOf(slowestUs)}.`;
  return `Of ${all}, ${fates}.${succeeded === 0 || isByHand ? '' : slowest}`;
}

function tellViolation({ violations: [first], endIndex }: Episode, context: EpisodeContext): string | undefined {
  // A run of the exam ends with its failure.
  const { examFailure } = context.provenance;
  const isLast = endIndex === context.endIndex;
  if (isLast && examFailure !== undefined && examFailure.atUs <= context.toUs) {
    return `The exam has found: ${examFailure.what}`;
  }
  return first && `The check “${first.property}” failed: ${first.description}`;
}
