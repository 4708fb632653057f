import { measureRow, type RowTask } from '../src/lab/regions/latency-table.ts';

/** Measures one row of the latency table for each message. */
addEventListener('message', ({ data }: MessageEvent<RowTask>) => postMessage(measureRow(data)));
