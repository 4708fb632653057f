import { setMaxListeners } from 'node:events';
import type { IncomingHttpHeaders } from 'node:http';
import { isLoopback } from '../config/addresses.ts';
import { answersTls } from './answers-tls.ts';
import type { FailureKind } from './connection-failures.ts';

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}

/** Why an address gets no request. `message` is a sentence. */
interface Refusal {
  readonly message: string;
  readonly kind: FailureKind | undefined;
}

/** Sends a request without credentials, keys or values. `wasNeverSent`: there was no connection. */
type Ask = (url: string, timeoutMs: number) => Promise<Answer | (Refusal & { readonly wasNeverSent: boolean })>;

/**
 * The addresses that have shown one client that they speak plain HTTP.
 *
 * A client that lacks the certificate of a cluster dials it with `http`. The node drops that request, but by then the token and the value
 * have crossed the network. So an address must first answer a request that holds neither. A node with TLS resets that request, and other
 * servers with TLS answer 400 or redirect to `https`. Any other status will do, because a proxy need not pass the route on. A node can
 * return from a restart with TLS, so the answer counts only until a connection fails.
 *
 * This protects against those who listen to the network, but not against a device that answers in place of the node.
 */
export class PlainAddresses {
  readonly #ask: Ask;
  readonly #tlsPrefix: string;
  readonly #known = new Set<string>();
  readonly #checks = new Map<string, Promise<Refusal | undefined>>();
  readonly #closing = new AbortController();

  /** `tlsPrefix` is the prefix of the option `ca` in advice. */
  constructor(ask: Ask, tlsPrefix: string) {
    this.#ask = ask;
    this.#tlsPrefix = tlsPrefix;
    // Each address can have a handshake in progress.
    setMaxListeners(0, this.#closing.signal);
  }

  /** False for an address with TLS, a loopback address, and one that has answered. */
  needsCheck(url: string): boolean {
    if (this.#known.has(url) || url.startsWith('https:')) return false;
    return !isLoopback(new URL(url).hostname.replace(/^\[(.*)\]$/, '$1'));
  }

  /** Resolves to undefined if the address speaks plain HTTP. Concurrent calls share one request, but each has its own time limit. */
  check(url: string, timeoutMs: number): Promise<Refusal | undefined> {
    const shared = this.#checks.get(url) ?? this.#askOnce(url, timeoutMs).finally(() => this.#checks.delete(url));
    this.#checks.set(url, shared);
    const { promise: late, resolve } = Promise.withResolvers<Refusal>();
    const message = `${url} does not respond (timeout after ${timeoutMs} ms).`;
    const timer = setTimeout(() => resolve({ message, kind: 'silent' }), timeoutMs);
    return Promise.race([shared, late]).finally(() => clearTimeout(timer));
  }

  /** Takes the answer to a request without credentials, keys or values. */
  learn(url: string, answer: Answer): void {
    if (findObjection(answer) === undefined) this.#known.add(url);
  }

  forget(url: string): void {
    this.#known.delete(url);
  }

  /** Returns undefined unless the address answers a TLS handshake. A reset alone proves nothing: a proxy without a node resets too. */
  async findTlsRefusal(url: string): Promise<Refusal | undefined> {
    if (!(await answersTls(url, this.#closing.signal))) return undefined;
    const message = `${url} needs TLS. Use https, and name its CA certificate with ${this.#tlsPrefix}ca.`;
    return { message, kind: 'needs-tls' };
  }

  close(): void {
    this.#closing.abort();
  }

  async #askOnce(url: string, timeoutMs: number): Promise<Refusal | undefined> {
    const answer = await this.#ask(url, timeoutMs);
    if (!('status' in answer)) {
      return answer.wasNeverSent || answer.kind === 'silent' ? answer : ((await this.findTlsRefusal(url)) ?? answer);
    }
    this.learn(url, answer);
    const objection = findObjection(answer);
    if (objection === undefined) return undefined;
    return (await this.findTlsRefusal(url)) ?? { message: `${url} ${objection}.`, kind: undefined };
  }
}

function findObjection({ status, headers: { location = '' } }: Answer): string | undefined {
  if (status === 400) return 'answers GET /ready with status 400, so nothing else was sent. Check the address';
  const target = status >= 300 && status < 400 ? URL.parse(location) : null;
  return target?.protocol === 'https:' ? `redirects to ${target.origin}, so nothing else was sent` : undefined;
}
