import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import { CLOCK_ERROR_MS, findLengthErrorMs, findMomentErrorMs, UNPROVEN_MS } from './allowed-errors.ts';
import { type Claim, readClaims, readDuration } from './claims.ts';
import { NEVER_MS, overlaps, type Situation } from './situation.ts';
import { nameSpan } from './story.ts';
import type { Span, TrueOutage, TrueState } from './true-run.ts';
import type { Headline, Telling, Watched } from './watch.ts';

/** The page gives up a silent connection after 4 s, and then waits up to 1.25 s before it dials. */
const RECONNECT_MS = 5_500;
/** A page needs this long to connect to all nodes, and to get their reports. */
const FIRST_REPORTS_MS = 200;
/** A headline gives tenths of a second. */
const HEADLINE_ROUNDING_MS = 50;
/** An episode gives hundredths of a second. */
const SENTENCE_ROUNDING_MS = 10;

/** Counts a situation that was judged. */
export type Meet = (situation: string) => void;

/** Returns a line for each mistake. It begins with the kind of the mistake. */
export function judge(situation: Situation, watched: Watched, meet: Meet = () => undefined): readonly string[] {
  const { page, reopened, headlines, problems } = watched;
  const judgeTelling = (telling: Telling): readonly string[] => [
    ...judgeStatus(situation, telling),
    ...judgeWords(situation, telling, meet),
    ...judgeCompleteness(situation, telling, meet),
  ];
  const { run, troubles } = situation;
  if (run.outages.some((one) => one.fromMs < run.attachMs && run.attachMs < one.toMs)) meet('opening in an outage');
  if (troubles.some(({ toMs }) => toMs === NEVER_MS)) meet('node that never reports');
  if (page.otherOutages > 0) meet('other outage');
  const ofPage = judgeTelling(page);
  const ofExport = judgeTelling(reopened).filter((one) => !ofPage.includes(one));
  return [
    ...problems.map((problem) => `problem: ${problem}`),
    ...judgeHeadlines(situation, headlines, meet),
    ...new Set([...ofPage, ...ofExport.map((one) => `${one} (in the export)`)]),
    ...compareTellings(page, reopened),
    ...judgeEventTimes(watched),
  ];
}

const lengthOf = ({ fromMs, toMs }: Span): number => toMs - fromMs;

/** Each true outage, and each row of them that can be told as one. */
function listTellable(situation: Situation): readonly Span[] {
  const { outages } = situation.run;
  const isJoined = (before: Span, after: Span): boolean =>
    after.fromMs - before.toMs <= Math.max(UNPROVEN_MS, findMomentErrorMs(situation, after));
  return outages.flatMap(({ fromMs }, first) => {
    const rest = outages.slice(first);
    const end = rest.findIndex((one, place) => place > 0 && !isJoined(rest[place - 1] ?? one, one));
    return rest.slice(0, end === -1 ? undefined : end).map(({ toMs }) => ({ fromMs, toMs }));
  });
}

/** Returns false if the page may have lacked the news of a majority at some time of the span. */
function isInSight({ run, faults, troubles }: Situation, span: Span): boolean {
  const recent = { fromMs: span.fromMs - RECONNECT_MS, toMs: span.toMs };
  const troubled = troubles.filter((one) => one.type !== 'busy' && overlaps(one, recent)).map(({ node }) => node);
  const states = run.listStates(recent);
  // After a command, each node that runs tells of the others.
  if (faults === 'commands' && troubled.length === 0) {
    return states.every(({ stopped }) => stopped.length < run.nodes.length);
  }
  return new Set([...troubled, ...states.flatMap(({ stopped }) => stopped)]).size < run.nodes.length / 2;
}

