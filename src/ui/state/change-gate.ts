import type { ClusterControl } from '../../play/control/cluster-control.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import { isSimulated } from '../../play/control/clock-status.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import type { Command } from '../../play/control/commands/command.ts';
import type { Action } from '../../core/run/action.ts';
import { isDemonstration } from './demonstration.ts';
import type { InputQueue } from './input-queue.ts';
import type { PlaygroundActions, PlaygroundStore } from './store.ts';

const REAL_PAST = 'This was not done, because the past of a real cluster cannot be changed.';
const OTHER_CLUSTER = 'This was not done, because the page shows a real cluster now.';

export interface GateOptions {
  readonly store: PlaygroundStore;
  readonly queue: InputQueue;
  /** The cluster shown, with the methods that the store does not offer. */
  readonly cluster: () => ClusterControl;
  readonly actions: Pick<PlaygroundActions, 'notify' | 'advise' | 'rewind' | 'clusters' | 'show'>;
  /** Does the work of a change, and puts its picture before the other work of the screen. */
  readonly rush: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** False for a playground that stores nothing, such as an embedded one. */
  readonly savesRuns: boolean;
}

type Gate = Pick<PlaygroundActions, 'change'> & {
  readonly branch: (point: Parameters<PlaygroundActions['branch']>[0]) => Promise<void>;
  /** Resolves to the action that was taken back. */
  readonly undo: () => Promise<Action | undefined>;
  readonly redo: () => Promise<void>;
};

/** Commands that leave the run as it is, or replace all of it. A new command counts as a change until it is listed here. */
const otherCommands: ReadonlySet<Command['type']> = new Set([
  'play',
  'pause',
  'step',
  'break',
  'speed',
  'branch',
  'runs',
  'reset',
  'attach',
  'detach',
  'fuzz',
  'help',
] as const);

function changesCluster({ type }: Command): boolean {
  return !otherCommands.has(type);
}

/** The error of a change in the past of a real cluster. A notice has told the person already. */
export class RealPastError extends ClusterError {}

/**
 * Every change that a person makes on the screen passes here. It waits while a run is rebuilt, and happens at the moment shown.
 * Scripts call the cluster itself and always change the present, so that looking at the past does not disturb them.
 * The store's `RunControl` has no actions, so no view can bypass the gate.
 */
export function createChangeGate({ store, queue, cluster, actions, rush, savesRuns }: GateOptions): Gate {
  const page = { store, actions, savesRuns, cluster };
  const loadBranches = () => loadChunk(import('./runs/branches.ts'));
  /** Input that has waited in a run beside a real cluster must not reach that cluster when the person goes back to it. */
  const take = <Result>(work: () => Promise<Result>): Promise<Result> => {
    const meant = cluster();
    return queue.take(() => {
      const isMisdirected = cluster() !== meant && store.getState().clock.real !== undefined;
      return isMisdirected ? Promise.reject(new ClusterError(OTHER_CLUSTER)) : work();
    });
  };
  /** The picture stays until the cluster has arrived. */
  const travel = <Result>(work: () => Promise<Result>): Promise<Result> => take(() => queue.during(work));
  let openPresses = 0;
  /** Undo and Redo do not wait for each other, because the cluster merges them. They never overtake other input. */
  const press = <Result>(move: () => Promise<Result>): Promise<Result> => {
    const work = (): Promise<Result> => {
      openPresses += 1;
      return move().finally(() => void (openPresses -= 1));
    };
    return openPresses > 0 && queue.isEmpty ? queue.during(work) : travel(work);
  };
  const gate: Gate = {
    change: (command, work) =>
      take(async () => {
        const shown = store.getState();
        const { cursor, clock } = shown;
        const control = cluster();
        control.pacer?.noteActor('person');
        if (!changesCluster(command)) return work(control);
        if (cursor !== undefined && clock.real !== undefined) {
          actions.notify('info', REAL_PAST, {
            label: 'Return to the present',
            accept: () => actions.rewind(undefined),
          });
          throw new RealPastError(REAL_PAST);
        }
        if (!isSimulated(clock)) return work(control);
        if (cursor === undefined) return clock.playing ? rush(() => work(control)) : work(control);
        // In an object, because the picture must not wait for the outcome of a request.
        const { result } = await queue.during(async () => {
          await (await loadBranches()).branchFor(page, { ...shown, cursor }, command);
          const started = { result: work(control) };
          // The caller gets the error.
          started.result.catch(() => undefined);
          // The change comes first, so that it happens at the moment in the name of the branch.
          await control.status();
          await control.play({ staysByHand: true });
          return started;
        });
        return result;
      }),
    branch(point) {
      const { timeline } = store.getState();
      return travel(async () => {
        // After a second click the first branch is there already, and the point is not one of its own.
        if (store.getState().timeline !== timeline) return;
        await (await loadBranches()).startBranch(page, point);
        await cluster().play({ staysByHand: true });
      });
    },
    async undo() {
      if (isDemonstration(store.getState())) {
        actions.advise('There is nothing to undo.');
        return undefined;
      }
      const { clock, challenge } = store.getState();
      const takeBack = () => (challenge === undefined ? press(() => cluster().takeBack()) : travel(challenge.undo));
      const undone = await (isSimulated(clock)
        ? takeBack()
        : gate.change({ type: 'undo' }, (control) => control.undo()));
      if (undone === undefined) actions.advise('There is nothing to undo.');
      return undone;
    },
    async redo() {
      if ((await press(() => cluster().redo())) === undefined) actions.advise('There is nothing to redo.');
    },
  };
  return gate;
}
