import { capitalize, countOf, listed, oneLine, percent, pluralize, splitFew } from '../../../core/base/text.ts';
import { describeRecordedFailure } from '../../../core/timeline/describe/recorded-failure.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { hasAllRequests } from '../../../core/timeline/export/provenance.ts';
import { isShutdown } from '../../../core/run/action.ts';
import {
  type ActionWords,
  commandOf,
  CUT_FAULT,
  countTargets,
  joinNoted,
  nameOnlyCut,
  nameSameCut,
  type ToldAction,
  wordsOf,
} from './action-titles.ts';
import type { Chronicle, NotedAction, NotedRequest, Stop } from './chronicle.ts';
import { listNodes, reportMoment, nameRequest, timesOf } from '../names/report-names.ts';
import { laterOutages, tellOutages } from './outage-summary.ts';
import {
  countNodes,
  FOR_UNKNOWN_TIME,
  hasLasted,
  isFailure,
  isLostContact,
  nameStops,
  tellContact,
  tellStops,
} from './stop-words.ts';
import { tellStretches } from './stretch-words.ts';
import { isOpen, lengthOf, type Stretch } from './stretches.ts';
import { listPending, resolveUnanswered, type WriteFates } from './write-fates.ts';
import { listFacts } from '../facts/fact.ts';
import { noOtherWrites, type OtherWrites } from '../facts/other-writes.ts';
import { countOtherWrites } from './request-titles.ts';
import { hasUnseenChange } from './unseen-changes.ts';

/** The first screen of a report: what failed, for how long, and whether a write was lost. */
export interface Summary {
  readonly title: string;
  /** The title with its verdict first, for a place that can cut off its end. */
  readonly verdictFirstTitle: string;
  readonly facts: readonly SummaryFact[];
}

export interface SummaryFact {
  readonly subject: 'Devices' | 'Faults' | 'Contact' | 'Outages' | 'Writes' | 'Checks';
  readonly text: string;
  /** It tells of a broken promise of Raft. */
  readonly isBroken: boolean;
}

export function summarize(chronicle: Chronicle, fates: WriteFates, excerpt: Excerpt): Summary {
  const isBroken = excerpt.violations.length > 0 || excerpt.provenance.examFailure !== undefined;
  const removed = excerpt.events.filter(({ event }) => event.type === 'node-left').map(({ actor }) => actor);
  const named = [...excerpt.nodes, ...excerpt.after.world.nodes, ...removed].filter(
    (id) => excerpt.provenance.deviceNames?.[id] !== undefined,
  );
  const contact = tellContact(chronicle, excerpt);
  return {
    ...titlesOf(chronicle, fates, excerpt, isBroken),
    facts: [
      ...(named.length === 0
        ? []
        : [{ subject: 'Devices', text: `${listNodes(excerpt, named, Infinity)}.`, isBroken: false } as const]),
      { subject: 'Faults', text: tellFaults(chronicle, excerpt) + tellLoss(excerpt), isBroken: false },
      ...(contact === undefined ? [] : [{ subject: 'Contact', text: contact, isBroken: false } as const]),
      { subject: 'Outages', text: tellOutages(chronicle, excerpt), isBroken: false },
      { subject: 'Writes', text: tellWrites(fates, chronicle, excerpt), isBroken: fates.lost.length > 0 },
      { subject: 'Checks', text: tellChecks(chronicle, excerpt), isBroken },
    ],
  };
}

function titlesOf(
  chronicle: Chronicle,
  fates: WriteFates,
  excerpt: Excerpt,
  isBroken: boolean,
): Omit<Summary, 'facts'> {
  if (excerpt.provenance.examFailure !== undefined) {
    const title = 'The program broke a rule of Raft';
    return { title, verdictFirstTitle: title };
  }
  const faults = nameFaults(chronicle);
  const result = nameResult(fates, excerpt, isBroken);
  const story = [...faults, ...(excerpt.provenance.origin === 'real' ? nameElections(chronicle) : [])];
  if (story.length === 0) story.push(nameCalm(chronicle, excerpt));
  if (excerpt.provenance.origin === 'real' && hasLostMajority(chronicle)) story.push('the majority was lost');
  // The first clause says for which time all of them hold.
  const sinceUs = findLateStartUs(excerpt);
  if (sinceUs !== undefined) story[0] = `from ${reportMoment(sinceUs)} on, ${story[0]}`;
  return {
    title: joinClauses(result === undefined ? story : [...story, result]),
    verdictFirstTitle: result === undefined ? joinClauses(story) : `${capitalize(result)}. ${joinClauses(story)}.`,
  };
}

