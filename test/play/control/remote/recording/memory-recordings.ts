import { onTestFinished, vi } from 'vitest';
import type { StoredHead } from '../../../../../src/play/control/remote/recording/recording-format.ts';
import type { RecordingStore } from '../../../../../src/play/control/remote/recording/recording-store.ts';

export interface StoredRecording {
  head: StoredHead;
  readonly parts: Map<number, Uint8Array>;
}

/** The recordings of one browser. */
export class MemoryRecordings {
  readonly stored = new Map<string, StoredRecording>();
  /** Each write fails with it. */
  failure: Error | undefined;
  readonly #holders = new Map<string, object>();

  /** `close` ends the page without notice: it writes nothing more, and its locks are free. */
  openPage(ownId?: string): RecordingStore & { close: () => void } {
    const { stored } = this;
    const holders = this.#holders;
    let isClosed = false;
    const page: RecordingStore & { close: () => void } = {
      ownId,
      readHeads: async () => new Map([...stored].map(([id, { head }]) => [id, head])),
      readParts: async (id) => new Map([...(stored.get(id)?.parts ?? [])].reverse()),
      write: async (id, head, changes) => {
        if (isClosed) return { hadHead: true };
        if (this.failure !== undefined) throw this.failure;
        if (holders.get(id) !== page) throw new Error('A page writes a recording that it has not claimed.');
        const parts = stored.get(id)?.parts ?? new Map<number, Uint8Array>();
        for (const [number, part] of changes) {
          if (part === undefined) parts.delete(number);
          else parts.set(number, part);
        }
        const hadHead = stored.has(id);
        stored.set(id, { head, parts });
        return { hadHead };
      },
      delete: async (id) => void stored.delete(id),
      claim: async (id) => {
        if (holders.has(id)) return undefined;
        holders.set(id, page);
        return () => void (holders.get(id) === page && holders.delete(id));
      },
      isClaimed: async (id) => holders.has(id),
      close: () => {
        isClosed = true;
        for (const [id, holder] of holders) if (holder === page) holders.delete(id);
      },
    };
    return page;
  }
}

/** Lets a restore go on without a real task, so that it takes the same fake time in each run. */
export function skipYields(): void {
  class AtOnce {
    readonly port1 = { onmessage: (): void => undefined, close: (): void => undefined };
    readonly port2 = { postMessage: (): void => this.port1.onmessage() };
  }
  vi.stubGlobal('MessageChannel', AtOnce);
  onTestFinished(() => void vi.unstubAllGlobals());
}
