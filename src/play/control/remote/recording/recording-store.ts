import type { StoredHead } from './recording-format.ts';

const KEPT_MS = 30 * 24 * 3_600_000;

/** The new content of parts, by their numbers. Undefined deletes a part. */
export type PartChanges = ReadonlyMap<number, Uint8Array | undefined>;

/** The recordings of all pages of one origin, by their ids. Each method rejects if the storage fails. */
export interface RecordingStore {
  readHeads(): Promise<ReadonlyMap<string, StoredHead>>;
  /** In no particular order. */
  readParts(id: string): Promise<readonly Uint8Array[]>;
  /** Stores all or nothing. */
  write(id: string, head: StoredHead, parts: PartChanges): Promise<void>;
  delete(id: string): Promise<void>;
  /** Gives this page the sole right to write a recording. Resolves to the function that ends it, or to undefined if another page has it. */
  claim(id: string): Promise<(() => void) | undefined>;
  /** The recording that this tab has last written, also before a reload. */
  readonly ownId: string | undefined;
}

/** Deletes the recordings whose last write is more than 30 days old, and returns the heads of the others. */
export async function deleteExpired(store: RecordingStore): Promise<ReadonlyMap<string, StoredHead>> {
  const heads = new Map(await store.readHeads());
  for (const [id, { savedMs }] of heads) {
    const release = Date.now() - savedMs > KEPT_MS ? await store.claim(id) : undefined;
    if (release === undefined) continue;
    await store.delete(id).finally(release);
    heads.delete(id);
  }
  return heads;
}