/** The start of a report that lacks earlier events of its run, although the person has not chosen that start. */
function findLateStartUs({ missingUntilUs, provenance, firstIndex, events }: Excerpt): number | undefined {
  const firstUs = events[0]?.atUs ?? 0;
  const isPartOfRun = provenance.isPartial === true && provenance.origin !== 'program' && firstIndex === 0;
  return missingUntilUs ?? (isPartOfRun && firstUs > 0 ? firstUs : undefined);
}

function joinClauses([...clauses]: readonly string[]): string {
  const last = clauses.pop() ?? '';
  return capitalize(clauses.length === 0 ? last : `${clauses.join(', ')}, and ${last}`);
}

function hasLostMajority({ cuts, after }: Chronicle): boolean {
  return [...cuts.map(({ before }) => before), after].some(({ leadership }) => leadership.state === 'no-quorum');
}

function nameResult(fates: WriteFates, excerpt: Excerpt, isBroken: boolean): string | undefined {
  const { kept, lost, unproven, unanswered } = fates;
  if (lost.length > 1) return `${countOf(lost.length)} acknowledged writes were lost`;
  if (lost.length === 1) return 'an acknowledged write was lost';
  if (isBroken) return 'safety was violated';
  if (unproven.length > 0 || kept.length === 0) return undefined;
  const isWhole = hasAllRequests(excerpt.provenance) && excerpt.firstIndex === 0;
  return `no ${unanswered.length + listPending(fates).length > 0 ? 'acknowledged ' : ''}write ${isWhole ? '' : 'in this report '}was lost`;
}

/** A fault from outside has no action, so the title names the elections that the actions on leaders do not explain. */
function nameElections({ actions, facts, outages, blindSpots, after }: Chronicle): readonly string[] {
  const { length } = listFacts(facts, 'election');
  // The first leader has replaced no other.
  if (length === 1 && outages.length === 1 && outages[0]?.isFirstWait === true) return [];
  if (length <= actions.filter((action) => wordsOf(action).victim?.isLeader === true).length) return [];
  if (after.hasHearing === true && blindSpots.length > 0) return [`the page saw ${pluralize(length, 'election')}`];
  return [length === 1 ? 'a leader was elected' : `${countOf(length)} leaders were elected`];
}

/** At most two clauses. */
function nameFaults({ actions }: Chronicle): readonly string[] {
  const byFault = new Map<string, (NotedAction & ActionWords)[]>();
  for (const words of joinNoted(actions).map((action) => ({ ...action, ...wordsOf(action) }))) {
    if (words.fault === undefined) continue;
    const same = byFault.get(words.fault) ?? [];
    same.push(words);
    byFault.set(words.fault, same);
  }
  const commands = new Set([...byFault.values()].flat().map(({ command, index }) => command?.id ?? index));
  if (byFault.size > 2) return [`there were ${countOf(commands.size)} faults`];
  const [firstVictim] = [...byFault.values()].flat().map(({ victim }) => victim);
  return [...byFault].map(([fault, same], place) => {
    const times = same.length === 1 ? '' : ` ${timesOf(same.length)}`;
    const victims = same.flatMap(({ victim }) => victim ?? []);
    const cut = fault === CUT_FAULT ? nameSameCut(same) : undefined;
    if (victims.length === 0) return countTargets(same) ?? (cut ?? fault) + times;
    const leaders = victims.filter(({ isLeader }) => isLeader).length;
    if (leaders === victims.length) {
      const isOther =
        place > 0 && firstVictim?.isLeader === true && victims.every(({ node }) => node !== firstVictim.node);
      return `${isOther ? 'another' : 'the'} leader ${fault}${times}`;
    }
    const nodes = new Set(victims.map(({ node }) => node)).size;
    if (nodes === 1) return `a node ${fault}${times}`;
    const subject = leaders === 1 ? `the leader and ${pluralize(nodes - 1, 'other node')}` : `${nodes} nodes`;
    return `${subject} ${victims[0]?.faultOfMany ?? fault}`;
  });
}

/** Returns the first clause of the title for a run without an injected fault. */
function nameCalm(chronicle: Chronicle, { knowsRoles, provenance }: Excerpt): string {
  const { actions, stops, partitions, facts } = chronicle;
  const elections = listFacts(facts, 'election');
  const known = stops.filter(isFailure);
  if (known.length > 0) return nameStops(known);
  const losses = stops.filter((stop) => isLostContact(stop) && !stop.isInitial);
  if (losses.length > 0) return `the page lost contact with ${countNodes(losses)}`;
  if (partitions.length > 0) return 'links were cut';
  const removed = actions.filter(({ action }) => isShutdown(action)).length;
  if (removed > 0) return `${removed === 1 ? 'a node was' : `${removed} nodes were`} removed and shut down`;
  if (!knowsRoles) return 'nodes exchanged messages';
  if (elections.length > 1) return `${countOf(elections.length)} leaders were elected`;
  const hasLeader = chronicle.after.leadership.state === 'leader';
  if (provenance.origin === 'real' && !hasLeader) return 'the page saw no working leader at the end';
  if (laterOutages(chronicle).length > 0) return 'the cluster had an outage';
  if (provenance.origin === 'real') return 'the page saw no node fail';
  if (!hasLeader) return 'no leader was elected yet';
  return provenance.origin === 'program' ? 'the cluster kept its leader' : 'no node failed';
}

