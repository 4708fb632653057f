import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import { isLoopback } from '../config/addresses.ts';
import { answersTls } from './answers-tls.ts';
import type { FailureKind } from './connection-failures.ts';
import { type Answer, describeForeignAnswer, type ServerSignature } from './own-answers.ts';

/** Without an open connection, a proof lapses this long after the last answer. */
const PROOF_MS = 10_000;

interface Proof {
  /** By the wall clock, because the monotonic one stops while the machine sleeps. */
  answeredMs: number;
  /** The connections that have carried an answer. Some may have closed since the last one. */
  sockets: readonly Socket[];
}

/** Why an address gets no request. `message` is a sentence. */
interface Refusal {
  readonly message: string;
  readonly kind: FailureKind | undefined;
}

/** Asks for the route of the signature without credentials, and passes an answer to `learn`. `wasNeverSent`: there was no connection. */
type Ask = (url: string, timeoutMs: number) => Promise<Answer | (Refusal & { readonly wasNeverSent: boolean })>;

/**
 * The addresses that have shown one client that they speak plain HTTP.
 *
 * A client that lacks the certificate of a cluster dials it with `http`. The node drops that request, but by then the token and the value
 * have crossed the network. So an address must first answer a request that holds neither, and only the server's own answer is a proof.
 * A status proves nothing, because a proxy in front of a node with TLS can answer plain HTTP with any status. Traefik sends 404.
 *
 * A node can return from a restart with TLS, so a proof lapses when a connection fails or is lost. A client without an open connection
 * cannot notice that, so its proof also lapses {@link PROOF_MS} after the last answer. An error that is not the server's own ends the
 * proof at once. Otherwise the refusals of a new proxy would renew the proof of a busy client for ever. Later answers only renew a proof
 * and never restore one, because a node that stops still answers some requests after it has closed its idle connections.
 *
 * This protects against those who listen to the network, but not against a device that answers in place of the node.
 */
export class PlainAddresses {
  readonly #ask: Ask;
  readonly #tlsPrefix: string;
  readonly #signature: ServerSignature;
  readonly #proofs = new Map<string, Proof>();
  readonly #checks = new Map<string, Promise<Refusal | undefined>>();
  readonly #closing = new AbortController();

  /** `tlsPrefix` is the prefix of the option `ca` in advice. */
  constructor(ask: Ask, signature: ServerSignature, tlsPrefix: string) {
    this.#ask = ask;
    this.#signature = signature;
    this.#tlsPrefix = tlsPrefix;
    // Each address can have a handshake in progress.
    setMaxListeners(0, this.#closing.signal);
  }

  /** False for an address with TLS, a loopback address, and one that has a proof. */
  needsCheck(url: string): boolean {
    if (this.#findProof(url) !== undefined || url.startsWith('https:')) return false;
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

  /** Takes the answer to the route of the signature. */
  learn(url: string, answer: Answer, socket: Socket): void {
    if (!this.#signature.isOwnAnswer(answer)) return this.forget(url);
    const proof: Proof = this.#findProof(url) ?? { answeredMs: 0, sockets: [] };
    this.#proofs.set(url, proof);
    renew(proof, socket);
  }

  /** Takes the answer to any other request. A success needs no body. */
  noteAnswer(url: string, answer: Answer, socket: Socket): void {
    const proof = this.#findProof(url);
    if (proof === undefined) return;
    if (answer.status < 300 || this.#signature.isOwnAnswer(answer)) renew(proof, socket);
    else this.forget(url);
  }

  forget(url: string): void {
    this.#proofs.delete(url);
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

  #findProof(url: string): Proof | undefined {
    const proof = this.#proofs.get(url);
    if (proof === undefined) return undefined;
    // The clock can be set back.
    if (proof.sockets.some(isOpen) || Math.abs(Date.now() - proof.answeredMs) < PROOF_MS) return proof;
    this.forget(url);
    return undefined;
  }

  async #askOnce(url: string, timeoutMs: number): Promise<Refusal | undefined> {
    const answer = await this.#ask(url, timeoutMs);
    if (!('status' in answer)) {
      return answer.wasNeverSent || answer.kind === 'silent' ? answer : ((await this.findTlsRefusal(url)) ?? answer);
    }
    if (this.#signature.isOwnAnswer(answer)) return undefined;
    // A handshake would not tell whether this address needs TLS, because Traefik completes one on its plain ports too.
    return { message: describeForeignAnswer(url, this.#signature, answer), kind: 'foreign-answer' };
  }
}

function renew(proof: Proof, socket: Socket): void {
  proof.answeredMs = Date.now();
  if (!proof.sockets.includes(socket)) proof.sockets = [...proof.sockets.filter(isOpen), socket];
}

function isOpen(socket: Socket): boolean {
  return socket.writable;
}
