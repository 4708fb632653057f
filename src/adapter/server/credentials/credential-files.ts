import { readdir, realpath, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { isNodeName } from '../config/cluster-config.ts';
import { linkNewFile, makeFolder, replaceFile } from '../system/durable-writes.ts';
import { readIfPresent } from '../system/files.ts';
import { isNamedLockTaken, takeNamedLock } from '../system/named-locks.ts';
import { renameWhenFree } from '../system/rename.ts';
import { codeOf } from '../system/system-errors.ts';

/** The name of the file in the data folder with the secret that the nodes of a machine share. */
export const PEER_SECRET = 'peer-secret';
/** The name of the file with the token of a cluster whose configuration has none. */
export const CLIENT_TOKEN = 'client-token';
/** The name of the folder with the certificates that nodes have issued for themselves. */
export const CERTIFICATES = 'certificates';
/** The certificate of the authority in the data folder, for clients. */
export const AUTHORITY_FILE = join(CERTIFICATES, 'ca.pem');

/** The file with a node's certificate and its key. It is one file, so that a crash cannot part them. */
export function certificateFileOf(id: NodeId): string {
  return join(CERTIFICATES, `${id}.pem`);
}

/** How long a node waits for the start of another one in its data folder, and how often it looks, milliseconds. */
const MAX_TURN_WAIT_MS = 120_000;
const TURN_POLL_MS = 10;

/** The start would replace a file that a running node uses, or another start does not end. */
export class SharedFileError extends Error {}

/** Another start has created a file first. Only starts that cannot see each other's turns get this. */
export class LostRaceError extends Error {}

interface StagedFile {
  readonly path: string;
  readonly draft: string;
  readonly mayReplace: boolean;
}

/**
 * The credentials that one node keeps in a data folder, which it may share with other nodes. The caller has the lock of that node.
 *
 * New texts wait in drafts until `commit`, which comes when the node listens, so a refused start changes nothing. A node marks each
 * file that it uses with a lock, and no start replaces a file that another node has marked. The lock of a node's folder would not do:
 * nodes that start together with a new authority would take each other for users of the old one. The starts in a folder take turns from
 * their first read to their commit, so that no file changes between a check and its use.
 */
export class CredentialFiles {
  readonly #folder: string;
  readonly #id: NodeId;
  readonly #staged: StagedFile[] = [];
  readonly #marks: (() => void)[] = [];
  #endTurn: (() => void) | undefined;

  constructor(dataFolder: string, id: NodeId) {
    this.#folder = dataFolder;
    this.#id = id;
  }

  pathOf(name: string): string {
    return join(this.#folder, name);
  }

  /** Undefined if there is no such file. */
  async read(name: string): Promise<string | undefined> {
    await this.#takeTurn();
    return readIfPresent(this.pathOf(name));
  }

  /**
   * The file gets the text with the commit. One that has it already needs no free space. Rejects if a running node uses another text.
   * `setting` is the field of the configuration that the text comes from.
   */
  async replace(name: string, text: string, setting: string): Promise<void> {
    const current = await this.read(name);
    if (current !== text) {
      const users = current === undefined ? [] : await this.#findUsers(name);
      if (users.length > 0) {
        const who = `${listed(users)} ${users.length === 1 ? 'is' : 'are'} running with another ${setting}`;
        const advice =
          'To change it, stop all nodes of that data folder first. Give another cluster its own data folder.';
        throw new SharedFileError(`${this.#id} cannot replace ${this.pathOf(name)}, because ${who}. ${advice}`);
      }
      await this.#stage(name, text, true);
    }
    await this.markAsUsed(name);
  }

  /** The file is created with the commit, unless it exists by then. */
  create(name: string, text: string): Promise<void> {
    return this.#stage(name, text, false);
  }

  /** Keeps other starts from replacing the file, until {@link close}. */
  async markAsUsed(name: string): Promise<void> {
    await this.#takeTurn();
    const release = await takeNamedLock(await this.#nameLock(this.#id, name));
    if (release !== undefined) this.#marks.push(release);
  }

  /** Rejects with a {@link LostRaceError} if a file to create exists. */
  async commit(): Promise<void> {
    for (const { path, draft, mayReplace } of this.#staged) {
      try {
        await (mayReplace ? renameWhenFree : linkNewFile)(draft, path);
      } catch (cause) {
        if (mayReplace || codeOf(cause) !== 'EEXIST') throw cause;
        throw new LostRaceError(`${path} exists already.`, { cause });
      }
    }
    // A killed start leaves its drafts, and this one may not have needed the same files. Those of other nodes can be in use.
    const names = [PEER_SECRET, CLIENT_TOKEN, AUTHORITY_FILE, certificateFileOf(this.#id)];
    await this.#finishTurn(names.map((name) => this.#draftOf(name)));
  }

  /** Discards what is not committed, and lets other starts replace the files. */
  async close(): Promise<void> {
    for (const release of this.#marks.splice(0)) release();
    await this.#finishTurn();
  }

  async #stage(name: string, text: string, mayReplace: boolean): Promise<void> {
    const path = this.pathOf(name);
    const draft = this.#draftOf(name);
    this.#staged.push({ path, draft, mayReplace });
    await makeFolder(dirname(path));
    await replaceFile(draft, text);
  }

  #draftOf(name: string): string {
    return `${this.pathOf(name)}.${this.#id}`;
  }

  async #findUsers(name: string): Promise<readonly NodeId[]> {
    const others = (await readdir(this.#folder)).filter((one) => isNodeName(one) && one !== this.#id).sort();
    const marked = await Promise.all(others.map(async (one) => isNamedLockTaken(await this.#nameLock(one, name))));
    return others.filter((_, at) => marked[at]);
  }

  async #takeTurn(): Promise<void> {
    const deadlineMs = performance.now() + MAX_TURN_WAIT_MS;
    while ((this.#endTurn ??= await takeNamedLock(await this.#nameLock('turn'))) === undefined) {
      if (performance.now() > deadlineMs) {
        throw new SharedFileError(
          `${this.#id} cannot start, because the start of another node in ${this.#folder} hangs.`,
        );
      }
      await delay(TURN_POLL_MS);
    }
  }

  async #finishTurn(drafts: readonly string[] = this.#staged.map(({ draft }) => draft)): Promise<void> {
    this.#staged.length = 0;
    // If a draft stays, the next start of this node deletes it.
    const paths = drafts.flatMap((draft) => [draft, `${draft}.new`]);
    await Promise.allSettled(paths.map((path) => rm(path, { force: true })));
    this.#endTurn?.();
    this.#endTurn = undefined;
  }

  async #nameLock(...parts: readonly string[]): Promise<string> {
    return JSON.stringify([await realpath(this.#folder), ...parts]);
  }
}
