import { createHash } from 'node:crypto';
import type { TimelineEvent } from '../../src/core/timeline/events/event.ts';

/** The SHA-256 of all events as JSON. The order of the events counts, and the order of their fields does not. */
export function hashEvents(events: readonly TimelineEvent[]): string {
  return createHash('sha256').update(JSON.stringify(events, sortFields)).digest('hex');
}

function sortFields(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const sorted: Record<string, unknown> = {};
  for (const key of Object.keys(value).sort()) sorted[key] = (value as Record<string, unknown>)[key];
  return sorted;
}
