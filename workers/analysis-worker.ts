import { analyze } from '../src/positions/analyze.ts';
import type { Position } from '../src/positions/position.ts';
import { exposeJob } from './job.ts';

exposeJob((position: Position) => analyze(position));
