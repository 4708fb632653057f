import type { Operation } from '../../kv/command.ts';
import type { Entry, LogPlace } from '../../raft/types.ts';
import { isLoadClient } from '../../timeline/run/load.ts';
import { entryAt, lastIndexOf, type RequestView, type View } from '../../timeline/view/view.ts';
import { isSameData } from '../../timeline/run/world.ts';
import { isFlooded } from '../state/busy.ts';
import { oneLine } from '../../base/text.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import { type Emphasis, findLabel } from '../state/emphasis.ts';

/** The most characters of a key and of a value on a chip. */
const MAX_KEY = 10;
const MAX_VALUE = 8;

function shorten(text: string, most: number): string {
  const characters = Array.from(oneLine(text));
  return characters.length > most ? `${characters.slice(0, most - 1).join('')}…` : characters.join('');
}

/** Names an operation in a few characters: `x=5`, `get x`. */
export function chipLabel(operation: Operation, labels: Emphasis['labels'] = {}): string {
  const label = findLabel(labels, operation);
  if (label !== undefined) return oneLine(label);
  const key = shorten(operation.key, MAX_KEY);
  if (operation.type === 'get') return `get ${key}`;
  // It may not write its value.
  if (operation.type === 'compare-and-set') return `cas ${key}`;
  if (operation.type === 'delete') return `del ${key}`;
  return `${key}${operation.type === 'append' ? '+=' : '='}${shorten(operation.value, MAX_VALUE)}`;
}

/** Returns the operation in an entry, unless a steady load sent it. */
export function personalOperation(entry: Entry): Operation | undefined {
  const command = entry.type === 'command' ? parseCommand(entry.command) : undefined;
  return command === undefined || isLoadClient(command.client) ? undefined : command.operation;
}

/** One of the latest writes, and its entry once a leader has appended it. */
export interface FollowedWrite {
  readonly request: RequestView;
  readonly entry: LogPlace | undefined;
}

const MAX_FOLLOWED = 3;
/** How far back from the end of a log an entry is looked for. */
const MAX_SEARCHED = 64;

const known = new WeakMap<View, readonly FollowedWrite[]>();

/** Returns the latest writes of the clients on the stage, the newest first. Cached, because each node asks. */
export function followedWrites(view: View): readonly FollowedWrite[] {
  if (isFlooded(view)) return [];
  let writes = known.get(view);
  if (writes === undefined) {
    const latest = view.requests.slice(-MAX_FOLLOWED).toArray().reverse();
    writes = latest
      .filter(({ operation }) => operation.type !== 'get')
      .map((request) => ({ request, entry: findEntry(view, request) }));
    known.set(view, writes);
  }
  return writes;
}

export function isCommitted({ committed }: View, { index, term }: LogPlace): boolean {
  return committed.some((span) => span.term === term && span.from <= index && index <= span.to);
}

function findEntry(view: View, request: RequestView): LogPlace | undefined {
  const { outcome } = request;
  if (outcome?.type === 'failed') return undefined;
  if (outcome?.type === 'committed') {
    const { index } = outcome;
    const span = view.committed.find(({ from, to }) => from <= index && index <= to);
    return span && { index, term: span.term };
  }
  // The entry of an earlier request with the same key and value is not this one.
  const earlier = view.requests.findLast(
    (other) => other.outcome?.type === 'committed' && (other.endedUs ?? 0) <= request.submittedUs,
  )?.outcome;
  const after = earlier?.type === 'committed' ? earlier.index : 0;
  const wanted = { ...request.operation, node: undefined };
  // The commands of a person's program are plain text.
  const text = wanted.type === 'set' ? `${wanted.key}=${wanted.value}` : undefined;
  let newest: Entry | undefined;
  for (const node of Object.values(view.nodes)) {
    const last = lastIndexOf(node);
    for (let index = last; index > last - MAX_SEARCHED; index -= 1) {
      const entry = entryAt(node, index);
      if (entry === undefined || entry.term <= (newest?.term ?? 0)) break;
      // An old leader appends at indexes that others have committed.
      if (index <= after && isCommitted(view, entry)) break;
      if (entry.type === 'command' && entry.command === text) newest = entry;
      const operation = personalOperation(entry);
      if (operation !== undefined && isSameData({ ...operation, node: undefined }, wanted)) newest = entry;
    }
  }
  return newest;
}
