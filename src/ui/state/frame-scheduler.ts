import { pageGate } from '../../play/control/run/frame-gate.ts';

/** Returns true if it needs the next frame too. It must not read a layout that another task has changed. */
type FrameTask = (frameMs: number) => boolean;

/**
 * One animation frame for the whole screen: first the tasks that read the cluster, then those that draw it.
 *
 * Even an empty frame costs processor time, so there is one only after `add`, after `wake`, and while a task asks for more. Each
 * update of the cluster and each change of the playground's store calls `wake`. A task that reads anything else must call it when
 * that changes.
 */
export interface FrameScheduler {
  /** Runs the task in each frame until the returned function is called. */
  add(phase: 'read' | 'draw', task: FrameTask): () => void;
  /** Requests a frame. In a hidden tab the browser delays it, and on a resting page the gate does. */
  readonly wake: () => void;
}

export function createFrameScheduler(
  requestFrame: (callback: FrameRequestCallback) => unknown = pageGate.request,
): FrameScheduler {
  const phases = { read: new Set<FrameTask>(), draw: new Set<FrameTask>() };
  let isRequested = false;

  const wake = (): void => {
    if (isRequested || phases.read.size + phases.draw.size === 0) return;
    isRequested = true;
    requestFrame((frameMs) => {
      isRequested = false;
      const errors: unknown[] = [];
      for (const tasks of [phases.read, phases.draw]) {
        for (const task of tasks) {
          try {
            if (task(frameMs)) wake();
          } catch (error) {
            errors.push(error);
            // The task has not finished, so it gets another frame.
            wake();
          }
        }
      }
      if (errors.length > 0) throw errors[0];
    });
  };

  return {
    wake,
    add(phase, task) {
      phases[phase].add(task);
      wake();
      return () => {
        phases[phase].delete(task);
      };
    },
  };
}
