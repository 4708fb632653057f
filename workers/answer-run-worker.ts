import { runOfLoss, stageHistory } from '../src/typed-logs/history-run.ts';
import type { History } from '../src/typed-logs/history.ts';
import type { EntryPlace, Position } from '../src/typed-logs/position.ts';
import { exposeJob } from './job.ts';

interface RunTask {
  readonly position: Position;
  readonly history: History;
  /** The entry that is lost after the history. */
  readonly lost: EntryPlace | undefined;
}

exposeJob(({ position, history, lost }: RunTask) =>
  lost === undefined
    ? { ...stageHistory(position, history), fromUs: 0 }
    : runOfLoss(position, history, lost.node, lost.index),
);
