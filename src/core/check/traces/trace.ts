import type { NodeId } from '../../raft/types.ts';
import type { RecordedFailure } from '../../timeline/describe/recorded-failure.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { Origin } from '../../timeline/events/origin.ts';
import type { RunConfig } from '../../run/run.ts';
import type { InvariantName } from '../invariants/invariant-catalog.ts';
import { MAX_NODES } from '../../run/run-schema.ts';
import { nodeIds } from '../../run/world.ts';
import { countOf, oneLine } from '../../base/text.ts';
import { locateJsonError } from '../../base/json-error.ts';

/** The events of a cluster, read from a file. */
export interface Trace {
  /** Continues "This is …": `a Whitewater timeline`. */
  readonly format: string;
  /** The file does not name the unit of its times, so a person can choose it. */
  readonly hasOpenTimeUnit?: true;
  readonly seed: number;
  readonly config: RunConfig;
  readonly origin: Origin;
  /** In timeline order. */
  readonly events: readonly TimelineEvent[];
  /** The names that the file gives to the nodes, if they are others. */
  readonly names: Readonly<Record<NodeId, string>>;
  /** The invariants that these events suffice to check. */
  readonly invariants: readonly InvariantName[];
  /** The first events of the run are missing, so that some state is unknown. */
  readonly isPartial: boolean;
  /** Sentences about what the file lacks, and what the reader left out or assumed. */
  readonly remark?: string;
  /** Set if the events end with a failure of the exam. */
  readonly examFailure?: RecordedFailure;
  /** When the timeline of a real cluster began, as in its header. */
  readonly startedAt?: string;
  /** The name of each node's device, in a cluster of `whitewater host`. */
  readonly deviceNames?: Readonly<Record<string, string>>;
  /** The hues that terms had in the run, if these events do not suffice to find them. */
  readonly termHues?: readonly (readonly [term: number, hue: number])[];
}

export type ReadResult = { readonly trace: Trace } | { readonly error: string };

export const timeUnits = ['s', 'ms', 'us', 'ns'] as const;

export type TimeUnit = (typeof timeUnits)[number];

export interface ReadOptions {
  /** The unit of the times in a Raft trace. Without it, the reader finds the unit from the times. */
  readonly timeUnit?: TimeUnit | undefined;
}

/** Reads the traces of one program. `error` is one sentence that says what is wrong, and in which line. */
export interface TraceReader {
  /** Returns true if the text, a file or its start, has this format. */
  readonly accepts: (text: string) => boolean;
  readonly read: (text: string, options?: ReadOptions) => ReadResult;
}

/** The longest line of a trace, in UTF-16 code units. An event carries up to a whole append. */
export const MAX_LINE_LENGTH = 16 * 1024 * 1024;

/** How deep the objects and lists of a line may be nested. Other parts of the program call themselves once per level. */
export const MAX_DEPTH = 64;

/** Reads the JSON value of a line. Throws a {@link TraceError} if it has none. */
export function parseJsonLine(line: string, number: number): unknown {
  checkLength(line, number);
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    throw new TraceError(number, ` is not valid JSON at column ${locateJsonError(line).column}.`);
  }
  checkDepth(value, number);
  return value;
}

/** The lines that hold anything, without an array of all of them. */
export function* linesOf(text: string): Generator<{ readonly number: number; readonly line: string }, void, void> {
  let number = 0;
  for (let from = 0; from < text.length;) {
    const found = text.indexOf('\n', from);
    const to = found === -1 ? text.length : found;
    const line = text.slice(from, to).trim();
    number += 1;
    if (line !== '') yield { number, line };
    from = to + 1;
  }
}

export function checkLength(line: string, number: number): void {
  if (line.length <= MAX_LINE_LENGTH) return;
  throw new TraceError(number, ` has ${countOf(line.length)} characters; the limit is ${countOf(MAX_LINE_LENGTH)}.`);
}

export function checkDepth(value: unknown, number: number): void {
  if (!isDeeper(value, MAX_DEPTH)) return;
  throw new TraceError(number, ` has more than ${MAX_DEPTH} levels of objects and lists.`);
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  if (Array.isArray(value)) return value.some((part) => isDeeper(part, levels - 1));
  for (const name in value) if (isDeeper(Reflect.get(value, name), levels - 1)) return true;
  return false;
}

/** An error in a line of a trace. */
export class TraceError extends Error {
  override readonly name = 'TraceError';

  /** `error` continues "Line 3". */
  constructor(line: number, error: string) {
    super(`Line ${line}${error}`);
  }
}

/** Returns the result of `read`, or the error that it threw. */
export function readOrFail(read: () => Trace): ReadResult {
  try {
    return { trace: read() };
  } catch (error) {
    if (error instanceof TraceError) return { error: error.message };
    throw error;
  }
}

/**
 * The nodes of a foreign trace as n1, n2, ... A node that has such a name keeps it, unless the program counts from n0. The others are
 * in the order of their names.
 */
export interface NamedNodes {
  readonly ids: ReadonlyMap<string, NodeId>;
  /** The foreign names. Empty if they are n1, n2, ... already. */
  readonly names: Readonly<Record<NodeId, string>>;
}

export function nameNodes(found: Iterable<string>, line: number): NamedNodes {
  // `localeCompare` would make a collator for each pair, which takes milliseconds.
  const names = [...new Set(found)].sort(new Intl.Collator('en', { numeric: true }).compare);
  if (names.length > MAX_NODES) {
    throw new TraceError(line, `: the trace has ${countOf(names.length)} nodes; the limit is ${MAX_NODES}.`);
  }
  const nodes = nodeIds(names.length);
  const kept = new Set(names.includes('n0') ? [] : nodes.filter((id) => names.includes(id)));
  const free = nodes.filter((id) => !kept.has(id)).values();
  const given = names.map((name) => [name, kept.has(name) ? name : (free.next().value ?? '')] as const);
  const ids = new Map(given.sort(([, one], [, other]) => nodes.indexOf(one) - nodes.indexOf(other)));
  const isSame = names.every((name) => ids.get(name) === name);
  return { ids, names: isSame ? {} : Object.fromEntries([...ids].map(([name, id]) => [id, oneLine(name)])) };
}
