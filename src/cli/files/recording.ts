import { Option } from 'commander';
import { type InvariantName, invariantNames } from '../../core/check/invariants/invariant-catalog.ts';
import { FILE_TOO_LARGE, MAX_FILE_BYTES, type ReadFile, readFile } from '../../core/check/read-file.ts';
import { type ReadOptions, timeUnits } from '../../core/check/traces/trace.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { playInParts } from '../../core/sim/simulator.ts';
import type { RecordedFailure } from '../../core/timeline/describe/recorded-failure.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import type { Origin } from '../../core/timeline/events/origin.ts';
import type { Run, RunConfig } from '../../core/run/run.ts';
import { durationOf } from '../../core/base/text.ts';
import { describeTimeLeft, TimeLeft } from '../../core/base/time-left.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { describeReadError } from '../../adapter/server/system/system-errors.ts';
import { readLimited } from '../../adapter/server/system/read-limited.ts';
import { TooLargeError } from '../../core/base/too-large.ts';

/** The events of a run that is played, or of a trace. */
export interface Recording {
  /** Continues "This is …". */
  readonly format: string;
  readonly origin: Origin;
  readonly seed: number;
  readonly config: RunConfig;
  readonly names: Readonly<Record<NodeId, string>>;
  readonly invariants: readonly InvariantName[];
  readonly isPartial: boolean;
  readonly remark?: string;
  readonly examFailure?: RecordedFailure;
  /** When the timeline of a real cluster began, as in its header. */
  readonly startedAt?: string;
  /** The name of each node's device, in a cluster of `whitewater host`. */
  readonly deviceNames?: Readonly<Record<string, string>>;
  /** In parts. */
  readonly events: Iterable<readonly TimelineEvent[]>;
}

interface ReplayOptions {
  /** The events of a run get the records of their turns. */
  readonly recordsTurns?: boolean;
  /** The caller takes no events after this moment, so the progress counts up to it. */
  readonly toUs?: number | undefined;
}

/** A run is played while its events are taken. */
export function recordingOf(
  read: Extract<ReadFile, { type: 'run' | 'trace' }>,
  terminal: Terminal,
  options: ReplayOptions = {},
): Recording {
  if (read.type === 'trace') return { ...read.trace, events: [read.trace.events] };
  const { run, remark } = read.run;
  const { seed, config } = run;
  return {
    format: 'a run',
    origin: 'simulator',
    seed,
    config,
    names: {},
    invariants: invariantNames,
    isPartial: false,
    ...(remark !== undefined && { remark }),
    events: playWithProgress(run, terminal, options),
  };
}

/** How often progress is shown. A short run shows none. */
const PROGRESS_MS = 250;

/** Ctrl-C ends the process at once, because the commands that play a run do not listen for it. */
function* playWithProgress(
  run: Run,
  terminal: Terminal,
  { recordsTurns = false, toUs = Infinity }: ReplayOptions,
): Generator<readonly TimelineEvent[], void, void> {
  const endUs = Math.min(run.untilUs, toUs);
  const timeLeft = new TimeLeft();
  let hasToldTime = false;
  let shownMs = performance.now();
  let playedUs = 0;
  try {
    for (const part of playInParts(run, { recordsTurns })) {
      yield part;
      playedUs = part.at(-1)?.atUs ?? playedUs;
      if (performance.now() - shownMs < PROGRESS_MS) continue;
      shownMs = performance.now();
      const leftMs = timeLeft.estimateMs(playedUs / endUs, shownMs);
      // A pipe shows no progress, so there this note is the only sign that the command works.
      if (leftMs !== undefined && !hasToldTime) {
        hasToldTime = true;
        terminal.note(
          `Note: Playing ${durationOf(endUs)} of virtual time. At this speed, the rest takes ${describeTimeLeft(leftMs)}.\n`,
        );
      }
      terminal.progress(`Playing the run: ${durationOf(playedUs)} of ${durationOf(endUs)}. Ctrl-C stops.`);
    }
  } finally {
    terminal.progress('');
  }
}

export function timeUnitOption(): Option {
  return new Option('--time-unit <unit>', 'unit of the times in a Raft trace (default: inferred)').choices(timeUnits);
}

export type InputBytes = Uint8Array | { readonly error: string };

export function readInput(bytes: InputBytes, options: ReadOptions): ReadFile {
  return 'error' in bytes ? { type: 'error', error: bytes.error } : readFile(bytes, options);
}

/** Reads a file, or standard input for `-`. */
export async function readInputBytes(file: string, terminal: Terminal): Promise<InputBytes> {
  if (file !== '-') return readBytes(file);
  const bytes = await terminal.readInput(MAX_FILE_BYTES);
  return bytes.length > MAX_FILE_BYTES ? { error: FILE_TOO_LARGE } : bytes;
}

export async function readBytes(path: string): Promise<InputBytes> {
  try {
    return await readLimited(path, MAX_FILE_BYTES);
  } catch (error) {
    return { error: error instanceof TooLargeError ? FILE_TOO_LARGE : describeReadError(path, error) };
  }
}
