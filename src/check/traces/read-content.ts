import type { TimelineEvent } from '../../timeline/events/event.ts';
import { isRunFile, parseRun, type ReadRun } from '../../timeline/run/run-file.ts';
import { jsonLinesOf, readOrFail, type ReadResult, type Trace, TraceError, type TraceReader } from './trace.ts';
import { raftTraceReader } from './raft-trace-reader.ts';
import { shivizReader } from './shiviz-reader.ts';
import * as v from 'valibot';
import { eventSchema } from '../../timeline/events/event-schema.ts';
import { TIMELINE_VERSION, type TimelineHeader } from '../../timeline/export/ndjson.ts';
import { noTermHues } from '../../timeline/view/term-hues.ts';
import { configSchema, faultOf, moment, seed } from '../../timeline/run/run-schema.ts';
import { type InvariantName, invariantNames } from '../invariants/invariant-catalog.ts';
import { byteCount, countOf } from '../../base/text.ts';
import { upgradeEvent } from '../../timeline/run/run-version-1.ts';

/** A Whitewater timeline: a header, then one event per line. */
const timelineReader: TraceReader = {
  accepts: (start) => /^\s*\{[^\n]*"format"\s*:\s*"whitewater-timeline"/.test(start),
  read: (text) => readOrFail(() => readTimeline(text)),
};

/** The size limit of a trace file in bytes of UTF-8. */
export const MAX_TRACE_BYTES = 256 * 1024 * 1024;

export const TRACE_TOO_LARGE = `The file is too large: the limit is ${byteCount(MAX_TRACE_BYTES)}.`;

const readers: readonly TraceReader[] = [timelineReader, raftTraceReader, shivizReader];

/** How much of a file tells its format. */
const START_LENGTH = 4_096;

/** Undefined if no reader knows the format. */
export function readTrace(text: string): ReadResult | undefined {
  const start = text.slice(0, START_LENGTH);
  return readers.find(({ accepts }) => accepts(start))?.read(text);
}

/** The content of a file. `events` come in parts, so that the page can draw between two of them. */
export type FileContent =
  | { readonly type: 'run'; readonly run: ReadRun }
  | { readonly type: 'trace'; readonly trace: Omit<Trace, 'events'> }
  | { readonly type: 'events'; readonly events: readonly TimelineEvent[] }
  | { readonly type: 'end' }
  | { readonly type: 'error'; readonly error: string };

const UNKNOWN_FORMAT =
  'This is neither a log or data file of a known Raft system, nor a run, a timeline, a ShiViz log or a Raft trace.';

/** Events per part. */
const PART_EVENTS = 500;

/** Yields the content of a file, or one error. */
export function* readContent(text: string): Generator<FileContent, void, void> {
  if (isRunFile(text)) {
    const parsed = parseRun(text);
    yield 'error' in parsed ? { type: 'error', error: parsed.error } : { type: 'run', run: parsed };
    return;
  }
  const read = readTrace(text);
  if (read === undefined || 'error' in read) {
    yield { type: 'error', error: read?.error ?? describeUnknown(text) };
    return;
  }
  const { events, ...trace } = read.trace;
  yield { type: 'trace', trace };
  for (let from = 0; from < events.length; from += PART_EVENTS) {
    yield { type: 'events', events: events.slice(from, from + PART_EVENTS) };
  }
  yield { type: 'end' };
}

/** A run that a person has edited may no longer say that it is one, and then the fault of the JSON helps more. */
function describeUnknown(text: string): string {
  if (text.trim() === '') return 'This file is empty.';
  const parsed = text.trimStart().startsWith('{') ? parseRun(text) : undefined;
  return parsed !== undefined && 'error' in parsed ? parsed.error : UNKNOWN_FORMAT;
}

const hue = v.picklist(noTermHues.unused);

const headerSchema: v.GenericSchema<unknown, TimelineHeader> = v.object(
  {
    format: v.literal('whitewater-timeline'),
    version: v.pipe(
      v.picklist([1, TIMELINE_VERSION], `must be ${TIMELINE_VERSION}`),
      v.transform((): typeof TIMELINE_VERSION => TIMELINE_VERSION),
    ),
    seed,
    config: configSchema,
    firstIndex: moment,
    dropped: moment,
    state: v.exactOptional(v.array(eventSchema, 'must be a list')),
    omits: v.exactOptional(v.picklist(['heartbeats', 'events'], 'must be "heartbeats" or "events"')),
    termHues: v.exactOptional(v.array(v.tuple([moment, hue]), 'must be a list')),
  },
  'must be an object',
);

function readTimeline(text: string): Trace {
  let header: TimelineHeader | undefined;
  let isEarlier = false;
  const events: TimelineEvent[] = [];
  for (const { number, value } of jsonLinesOf(text)) {
    if (header === undefined) {
      header = readHeader(value);
      isEarlier = versionOf(value) !== TIMELINE_VERSION;
      for (const event of header.state ?? []) events.push(event);
      continue;
    }
    const parsed = v.safeParse(eventSchema, isEarlier ? upgradeEvent(value) : value, { abortEarly: true });
    if (!parsed.success) throw new TraceError(number, `: ${faultOf(parsed.issues, 'The event')}`);
    const event = parsed.output;
    const previous = events.at(-1);
    if (previous !== undefined && event.atUs < previous.atUs) {
      throw new TraceError(number, `: atUs is ${event.atUs}, before the event above it (${previous.atUs}).`);
    }
    events.push(event);
  }
  if (header === undefined) throw new TraceError(1, ' is missing: this file is empty.');
  const { seed: drawn, config, firstIndex, omits, state, termHues } = header;
  return {
    format: 'a Whitewater timeline',
    seed: drawn,
    config,
    events,
    names: {},
    invariants: invariantsWithout(omits),
    isPartial: firstIndex > 0 || omits === 'events',
    ...(termHues && { termHues }),
    ...remarkOn(firstIndex, state !== undefined, omits),
  };
}

function versionOf(value: unknown): unknown {
  return typeof value === 'object' && value !== null && 'version' in value ? value.version : undefined;
}

function readHeader(value: unknown): TimelineHeader {
  const version = versionOf(value);
  if (typeof version === 'number' && version > TIMELINE_VERSION) {
    const known = `this program reads up to version ${TIMELINE_VERSION}`;
    throw new TraceError(1, ` says that this is version ${version} of the timeline format; ${known}.`);
  }
  const parsed = v.safeParse(headerSchema, value, { abortEarly: true });
  if (!parsed.success) throw new TraceError(1, `: ${faultOf(parsed.issues, 'The header')}`);
  return parsed.output;
}

/** Leases are extended by heartbeats. An export of chosen events keeps only these facts complete. */
function invariantsWithout(omits: TimelineHeader['omits']): readonly InvariantName[] {
  if (omits === 'events') return ['election-safety', 'no-halt'];
  return omits === 'heartbeats' ? invariantNames.filter((name) => name !== 'lease-exclusivity') : invariantNames;
}

function remarkOn(firstIndex: number, hasState: boolean, omits: TimelineHeader['omits']): Pick<Trace, 'remark'> {
  if (omits === 'events') return { remark: 'The file has only chosen events, so the state shown is incomplete.' };
  if (firstIndex === 0 || hasState) return {};
  return { remark: `The first ${countOf(firstIndex)} events are missing, so the state shown is incomplete.` };
}