const MAX_COMMAND_LENGTH = 60;

/** A node that starts needs some time to connect, and its peers report only once a second. That is not a fault. */
const MIN_DISCONNECTION_US = 2_000_000;

function tellFaults(chronicle: Chronicle, excerpt: Excerpt): string {
  const { stops: all, partitions, disconnections, actions } = chronicle;
  const { toUs, provenance } = excerpt;
  const isUnseen = (one: Stretch): boolean => provenance.origin === 'real' && hasUnseenChange(one, chronicle);
  const told = joinNoted(actions);
  const reloads = told.filter(({ whole }) => whole?.type === 'reload');
  const stops = all.filter((stop) => isFailure(stop) && !reloads.some((reload) => isPartOf(reload, stop)));
  // A stop that took no time is told by its action, for all nodes alike.
  const sentences = tellStops(stops.filter(hasLasted), 'stopped', excerpt, isUnseen);
  const lasting = partitions.filter(hasLasted);
  const sameCut = excerpt.before.world.cuts.size === 0 ? nameOnlyCut(actions) : undefined;
  if (lasting.length > 0) {
    // A stretch can have several cuts, so "twice" would miscount them.
    const when = lasting.some(isUnseen)
      ? FOR_UNKNOWN_TIME
      : tellStretches(lasting, toUs, {}, (count) => `in ${countOf(count)} periods`);
    sentences.push(`${capitalize(sameCut ?? CUT_FAULT)} ${when}.`);
  }
  const losses = disconnections.filter((one) => lengthOf(one, toUs) >= MIN_DISCONNECTION_US);
  if (losses.length > 0) sentences.push(`Nodes reported lost connections ${tellStretches(losses, toUs)}.`);
  const others = told.filter(
    (one) =>
      reloads.includes(one) ||
      (sameCut === undefined && wordsOf(one).fault === CUT_FAULT && nameSameCut([one]) !== undefined) ||
      one.action.type === 'restart' ||
      (one.whole === undefined && wordsOf(one).fault !== undefined && !toldAbove.has(one.action.type)) ||
      isInstant(one.index, stops) ||
      isInstant(one.index, partitions),
  );
  if (others.length > 0) {
    const { few, rest } = splitFew(others, 2);
    const named = few.map((one) => `${oneLine(commandOf(one), MAX_COMMAND_LENGTH)} at ${reportMoment(one.atUs)}`);
    const more = rest > 0 ? `; and ${countOf(rest)} more` : '';
    const list = `${named.join('; ')}${more}.`;
    const label = few.every(({ action }) => action.type !== 'cut') ? 'Other actions' : 'Actions';
    sentences.push(sentences.length === 0 ? capitalize(list) : `${label}: ${list}`);
  }
  if (sentences.length > 0) return sentences.join(' ');
  if (all.some(({ state }) => state === 'shut down')) return 'No node failed, and no link was cut.';
  return provenance.origin === 'simulator'
    ? 'No node stopped, and no link was cut.'
    : 'The events show no node that stopped, and no cut link.';
}

/** No action tells of a loss in the settings. */
function tellLoss({ provenance, config: { network } }: Excerpt): string {
  const isLossy = provenance.origin === 'simulator' && network.loss > 0;
  return isLossy ? ` The run began with a loss of ${percent(network.loss)} of the messages.` : '';
}

/** The faults whose effect is a stopped node or a cut link. */
const toldAbove: ReadonlySet<string> = new Set(['kill', 'pause', 'crash', 'power-failure', 'isolate', 'cut', 'split']);

/** Returns true if the stop began and ended within those actions. */
function isPartOf({ index, whole }: ToldAction, { start, end }: Stop): boolean {
  return start.index >= index && end !== undefined && end.atUs === whole?.parts.at(-1)?.atUs;
}

/** Returns true if the action at that index stopped nodes or cut links for no time. */
function isInstant(index: number, stretches: readonly Stretch[]): boolean {
  return stretches.some((one) => one.start.index === index && !hasLasted(one));
}

