import { capitalize, countOf, pluralize } from '../../../core/base/text.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { hasAllRequests } from '../../../core/timeline/export/provenance.ts';
import { isShutdown } from '../../../core/run/action.ts';
import { type ActionWords, CUT_FAULT, countTargets, joinNoted, nameSameCut, wordsOf } from './action-titles.ts';
import type { Chronicle, NotedAction } from './chronicle.ts';
import { reportMoment, timesOf } from '../names/report-names.ts';
import { laterOutages, nameDowntime } from './outage-summary.ts';
import { countNodes, isFailure, isLostContact, nameStops } from './stop-words.ts';
import { listPending, type WriteFates } from './write-fates.ts';
import { listFacts } from '../facts/fact.ts';

export interface Titles {
  readonly title: string;
  /** The title with its verdict first, for a place that can cut off its end. */
  readonly verdictFirstTitle: string;
}

export function titlesOf(chronicle: Chronicle, fates: WriteFates, excerpt: Excerpt, isBroken: boolean): Titles {
  if (excerpt.provenance.examFailure !== undefined) {
    const title = 'The program broke a rule of Raft';
    return { title, verdictFirstTitle: title };
  }
  const faults = nameFaults(chronicle);
  const result = nameResult(fates, excerpt, isBroken);
  const story = [...faults, ...(excerpt.provenance.origin === 'real' ? nameElections(chronicle) : [])];
  const downtime = nameDowntime(chronicle, excerpt);
  const calm = story.length === 0 ? nameCalm(chronicle, excerpt) : undefined;
  if (calm !== undefined && (calm !== HAD_OUTAGE || downtime === undefined)) story.push(calm);
  if (excerpt.provenance.origin === 'real' && hasLostMajority(chronicle)) story.push('the majority was lost');
  if (downtime !== undefined) story.push(downtime);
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

const HAD_OUTAGE = 'the cluster had an outage';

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
  if (laterOutages(chronicle).length > 0) return HAD_OUTAGE;
  if (provenance.origin === 'real') return 'the page saw no node fail';
  if (!hasLeader) return elections.length === 0 ? 'no leader was elected yet' : 'no leader is known at the end';
  return provenance.origin === 'program' ? 'the cluster kept its leader' : 'no node failed';
}
