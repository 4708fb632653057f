import { createMemoryRecords, RunList } from '../../src/play/control/run/run-list.ts';

let count = 0;

/** Saved runs in memory. Lists with the same records are like tabs of one browser. */
export function memoryRuns(stored = new Map<string, unknown>()): {
  readonly list: RunList;
  readonly stored: Map<string, unknown>;
} {
  const records = createMemoryRecords(stored);
  const list = new RunList({ records, nowMs: () => (count += 1), createId: () => `run-${(count += 1)}` });
  return { list, stored };
}
