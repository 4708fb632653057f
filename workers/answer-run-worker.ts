import { runOfHistory, runOfLoss } from '../src/positions/history-run.ts';
import type { History } from '../src/positions/history.ts';
import type { EntryPlace, Position } from '../src/positions/position.ts';
import { exposeJob } from './job.ts';

interface RunTask {
  readonly position: Position;
  readonly history: History;
  /** The entry that is lost after the history. */
  readonly lost: EntryPlace | undefined;
}

exposeJob(({ position, history, lost }: RunTask) =>
  lost === undefined
    ? { run: runOfHistory(position, history), fromUs: 0 }
    : runOfLoss(position, history, lost.node, lost.index),
);
