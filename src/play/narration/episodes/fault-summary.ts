import { capitalize, countOf, oneLine, percent, splitFew } from '../../../core/base/text.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import {
  commandOf,
  CUT_FAULT,
  joinNoted,
  nameOnlyCut,
  nameSameCut,
  type ToldAction,
  wordsOf,
} from './action-titles.ts';
import { findFaultEndUs } from './fault-end.ts';
import type { Chronicle, Stop } from './chronicle.ts';
import { reportMoment } from '../names/report-names.ts';
import { FOR_UNKNOWN_TIME, hasLasted, isFailure, tellStops } from './stop-words.ts';
import { tellStretches } from './stretch-words.ts';
import { lengthOf, type Stretch } from './stretches.ts';
import { hasUnseenChange } from './unseen-changes.ts';

const MAX_COMMAND_LENGTH = 60;

/** A node that starts needs some time to connect, and its peers report only once a second. That is not a fault. */
const MIN_DISCONNECTION_US = 2_000_000;

export function tellFaults(chronicle: Chronicle, excerpt: Excerpt): string {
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
    const named = few.map(
      (one) => `${oneLine(commandOf(one), MAX_COMMAND_LENGTH)} at ${reportMoment(one.atUs)}${tellEnd(one, chronicle)}`,
    );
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

function tellEnd(fault: ToldAction, { actions }: Chronicle): string {
  const endUs = findFaultEndUs(fault, actions);
  return endUs === undefined ? '' : `, until ${reportMoment(endUs)}`;
}

/** No action tells of a loss in the settings. */
export function tellLoss({ provenance, config: { network } }: Excerpt): string {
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
