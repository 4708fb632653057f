import { existsSync, rmSync } from 'node:fs';
import { mkdtemp, readdir, rmdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isNodeName } from '../../../adapter/server/config/cluster-config.ts';
import { isSystemFile } from '../../../adapter/server/system/files.ts';
import { makeFolder, syncFolder } from '../../../adapter/server/system/durable-writes.ts';
import { stateFolder } from '../../../adapter/server/system/local-tokens.ts';
import { describeOtherShells, quoteWord } from '../../terminal/shell-words.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Follows the path in the line that names the folder at the start. */
export const TEMPORARY_REMARK = ' (kept only if a client writes)';

/** The files and options of one engine of `whitewater cluster`. */
export interface EngineFiles {
  /** The start of the folder's name. */
  readonly prefix: string;
  /** The options that a later start needs beside `--data`. */
  readonly options: readonly string[];
  /** The files that the command writes beside the folders of the nodes. */
  readonly ownFiles: readonly string[];
  /** Returns true only if the folder of a stopped node proves that no client has written to it. */
  readonly isUnused: (nodeFolder: string) => boolean | Promise<boolean>;
}

/**
 * The data folder of `whitewater cluster` without `--data`. It is deleted only if its disks prove that no client has written. The disks
 * decide, because dead nodes cannot be asked, and running ones can accept a write after their answer.
 */
export class TemporaryFolder {
  readonly path: string;
  readonly #engine: EngineFiles;
  readonly #terminal: Terminal;
  /** The system may delete the folder. */
  readonly #isAtRisk: boolean;

  private constructor(path: string, isAtRisk: boolean, engine: EngineFiles, terminal: Terminal) {
    this.#isAtRisk = isAtRisk;
    this.path = path;
    this.#engine = engine;
    this.#terminal = terminal;
    // The process ends without `close` at a second Ctrl-C.
    process.once('exit', this.#printKept);
  }

  /** Creates it below the user's state folder, or else in the system's temporary folder. Rejects with the system's error for the latter. */
  static async create(engine: EngineFiles, terminal: Terminal): Promise<TemporaryFolder> {
    const lasting = await createInStateFolder(engine.prefix).catch(() => undefined);
    const path = lasting ?? (await mkdtemp(join(tmpdir(), engine.prefix)));
    return new TemporaryFolder(path, lasting === undefined, engine, terminal);
  }

  /** Deletes the folder if it is unused, and otherwise says how to continue. All nodes must have ended. */
  async close(): Promise<void> {
    const isUnused = await this.#isUnused().catch(() => false);
    process.off('exit', this.#printKept);
    // Synchronous, so that a second Ctrl-C does not leave half a folder.
    if (isUnused) rmSync(this.path, { recursive: true, force: true });
    else if (existsSync(this.path)) this.#printKept();
  }

  async #isUnused(): Promise<boolean> {
    const { ownFiles, isUnused } = this.#engine;
    for (const name of await readdir(this.path)) {
      if (ownFiles.includes(name.replace(/\.new$/, '')) || isSystemFile(name)) continue;
      if (!isNodeName(name) || !(await isUnused(join(this.path, name)))) return false;
    }
    return true;
  }

  readonly #printKept = (): void => {
    const args = [...this.#engine.options, '--data', this.path];
    const remove = process.platform === 'win32' ? 'cmd /c rmdir /s /q' : 'rm -r';
    const warning = ' Move it if you need it for long, because the system may delete temporary files.';
    const lines = [
      `The data is kept in ${this.path}.${this.#isAtRisk ? warning : ''}`,
      `To continue:  whitewater cluster ${args.map(quoteWord).join(' ')}`,
      `To delete it: ${remove} ${quoteWord(this.path)}`,
    ];
    this.#terminal.note(`${lines.join('\n')}${args.map(describeOtherShells).join('')}\n`);
  };
}

async function createInStateFolder(prefix: string): Promise<string> {
  const parent = join(stateFolder(), 'clusters');
  await makeFolder(parent);
  const path = await mkdtemp(join(parent, prefix));
  // A power failure must not lose the new name. Nodes also refuse a file system that cannot sync folders.
  await syncFolder(parent).catch(async (error: unknown) => {
    await rmdir(path);
    throw error;
  });
  return path;
}
