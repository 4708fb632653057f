import type { HttpClient } from '../../../adapter/server/net/http-client.ts';
import {
  type ConnectionFlags,
  fetchMembers,
  type Members,
  readAccess,
  undefinedIfFailed,
} from '../../client/connection.ts';
import type { RemoteClusterClient } from './remote-cluster-client.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { runLine } from './run-line.ts';

/** What the shell keeps between its lines. */
export interface ShellSession {
  /** The members as they were before the last line. */
  readonly members: () => Members;
  /** Runs one line and prints the outcome. Resolves to the exit code. */
  readonly run: (text: string) => Promise<number>;
  readonly close: () => Promise<void>;
}

/** `isTyped`: a person types the lines at a prompt. Rejects with a CommandError if no node answers. */
export async function openSession(
  client: HttpClient,
  flags: ConnectionFlags,
  terminal: Terminal,
  isTyped = false,
): Promise<ShellSession> {
  let members = await fetchMembers(client);
  let remote: Promise<RemoteClusterClient> | undefined;
  const seen = { index: 0 };
  const connectToAll = async (): Promise<RemoteClusterClient> => {
    // Loaded on first use, because few commands need it.
    remote ??= import('./remote-cluster-client.ts').then(async (module) => {
      const access = await readAccess(flags);
      // The node that answered last comes first, because another one may be frozen.
      return module.RemoteClusterClient.reach({ ...access, urls: [...new Set([client.url, ...access.urls])] });
    });
    try {
      return await remote;
    } catch (error) {
      // The next command tries again.
      remote = undefined;
      throw error;
    }
  };
  return {
    members: () => members,
    run: async (text) => {
      members = (await undefinedIfFailed(fetchMembers(client))) ?? members;
      return runLine(text, { client, flags, terminal, members, isTyped, seen, connectToAll });
    },
    close: async () => {
      await remote?.then((one) => one.close()).catch(() => undefined);
    },
  };
}
