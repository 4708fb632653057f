import { countOf, durationOf, listed, pluralize } from '../../../core/base/text.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import type { Stall } from '../../../core/timeline/view/stall-record.ts';
import { listNodes, reportMoment } from '../names/report-names.ts';
import type { LastingFault } from './faults-in-force.ts';
import type { StallCause } from './stall-causes.ts';
import type { NotedStall } from './stall-writer.ts';

type Source = Pick<Excerpt, 'provenance'>;

const MAX_NAMED_NODES = 5;

export function stallLengthOf({ fromUs, toUs }: Stall): number {
  return toUs - fromUs;
}

/** Of equal ones the first. */
export function findLongestStall(stalls: readonly NotedStall[]): NotedStall | undefined {
  return stalls.toSorted((one, other) => stallLengthOf(other) - stallLengthOf(one))[0];
}

/** `6.10 s`, or `at least 6.10 s` while a write still waits. */
export function tellStallLength(stall: Stall): string {
  return `${stall.isOngoing === true ? 'at least ' : ''}${durationOf(stallLengthOf(stall))}`;
}

function tellStall(stall: Stall): string {
  return `Writes stalled at ${reportMoment(stall.fromUs)}: none was acknowledged for ${tellStallLength(stall)}.`;
}

function countOthers(stalls: readonly Stall[], longest: Stall): string | undefined {
  const others = stalls.filter((one) => one !== longest);
  if (others.length === 0) return undefined;
  const total = durationOf(others.reduce((sum, one) => sum + stallLengthOf(one), 0));
  const doubt = others.some(({ isOngoing }) => isOngoing) ? 'at least ' : '';
  return `${pluralize(others.length, 'other stall')} took ${doubt}${total}${others.length > 1 ? ' in total' : ''}.`;
}

/** For the line "Outages" of a report. */
export function summarizeStalls(stalls: readonly NotedStall[]): string | undefined {
  const longest = findLongestStall(stalls);
  if (longest === undefined) return undefined;
  const { failed, unknown } = longest;
  const outcomes = [
    failed > 0 && `${pluralize(failed, 'write')} failed`,
    unknown > 0 && `${failed > 0 ? countOf(unknown) : pluralize(unknown, 'write')} ended with an unknown outcome`,
  ].filter((one) => one !== false);
  const cost = outcomes.length === 0 ? 'no write failed or ended with an unknown outcome' : listed(outcomes);
  return joinSentences(tellStall(longest), `In that time, ${cost}.`, countOthers(stalls, longest));
}

/** For the episode in which they begin. */
export function tellEpisodeStalls(stalls: readonly NotedStall[], source: Source): string | undefined {
  const longest = findLongestStall(stalls);
  if (longest === undefined) return undefined;
  const { cause, faults } = longest;
  const background = cause ? tellCause(cause, source) : (tellFaultsInForce(faults, source) ?? tellLateAnswer(longest));
  return joinSentences(tellStall(longest), background, countOthers(stalls, longest));
}

/** The client of a real cluster is the page itself, which can be too busy to take an answer. */
function tellLateAnswer({ committedUs }: NotedStall): string | undefined {
  if (committedUs === undefined) return undefined;
  return `The cluster had committed one at ${reportMoment(committedUs)}, but its client did not have the answer.`;
}

function joinSentences(...sentences: readonly (string | undefined)[]): string {
  return sentences.filter((one) => one !== undefined).join(' ');
}

function tellCause({ type, nodes, lengthUs }: StallCause, source: Source): string {
  const [names, length] = [listNodes(source, nodes, MAX_NAMED_NODES), durationOf(lengthUs)];
  if (type === 'disks') return `${names} waited ${length} for ${nodes.length === 1 ? 'its own disk' : 'their disks'}.`;
  return `Attempts at ${names} got no answer, and the client waited ${length} for them to time out.`;
}

const faultWords: Readonly<Record<LastingFault['type'], (names: string, isOne: boolean) => string>> = {
  down: (names, isOne) => `${names} ${isOne ? 'was' : 'were'} down`,
  unreachable: (names) => `the page did not reach ${names}`,
  paused: (names, isOne) => `${names} ${isOne ? 'was' : 'were'} paused`,
  'slow-disk': (names, isOne) => (isOne ? `the disk of ${names} was slow` : `the disks of ${names} were slow`),
  'full-disk': (names, isOne) => (isOne ? `the disk of ${names} was full` : `the disks of ${names} were full`),
  'slow-node': (names, isOne) => `${names} ${isOne ? 'was' : 'were'} slow`,
  'clock-drift': (names, isOne) => `the ${isOne ? 'clock' : 'clocks'} of ${names} drifted`,
  'lossy-link': () => 'links were lossy',
  'slow-link': () => 'links were slow',
  'repeating-link': () => 'links could repeat messages',
  'reordering-link': () => 'links could reorder messages',
  cut: () => 'links were cut',
  clog: () => 'links were clogged',
  flap: () => 'links went down and up',
};

/** It claims no cause. Without a known fault it says nothing, because a real cluster can have one that no event shows. */
function tellFaultsInForce(faults: readonly LastingFault[], source: Source): string | undefined {
  const clauses = faults.map(({ type, nodes }) =>
    faultWords[type](listNodes(source, nodes, MAX_NAMED_NODES), nodes.length === 1),
  );
  const last = clauses.pop();
  return last && `In that time, ${clauses.length === 0 ? last : `${clauses.join(', ')}, and ${last}`}.`;
}
