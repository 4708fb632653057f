import type { Reporter, TestModule } from 'vitest/node';

/** Output that is not a terminal gets this many lines of progress. */
const LINES = 5;

/** A reporter for vitest that prints how many files have ended, and the first line of each error without waiting for the end. */
export default class TestProgress implements Reporter {
  readonly #startedMs = Date.now();
  #files = 0;
  #ended = 0;

  onTestRunStart(files: readonly unknown[]): void {
    this.#files = files.length;
  }

  onTestModuleEnd(file: TestModule): void {
    this.#ended += 1;
    const clear = process.stdout.isTTY ? '\r\x1b[K' : '';
    for (const test of file.children.allTests('failed')) {
      const [error] = test.result().errors ?? [];
      console.log(`${clear}FAILED ${file.relativeModuleId}: ${error?.message.split('\n')[0] ?? test.name}`);
    }
    const line = `${this.#ended} of ${this.#files} files, ${((Date.now() - this.#startedMs) / 1000).toFixed(0)} s`;
    const partOf = (ended: number) => Math.floor((ended * LINES) / this.#files);
    if (process.stdout.isTTY) process.stdout.write(`${clear}${line}${this.#ended === this.#files ? '\n' : '\r'}`);
    else if (partOf(this.#ended) > partOf(this.#ended - 1)) console.log(line);
  }
}
