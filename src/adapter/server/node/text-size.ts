import type { OperationResult } from '../../../core/kv/command.ts';
import type { Entry } from '../../../core/raft/types.ts';
import type { AnyMessage, EventBody } from '../../../core/timeline/events/event.ts';
import { isRecord } from '../../../core/base/guards.ts';

// Counts the characters of keys and values, to limit memory. It runs for every write, so it only reads lengths.

export function countEventCharacters(event: EventBody): number {
  if (event.type === 'message-sent') return countMessageCharacters(event.message);
  if (event.type === 'applied') return countEntry(event.entry) + countResultCharacters(event.result);
  if (event.type === 'entries-appended') return countEntryCharacters(event.entries);
  if (event.type === 'read-answered') return event.key.length + countText(event.value);
  if (event.type !== 'store-restored') return 0;
  return event.entries.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
}

export function countMessageCharacters(message: AnyMessage): number {
  if (message.type === 'append-entries') return countEntryCharacters(message.entries);
  if (message.type === 'client-request') return countCommand(message.command);
  return message.type === 'client-reply' && 'result' in message.outcome
    ? countResultCharacters(message.outcome.result)
    : 0;
}

export function countOperationCharacters({ key, value, expected }: Readonly<Record<string, unknown>>): number {
  return countText(key) + countText(value) + countText(expected);
}

export function countEntryCharacters(entries: readonly Entry[]): number {
  let sum = 0;
  for (const entry of entries) sum += countEntry(entry);
  return sum;
}

function countEntry(entry: Entry): number {
  return entry.type === 'command' ? countCommand(entry.command) : 0;
}

function countCommand(command: unknown): number {
  return isRecord(command) && isRecord(command['operation']) ? countOperationCharacters(command['operation']) : 0;
}

export function countResultCharacters(result: OperationResult | undefined): number {
  if (result?.type === 'ok') return countText(result.value);
  return result?.type === 'mismatch' ? countText(result.actual) : 0;
}

function countText(text: unknown): number {
  return typeof text === 'string' ? text.length : 0;
}
