import { randomUUID } from 'node:crypto';
import { link, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { DATABASE } from './node-folder.ts';
import { syncFolder } from '../system/durable-writes.ts';
import { isPresent } from '../system/files.ts';
import { renameWhenFree } from '../system/rename.ts';

/** Prefixes of folders beside the database: the backup, and a database that a backup has replaced. */
const BACKUP = 'as-found-';
const REPLACED = 'as-opened-';

/**
 * A backup of the database's files for the time while LevelDB opens them. LevelDB deletes its log after reading it, with all that it
 * could not read. If the node refuses the database, the backup restores the files for a later rescue. It consists of hard links,
 * because LevelDB never changes existing files.
 */
export class PreOpenBackup {
  readonly #folder: string;
  readonly #id = randomUUID();
  /** The number of files; undefined if the backup failed. */
  #fileCount: number | undefined;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Never rejects. Without a backup, the database can still be opened. */
  static async create(folder: string): Promise<PreOpenBackup> {
    const backup = new PreOpenBackup(folder);
    try {
      await finishRestore(folder);
      const names = await readdir(join(folder, DATABASE));
      const path = join(folder, BACKUP + backup.#id);
      await mkdir(path);
      for (const name of names) await link(join(folder, DATABASE, name), join(path, name));
      backup.#fileCount = names.length;
    } catch {
      await backup.delete();
    }
    return backup;
  }

  async delete(): Promise<void> {
    await this.#remove(BACKUP + this.#id);
  }

  /** Also deletes what earlier starts may have left. */
  async deleteAll(): Promise<void> {
    const names = await readdir(this.#folder).catch(() => []);
    for (const name of names) if (name.startsWith(BACKUP) || name.startsWith(REPLACED)) await this.#remove(name);
  }

  /** Call when the database is closed. Does nothing if the backup is not complete. */
  async restore(): Promise<void> {
    const backup = join(this.#folder, BACKUP + this.#id);
    const names = await readdir(backup).catch(() => undefined);
    if (names === undefined || names.length !== this.#fileCount) return this.delete();
    try {
      await renameWhenFree(join(this.#folder, DATABASE), join(this.#folder, REPLACED + this.#id));
      await renameWhenFree(backup, join(this.#folder, DATABASE));
      await this.#remove(REPLACED + this.#id);
    } catch {
      // The reason why the database was refused is more important.
    }
  }

  async #remove(name: string): Promise<void> {
    await rm(join(this.#folder, name), { recursive: true, force: true }).catch(() => undefined);
  }
}

/**
 * Puts another database in the place of the node's. `write` creates it at the given path, and leaves both databases closed. The next start
 * deletes what a failure leaves behind.
 */
export async function replaceDatabase(folder: string, write: (path: string) => Promise<void>): Promise<void> {
  const id = randomUUID();
  const [copy, replaced] = [join(folder, BACKUP + id), join(folder, REPLACED + id)];
  await mkdir(copy);
  await write(copy);
  await syncFolder(copy);
  if (await isPresent(join(folder, DATABASE))) await renameWhenFree(join(folder, DATABASE), replaced);
  await renameWhenFree(copy, join(folder, DATABASE));
  await syncFolder(folder);
  await rm(replaced, { recursive: true, force: true });
}

/** A crash between the two renames of {@link PreOpenBackup.restore} or {@link replaceDatabase} leaves the folder without a database. */
async function finishRestore(folder: string): Promise<void> {
  const names = await readdir(folder);
  if (names.includes(DATABASE)) return;
  const backup = names.find((name) => name.startsWith(BACKUP) && names.includes(name.replace(BACKUP, REPLACED)));
  if (backup !== undefined) await renameWhenFree(join(folder, backup), join(folder, DATABASE));
}
