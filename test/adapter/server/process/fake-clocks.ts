import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findFaketime } from '../../../../scripts/programs/faketime.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';

/** The clocks that are faked: only the wall clock, or the monotonic clock too. */
export type FakedClocks = 'wall' | 'wall-and-monotonic';

const library = findFaketime();

/** Why clocks cannot be faked on this machine; undefined if they can. */
export const whyNoFakeClocks = library === undefined ? 'libfaketime is not installed' : undefined;

/** Separate clocks for processes. Each starts with the machine's time and runs at its own rate. */
export class FakeClocks {
  readonly #clocks: FakedClocks;
  readonly #folder = mkdtempSync(join(tmpdir(), 'whitewater-clocks-'));

  constructor(clocks: FakedClocks) {
    this.#clocks = clocks;
  }

  /** The environment variables that give a process the clock of that name. */
  environmentOf(id: NodeId, rate = 1): NodeJS.ProcessEnv {
    this.#write(id, `+0 x${rate}`);
    return {
      LD_PRELOAD: library,
      FAKETIME_TIMESTAMP_FILE: this.#pathOf(id),
      FAKETIME_NO_CACHE: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: this.#clocks === 'wall' ? '1' : '0',
      NO_FAKE_STAT: '1',
    };
  }

  /** Sets the clock that many seconds ahead of the machine's, or behind it. */
  jump(id: NodeId, seconds: number): void {
    this.#write(id, seconds < 0 ? `${seconds}` : `+${seconds}`);
  }

  end(): void {
    rmSync(this.#folder, { recursive: true });
  }

  #pathOf(id: NodeId): string {
    return join(this.#folder, id);
  }

  /** Replaced atomically, because the process may read it at any moment. */
  #write(id: NodeId, text: string): void {
    const path = this.#pathOf(id);
    writeFileSync(`${path}.new`, `${text}\n`);
    renameSync(`${path}.new`, path);
  }
}
