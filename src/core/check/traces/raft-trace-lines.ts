import { locateJsonError } from '../../base/json-error.ts';
import { classify, isObject, type JsonObject, plainName } from './raft-trace-fields.ts';

/** Something in a line of output that is, or was meant to be, a line of a trace. Columns count from 1. */
export type Finding =
  | { readonly type: 'complete' | 'incomplete'; readonly value: JsonObject; readonly source: string }
  | { readonly type: 'cut-off'; readonly column: number; readonly node: string | undefined }
  | { readonly type: 'invalid' | 'python-dict'; readonly column: number };

/** The search of a line ends after this many broken objects, because each can cost a pass over the line. */
const MAX_BROKEN = 16;
/** How many records of loggers can be around a line. */
const MAX_WRAPPERS = 2;

const messageFields: ReadonlySet<string> = new Set(['msg', 'message', 'log', 'line', 'textpayload']);

/** Finds the JSON objects of a trace in a line, whatever stands around them. Threads can print several into one line. */
export function findTraceLines(line: string, wrappers = 0): readonly Finding[] {
  if (!line.includes('{') || wrappers > MAX_WRAPPERS) return [];
  const whole = line.startsWith('{') && line.endsWith('}') ? parse(line) : undefined;
  if (isObject(whole)) return findInObject(whole, line, true, wrappers);
  const findings: Finding[] = [];
  // An object, or a quoted text with one, as in the `msg="…"` of Go's slog.
  const opening = /\{\s*["']|"(?=[^"{\\]*\{\\")/g;
  for (let broken = 0, match = opening.exec(line); match !== null && broken < MAX_BROKEN; match = opening.exec(line)) {
    const { index } = match;
    const end = endOfValue(line, index);
    const source = line.slice(index, end);
    const value = end === undefined ? undefined : parse(source);
    if (value === undefined) broken += 1;
    if (value !== undefined) {
      const inside = isObject(value) ? findInObject(value, source, index === 0, wrappers) : findInText(value, wrappers);
      for (const finding of inside) findings.push(finding);
    } else if (source.startsWith('{')) {
      // A file that was cut off has no last line end, so the next file continues its line.
      const firstField = /^\{\s*"\w+"/.exec(source)?.[0];
      const next = firstField === undefined ? -1 : source.indexOf(firstField, 1);
      const error = describeJsonError(next === -1 ? source : source.slice(0, next), index);
      if (error !== undefined) findings.push(error);
      if (next === -1 && error !== undefined && end === undefined) break;
      if (next !== -1) {
        opening.lastIndex = index + next;
        continue;
      }
    }
    if (end !== undefined) opening.lastIndex = end;
  }
  return findings;
}

export function hasTimeAndNode(json: string): boolean {
  return /"(?:time|timestamp|ts)"\s*:/i.test(json) && /"node"\s*:/i.test(json);
}

function findInText(value: unknown, wrappers: number): readonly Finding[] {
  return typeof value === 'string' ? findTraceLines(value.trim(), wrappers + 1) : [];
}

/** A JSON logger has the line in its message, or as the value of a field. */
function findInObject(value: JsonObject, source: string, isAlone: boolean, wrappers: number): readonly Finding[] {
  const type = classify(value);
  if (type === 'complete') return [{ type, value, source }];
  const isNested = Object.values(value).some((part) => isObject(part) && classify(part) === 'complete');
  const inside = isNested
    ? findTraceLines(source.slice(1, -1), wrappers + 1).filter((finding) => finding.type === 'complete')
    : Object.keys(value).flatMap((key) => (messageFields.has(plainName(key)) ? findInText(value[key], wrappers) : []));
  const isMeant = type === 'incomplete' && (isAlone || Object.keys(value).length > 1);
  return inside.length === 0 && isMeant ? [{ type, value, source }] : inside;
}

/** Undefined if the broken JSON does not look like a line of a trace. */
function describeJsonError(source: string, offset: number): Finding | undefined {
  const { column } = locateJsonError(source);
  const place = { column: offset + column };
  if (/'time'\s*:/i.test(source) && /'node'\s*:/i.test(source)) return { type: 'python-dict', ...place };
  const isTraceLine = hasTimeAndNode(source);
  // Other output can continue a line that was cut off, such as Go's "signal: killed".
  const isCut = column > source.length || !source.endsWith('}');
  if (!isCut) return isTraceLine ? { type: 'invalid', ...place } : undefined;
  // Go sorts the keys of a map, so a line can also start with commit or log.
  if (!isTraceLine && !/^\{\s*"(?:time|node|commit|log)"/i.test(source)) return undefined;
  const node = /"node"\s*:\s*(?:"([^"]*)"|(\d+)\s*,)/i.exec(source);
  return { type: 'cut-off', ...place, node: node?.[1] ?? node?.[2] };
}

/** The end of the object or quoted text that starts here. Undefined if the line ends first. */
function endOfValue(line: string, start: number): number | undefined {
  let depth = 0;
  let isInText = false;
  for (let at = start; at < line.length; at += 1) {
    const character = line[at];
    if (character === '"') isInText = !isInText;
    else if (isInText) at += character === '\\' ? 1 : 0;
    else if (character === '{') depth += 1;
    else if (character === '}') depth -= 1;
    if (depth === 0 && !isInText) return at + 1;
  }
  return undefined;
}

function parse(source: string): unknown {
  try {
    return JSON.parse(source);
  } catch {
    return undefined;
  }
}
