import { analyze } from '../src/learn/typed-logs/analyze.ts';
import type { Position } from '../src/learn/typed-logs/position.ts';
import { exposeJob } from './job.ts';

exposeJob((position: Position) => analyze(position));
