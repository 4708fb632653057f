import {
  assembleTable,
  countFirstRows,
  type LatencyTable,
  type MeasuredRow,
  planRows,
} from '../../lab/regions/latency-table.ts';
import type { PlacedConfig } from '../../lab/regions/placement.ts';

export { quantile } from '../../lab/load.ts';
export {
  describeMethod,
  describeOutage,
  explainGaps,
  flattenTable,
  formatMs,
  markOf,
  requestTitles,
} from '../../lab/regions/describe-table.ts';
export type { LatencyTable } from '../../lab/regions/latency-table.ts';
export { type LatencyRow, type RequestKind, requestKinds, REQUESTS } from '../../lab/regions/measure-requests.ts';
export { recommendLeader } from '../../lab/regions/recommend-leader.ts';

/** Two, because the cluster on the page needs the other processors. */
const WORKERS = 2;

export type LatencyReport =
  /** `table` lacks the other regions of the clients. */
  | { readonly type: 'measuring'; readonly share: number; readonly table?: LatencyTable | undefined }
  | { readonly type: 'done'; readonly table: LatencyTable }
  | { readonly type: 'broken'; readonly description: string };

/** Measures the latency table in workers. Returns a function that stops them. */
export function startLatencyWorkers(config: PlacedConfig, onReport: (report: LatencyReport) => void): () => void {
  const tasks = planRows(config);
  const rows: MeasuredRow[] = [];
  const firstCount = countFirstRows(config);
  let firstDone = 0;
  let [started, done] = [0, 0];
  const workers = Array.from({ length: WORKERS }, () => {
    // Vite bundles a worker only if the URL is an argument of its constructor.
    const worker = new Worker(new URL('../../../workers/latency-worker.ts', import.meta.url), {
      type: 'module',
      name: 'latency',
    });
    let index = 0;
    const startNext = (): void => {
      index = started++;
      if (index < tasks.length) worker.postMessage(tasks[index]);
    };
    worker.addEventListener('message', ({ data }: MessageEvent<MeasuredRow>) => {
      rows[index] = data;
      done += 1;
      if (index < firstCount) firstDone += 1;
      if (done < tasks.length) {
        startNext();
        const table = firstDone < firstCount ? undefined : assembleTable(config, rows.slice(0, firstCount));
        onReport({ type: 'measuring', share: done / tasks.length, table });
      } else {
        stop();
        onReport({ type: 'done', table: assembleTable(config, rows) });
      }
    });
    worker.addEventListener('error', (event) => {
      stop();
      // A worker that could not be loaded reports a plain event, without a message.
      const reason =
        event instanceof ErrorEvent && event.message !== '' ? event.message : 'its worker could not be loaded';
      onReport({ type: 'broken', description: `The measurement failed: ${reason}.` });
    });
    startNext();
    return worker;
  });
  const stop = (): void => {
    for (const worker of workers) worker.terminate();
  };
  return stop;
}
