import * as v from 'valibot';
import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { HttpClient, type HttpResponse, NoResponseError } from '../net/http-client.ts';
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
  readonly #http: HttpClient;
  #probe: HttpClient | undefined;

  constructor(url: string, settings: ClientSettings) {
    this.url = url;
    this.#settings = settings;
    this.#http = new HttpClient({ urls: [url], token: settings.token, tlsPrefix: 'tls.', connectTimeoutMs: Infinity });
  }

  /** Gets JSON of the expected form. Rejects with a {@link RaftStoreError}. */
  async get<Output>(path: string, schema: v.GenericSchema<unknown, Output>, timeoutMs: number): Promise<Output> {
    const tlsProblem = await this.#settings.reloadTls();
    const response = await this.#send(path, timeoutMs, tlsProblem);
    const { status, body } = response;
    if (status === 401) {
      const clause = this.#http.hasToken ? 'refuses the token' : 'needs a token, or a certificate that it trusts';
      throw new RaftStoreError('WHITEWATER_UNAUTHORIZED', joinSentences(`${this.url} ${clause}.`, tlsProblem));
    }
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), body);
    if (status === 200 && parsed.success) return parsed.output;
    const detail = this.#http.fieldOf(response, 'detail');
    const rest =
      typeof detail === 'string' ? `answers: ${detail}` : `does not answer like a Whitewater node (status ${status}).`;
    throw new RaftStoreError('WHITEWATER_UNAVAILABLE', `${this.url} ${rest}`);
  }

  close(): void {
    this.isClosed = true;
    this.socket?.close();
    this.dialled?.close();
    this.#http.close();
    this.#probe?.close();
  }

  async #send(path: string, timeoutMs: number, tlsProblem: string | undefined): Promise<HttpResponse> {
    if (this.isClosed) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', `The connection to ${this.url} is closed.`);
    try {
      const response = await this.#http.send({ method: 'GET', path, timeoutMs, tls: this.#settings.tls });
      this.hasTlsMismatch = false;
      return response;
    } catch (cause) {
      const kind = cause instanceof NoResponseError ? cause.kind : undefined;
      const mayNeedTls = kind === 'reset' && this.#settings.scheme === 'http' && this.node === undefined;
      const needsTls = mayNeedTls && (await this.#answersTls());
      this.hasTlsMismatch = needsTls || kind === 'no-tls' || kind === 'wrong-name';
      const message = joinSentences(
        needsTls ? `${this.url} needs TLS. Use https, and name its CA certificate with tls.ca.` : errorMessage(cause),
        kind === 'wrong-name' ? 'Behind a tunnel, give that name as tls.servername.' : undefined,
        tlsProblem,
      );
      throw new RaftStoreError('WHITEWATER_UNAVAILABLE', message, { cause });
    }
  }

  /** A reset alone proves nothing, because a proxy without a node behind it resets too. The probe has no token. */
  async #answersTls(): Promise<boolean> {
    if (this.isClosed) return false;
    this.#probe ??= new HttpClient({ urls: [this.url.replace('http', 'https')], keepAlive: false });
    try {
      await this.#probe.send({ method: 'GET', path: '/ready' });
      return true;
    } catch (error) {
      const kind = error instanceof NoResponseError ? error.kind : undefined;
      return kind !== undefined && kind !== 'reset' && kind !== 'no-tls';
    }
  }
}

function joinSentences(...sentences: readonly (string | undefined)[]): string {
  return sentences.filter((sentence) => sentence !== undefined).join(' ');
}
