import { runOfLoss, stageHistory } from '../src/learn/typed-logs/history-run.ts';
import type { History } from '../src/learn/typed-logs/history.ts';
import type { EntryPlace, Position } from '../src/learn/typed-logs/position.ts';
import { exposeJob } from './job.ts';

interface RunTask {
  readonly position: Position;
  readonly history: History;
  /** The entry that is lost after the history. */
  readonly lost: EntryPlace | undefined;
  /** The history is played with `plainReplication`. */
  readonly isPlain: boolean;
}

exposeJob(({ position, history, lost, isPlain }: RunTask) =>
  lost === undefined
    ? { ...stageHistory(position, history, undefined, isPlain), fromUs: 0 }
    : runOfLoss(position, history, lost.node, lost.index),
);
