import { Argument, InvalidArgumentError, Option } from 'commander';
import {
  type ExperimentName,
  experimentNames,
  experiments,
  type LabCase,
  type LabSample,
  type LabSettings,
  playSample,
  SEEDS,
  settingsOf,
} from '../../sim/lab/experiments.ts';
import { csvOf, summarize, tableOf } from '../../sim/lab/summary.ts';
import { type AddCommand, EXIT, type Terminal } from '../terminal.ts';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { type LoadSettings, quantile } from '../../sim/lab/load.ts';
import { electionSettings, LIMIT_US } from '../../sim/lab/failover.ts';
import { leasesToSee } from '../../timeline/run/run.ts';
import { nodeIds } from '../../timeline/run/world.ts';
import { HttpClient } from '../../server/net/http-client.ts';
import type { ClusterFile } from '../../server/config/cluster-config.ts';
import { environmentVariables } from '../../server/config/read-config.ts';
import { findFreePorts, Supervisor } from '../../tools/supervisor/supervisor.ts';
import { onStopSignal } from '../signals.ts';
import { helpText } from '../help-text.ts';
import { parsePositiveInteger } from '../option-parsers.ts';
import { formatTable } from '../../base/table.ts';

/** How long the disk of a slow follower needs for a write, milliseconds. */
const SLOW_SYNC_MS = 100;

interface LabFlags {
  readonly nodes: number;
  readonly latency?: number;
  readonly sync?: number;
  readonly timeout?: { readonly min: number; readonly max: number };
  readonly seeds?: number;
  readonly real?: true;
  readonly csv?: true;
  readonly json?: true;
}

const help = `
Experiments:
${experimentNames.map((name) => `  ${name.padEnd(12)} ${experiments[name].question}`).join('\n')}

The clusters are simulated, many times faster than real time. All times are virtual. Each seed is a cluster of its own, and the same options give
the same results. Ctrl-C stops and prints the results so far. "No leader" means none for 10 seconds.

With --real, the nodes are processes on this machine. A leader's process is killed, and the time ends when another node reports the next leader. 20 crashes or one
load per row are the default. The network and the disks are those of this machine. With --latency each message takes that much longer, and with --sync each write
takes at least that time. The disk of a slow follower needs ${SLOW_SYNC_MS} ms for a write.

With --json, each line is one row of the table: {"series","crashes","median ms",…}.

Exit codes:
  0    done, or stopped by Ctrl-C
  2    invalid option`;

/** `whitewater lab`: measures simulated clusters. */
export const addLabCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('lab')
    .description('Measure simulated clusters: elections, throughput and latency')
    .addArgument(new Argument('[experiment]', 'what to measure').choices(experimentNames).default('timeouts'))
    .option('--nodes <count>', 'cluster size', parsePositiveInteger, 5)
    .option('--latency <ms>', 'latency of a message, one way (default: 0.5)', parseMilliseconds)
    .option('--sync <ms>', 'time that a disk needs to sync a write (default: 0.2)', parseMilliseconds)
    .option('--timeout <min-max>', 'a further range of election timeouts, in ms', parseRange)
    .option('--seeds <count>', 'clusters per row (default: 1000 crashes, or 4 loads)', parsePositiveInteger)
    .option('--real', 'measure processes on this machine instead of simulated ones')
    .addOption(new Option('--csv', 'print CSV').conflicts('json'))
    .option('--json', 'print JSON')
    .addHelpText('after', helpText(help))
    .action(async (name: ExperimentName, flags: LabFlags) => {
      exit(await runLab(name, flags, terminal));
    });
};

function parseMilliseconds(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && value >= 0 && value <= 10_000) return value;
  throw new InvalidArgumentError('It must be a number from 0 to 10000.');
}

function parseRange(text: string): { readonly min: number; readonly max: number } {
  const [, min = '', max = ''] = /^(\d+)-(\d+)$/.exec(text) ?? [];
  // No timer is shorter than a millisecond.
  const range = { min: Math.max(1, Number(min)), max: Number(max) };
  if (min !== '' && range.max >= range.min && range.max <= 60_000) return range;
  throw new InvalidArgumentError('It must be a range such as 150-300.');
}

const REAL_SAMPLES = { failover: 20, load: 1 };

/** Plays the seeds of a case, and lets signals in between. */
async function simulate(
  one: LabCase,
  seeds: number,
  samples: LabSample[],
  signal: AbortSignal,
  onProgress: (seed: number) => void,
): Promise<void> {
  for (let seed = 1; seed <= seeds && !signal.aborted; seed += 1) {
    const sample = playSample(one, seed);
    if (sample !== undefined) samples.push(sample);
    if (seed % 20 !== 0 && one.type === 'failover') continue;
    onProgress(seed);
    await new Promise(setImmediate);
  }
}

