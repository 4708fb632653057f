import { durationOf, countOf, listed, oneLine, percent, pluralize } from '../../core/base/text.ts';
import { describeRegions } from '../../core/timeline/describe/describe-regions.ts';
import { shownDelay } from '../../core/timeline/describe/words.ts';
import type { RunConfig } from '../../core/run/run.ts';
import type { Excerpt } from '../../core/timeline/export/excerpt.ts';
import { type Chronicle, readChronicle } from '../narration/episodes/chronicle.ts';
import { reportMoment } from '../narration/names/report-names.ts';
import { type Summary, summarize } from '../narration/episodes/summary-words.ts';
import { findWriteFates } from '../narration/episodes/write-fates.ts';
import { createMoveList, type MoveList } from './move-list.ts';
import { nameDate } from './report-date.ts';
import { type ReportExcerpt, tellEpisodes, type ToldEpisode } from './report-episodes.ts';

/** A timeline as a story. The HTML page and the Markdown file only lay it out. */
export interface Report extends Summary {
  /** The name that the person gave to the run. */
  readonly runName: string | undefined;
  /** The line above the title: `3 nodes`, `2.50 s`, `seed 42`. */
  readonly about: readonly string[];
  /** Set if the report does not begin with the run. */
  readonly caveat: string | undefined;
  readonly episodes: readonly ToldEpisode[];
  /** Set if the first episodes are beyond the limit. */
  readonly leftOut: string | undefined;
  readonly moves: MoveList | undefined;
  readonly chronicle: Chronicle;
  /** The paragraphs at the end: the count of events, and the settings. */
  readonly notes: readonly string[];
}

/** It yields empty pieces while it reads the events, so that the page can draw. */
export function* createReport(excerpt: ReportExcerpt): Generator<string, Report, void> {
  const chronicle = yield* readChronicle(excerpt);
  const { episodes, earlier, leftOut } = yield* tellEpisodes(chronicle, excerpt);
  const { seed, fromUs, toUs, provenance } = excerpt;
  const date = provenance.startedAt && nameDate(provenance.startedAt, fromUs);
  const source = { simulator: `seed ${seed}`, real: 'a real cluster', program: 'another program' }[provenance.origin];
  return {
    ...summarize(chronicle, findWriteFates(chronicle, excerpt), excerpt),
    runName: excerpt.runName && oneLine(excerpt.runName),
    about: [countNodes(excerpt), durationOf(toUs - fromUs), source, ...(date === undefined ? [] : [date])],
    caveat: earlier ?? describeStart(excerpt),
    episodes,
    leftOut,
    moves: createMoveList(excerpt),
    chronicle,
    notes: listNotes(excerpt, chronicle),
  };
}

function describeStart({ firstIndex, dropped, fromUs }: Excerpt): string | undefined {
  if (firstIndex === 0) return undefined;
  const start = `This report begins at ${reportMoment(fromUs)}, and says nothing about the time before.`;
  return firstIndex > dropped ? start : `${start} The first ${countOf(dropped)} events were dropped.`;
}

function listNotes(
  { provenance: { origin }, seed, config, thinnedUntilUs }: Excerpt,
  { cuts, heartbeats }: Chronicle,
): readonly string[] {
  const events = cuts.reduce((sum, cut) => sum + cut.events, 0);
  const source = { simulator: `Seed ${seed}`, real: 'A real cluster', program: 'Another program' }[origin];
  // The heartbeats that the archive lacks are not counted.
  const hidden = thinnedUntilUs === undefined ? pluralize(heartbeats, 'event') : 'the events';
  const leftOut = heartbeats === 0 ? '' : ` Left out: ${hidden} of heartbeats and timers.`;
  const times = { simulator: ' Times are virtual.', real: ' Times are real.', program: '' }[origin];
  // The settings of other clusters are not known: their configuration has only what the playground adds.
  return [
    `${source}, ${pluralize(events, 'event')}.${leftOut}${times}`,
    ...(origin === 'simulator' ? [describeConfig(config)] : []),
  ];
}

/** The settings at the start of the run that decide what happens in it. */
function describeConfig(config: RunConfig): string {
  const { nodes, electionTimeoutMs, heartbeatMs, network, disk, sabotages = [] } = config;
  const settings = [
    pluralize(nodes, 'node'),
    `election timeout ${electionTimeoutMs.min} to ${electionTimeoutMs.max} ms`,
    `heartbeat ${heartbeatMs} ms`,
    config.regions === undefined ? `latency ${shownDelay(network.latency)}` : describeRegions(config.regions),
    network.loss > 0 && `loss ${percent(network.loss)}`,
    network.duplication > 0 && `duplication ${percent(network.duplication)}`,
    `disk ${shownDelay(disk)}`,
    config.manualElections === true && 'manual elections',
    config.noOp === false && 'no no-op',
    config.plainReplication === true && 'plain replication',
    config.preVote === true && 'pre-vote',
    config.checkQuorum === true && 'check quorum',
    config.leaderStickiness === true && 'leader stickiness',
    config.forwarding === true && 'forwarding',
    config.snapshot !== undefined && 'snapshots',
    config.sessions !== undefined && 'sessions',
    config.leases !== undefined && `leases of ${config.leases.durationMs} ms`,
  ].filter((setting) => setting !== false);
  return `The run started with ${settings.join(', ')}.${sabotages.length === 0 ? '' : ` Broken on purpose: ${listed(sabotages)}.`}`;
}

/** The report of a real cluster also lists the devices that were removed. */
function countNodes({ nodes, events, provenance }: Excerpt): string {
  const left = provenance.origin === 'real' ? events.filter(({ event }) => event.type === 'node-left') : [];
  const { size } = new Set([...nodes, ...left.map(({ actor }) => actor)]);
  return pluralize(size, 'node') + (size > nodes.length ? ` (${size - nodes.length} removed)` : '');
}
