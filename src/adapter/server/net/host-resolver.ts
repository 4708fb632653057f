import { lookup, type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';

/** How long a connection waits for a lookup before it uses the last known addresses, milliseconds. */
const MAX_WAIT_MS = 100;
/** Beyond this many names, the resolver forgets all of them. */
const MAX_HOSTS = 1_000;

interface Answer {
  readonly error: NodeJS.ErrnoException | null;
  readonly address: string | LookupAddress[];
  readonly family: number | undefined;
}

interface Host {
  known?: Answer | undefined;
  pending?: Promise<Answer> | undefined;
}

/**
 * Returns a `lookup` option for connections that survives a slow name server. A lookup can take longer than the attempt that started it,
 * so later attempts share it, or use the last known addresses. Node.js runs only two lookups at once, so repeated ones for a name without
 * an answer would also delay all other names.
 */
export function createResolver(systemLookup: LookupFunction): LookupFunction {
  const hosts = new Map<string, Host>();
  return (name, options, callback) => {
    const key = `${name} ${options.family ?? 0} ${options.all === true}`;
    if (hosts.size >= MAX_HOSTS) hosts.clear();
    const host = hosts.get(key) ?? {};
    hosts.set(key, host);
    host.pending ??= new Promise<Answer>((resolve) => {
      systemLookup(name, options, (error, address, family) => resolve({ error, address, family }));
    }).then((answer) => {
      host.pending = undefined;
      // EAI_AGAIN means that no name server has answered.
      if (answer.error?.code !== 'EAI_AGAIN') host.known = answer.error === null ? answer : undefined;
      return host.known ?? answer;
    });
    const { known, pending } = host;
    void new Promise<Answer>((resolve) => {
      const timer = known && setTimeout(() => resolve(known), MAX_WAIT_MS);
      void pending.then(resolve).finally(() => clearTimeout(timer));
    }).then(({ error, address, family }) => callback(error, address, family));
  };
}

/** The resolver of this process. */
export const lookupHost = createResolver(lookup);
