import * as v from 'valibot';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { eventSchema } from '../../timeline/events/event-schema.ts';
import { anyText } from '../../timeline/events/message-schema.ts';
import { TIMELINE_VERSION, type TimelineHeader } from '../../timeline/export/ndjson.ts';
import { type Origin, origins } from '../../timeline/events/origin.ts';
import { noTermHues } from '../../timeline/view/term-hues.ts';
import { timelineConfigSchema, describeSchemaError, moment, seed } from '../../run/run-schema.ts';
import { type InvariantName, invariantNames } from '../invariants/invariant-catalog.ts';
import { realInvariantNames } from '../invariants/real-invariant-checker.ts';
import { countOf } from '../../base/text.ts';
import { locateJsonError } from '../../base/json-error.ts';
import { upgradeEvent } from '../../run-input/run-version-1.ts';
import { describeCutLine, LeftOutLines, remarkOf } from '../left-out-lines.ts';
import { readEarlierFailure } from './earlier-exam-failure.ts';
import { parseJsonLine, readOrFail, type ReadResult, type Trace, TraceError } from './trace.ts';

/** Reads a Whitewater timeline: a header, then one event per line. The text can come in pieces that end between two values. */
export function readTimeline(text: string | Iterable<string>): ReadResult {
  return readOrFail(() => readEvents(typeof text === 'string' ? [text] : text));
}

