import { open } from 'node:fs/promises';
import { type InvariantName, invariantNames } from '../check/invariants/invariant-catalog.ts';
import { MAX_TRACE_BYTES, readTrace, TRACE_TOO_LARGE } from '../check/traces/read-content.ts';
import type { NodeId } from '../raft/types.ts';
import { playInParts } from '../sim/simulator.ts';
import type { TimelineEvent } from '../timeline/events/event.ts';
import type { RunConfig } from '../timeline/run/run.ts';
import { isRunFile, parseRun } from '../timeline/run/run-file.ts';
import type { Terminal } from './terminal.ts';
import { describeReadError } from '../server/system/system-errors.ts';

/** The events of a run that is played, or of a trace. */
export interface Recording {
  /** Continues "This is …". */
  readonly format: string;
  readonly seed: number;
  readonly config: RunConfig;
  readonly names: Readonly<Record<NodeId, string>>;
  readonly invariants: readonly InvariantName[];
  readonly isPartial: boolean;
  readonly remark?: string;
  /** In parts. */
  readonly events: Iterable<readonly TimelineEvent[]>;
}

/** Undefined if the text is neither a run nor a trace. */
export function readRecording(text: string): Recording | { readonly error: string } | undefined {
  if (!isRunFile(text)) {
    const read = readTrace(text);
    return read === undefined || 'error' in read ? read : { ...read.trace, events: [read.trace.events] };
  }
  const parsed = parseRun(text);
  if ('error' in parsed) return parsed;
  const { run, remark } = parsed;
  const { seed, config } = run;
  return {
    format: 'a run',
    seed,
    config,
    names: {},
    invariants: invariantNames,
    isPartial: false,
    ...(remark !== undefined && { remark }),
    events: playInParts(run),
  };
}

/** Reads a file, or standard input for `-`. */
export async function readText(
  file: string,
  terminal: Terminal,
): Promise<{ readonly text: string } | { readonly error: string }> {
  const bytes = file === '-' ? await terminal.readInput(MAX_TRACE_BYTES) : await readBytes(file);
  if ('error' in bytes) return bytes;
  if (bytes.length > MAX_TRACE_BYTES) return { error: TRACE_TOO_LARGE };
  try {
    return { text: new TextDecoder('utf-8', { fatal: true }).decode(bytes) };
  } catch {
    const text = new TextDecoder().decode(bytes);
    const line = text.slice(0, text.indexOf('\uFFFD')).split('\n').length;
    return { error: `Line ${line} is not UTF-8 text.` };
  }
}

async function readBytes(path: string): Promise<Uint8Array | { readonly error: string }> {
  try {
    const file = await open(path);
    try {
      const { size } = await file.stat();
      return size > MAX_TRACE_BYTES ? { error: TRACE_TOO_LARGE } : await file.readFile();
    } finally {
      await file.close();
    }
  } catch (error) {
    return { error: describeReadError(path, error) };
  }
}
