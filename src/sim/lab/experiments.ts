import type { ClientReadMode } from '../../kv/command.ts';
import {
  type Failover,
  type FailoverSettings,
  failoverRun,
  LIMIT_US,
  playFailover,
  timeoutRanges,
} from './failover.ts';
import type { Run } from '../../timeline/run/run.ts';
import { dataCentre, type LabMachines, loadRun, type LoadSettings, playLoad } from './load.ts';

/** The settings of an experiment. */
export interface LabSettings extends LabMachines {
  readonly nodes: number;
  /** Another range of election timeouts, virtual milliseconds, beside {@link timeoutRanges}. */
  readonly ownTimeoutMs?: { readonly min: number; readonly max: number };
  /** The heartbeat interval that goes with `ownTimeoutMs`. */
  readonly ownHeartbeatMs?: number | undefined;
}

/** One cluster that an experiment measures with many seeds. */
export type LabCase = { readonly series: string } & (
  | { readonly type: 'failover'; readonly settings: FailoverSettings }
  /** `x` is its place on the horizontal axis. */
  | { readonly type: 'load'; readonly x: number; readonly settings: LoadSettings }
);

/** The result of one seed. Times are virtual milliseconds. */
export type LabSample = { readonly seed: number } &
  /** `tookMs`: until the next leader. Undefined: there was none within {@link LIMIT_US}. */
  (
    | { readonly type: 'failover'; readonly tookMs: number | undefined; readonly failover: Failover | undefined }
    | { readonly type: 'load'; readonly perSecond: number; readonly p50Ms: number; readonly p99Ms: number }
  );

export interface Experiment {
  readonly title: string;
  readonly question: string;
  /** A sentence about facts that the plot does not show. */
  readonly remark?: string;
  /** The latency unless a person chooses another one. Left out: that of a data centre. */
  readonly latencyMs?: number;
  /** The name of the horizontal axis of an experiment with load. */
  readonly xTitle?: string;
  readonly cases: (settings: LabSettings) => readonly LabCase[];
}

const clusterSizes = [3, 5, 7, 9, 11];
const readShares = [0, 0.5, 0.9, 1];

const rangeName = ({ min, max }: { readonly min: number; readonly max: number }): string => `${min}–${max} ms`;

function failoverCase(series: string, settings: LabSettings, change: Partial<FailoverSettings>): LabCase {
  const { nodes, latencyMs, syncMs } = settings;
  const electionTimeoutMs = { min: 150, max: 300 };
  return {
    type: 'failover',
    series,
    settings: { nodes, latencyMs, syncMs, electionTimeoutMs, preVote: false, ...change },
  };
}

function loadCase(series: string, x: number, settings: LabSettings, change: Partial<LoadSettings>): LabCase {
  const { nodes, latencyMs, syncMs } = settings;
  return {
    type: 'load',
    series,
    x,
    settings: {
      nodes,
      latencyMs,
      syncMs,
      clients: 32,
      readShare: 0,
      reads: 'log',
      handlingMs: 0.02,
      stragglers: 0,
      batching: true,
      ...change,
    },
  };
}

const readModes: readonly (readonly [string, ClientReadMode])[] = [
  ['through the log', 'log'],
  ['read index', 'read-index'],
  ['lease', 'lease'],
];

/** The usual ranges, and the own timing if it is another. */
function timeoutCases(settings: LabSettings): readonly LabCase[] {
  const { ownTimeoutMs: own, ownHeartbeatMs: heartbeatMs } = settings;
  const usual = timeoutRanges.map((range) => failoverCase(rangeName(range), settings, { electionTimeoutMs: range }));
  if (own === undefined) return usual;
  const name = `${rangeName(own)}${heartbeatMs === undefined ? '' : ' (own)'}`;
  if (usual.some(({ series }) => series === name)) return usual;
  return [...usual, failoverCase(name, settings, { electionTimeoutMs: own, heartbeatMs })];
}

