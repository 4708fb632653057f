import type { StoredHead } from './recording-format.ts';

/** The new content of parts, by their numbers. Undefined deletes a part. */
export type PartChanges = ReadonlyMap<number, Uint8Array | undefined>;

/** The recordings of all pages of one origin, by their ids. Each method rejects if the storage fails. */
export interface RecordingStore {
  readHeads(): Promise<ReadonlyMap<string, StoredHead>>;
  /** By their numbers, in no particular order. */
  readParts(id: string): Promise<ReadonlyMap<number, Uint8Array>>;
  /** Stores all or nothing. `hadHead` is false if the storage had no such recording before. */
  write(id: string, head: StoredHead, parts: PartChanges): Promise<{ readonly hadHead: boolean }>;
  delete(id: string): Promise<void>;
  /** Gives this page the sole right to write a recording. Resolves to the function that ends it, or to undefined if another page has it. */
  claim(id: string): Promise<(() => void) | undefined>;
  /** Resolves to true while this page or another one has claimed the recording. */
  isClaimed(id: string): Promise<boolean>;
  /** The recording that this tab has last recorded into, also before a reload. */
  ownId: string | undefined;
  /** The text that this tab keeps across a reload: see `tail.ts`. These three never throw. */
  readTail(): string | undefined;
  /** Returns false if the browser refuses it. */
  writeTail(text: string): boolean;
  removeTail(): void;
  /** True for some seconds after a navigation has started. The page can still stay. */
  readonly isLeaving: boolean;
  /** Calls the listener when the page is left, which is its last chance to act. Returns the function that removes it. */
  onLeave(listener: () => void): () => void;
}