/** Returns true if the line holds the header or an event, or a part of one. */
function isTimelineLine(line: string): boolean {
  return /"(?:atUs|actor|event|whitewater-timeline)"|^\s*["{}[]\s*(?:"|\w+"\s*:|$)/.test(line);
}

/**
 * Gives each value of a timeline to `read`, with the line on which it starts, and returns a remark on all other lines. A damaged event
 * is a value too, so that it is refused: without it, the checks could report a violation that is none.
 */
function readValues(
  pieces: Iterable<string>,
  read: (value: unknown, line: number) => void,
): { readonly remark?: string } {
  const leftOut = new LeftOutLines();
  let cut: { readonly value: string; readonly number: number } | undefined;
  let hasHeader = false;
  for (const { line, number, isUnended } of joinedLinesOf(pieces)) {
    if (line === '') continue;
    // Only the last value of a file can be cut off.
    if (cut !== undefined) read(parseJsonLine(cut.value, cut.number), cut.number);
    const isHeader: boolean = !hasHeader && line.includes('"whitewater-timeline"');
    hasHeader ||= isHeader;
    const value = line.slice(Math.max(0, line.indexOf('{')));
    if (!hasHeader || !(line.startsWith('{') || isTimelineLine(line))) leftOut.add(number);
    else if (isUnended && !isHeader && isCutOff(value)) cut = { value, number };
    else read(parseJsonLine(value, number), number);
  }
  return remarkOf(leftOut.describe('event'), cut && describeCutLine(cut.number));
}

/** The trimmed lines, with those of one value joined. jq without -c writes a value on several lines, and indents all but the first and the last. */
function* joinedLinesOf(
  pieces: Iterable<string>,
): Generator<{ readonly line: string; readonly number: number; readonly isUnended: boolean }, void, void> {
  let number = 1;
  for (const text of pieces) {
    for (let from = 0; from < text.length;) {
      const isSpread = text.startsWith('{\n', from);
      const last = isSpread ? text.indexOf('\n}', from) : from;
      const found = last === -1 ? -1 : text.indexOf('\n', isSpread ? last + 1 : from);
      const to = found === -1 ? text.length : found;
      const parts = isSpread ? text.slice(from, to).split('\n') : undefined;
      yield { line: (parts?.join('') ?? text.slice(from, to)).trim(), number, isUnended: found === -1 };
      number += parts?.length ?? 1;
      from = to + 1;
    }
  }
}

/** Returns true if the text is the start of a JSON value that goes on. */
function isCutOff(json: string): boolean {
  try {
    JSON.parse(json);
    return false;
  } catch {
    // The place of the error is that of the last word, if the text ends within one such as `true`.
    return locateJsonError(json).column > json.length - 'false'.length;
  }
}

const hue = v.picklist(noTermHues.unused);

const NO_DATE = 'must be a date and time, such as "2027-01-08T09:30:00+01:00"';
/** ISO 8601 has further forms, which browsers cannot read. */
const BROWSER_DATE = /T[\d:.]+(?:Z|[+-]\d\d:\d\d)$/;
const startDate = v.pipe(v.string(NO_DATE), v.isoTimestamp(NO_DATE), v.regex(BROWSER_DATE, NO_DATE));

const failureSchema = v.object(
  {
    rule: v.exactOptional(anyText),
    requirement: anyText,
    source: anyText,
    what: anyText,
    node: anyText,
    atUs: moment,
    caveat: v.exactOptional(anyText),
  },
  'must be an object',
);

const headerSchema: v.GenericSchema<unknown, TimelineHeader> = v.object(
  {
    format: v.literal('whitewater-timeline'),
    version: v.pipe(
      v.picklist([1, TIMELINE_VERSION], `must be ${TIMELINE_VERSION}`),
      v.transform((): typeof TIMELINE_VERSION => TIMELINE_VERSION),
    ),
    seed,
    config: timelineConfigSchema,
    firstIndex: moment,
    dropped: moment,
    origin: v.exactOptional(v.picklist(origins, 'must be "simulator", "real" or "program"')),
    isPartial: v.exactOptional(v.boolean('must be true or false')),
    state: v.exactOptional(v.array(eventSchema, 'must be a list')),
    omits: v.exactOptional(v.picklist(['heartbeats', 'events'], 'must be "heartbeats" or "events"')),
    termHues: v.exactOptional(v.array(v.tuple([moment, hue]), 'must be a list')),
    startedAt: v.exactOptional(startDate),
    deviceNames: v.exactOptional(v.record(v.string(), anyText, 'must be an object')),
    remark: v.exactOptional(anyText),
    examFailure: v.exactOptional(failureSchema),
    invariants: v.exactOptional(v.array(anyText, 'must be a list')),
  },
  'must be an object',
);

function readEvents(pieces: Iterable<string>): Trace {
  let header: TimelineHeader | undefined;
  let isEarlier = false;
  const events: TimelineEvent[] = [];
  const { remark } = readValues(pieces, (value, number) => {
    if (header === undefined) {
      header = readHeader(value, number);
      isEarlier = versionOf(value) !== TIMELINE_VERSION;
      for (const event of header.state ?? []) events.push(event);
      return;
    }
    const parsed = v.safeParse(eventSchema, isEarlier ? upgradeEvent(value) : value, { abortEarly: true });
    if (!parsed.success) throw new TraceError(number, `: ${describeSchemaError(parsed.issues, 'The event')}`);
    const event = parsed.output;
    const previous = events.at(-1);
    if (previous !== undefined && event.atUs < previous.atUs) {
      throw new TraceError(number, `: atUs is ${event.atUs}, before the event above it (${previous.atUs}).`);
    }
    events.push(event);
  });
  if (header === undefined) throw new TraceError(1, ' is missing: this file is empty.');
  const { seed: drawn, config, firstIndex, omits, state, termHues, origin = inferOrigin(header, events) } = header;
  const invariants = origin === 'real' ? realInvariantNames : header.invariants;
  const examFailure = header.examFailure ?? readEarlierFailure(header.remark, events.at(-1));
  const content = examFailure === undefined ? header.remark : undefined;
  return {
    format: 'a Whitewater timeline',
    origin,
    seed: drawn,
    config,
    events: origin === 'real' ? events.map(markLostContact) : events,
    names: {},
    ...(header.startedAt !== undefined && { startedAt: header.startedAt }),
    ...(header.deviceNames && { deviceNames: header.deviceNames }),
    invariants: invariantsWithout(omits).filter((name) => invariants?.includes(name) ?? true),
    isPartial: header.isPartial === true || firstIndex > 0 || omits === 'events',
    ...(termHues && { termHues }),
    ...(examFailure && { examFailure }),
    ...remarkOf(content, remark, describeMissing(firstIndex, state !== undefined, omits)),
  };
}

/**
 * Earlier releases did not write the origin. Only programs had a list of invariants. A real cluster has no seed and no simulated
 * latency, and its nodes begin with a report of their state.
 */
function inferOrigin({ seed: drawn, config, invariants }: TimelineHeader, events: readonly TimelineEvent[]): Origin {
  if (invariants !== undefined) return 'program';
  const isUnsimulated = drawn === 0 && config.network.latency.meanMs === 0 && config.disk.meanMs === 0;
  return isUnsimulated && events.some(({ event }) => event.type === 'state-report') ? 'real' : 'simulator';
}

/** Earlier releases wrote lost contact as a plain crash. So no crash in the file of a real cluster proves that its node stopped. */
function markLostContact(read: TimelineEvent): TimelineEvent {
  const { event } = read;
  if (event.type !== 'action' || event.action.type !== 'crash') return read;
  return { ...read, event: { ...event, action: { ...event.action, isUnreachable: true } } };
}

function versionOf(value: unknown): unknown {
  return typeof value === 'object' && value !== null && 'version' in value ? value.version : undefined;
}

function readHeader(value: unknown, line: number): TimelineHeader {
  const version = versionOf(value);
  if (typeof version === 'number' && version > TIMELINE_VERSION) {
    const known = `this program reads up to version ${TIMELINE_VERSION}`;
    throw new TraceError(line, ` says that this is version ${version} of the timeline format; ${known}.`);
  }
  const parsed = v.safeParse(headerSchema, value, { abortEarly: true });
  if (!parsed.success) throw new TraceError(line, `: ${describeSchemaError(parsed.issues, 'The header')}`);
  return parsed.output;
}

/** Leases are extended by heartbeats. An export of chosen events keeps only these facts complete. */
function invariantsWithout(omits: TimelineHeader['omits']): readonly InvariantName[] {
  if (omits === 'events') return ['election-safety', 'no-halt'];
  return omits === 'heartbeats' ? invariantNames.filter((name) => name !== 'lease-exclusivity') : invariantNames;
}

function describeMissing(firstIndex: number, hasState: boolean, omits: TimelineHeader['omits']): string | undefined {
  if (omits === 'events') return 'The file has only chosen events, so the state shown is incomplete.';
  if (firstIndex === 0 || hasState) return undefined;
  return `The first ${countOf(firstIndex)} events are missing, so the state shown is incomplete.`;
}
