import { onTestFinished, vi } from 'vitest';
import type { StoredHead } from '../../../../../src/play/control/remote/recording/recording-format.ts';
import type { RecordingStore } from '../../../../../src/play/control/remote/recording/recording-store.ts';

export interface StoredRecording {
  head: StoredHead;
  readonly parts: Map<number, Uint8Array>;
}

interface TabItems {
  ownId: string | undefined;
  tail: string | undefined;
}

export interface MemoryPage extends RecordingStore, TabItems {
  isLeaving: boolean;
  /** Ends the page without notice, as a crash does: it writes nothing more, and its locks are free. */
  readonly close: () => void;
  /** Ends the page as a reload does. */
  readonly leave: () => void;
}

/** The recordings of one browser. */
export class MemoryRecordings {
  readonly stored = new Map<string, StoredRecording>();
  /** Each write fails with it. */
  failure: Error | undefined;
  /** Each write waits for these, before and after it takes effect. */
  beforeWrite: Promise<void> | undefined;
  afterWrite: Promise<void> | undefined;
  /** Each claim of a free recording fails with it, as in a full storage without Web Locks. */
  lockFailure: Error | undefined;
  maxTailLength = Infinity;
  readonly #holders = new Map<string, object>();

  /** `tab` is what the page finds in `sessionStorage`. It gets a copy, as a duplicated tab does. */
  openPage(tab: Partial<TabItems> = {}): MemoryPage {
    const { stored } = this;
    const holders = this.#holders;
    let isClosed = false;
    const listeners = new Set<() => void>();
    const page: MemoryPage = {
      ownId: tab.ownId,
      tail: tab.tail,
      isLeaving: false,
      readTail: () => page.tail,
      writeTail: (text) => {
        if (text.length > this.maxTailLength) return false;
        if (!isClosed) page.tail = text;
        return true;
      },
      removeTail: () => void (isClosed || (page.tail = undefined)),
      onLeave: (listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
      leave: () => {
        for (const listener of listeners) listener();
        page.close();
      },
      readHeads: async () => new Map([...stored].map(([id, { head }]) => [id, head])),
      readParts: async (id) => new Map([...(stored.get(id)?.parts ?? [])].reverse()),
      write: async (id, head, changes) => {
        await this.beforeWrite;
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
        await this.afterWrite;
        return { hadHead };
      },
      delete: async (id) => void stored.delete(id),
      claim: async (id) => {
        if (isClosed) return () => undefined;
        if (holders.has(id)) return undefined;
        if (this.lockFailure !== undefined) throw this.lockFailure;
        holders.set(id, page);
        return () => void (holders.get(id) === page && holders.delete(id));
      },
      isClaimed: async (id) => holders.has(id),
      close: () => {
        isClosed = true;
        // Its timers run on here, and must start no write.
        Object.assign(page, { isLeaving: true });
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
