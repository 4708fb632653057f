import { measureRow } from '../src/lab/regions/latency-table.ts';
import { exposeJob } from './job.ts';

exposeJob(measureRow);
