import { isNodeName } from './read-headings.ts';
import { type ReadLine, readLogLine } from './read-log-line.ts';
import { MAX_LINE_LENGTH } from './read-rows.ts';

/** The brackets of JSON around all logs. */
const OUTER_BRACKETS = /^(?:\{|\[(?=\s*\[))(.*)[\]}]$/s;

/**
 * Returns true if a text that `readLogs` refuses was probably meant as typed logs, so that the refusal helps its author. At least half of
 * the lines must be about a node, and one of them must have a log.
 */
export function resemblesLogs(text: string): boolean {
  const lines = text
    .trim()
    .replace(OUTER_BRACKETS, '$1')
    .split(/[\r\n]|(?<=\]),/)
    .filter((line) => line.trim() !== '')
    // The patterns of a line need quadratic time.
    .map((line) => line.slice(0, MAX_LINE_LENGTH));
  const nodes = lines.map(readLogLine).filter((read) => (read.name === undefined ? hasLog(read) : isNodeName(read)));
  return nodes.length >= Math.max(2, lines.length / 2) && nodes.some(hasLog);
}

function hasLog(read: ReadLine): boolean {
  return !('error' in read) && (read.numbers?.length ?? 0) > 0;
}
