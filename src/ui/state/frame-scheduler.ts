/** Runs once per frame. It must not read a layout that another task has changed. */
type FrameTask = (frameMs: number) => void;

/** One animation frame for the whole screen: first the tasks that read the cluster, then those that draw it. */
export interface FrameScheduler {
  /** Runs the task every frame until the returned function is called. */
  add(phase: 'read' | 'draw', task: FrameTask): () => void;
}

/** Requests frames only while there are tasks; in a hidden tab the browser delays them. */
export function createFrameScheduler(
  requestFrame: (callback: FrameRequestCallback) => number = (callback) => requestAnimationFrame(callback),
): FrameScheduler {
  const phases = { read: new Set<FrameTask>(), draw: new Set<FrameTask>() };
  let isRequested = false;

  const request = (): void => {
    if (isRequested || phases.read.size + phases.draw.size === 0) return;
    isRequested = true;
    requestFrame((frameMs) => {
      isRequested = false;
      // Requested first, so that a task that throws does not stop the screen.
      request();
      for (const task of phases.read) task(frameMs);
      for (const task of phases.draw) task(frameMs);
    });
  };

  return {
    add(phase, task) {
      phases[phase].add(task);
      request();
      return () => {
        phases[phase].delete(task);
      };
    },
  };
}