export const experiments = {
  timeouts: {
    title: 'Election timeout',
    question: 'How long is there no leader after a crash?',
    remark:
      'Short timeouts have a price that this plot does not show. A processor or a disk that stalls for longer than the timeout ' +
      'causes an unnecessary election. Timeouts of 150 ms and more are usual. ' +
      'In this experiment, heartbeats come twice in the shortest timeout, unless you set your own interval.',
    cases: timeoutCases,
  },
  thesis: {
    title: 'Randomness of the timeout',
    question: 'How much randomness does the election timeout need? (§9.3, Figure 16)',
    // On a faster network, timeouts from 150 to 155 ms seldom split the vote.
    latencyMs: 3,
    cases: (settings) =>
      [
        { min: 150, max: 155 },
        { min: 150, max: 200 },
        { min: 12, max: 24 },
      ].map((range) => failoverCase(rangeName(range), settings, { electionTimeoutMs: range })),
  },
  'pre-vote': {
    title: 'Pre-vote',
    question: 'What does pre-vote cost when a leader crashes?',
    remark: 'The election timeout is 150 to 300 ms.',
    cases: (settings) => [
      failoverCase('without pre-vote', settings, {}),
      failoverCase('with pre-vote', settings, { preVote: true }),
    ],
  },
  disk: {
    title: 'Disk latency',
    question: 'How much do slow disks delay an election?',
    remark: 'The election timeout is 150 to 300 ms.',
    cases: (settings) =>
      [settings.syncMs, 5, 20].map((syncMs) =>
        failoverCase(syncMs === 0 ? 'sync without delay' : `sync in ${syncMs} ms`, settings, { syncMs }),
      ),
  },
  size: {
    title: 'Cluster size',
    question: 'What do more nodes cost?',
    xTitle: 'nodes',
    cases: (settings) =>
      readShares.flatMap((readShare) =>
        clusterSizes.map((nodes) =>
          loadCase(`${readShare * 100} % reads`, nodes, settings, { nodes, readShare, reads: 'read-index' }),
        ),
      ),
  },
  reads: {
    title: 'Reads',
    question: 'Which way to read is the fastest?',
    xTitle: '% reads',
    cases: (settings) =>
      readModes.flatMap(([name, reads]) =>
        readShares.map((readShare) => loadCase(name, readShare * 100, settings, { readShare, reads })),
      ),
  },
  stragglers: {
    title: 'Slow followers',
    question: 'How many slow followers does a cluster tolerate?',
    xTitle: 'nodes',
    cases: (settings) =>
      (['none', 'one', 'a majority'] as const).flatMap((name) =>
        clusterSizes.map((nodes) => {
          const stragglers = { none: 0, one: 1, 'a majority': (nodes + 1) / 2 }[name];
          return loadCase(`${name} slow`, nodes, settings, { nodes, stragglers });
        }),
      ),
  },
  batching: {
    title: 'Batching',
    question: 'How much does it help to send many entries in one message?',
    xTitle: 'clients',
    cases: (settings) =>
      [true, false].flatMap((batching) =>
        [1, 4, 16, 50].map((clients) =>
          loadCase(batching ? 'batches' : 'one entry a message', clients, settings, { clients, batching }),
        ),
      ),
  },
} satisfies Readonly<Record<string, Experiment>>;

export type ExperimentName = keyof typeof experiments;

export function isExperimentName(name: string): name is ExperimentName {
  return Object.hasOwn(experiments, name);
}

export const experimentNames: readonly ExperimentName[] = Object.keys(experiments).filter(isExperimentName);

/** How many clusters a case needs: a crash takes a millisecond, a load several hundred. */
export const SEEDS: Readonly<Record<LabCase['type'], number>> = { failover: 1_000, load: 4 };

/** Returns the default settings of an experiment. */
export function settingsOf(name: ExperimentName): LabSettings {
  const { latencyMs = dataCentre.latencyMs }: Experiment = experiments[name];
  return { nodes: 5, latencyMs, syncMs: dataCentre.syncMs };
}

/** A case ends after that many crashes if none of them had a next leader. Further ones would only take time. */
export const MAX_LEADERLESS_CRASHES = 10;

/** An experiment for a worker, which plays the seeds `first`, `first + step` and so on. */
export interface LabTask {
  readonly name: ExperimentName;
  readonly settings: LabSettings;
  readonly first: number;
  readonly step: number;
}

/** New samples, each with the position of its case. A worker without more seeds reports `isDone`. */
export interface LabReport {
  readonly samples: readonly { readonly place: number; readonly sample: LabSample }[];
  readonly isDone: boolean;
}

/** Plays one seed of a case. Returns undefined if the cluster had no leader to begin with. */
export function playSample(one: LabCase, seed: number): LabSample | undefined {
  if (one.type === 'failover') {
    const failover = playFailover(one.settings, seed);
    // A cluster that never had a leader is the worst case of a crash without a successor.
    const tookUs = failover?.tookUs;
    return { type: 'failover', seed, failover, tookMs: tookUs === undefined ? undefined : tookUs / 1_000 };
  }
  const result = playLoad(one.settings, seed);
  return result && { type: 'load', seed, ...result };
}

/** Returns the run that shows a sample; undefined if there is nothing to see. */
export function runOfSample(one: LabCase, sample: LabSample): Run | undefined {
  if (one.type === 'load') return loadRun(one.settings, sample.seed);
  const failover = sample.type === 'failover' ? sample.failover : undefined;
  return failover && failoverRun(one.settings, failover);
}

/** "No leader" means none for that many virtual seconds. */
export const LIMIT_SECONDS = LIMIT_US / 1e6;