/** A lower bound only has to lie within a true outage. */
function judgeStatus(situation: Situation, { outages }: Telling): readonly string[] {
  const tellable = listTellable(situation);
  // `status()` ends an outage at its repair, also if an election follows at once.
  const withParts = (told: Span): Span => ({
    fromMs: outages.find((one) => one !== told && Math.abs(one.toMs - told.fromMs) <= 1)?.fromMs ?? told.fromMs,
    toMs: told.toMs,
  });
  return outages.flatMap((told) => {
    const errorMs = findMomentErrorMs(situation, told);
    const isTrue = (truth: Span): boolean =>
      told.fromMs >= truth.fromMs - errorMs &&
      told.toMs <= truth.toMs + errorMs &&
      (told.isLowerBound || lengthOf(withParts(told)) >= lengthOf(truth) - findLengthErrorMs(situation, truth));
    return tellable.some(isTrue) ? [] : `false outage: status() has ${nameSpan(told)}`;
  });
}

function judgeWords(situation: Situation, { episodes, reported, summary }: Telling, meet: Meet): readonly string[] {
  // On the screen, a late event is in the episode of its arrival.
  const shown = episodes.map((episode) => {
    const earlier = situation.troubles.filter((one) => overlaps(one, episode, RECONNECT_MS));
    return { ...episode, fromMs: Math.min(episode.fromMs, ...earlier.map(({ fromMs }) => fromMs)) };
  });
  const claims = readClaims([...shown, ...reported, ...summary]);
  for (const { isLowerBound, isLongest, count } of claims) {
    meet(isLowerBound ? 'lower bound' : isLongest ? 'longest outage' : count > 1 ? 'total' : 'duration');
  }
  const { outages, attachMs } = situation.run;
  // A page that opens at the end of an outage has its first reports only afterwards.
  const hadElection = outages.some(({ hasElection, toMs }) => hasElection && toMs > attachMs + FIRST_REPORTS_MS);
  return [
    ...claims.filter((claim) => !isTrueClaim(situation, claim)).map(({ sentence }) => `false duration: ${sentence}`),
    ...summary
      .filter(({ text }) => hadElection && /all the time|kept its/.test(text))
      .map(({ text }) => `denied outage: ${text}`),
  ];
}

function isTrueClaim(situation: Situation, claim: Claim): boolean {
  const { lengthMs, isLowerBound, count, isLongest } = claim;
  const tellable = listTellable(situation).filter((one) => overlaps(one, claim, findMomentErrorMs(situation, one)));
  const errorOf = (span: Span): number => findLengthErrorMs(situation, span);
  if (isLongest && !isLowerBound) {
    const isLonger = (one: TrueOutage): boolean =>
      one.hasElection &&
      one.toMs > situation.run.attachMs + FIRST_REPORTS_MS &&
      lengthOf(one) - errorOf(one) > lengthMs;
    if (situation.run.outages.some(isLonger)) return false;
  }
  // Looks for that many outages, one after the other, whose lengths add up. A blind spot can divide an outage into several bounds.
  const addsUp = (left: number, afterMs: number, leastMs: number, mostMs: number): boolean => {
    if (isLowerBound && lengthMs <= mostMs) return true;
    if (left === 0 || leastMs > lengthMs) return leastMs <= lengthMs && lengthMs <= mostMs;
    return tellable.some((one) => {
      const [shortestMs, longestMs] = [lengthOf(one) - errorOf(one), lengthOf(one) + errorOf(one)];
      const least = isLowerBound ? 0 : leastMs + shortestMs;
      return one.fromMs >= afterMs && addsUp(left - 1, one.toMs, least, mostMs + longestMs);
    });
  };
  return addsUp(count, 0, 0, 0);
}

/**
 * With all streams on time, each outage has its duration. A fault from outside that causes no election is exempt, because no event
 * marks it. So is an outage that is shorter than its error, unless a leader was elected.
 */
