import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import * as v from 'valibot';
import { PRIVATE_FILE, restrictToUser } from './permissions.ts';
import { isBeforeBoot } from './boot.ts';
import { makeFolder } from './durable-writes.ts';
import { renameWhenFreeSync } from './rename.ts';

/** The folder for what the commands remember between two runs. */
export function stateFolder(): string {
  const state = process.env['XDG_STATE_HOME'] ?? '';
  // The specification ignores relative paths.
  return join(isAbsolute(state) ? state : join(homeFolder(), '.local/state'), 'whitewater');
}

/** The users of some containers have no home folder. They cannot write to the folder that this returns. */
function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

const LOOPBACK_ADDRESS = /^(?:127(?:\.\d+){3}|\[::1\])$/;

function tokenFolder(): string {
  return join(stateFolder(), 'tokens');
}

/** A file for each loopback address at which this user has a node. It counts only while that node's process runs. */
const savedTokenSchema = v.object({
  token: v.string(),
  pid: v.number(),
  /** Undefined if the system does not report it. */
  startedAt: v.exactOptional(v.string()),
  /** The port of n1 in the same cluster. */
  firstPort: v.exactOptional(v.number()),
  /** Set if the process is that of `whitewater host` or `whitewater join`, which listens at this URL. */
  hostedUrl: v.exactOptional(v.string()),
});

type SavedToken = v.InferOutput<typeof savedTokenSchema>;

/** The tokens of this user's running nodes, so that the user's commands and programs find them. */
export class LocalTokens {
  /** The text of each file, by path. */
  readonly #written = new Map<string, string>();
  readonly #firstPort: number | undefined;
  #isPrepared = false;

  /** `firstPort` is the port of n1. It joins the nodes of a cluster for {@link findLocalNodes}. */
  constructor(firstPort?: number) {
    this.#firstPort = firstPort;
  }

  /** Creates the folder. A later `save` then writes at once, before the node answers its first request. Rejects as `save` does. */
  async prepare(): Promise<void> {
    await makeFolder(tokenFolder());
    await restrictToUser(stateFolder());
    this.#isPrepared = true;
  }

  /** Saves the token of the node that listens at a URL. Rejects if the folder is not writable. */
  save(url: string, token: string, pid: number): Promise<void> {
    return this.#write(fileNameOf(new URL(url)), { token, pid });
  }

  /** Saves the secret of the hosted cluster that this process serves at a URL. */
  saveHosted(hostedUrl: string, token: string): Promise<void> {
    return this.#write(`hosted-${process.pid}.json`, { token, pid: process.pid, hostedUrl });
  }

  async #write(name: string, fields: Pick<SavedToken, 'token' | 'pid' | 'hostedUrl'>): Promise<void> {
    if (!this.#isPrepared) await this.prepare();
    const startedAt = startTimeOf(fields.pid);
    const firstPort = this.#firstPort;
    const saved: SavedToken = {
      ...fields,
      ...(startedAt !== undefined && { startedAt }),
      ...(firstPort !== undefined && { firstPort }),
    };
    const path = join(tokenFolder(), name);
    const text = `${JSON.stringify(saved)}\n`;
    // It needs no sync, because it counts only while the process runs.
    writeFileSync(`${path}.new`, text, { mode: PRIVATE_FILE });
    renameWhenFreeSync(`${path}.new`, path);
    this.#written.set(path, text);
  }

  /** Deletes what this object has saved, and what clusters have left that were killed. */
  async clear(): Promise<void> {
    const names = await readdir(tokenFolder()).catch(() => []);
    for (const name of names.filter((one) => one.endsWith('.json'))) {
      const path = join(tokenFolder(), name);
      const text = await readFile(path, 'utf8').catch(() => '');
      // Another cluster may have the port by now.
      if (this.#written.get(path) === text || readRunning(name) === undefined) {
        await rm(path, { force: true }).catch(() => undefined);
      }
    }
    this.#written.clear();
  }
}

/**
 * Returns the token for the node at a URL if this user runs it on this machine. Other servers never get the token: the IP address and
 * the port must be those of the node, and the node's process must still run.
 */
export function findLocalToken(address: string): string | undefined {
  const url = new URL(address);
  // Another user can have the same port at other loopback addresses, to which `localhost` may lead.
  if (!LOOPBACK_ADDRESS.test(url.hostname)) return undefined;
  return readRunning(fileNameOf(url))?.token;
}

/** Replaces `localhost` by the address of this user's node with that port, if there is one, because only that address gets its token. */
export function preferLocalNode(url: string): string {
  const local = ['127.0.0.1', '[::1]'].map((host) => url.replace(/^http:\/\/localhost(?=:)/, `http://${host}`));
  return local.find((one) => one !== url && URL.canParse(one) && findLocalToken(one) !== undefined) ?? url;
}

/** The URLs of the running nodes in the cluster of this user whose n1 has this port, so that commands work while n1 is down. */
export function findLocalNodes(firstPort: number): readonly string[] {
  try {
    return readdirSync(tokenFolder())
      .filter((name) => /^\d+\.json$/.test(name))
      .filter((name) => readRunning(name)?.firstPort === firstPort)
      .map((name) => `http://127.0.0.1:${Number.parseInt(name, 10)}`)
      .sort();
  } catch {
    return [];
  }
}

/** The running `whitewater host` and `whitewater join` commands of this user. */
export function findHostedMachines(): readonly { readonly url: string; readonly token: string }[] {
  try {
    return readdirSync(tokenFolder())
      .filter((name) => /^hosted-\d+\.json$/.test(name))
      .flatMap((name) => readRunning(name) ?? [])
      .map(({ hostedUrl = '', token }) => ({ url: hostedUrl, token }))
      .sort((one, other) => one.url.localeCompare(other.url));
  } catch {
    return [];
  }
}

function fileNameOf(url: URL): string {
  const host = url.hostname === '127.0.0.1' ? '' : `${encodeURIComponent(url.hostname)}-`;
  return `${host}${portOf(url)}.json`;
}

function portOf({ port, protocol }: URL): string {
  if (port !== '') return port;
  return /^(?:https|wss):$/.test(protocol) ? '443' : '80';
}

/** Returns undefined if the file is missing or invalid, or if the node's process has ended. */
function readRunning(name: string): SavedToken | undefined {
  try {
    const path = join(tokenFolder(), name);
    const saved = v.parse(savedTokenSchema, JSON.parse(readFileSync(path, 'utf8')));
    // The start time is the better proof, because it holds when the clock is set.
    if (saved.startedAt === undefined && isBeforeBoot(statSync(path).mtimeMs)) return undefined;
    // Fails if there is no such process, or if it belongs to another user.
    process.kill(saved.pid, 0);
    return startTimeOf(saved.pid) === saved.startedAt ? saved : undefined;
  } catch {
    return undefined;
  }
}

/** Distinguishes a process from later ones with the same id. Works only on Linux, elsewhere returns undefined. */
function startTimeOf(pid: number): string | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // Field 22. The second one is the program's name in parentheses, which can contain spaces.
    return text.slice(text.lastIndexOf(')') + 2).split(' ')[19];
  } catch {
    return undefined;
  }
}
