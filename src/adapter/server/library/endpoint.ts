import * as v from 'valibot';
import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { HttpClient, type HttpResponse, NoResponseError } from '../net/http-client.ts';
import { preferLocalNode } from '../system/local-tokens.ts';
import type { ClientSettings } from './client-options.ts';
import type { NodeSocket } from './node-socket.ts';
import { RaftStoreError } from './store-error.ts';

/** An address of a node, and what a client knows about it. */
export class Endpoint {
  readonly url: string;
  /** The node that answered here last. */
  node: NodeId | undefined;
  /** A socket that is being opened. */
  dialled: NodeSocket | undefined;
  /** The socket in use. */
  socket: NodeSocket | undefined;
  /** Why the last visit failed. */
  problem: RaftStoreError | undefined;
  /** The visit in progress. */
  visit: Promise<void> | undefined;
  /** The last request has shown that only one side uses TLS, or that the certificate is for another name. */
  hasTlsMismatch = false;
  isClosed = false;
  readonly #settings: ClientSettings;
  #http: HttpClient;
  #dialledUrl: string;

  constructor(url: string, settings: ClientSettings) {
    this.url = url;
    this.#settings = settings;
    this.#dialledUrl = url;
    this.#http = this.#createHttp();
  }

  /** The address of the last request. It differs from `url` if `localhost` stands for a node of this user. */
  get dialledUrl(): string {
    return this.#dialledUrl;
  }

  /** Gets JSON of the expected form. Rejects with a {@link RaftStoreError}. */
  async get<Output>(path: string, schema: v.GenericSchema<unknown, Output>, timeoutMs: number): Promise<Output> {
    const tlsProblem = await this.#settings.reloadTls();
    this.#followLocalNode();
    const { hasToken } = this.#http;
    const response = await this.#send(path, timeoutMs, tlsProblem);
    const { status, body } = response;
    // A node that has just started can have saved its token meanwhile.
    if (status === 401) this.#followLocalNode();
    if (status === 401 && hasToken === this.#http.hasToken) {
      const tokenFile = this.#http.fieldOf(response, 'tokenFile');
      const clause = hasToken ? 'refuses the token' : 'needs a token, or a certificate that it trusts';
      const place = typeof tokenFile === 'string' ? `Its token is in ${tokenFile}.` : undefined;
      throw new RaftStoreError('WHITEWATER_UNAUTHORIZED', joinSentences(`${this.url} ${clause}.`, place, tlsProblem));
    }
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), body);
    if (status === 200 && parsed.success) return parsed.output;
    const detail = this.#http.fieldOf(response, 'detail');
    const rest =
      typeof detail === 'string' ? `answers: ${detail}` : `does not answer like a Whitewater node (status ${status}).`;
    throw new RaftStoreError('WHITEWATER_UNAVAILABLE', `${this.url} ${rest}`);
  }

  /** Resolves when a socket may send the token to this address. */
  checkAddress(timeoutMs: number): Promise<void> {
    return this.#http.checkAddress(this.#dialledUrl, timeoutMs);
  }

  /** Call it when a socket has failed, because the node may return with TLS. */
  forgetAddress(): void {
    this.#http.forgetAddress(this.#dialledUrl);
  }

  close(): void {
    this.isClosed = true;
    this.socket?.close();
    this.dialled?.close();
    this.#http.close();
  }

  #createHttp(): HttpClient {
    const { token } = this.#settings;
    return new HttpClient({ urls: [this.#dialledUrl], token, tlsPrefix: 'tls.', connectTimeoutMs: Infinity });
  }

  #followLocalNode(): void {
    const url = typeof this.#settings.token === 'string' ? this.url : preferLocalNode(this.url);
    if (url === this.#dialledUrl || this.isClosed) return;
    this.#http.close();
    this.#dialledUrl = url;
    this.#http = this.#createHttp();
  }

  async #send(path: string, timeoutMs: number, tlsProblem: string | undefined): Promise<HttpResponse> {
    if (this.isClosed) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', `The connection to ${this.url} is closed.`);
    try {
      const response = await this.#http.send({ method: 'GET', path, timeoutMs, tls: this.#settings.tls });
      this.hasTlsMismatch = false;
      return response;
    } catch (cause) {
      const { kind, wasNeverSent } = cause instanceof NoResponseError ? cause : {};
      // A loopback address gets its request without a check.
      const mayNeedTls =
        kind === 'reset' && wasNeverSent === false && this.#settings.scheme === 'http' && this.node === undefined;
      const advice = mayNeedTls ? await this.#http.adviseTls(this.url) : undefined;
      this.hasTlsMismatch = advice !== undefined || kind === 'needs-tls' || kind === 'no-tls' || kind === 'wrong-name';
      const message = joinSentences(
        advice ?? errorMessage(cause),
        kind === 'wrong-name' ? 'Behind a tunnel, give that name as tls.servername.' : undefined,
        tlsProblem,
      );
      throw new RaftStoreError('WHITEWATER_UNAVAILABLE', message, { cause });
    }
  }
}

function joinSentences(...sentences: readonly (string | undefined)[]): string {
  return sentences.filter((sentence) => sentence !== undefined).join(' ');
}
