import { type ChildProcess, fork } from 'node:child_process';
import type { HttpAnswer, HttpCall } from './http-process-entry.ts';

/** An HTTP client in its own process and network namespace. It ends with the processes of that namespace. */
export class HttpProcess {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (body: string | undefined) => void>();
  #lastId = 0;

  /** `bundle` is that of `http-process-entry`. The prefix comes before the path of Node.js. */
  constructor(bundle: string, [command, ...before]: readonly [string, ...string[]]) {
    this.#child = fork(bundle, { execPath: command, execArgv: [...before, process.execPath] });
    this.#child.on('message', ({ id, body }: HttpAnswer) => {
      this.#waiting.get(id)?.(body);
      this.#waiting.delete(id);
    });
  }

  /** Resolves to the body of the response, or to undefined unless the request succeeds. */
  send(call: HttpCall): Promise<string | undefined> {
    this.#lastId += 1;
    const id = this.#lastId;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      this.#child.send({ id, call });
    });
  }
}
