import { analyze } from '../src/typed-logs/analyze.ts';
import type { Position } from '../src/typed-logs/position.ts';
import { exposeJob } from './job.ts';

exposeJob((position: Position) => analyze(position));