function tellWrites(fates: WriteFates, chronicle: Chronicle, excerpt: Excerpt): string {
  const { kept, lost, unproven, refused, unanswered, pendingCommitted, pendingOverwritten, pending } = fates;
  const { provenance } = excerpt;
  const { committed, overwritten } = resolveUnanswered(unanswered, chronicle);
  const { otherWrites: others = noOtherWrites, blindSpots } = chronicle;
  const knowsOthers = chronicle.otherWrites?.isLowerBound === false && !isOpen(blindSpots);
  const acknowledged = kept.length + lost.length + unproven.length;
  const own = acknowledged + unanswered.length + listPending(fates).length + refused.length;
  const name = (writes: readonly NotedRequest[]): string =>
    writes.length <= 2
      ? listed(writes.map(({ operation }) => nameRequest(operation)))
      : pluralize(writes.length, 'write');
  const was = (writes: readonly unknown[]): string => (writes.length === 1 ? 'was' : 'were');
  const them = (writes: readonly unknown[]): string => (writes.length === 1 ? 'it' : 'them');
  const sentences = [
    lost.length > 0 && `${name(lost)} ${was(lost)} acknowledged, but the last leader does not have ${them(lost)}.`,
    kept.length > 0 && `${name(kept)} ${was(kept)} acknowledged, and the cluster still has ${them(kept)}.`,
    unproven.length > 0 &&
      `${name(unproven)} ${was(unproven)} acknowledged. Whether the cluster keeps ${them(unproven)} is unknown.`,
    unanswered.length > 0 &&
      `${name(unanswered)} ${was(unanswered)} not acknowledged, so the client cannot know the outcome.`,
    committed.length > 0 && `In fact ${name(committed)} ${was(committed)} committed.`,
    overwritten.length > 0 && `In fact ${name(overwritten)} ${was(overwritten)} overwritten.`,
    pendingCommitted.length > 0 &&
      `${name(pendingCommitted)} ${was(pendingCommitted)} committed, and the client still waited for the answer.`,
    pendingOverwritten.length > 0 &&
      `${name(pendingOverwritten)} ${was(pendingOverwritten)} overwritten in the log, and the client still waited for an answer.`,
    pending.length > 0 && `${name(pending)} ${was(pending)} still under way at the end.`,
    refused.length > 0 && `${name(refused)} changed nothing, and the client was told so.`,
    own + others.all === 0 &&
      (hasAllRequests(provenance) ? 'No client sent a write.' : 'The events show no write of a client.'),
    others.all > 0 && tellOtherWrites(others, own > 0),
    // Only the verdict on acknowledged writes can be mistaken for one on all writes.
    provenance.origin === 'real' &&
      acknowledged > 0 &&
      !knowsOthers &&
      'Other clients of a real cluster can have sent writes that the events do not show.',
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

/** The page knows only that they are committed, and not what their clients were told. */
function tellOtherWrites(others: OtherWrites, followsOwn: boolean): string {
  const { all, first, isLowerBound } = others;
  const count = capitalize(countOtherWrites(others, followsOwn));
  const was = all === 1 ? 'was' : 'were';
  if (all > 2 || first.length < all || isLowerBound) return `${count} ${was} committed.`;
  const names = listed(first.map(({ operation }) => nameRequest(operation)));
  return `${followsOwn ? `${count}, ${names},` : names} ${was} committed.`;
}

function tellChecks({ requests }: Chronicle, excerpt: Excerpt): string {
  const {
    violations: [first, ...later],
    provenance: { examFailure },
    checked,
    config,
  } = excerpt;
  if (examFailure !== undefined) return describeRecordedFailure(examFailure);
  if (first !== undefined) {
    const others = new Set(later.map(({ property }) => property).filter((property) => property !== first.property));
    const rest =
      others.size === 0 ? '' : ` Later, ${listed([...others].map((property) => `“${property}”`))} failed too.`;
    return `“${first.property}” failed at ${reportMoment(first.atUs)}: ${first.description}${rest}`;
  }
  if (checked === undefined || checked.invariants === 0) return 'No invariant was checked.';
  const { invariants, areAll, isLinearizable } = checked;
  const held = areAll
    ? `All ${invariants} invariants held`
    : `The ${pluralize(invariants, 'invariant')} that these events can test held`;
  if (!isLinearizable) return `${held}.`;
  // The check skips stale reads, because they promise nothing.
  const hasStale = requests.some(
    ({ operation }) => operation.type === 'get' && (operation.mode ?? config.reads) === 'stale',
  );
  return `${held}, and the clients’ answers are linearizable${hasStale ? ', apart from stale reads' : ''}.`;
}