async function runLab(name: ExperimentName, flags: LabFlags, terminal: Terminal): Promise<number> {
  const isReal = flags.real === true;
  // Real machines have their own network and disks.
  const { latencyMs, syncMs } = isReal ? { latencyMs: 0, syncMs: 0 } : settingsOf(name);
  // The environment of the nodes would override their cluster.yml.
  if (isReal) for (const variable of Object.keys(environmentVariables)) delete process.env[variable];
  const settings: LabSettings = {
    nodes: flags.nodes,
    latencyMs: flags.latency ?? latencyMs,
    syncMs: flags.sync ?? syncMs,
    ...(flags.timeout !== undefined && { ownTimeoutMs: flags.timeout }),
  };
  const { cases, xTitle } = { xTitle: undefined, ...experiments[name] };
  const { signal } = onStopSignal();
  const summaries = [];
  const rows = cases(settings);
  for (const [place, one] of rows.entries()) {
    const samples: LabSample[] = [];
    const seeds = flags.seeds ?? (isReal ? REAL_SAMPLES : SEEDS)[one.type];
    if (isReal) {
      const onSample = (sample: LabSample): void => {
        samples.push(sample);
        terminal.progress(`${one.series}: ${samples.length} of ${seeds} (row ${place + 1} of ${rows.length})`);
      };
      if (!signal.aborted) await measureReal(one, seeds, onSample, signal);
    } else {
      await simulate(one, seeds, samples, signal, (seed) =>
        terminal.progress(`${one.series}: ${seed} of ${seeds} (row ${place + 1} of ${rows.length})`),
      );
    }
    if (samples.length > 0) summaries.push(summarize(one, samples));
  }
  terminal.progress('');
  const table = tableOf(summaries, xTitle);
  if (flags.csv === true) terminal.out(csvOf(table));
  else if (flags.json === true) terminal.out(jsonLinesOf(table));
  else {
    const { nodes } = settings;
    const added = `${settings.latencyMs} ms one way, ${settings.syncMs} ms for a disk sync`;
    terminal.note(isReal ? `Processes on this machine. Added: ${added}.\n` : `${nodes} nodes, ${added}, simulated.\n`);
    terminal.out(formatTable(table));
  }
  return EXIT.ok;
}

function jsonLinesOf([head = [], ...rows]: readonly (readonly string[])[]): string {
  const valueOf = (text: string): string | number | null => {
    if (text === '-') return null;
    return Number.isNaN(Number(text)) ? text : Number(text);
  };
  return rows
    .map((row) => `${JSON.stringify(Object.fromEntries(row.map((cell, place) => [head[place], valueOf(cell)])))}\n`)
    .join('');
}

/** How long a cluster is under load before and during the measurement, milliseconds. */
const WARM_MS = 300;
const MEASURED_MS = 2_000;
const KEYS = 100;
/** How long an answer may take, milliseconds. */
const ANSWER_MS = 30_000;

/** Measures a case of an experiment with processes on this machine. Stops when `signal` aborts. */
async function measureReal(
  one: LabCase,
  samples: number,
  onSample: (sample: LabSample) => void,
  signal: AbortSignal,
): Promise<void> {
  const cluster = await ProcessCluster.start(one);
  try {
    for (let seed = 1; seed <= samples && !signal.aborted; seed += 1) {
      if (one.type === 'failover') {
        onSample({ type: 'failover', seed, failover: undefined, tookMs: await cluster.crashLeader() });
        continue;
      }
      const result = await cluster.measureLoad(one.settings);
      if (result !== undefined) onSample({ type: 'load', seed, ...result });
    }
  } finally {
    await cluster.stop();
  }
}

/** The settings of the nodes in cluster.yml. Those of elections are the same as in the simulation. */
function nodeSettings({ type, settings }: LabCase): Partial<ClusterFile> {
  if (type === 'failover') return { ...electionSettings(settings), leaderStickiness: false };
  return {
    ...(settings.reads === 'lease' && { leases: leasesToSee }),
    ...(!settings.batching && { maxEntriesPerAppend: 1 }),
  };
}

/** A process for each node, with a client. */
class ProcessCluster {
  readonly #folder: string;
  readonly #supervisor: Supervisor;
  readonly #clients = new Map<string, HttpClient>();

