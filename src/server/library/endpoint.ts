import * as v from 'valibot';
import { errorMessage } from '../../base/errors.ts';
import type { NodeId } from '../../raft/types.ts';
import { HttpClient } from '../net/http-client.ts';
import type { ClientSettings } from './client-options.ts';
import type { NodeSocket } from './node-socket.ts';
import { RaftStoreError } from './store-error.ts';

/** An address of a node, and what a client knows about it. */
export class Endpoint {
  readonly url: string;
  /** The node that answered here last. */
  node: NodeId | undefined;
  /** It is open or being opened. */
  socket: NodeSocket | undefined;
  /** Why the last visit failed. */
  problem: RaftStoreError | undefined;
  /** The visit in progress. */
  visit: Promise<void> | undefined;
  isClosed = false;
  readonly #http: HttpClient;

  constructor(url: string, { token, tls }: ClientSettings) {
    this.url = url;
    this.#http = new HttpClient({ urls: [url], token, tls, tlsPrefix: 'tls.' });
  }

  /** Gets JSON of the expected form. Rejects with a {@link RaftStoreError}. */
  async get<Output>(path: string, schema: v.GenericSchema<unknown, Output>, timeoutMs: number): Promise<Output> {
    const response = await this.#http.send({ method: 'GET', path, timeoutMs }).catch((cause: unknown) => {
      throw new RaftStoreError('WHITEWATER_UNAVAILABLE', errorMessage(cause), { cause });
    });
    const { status, body } = response;
    if (status === 401) {
      const clause = this.#http.hasToken ? 'refuses the token' : 'needs a token, or a certificate that it trusts';
      throw new RaftStoreError('WHITEWATER_UNAUTHORIZED', `${this.url} ${clause}.`);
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
    this.#http.close();
  }
}
