import { runJobs } from '../../../play/control/jobs/run-jobs.ts';
import {
  assembleTable,
  countFirstRows,
  type LatencyTable,
  type MeasuredRow,
  planRows,
} from '../../../lab/regions/latency-table.ts';
import type { PlacedConfig } from '../../../lab/regions/placement.ts';

/**
 * Measures the latency table in workers. `onProgress` gets the share that is done, from 0 to 1. As soon as the first rows
 * are measured, it also gets a table that lacks the other regions of the clients.
 */
export async function measureInWorkers(
  config: PlacedConfig,
  onProgress: (share: number, table: LatencyTable | undefined) => void,
  signal: AbortSignal,
): Promise<LatencyTable> {
  const tasks = planRows(config);
  const firstCount = countFirstRows(config);
  const firstRows: MeasuredRow[] = [];
  let [done, firstDone] = [0, 0];
  const rows = await runJobs(tasks, {
    subject: 'The measurement',
    startWorker: () =>
      new Worker(new URL('../../../../workers/latency-worker.ts', import.meta.url), {
        type: 'module',
        name: 'latency',
      }),
    signal,
    onResult: (row: MeasuredRow, index) => {
      done += 1;
      if (index < firstCount) {
        firstRows[index] = row;
        firstDone += 1;
      }
      if (done === tasks.length) return;
      onProgress(done / tasks.length, firstDone < firstCount ? undefined : assembleTable(config, firstRows));
    },
  });
  return assembleTable(config, rows);
}