  private constructor(folder: string, slow: ReadonlySet<string>) {
    this.#folder = folder;
    const [, program = ''] = process.argv;
    this.#supervisor = new Supervisor({
      argsOf: (node) => {
        const file = join(folder, slow.has(node) ? 'slow.yml' : 'cluster.yml');
        return [program, 'serve', `--config=${file}`, '--supervised', `--id=${node}`];
      },
    });
  }

  static async start(one: LabCase): Promise<ProcessCluster> {
    const { nodes, latencyMs, syncMs } = one.settings;
    const stragglers = one.type === 'load' ? Math.min(one.settings.stragglers, nodes - 1) : 0;
    const port = await findFreePorts(nodes);
    const names = nodeIds(nodes);
    const token = randomUUID();
    const latency = { meanMs: latencyMs, spreadMs: 0 };
    const config = {
      cluster: 'lab',
      nodes: Object.fromEntries(names.map((node, at) => [node, `127.0.0.1:${port + at}`])),
      data: '.',
      token,
      peerSecret: randomUUID(),
      faults: true,
      network: { latency, loss: 0, duplication: 0 },
      disk: { meanMs: syncMs, spreadMs: 0 },
      ...nodeSettings(one),
    };
    // With long election timeouts, slow nodes stay followers.
    const slow = { disk: { meanMs: SLOW_SYNC_MS, spreadMs: 0 }, electionTimeoutMs: { min: 1_000, max: 1_500 } };
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-lab-'));
    await writeFile(join(folder, 'cluster.yml'), stringify(config));
    await writeFile(join(folder, 'slow.yml'), stringify({ ...config, ...slow }));
    const cluster = new ProcessCluster(folder, new Set(names.slice(nodes - stragglers)));
    try {
      await Promise.all(
        names.map(async (node) => {
          const url = await cluster.#supervisor.launch(node);
          cluster.#clients.set(node, new HttpClient({ urls: [url], token, timeoutMs: ANSWER_MS }));
        }),
      );
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  /** Kills the leader and starts it again. Resolves to the time until another node knew the next one, milliseconds. */
  async crashLeader(): Promise<number | undefined> {
    const leader = await this.#leaderOtherThan('');
    if (leader === undefined) return undefined;
    const crashedMs = performance.now();
    await this.#supervisor.kill(leader);
    const next = await this.#leaderOtherThan(leader);
    const tookMs = performance.now() - crashedMs;
    await this.#supervisor.revive(leader);
    return next === undefined ? undefined : tookMs;
  }

  /** Each client sends its next request when it has the answer to the last one. Resolves to undefined without a leader. */
  async measureLoad({
    clients,
    readShare,
    reads,
  }: LoadSettings): Promise<Omit<Extract<LabSample, { readonly type: 'load' }>, 'type' | 'seed'> | undefined> {
    const client = this.#clients.get((await this.#leaderOtherThan('')) ?? '');
    if (client === undefined) return undefined;
    const fromMs = performance.now() + WARM_MS;
    const untilMs = fromMs + MEASURED_MS;
    const latenciesMs: number[] = [];
    const run = async (first: number): Promise<void> => {
      for (let count = first; performance.now() < untilMs; count += 1) {
        const sentMs = performance.now();
        // Spreads the reads evenly.
        const isRead = Math.floor((count + 1) * readShare) > Math.floor(count * readShare);
        const path = `/kv/lab${count % KEYS}`;
        const answer = await client.send(
          isRead
            ? { method: 'GET', path, headers: { 'whitewater-read': reads } }
            : { method: 'PUT', path, body: String(count) },
        );
        const isAnswered = answer.status < 300 || answer.status === 404;
        if (isAnswered && sentMs >= fromMs) latenciesMs.push(performance.now() - sentMs);
      }
    };
    await Promise.all(Array.from({ length: clients }, (_, first) => run(first)));
    latenciesMs.sort((one, other) => one - other);
    const quantileMs = (share: number): number => quantile(latenciesMs, share) ?? Infinity;
    return { perSecond: latenciesMs.length / (MEASURED_MS / 1_000), p50Ms: quantileMs(0.5), p99Ms: quantileMs(0.99) };
  }

  async stop(): Promise<void> {
    for (const client of this.#clients.values()) client.close();
    await this.#supervisor.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /**
   * Asks the nodes, without pauses, until one of them knows a leader other than the given one. Resolves to undefined if
   * none does in time.
   */
  async #leaderOtherThan(former: string): Promise<string | undefined> {
    const untilMs = performance.now() + LIMIT_US / 1_000;
    while (performance.now() < untilMs) {
      for (const [node, client] of this.#clients) {
        if (node === former) continue;
        const answer = await client.send({ method: 'GET', path: '/ready' }).catch(() => undefined);
        const leader = answer?.status === 200 ? client.fieldOf(answer, 'leader') : undefined;
        if (typeof leader === 'string' && leader !== former) return leader;
      }
    }
    return undefined;
  }
}
