import { escapeControls } from '../../base/escape-controls.ts';
import { parseCommand, parseOpenSession } from '../../kv/parse-command.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import { describe } from '../describe/describe.ts';
import type { TimelineEvent } from '../events/event.ts';

// The texts of a dump. They are the same for a running, a stopped and a simulated node.

/** The parts of an entry that logs.txt shows. */
export type LogEntry = { readonly term: number } & (
  | { readonly type: 'no-op' }
  | { readonly type: 'command'; readonly command: unknown }
  | { readonly type: 'configuration'; readonly configuration: Pick<Configuration, 'voters' | 'learners'> }
);

interface Vote {
  readonly term: number;
  readonly votedFor?: NodeId | null | undefined;
}

export const LOWER_BOUND =
  'No disk holds the commit index. The commit length is a lower bound: the index of the snapshot, or 0 without one.';

/** logs.txt */
export function formatLog(entries: readonly LogEntry[]): string {
  return joinLines(entries.map(formatEntry));
}

/** metadata.txt of a running node. */
export function formatMetadata({ commitIndex, term, votedFor }: Vote & { readonly commitIndex: number }): string {
  return `${commitIndex} ${term} ${votedFor ?? 'none'}\n`;
}

/** metadata.txt from a disk. Its doubts are comments in the file, because the file is passed on alone. */
export function formatDiskMetadata(
  { snapshot, term, votedFor }: Vote & { readonly snapshot?: { readonly index: number } | undefined },
  warnings: readonly string[] = [],
): string {
  const comments = [LOWER_BOUND, ...warnings].map((text) => `# ${escapeControls(text)}`);
  return formatMetadata({ commitIndex: snapshot?.index ?? 0, term, votedFor }) + joinLines(comments);
}

/** dump.txt */
export function formatEvents(events: readonly TimelineEvent[]): string {
  return joinLines(events.map((event) => escapeControls(describe(event).text)));
}

function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** A line of logs.txt: the operation, then the term. */
function formatEntry(entry: LogEntry): string {
  switch (entry.type) {
    case 'no-op':
      return `NO-OP ${entry.term}`;
    case 'configuration': {
      const { voters, learners } = entry.configuration;
      return `CONFIGURATION ${[...voters, ...learners.map((node) => `${node}(learner)`)].join(',')} ${entry.term}`;
    }
    case 'command':
      return `${formatCommand(entry.command)} ${entry.term}`;
  }
}

function formatCommand(value: unknown): string {
  const operation = parseCommand(value)?.operation;
  switch (operation?.type) {
    case 'set':
      return `SET ${escapeLine(operation.key)} ${escapeLine(operation.value)}`;
    case 'get':
    case 'delete':
      return `${operation.type.toUpperCase()} ${escapeLine(operation.key)}`;
    case 'append':
      return `APPEND ${escapeLine(operation.key)} ${escapeLine(operation.value)}`;
    case 'compare-and-set':
      return `CAS ${[operation.key, operation.expected ?? 'none', operation.value].map(escapeLine).join(' ')}`;
    case undefined:
      return parseOpenSession(value) === undefined ? 'UNKNOWN' : 'OPEN-SESSION';
  }
}

function escapeLine(text: string): string {
  return escapeControls(text.replaceAll('\\', '\\\\'));
}
