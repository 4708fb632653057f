/** Runs tasks one after the other, whether or not the earlier ones failed. */
export class TaskQueue {
  /** Resolves when all tasks so far have ended. Never rejects. */
  idle: Promise<unknown> = Promise.resolve();

  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const done = this.idle.then(task);
    this.idle = done.catch(() => undefined);
    return done;
  }
}
