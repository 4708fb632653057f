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
import { environmentVariables } from '../../server/config/read-config.ts';
import { onStopSignal } from '../signals.ts';
import { helpText } from '../help-text.ts';
import { parsePositiveInteger, parseTimeoutRange } from '../option-parsers.ts';
import { formatTable } from '../../base/table.ts';
import { measureReal, SLOW_SYNC_MS } from '../../tools/lab/process-cluster.ts';

const MAX_TIMEOUT_MS = 60_000;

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
    .option('--timeout <min-max>', 'a further range of election timeouts, in ms', parseTimeoutRange(MAX_TIMEOUT_MS))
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