function judgeCompleteness(situation: Situation, { outages, episodes }: Telling, meet: Meet): readonly string[] {
  const { run, faults, troubles } = situation;
  if (troubles.length > 0) return [];
  const claims = readClaims(episodes).filter(({ isLowerBound }) => !isLowerBound);
  return run.outages.flatMap((truth) => {
    const errorMs = findLengthErrorMs(situation, truth);
    const isMarked = truth.hasElection || (faults === 'commands' && lengthOf(truth) > errorMs);
    const isAfterOpening = truth.fromMs >= run.attachMs + FIRST_REPORTS_MS + UNPROVEN_MS;
    if (!isMarked || !isAfterOpening || !isInSight(situation, truth)) return [];
    // A winner that has just started may have no stream yet.
    const winner = run.listStates({ fromMs: truth.toMs, toMs: truth.toMs })[0]?.leader ?? '';
    const recent = run.listStates({ fromMs: truth.fromMs - RECONNECT_MS, toMs: truth.toMs });
    if (faults !== 'commands' && recent.some(({ stopped }) => stopped.includes(winner))) return [];
    meet(`outage on time, by ${faults}`);
    const covers = (told: Span): boolean => told.fromMs <= truth.fromMs + errorMs && told.toMs >= truth.toMs - errorMs;
    if (truth.hasElection && !outages.some(covers)) return `missing outage: status() lacks ${nameSpan(truth)}`;
    const isTold = claims.some((one) => overlaps(one, truth, errorMs) && one.lengthMs >= lengthOf(truth) - errorMs);
    return isTold ? [] : `missing duration: no episode gives that of ${nameSpan(truth)}`;
  });
}

/** The denials in headlines, and the states in which each is false. */
const denials: readonly (readonly [kind: string, words: RegExp, isFalseIn: (state: TrueState) => boolean])[] = [
  ['denied quorum', /^No quorum\. (?!No majority answers)/, ({ hasQuorum }) => hasQuorum],
  [
    'denied leader',
    /^(?:No leader|No quorum|No node can win|Electing)|No working leader|has lost its majority/,
    ({ leader }) => leader !== undefined,
  ],
  ['invented leader', /^\w+ leaders/, ({ crowns }) => crowns < 2],
];

/** The wait for a leader begins again after one that is deposed before its first commit, although the outage goes on. */
function listWaits({ run }: Situation, outage: Span): readonly Span[] {
  const states = run.listStates(outage);
  const win = states.findIndex(({ crowns }, place) => crowns > (states[place - 1]?.crowns ?? crowns));
  return [outage, ...(win === -1 ? [] : states.slice(win + 1)).map(({ atMs }) => ({ ...outage, fromMs: atMs }))];
}

/** Frames in a row with the same kind of mistake share a line. */
function judgeHeadlines(situation: Situation, headlines: readonly Headline[], meet: Meet): readonly string[] {
  const waits = listTellable(situation).flatMap((outage) => listWaits(situation, outage));
  const mistakes: { readonly kind: string; readonly first: Headline; lastPlace: number }[] = [];
  for (const [place, headline] of headlines.entries()) {
    const { atMs, text } = headline;
    const note = (kind: string): void => {
      const last = mistakes.at(-1);
      if (last?.kind === kind && last.lastPlace === place - 1) last.lastPlace = place;
      else mistakes.push({ kind, first: headline, lastPlace: place });
    };
    const errorMs = findMomentErrorMs(situation, { fromMs: atMs, toMs: atMs });
    const around = { fromMs: atMs - errorMs, toMs: atMs + CLOCK_ERROR_MS };
    const said = denials.filter(([, words]) => words.test(text));
    if (said.length === 0) continue;
    meet(`headline ${text.split('.')[0]?.replaceAll(/n\d/g, 'n1')}`);
    const states = situation.run.listStates(around);
    // A busy leader can drop the event of its step-down. Its next report ends that error.
    const hasDrops = situation.troubles.some((one) => one.type === 'busy' && overlaps(one, around));
    const mayLackStepDown = hasDrops && new Set(states.map(({ term }) => term)).size > 1;
    const [kind] =
      said.find(([name, , isFalseIn]) => states.every(isFalseIn) && !(name === 'invented leader' && mayLackStepDown)) ??
      [];
    const wait = readDuration(text);
    const isTrueWait = (truth: Span): boolean => {
      const excessMs = (wait?.lengthMs ?? 0) - (atMs - truth.fromMs);
      const allowedMs = findMomentErrorMs(situation, truth) + HEADLINE_ROUNDING_MS;
      return (
        overlaps(truth, around) && excessMs <= allowedMs && (wait?.isLowerBound === true || -excessMs <= allowedMs)
      );
    };
    if (kind !== undefined) note(kind);
    else if (wait !== undefined && !waits.some(isTrueWait)) note('false wait');
  }
  return mistakes.map(({ kind, first, lastPlace }) => {
    const span = { fromMs: first.atMs, toMs: headlines[lastPlace]?.atMs ?? 0 };
    return `${kind}: “${first.text}” is shown for ${nameSpan(span)}`;
  });
}

function compareTellings(page: Telling, reopened: Telling): readonly string[] {
  const compare = <One>(
    list: (telling: Telling) => readonly One[],
    isSame: (one: One, other: One) => boolean,
    name: (one: One) => string,
  ): readonly string[] => {
    const [ours, theirs] = [list(page), list(reopened)];
    // Each has its own partner, so an outage that is listed twice is a difference.
    const nameOwn = (all: readonly One[], [...others]: readonly One[]): string =>
      all
        .flatMap((one) => {
          const place = others.findIndex((other) => isSame(one, other));
          if (place >= 0) others.splice(place, 1);
          return place >= 0 ? [] : name(one);
        })
        .join(', ');
    const [onPage, inExport] = [nameOwn(ours, theirs), nameOwn(theirs, ours)];
    return onPage + inExport === '' ? [] : [`export differs: [${onPage}] on the page, [${inExport}] in the export`];
  };
  const isNear = (oneMs: number, otherMs: number): boolean => Math.abs(oneMs - otherMs) <= CLOCK_ERROR_MS;
  return [
    ...compare(
      ({ outages }) => outages,
      (one, other) =>
        one.term === other.term &&
        one.isLowerBound === other.isLowerBound &&
        isNear(one.fromMs, other.fromMs) &&
        isNear(one.toMs, other.toMs),
      nameSpan,
    ),
    ...compare(({ summary }) => readClaims(summary), isSameClaim, nameClaim),
    // On the screen, a late outage is in the episode of its arrival. So the episodes can group them otherwise.
    ...compare(({ episodes }) => addUp(readClaims(episodes)), isSameClaim, nameClaim),
  ];
}

type Total = Pick<Claim, 'sentence' | 'lengthMs' | 'isLowerBound' | 'count'>;

const nameClaim = ({ sentence }: Total): string => sentence;

function isSameClaim(one: Total, other: Total): boolean {
  const errorMs = (SENTENCE_ROUNDING_MS + CLOCK_ERROR_MS) * one.count;
  return one.isLowerBound === other.isLowerBound && Math.abs(one.lengthMs - other.lengthMs) <= errorMs;
}

function addUp(claims: readonly Claim[]): readonly Total[] {
  if (claims.length === 0) return [];
  const sum = (key: 'lengthMs' | 'count'): number => claims.reduce((total, one) => total + one[key], 0);
  const isLowerBound = claims.some((one) => one.isLowerBound);
  return [{ sentence: claims.map(nameClaim).join(' '), lengthMs: sum('lengthMs'), count: sum('count'), isLowerBound }];
}

/** An export has each append and each commit at its own time. Returns the first mistake. */
function judgeEventTimes({ exportedEvents, trueEvents }: Watched): readonly string[] {
  const keyOf = ({ actor, event }: TimelineEvent): string | undefined => {
    if (event.type === 'commit-advanced') return `${actor} commits entry ${event.commitIndex}`;
    return event.type === 'entries-appended' ? `${actor} appends entry ${event.entries[0]?.index}` : undefined;
  };
  const timesUs = new Map<string, number[]>();
  for (const timed of trueEvents) {
    const key = keyOf(timed);
    if (key !== undefined) timesUs.set(key, [...(timesUs.get(key) ?? []), timed.atUs]);
  }
  const mistakes = exportedEvents.flatMap((timed) => {
    const key = keyOf(timed);
    if (key === undefined) return [];
    const offMs = Math.min(...(timesUs.get(key) ?? []).map((atUs) => Math.abs(atUs - timed.atUs) / 1_000));
    return offMs <= CLOCK_ERROR_MS ? [] : `false time: ${key} in the export ${Math.round(offMs)} ms from its time`;
  });
  return mistakes.slice(0, 1);
}
