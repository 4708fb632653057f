import { Agent as HttpAgent, type ClientRequest, type IncomingHttpHeaders, request as httpRequest } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import { isIP } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import { tokenFor, type TokenSource } from '../../protocol/token-source.ts';
import { problemTypeOf } from './problem.ts';
import { classifyFailure, describeFailure, type FailureKind } from './connection-failures.ts';
import { lookupHost } from './host-resolver.ts';
import { type ServerSignature, whitewaterSignature } from './own-answers.ts';
import { PlainAddresses } from './plain-addresses.ts';
import { readBody } from './read-body.ts';
import type { TlsCredentials } from '../config/tls-files.ts';
import { isError } from '../../../core/base/errors.ts';

export interface TlsOptions extends Partial<TlsCredentials> {
  /** The name that the certificate of the server must have. Default: the host of the URL. */
  readonly servername?: string;
  /** Replaces the check of that name. */
  readonly checkServerIdentity?: (host: string, certificate: PeerCertificate) => Error | undefined;
}

export interface HttpClientOptions {
  /** Node URLs such as http://127.0.0.1:4101, at least one. They are tried in turn. */
  readonly urls: readonly string[];
  readonly token?: TokenSource;
  readonly tls?: Partial<TlsCredentials> | undefined;
  /** The server that must answer at a plain address before it gets a request. Default: Whitewater. */
  readonly signature?: ServerSignature;
  /** The prefix of `ca`, `cert` and `key` in advice. Default: `--`. */
  readonly tlsPrefix?: string;
  /** Time limit for the start of a response, and then for each further part, milliseconds. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * With several URLs, each request goes to a node that answers `/ready`. It also goes on to another such node if it was not executed, or
   * if it is a read without a response. Default: false.
   */
  readonly prefersReadyNode?: boolean | undefined;
  /** Time limit for the connection of `send`, if that of the request is longer, milliseconds. Default: 2,000. */
  readonly connectTimeoutMs?: number;
  /** Default: true. */
  readonly keepAlive?: boolean | undefined;
  /** Default: 1 GiB. */
  readonly maxResponseBytes?: number | undefined;
  /** Called when a connection ends, for example because the process of the node has ended. */
  readonly onDisconnected?: () => void;
}

/** Time limit for a connection and for `/ready`, milliseconds. After that the next URL is tried. */
const CONNECT_TIMEOUT_MS = 2_000;
/** If a node has not answered `/ready` after this time, the next one is asked too. */
const NEXT_PROBE_MS = 250;
const MAX_RESPONSE_BYTES = 2 ** 30;
/** A longer answer to a probe is not the server's own, so its body is not read. */
const MAX_PROBE_BYTES = 16_384;
const TIMEOUT_MS = 10_000;

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
  /** It holds no key or value. Without a token, it then goes to a plain address that has not been checked. */
  readonly isPublic?: boolean;
  /** Replaces the time limit of the client. */
  readonly timeoutMs?: number;
  /** For a client that has no `tls`. A connection is reused only for the same options. */
  readonly tls?: TlsOptions;
  /** Takes the body of a successful response as it arrives. The response then has an empty body. */
  readonly onBody?: (body: AsyncIterable<Buffer>) => Promise<void>;
}

interface Exchange extends HttpRequest {
  readonly timeoutMs: number;
  /** It asks for the route of the signature. The time limit then covers the whole response. */
  readonly isProbe?: boolean;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** `at` is the index of its URL. */
interface FoundNode {
  readonly at: number;
  readonly isReady: boolean;
}

/** No usable response came. `wasNeverSent`: no node received the request, so it was not executed. */
export class NoResponseError extends Error {
  override readonly name = 'NoResponseError';
  readonly wasNeverSent: boolean;
  readonly kind: FailureKind | undefined;

  constructor(message: string, wasNeverSent: boolean, kind?: FailureKind) {
    super(message);
    this.wasNeverSent = wasNeverSent;
    this.kind = kind;
  }
}

/**
 * A client of the HTTP API. By default it tries the next URL only if a node has not received the request, or is no member of the cluster.
 * It sends no token, key or value in clear to a node that has TLS: see {@link PlainAddresses}.
 */
export class HttpClient {
  readonly #options: HttpClientOptions;
  readonly #agents: { readonly http: HttpAgent; readonly https: HttpsAgent };
  readonly #plain: PlainAddresses;
  readonly #probePath: string;
  /** The index of the URL that answered last. */
  #current = 0;

  constructor(options: HttpClientOptions) {
    this.#options = options;
    const { keepAlive = true, tlsPrefix = '--', signature = whitewaterSignature } = options;
    const settings = { keepAlive, lookup: lookupHost };
    this.#agents = { http: new HttpAgent(settings), https: new HttpsAgent({ ...settings, ...options.tls }) };
    this.#probePath = signature.path;
    this.#plain = new PlainAddresses((url, timeoutMs) => this.#probe(url, timeoutMs), signature, tlsPrefix);
  }

  /** The URL that answered last, or the first one. */
  get url(): string {
    return this.#options.urls[this.#current] ?? '';
  }

  /** Whether requests to that URL have a token. */
  get hasToken(): boolean {
    return tokenFor(this.#options.token, this.url) !== undefined;
  }

  /** Returns the response of the first reachable node, whatever its status. Rejects with a {@link NoResponseError}. */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { urls, prefersReadyNode = false } = this.#options;
    let untried = urls.map((_url, tried) => (this.#current + tried) % urls.length);
    let lastError = new NoResponseError('No node address is given.', true);
    let refusal: HttpResponse | undefined;
    // Without a leader, each further node would let the request wait until its deadline again.
    let needsReadyNode = false;
    let shouldProbe = prefersReadyNode && urls.length > 1;
    while (untried.length > 0) {
      const found: FoundNode | undefined = shouldProbe ? await this.#findNode(untried) : undefined;
      shouldProbe = found !== undefined;
      if (needsReadyNode && found?.isReady !== true) break;
      const at = found?.at ?? untried[0] ?? 0;
      untried = untried.filter((other) => other !== at);
      try {
        const response = await this.#sendTo(urls[at] ?? '', request);
        this.#current = at;
        const problem = problemTypeOf(response);
        if (prefersReadyNode && problem === 'not-executed') needsReadyNode = true;
        else if (problem !== 'no-member') return response;
        refusal = response;
      } catch (error) {
        if (!(error instanceof NoResponseError)) throw error;
        // `onBody` may have taken a part of the body already.
        const canRepeat = prefersReadyNode && request.method === 'GET' && request.onBody === undefined;
        if (!error.wasNeverSent && !canRepeat) throw error;
        needsReadyNode ||= !error.wasNeverSent || (prefersReadyNode && error.kind === 'silent');
        if (!error.wasNeverSent || rankAdvice(error) >= rankAdvice(lastError)) lastError = error;
      }
    }
    if (refusal !== undefined) return refusal;
    throw lastError;
  }

  /** Resolves when a token may go to this URL, also over another connection. Rejects with a {@link NoResponseError}. */
  async checkAddress(url: string, timeoutMs: number): Promise<void> {
    const refusal = this.#plain.needsCheck(url) ? await this.#plain.check(url, timeoutMs) : undefined;
    if (refusal !== undefined) throw new NoResponseError(refusal.message, true, refusal.kind);
  }

  /** Call it when another connection to this URL has failed, so that the address is checked again. */
  forgetAddress(url: string): void {
    this.#plain.forget(url);
  }

  /** Returns the advice to use TLS, or undefined unless this `http` URL answers a TLS handshake. */
  async adviseTls(url: string): Promise<string | undefined> {
    return (await this.#plain.findTlsRefusal(url))?.message;
  }

  /**
   * Asks the URLs with these indexes for `/ready`, in order, without waiting long for any of them. Returns the first node that knows a
   * leader, or else the first that responds.
   */
  async #findNode(indexes: readonly number[]): Promise<FoundNode | undefined> {
    const probes: Promise<void>[] = [];
    const responding = new Set<number>();
    let readyAt: number | undefined;
    const { promise: ready, resolve: onReady } = Promise.withResolvers<void>();
    const ask = async (at: number): Promise<void> => {
      const answer = await this.#probe(this.#options.urls[at] ?? '', CONNECT_TIMEOUT_MS);
      if (answer instanceof NoResponseError) return;
      responding.add(at);
      if (answer.status !== 200) return;
      readyAt ??= at;
      onReady();
    };
    for (const at of indexes) {
      if (readyAt !== undefined) break;
      const probe = ask(at);
      probes.push(probe);
      // The probe keeps the process alive meanwhile.
      await Promise.race([ready, probe, new Promise((resolve) => setTimeout(resolve, NEXT_PROBE_MS).unref())]);
    }
    await Promise.race([ready, Promise.all(probes)]);
    const at = readyAt ?? indexes.find((one) => responding.has(one));
    return at === undefined ? undefined : { at, isReady: readyAt !== undefined };
  }

  /** Asks for the route of the signature. It sends no token, because that route needs none. */
  #probe(url: string, timeoutMs: number): Promise<HttpResponse | NoResponseError> {
    return this.#exchange(url, { method: 'GET', path: this.#probePath, timeoutMs, isProbe: true }).catch(
      (error: unknown) => {
        if (error instanceof NoResponseError) return error;
        throw error;
      },
    );
  }

  /**
   * Calls `onLine` for each line of a response that continues. `ended` resolves when the response ends. It rejects with a
   * {@link NoResponseError} if there is none, or with the error that `onLine` throws. With `idleMs`, it also rejects after that long without data.
   */
  follow(
    url: string,
    path: string,
    onLine: (line: string) => void,
    idleMs = 0,
  ): { readonly ended: Promise<void>; stop(): void } {
    const stopping = new AbortController();
    const ended = this.checkAddress(url, idleMs > 0 ? idleMs : TIMEOUT_MS).then(() =>
      stopping.signal.aborted ? undefined : this.#readLines(url, path, onLine, idleMs, stopping.signal),
    );
    // A node that stops ends its streams without an error.
    return { ended: ended.finally(() => this.#plain.forget(url)), stop: () => stopping.abort() };
  }

  #readLines(
    url: string,
    path: string,
    onLine: (line: string) => void,
    idleMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const sent = this.#open(url, path, { headers: this.#authorizationFor(url) });
    watchConnecting(sent, CONNECT_TIMEOUT_MS);
    signal.addEventListener('abort', () => sent.destroy());
    return new Promise<void>((resolve, reject) => {
      if (idleMs > 0) sent.setTimeout(idleMs, () => sent.destroy(new Error(`timeout after ${idleMs} ms`)));
      sent.on('error', (error) => reject(new NoResponseError(this.#describe(url, error), true)));
      sent.on('response', (response) => {
        if (response.statusCode !== 200) {
          response.resume();
          reject(new NoResponseError(`${url} refused the request (status ${response.statusCode ?? 0}).`, true));
          return;
        }
        this.#plain.noteAnswer(url, { status: 200, headers: response.headers, body: '' }, response.socket);
        let rest = '';
        response.setEncoding('utf8').on('data', (text: string) => {
          const lines = (rest + text).split('\n');
          rest = lines.pop() ?? '';
          try {
            for (const line of lines) if (line !== '') onLine(line);
          } catch (error) {
            reject(isError(error) ? error : new Error(String(error)));
            sent.destroy();
          }
        });
        response.on('error', () => resolve());
        response.on('close', () => resolve());
      });
      sent.end();
    });
  }

  /** A field of a JSON object in a response body. Undefined if there is none. */
  fieldOf({ body }: HttpResponse, name: string): unknown {
    try {
      const value: unknown = JSON.parse(body);
      return typeof value === 'object' && value !== null
        ? Object.getOwnPropertyDescriptor(value, name)?.value
        : undefined;
    } catch {
      return undefined;
    }
  }

  close(): void {
    this.#plain.close();
    this.#agents.http.destroy();
    this.#agents.https.destroy();
  }

  #describe(url: string, error: Error, tls: TlsOptions | undefined = this.#options.tls): string {
    return describeFailure(url, error, this.#options.tlsPrefix ?? '--', tls?.ca !== undefined);
  }

  #authorizationFor(url: string): Readonly<Record<string, string>> {
    const token = tokenFor(this.#options.token, url);
    return token === undefined ? {} : { authorization: `Bearer ${token}` };
  }

  #open(
    url: string,
    path: string,
    options: TlsOptions & { readonly method?: string; readonly headers: object },
  ): ClientRequest {
    // As part of a URL, the path would lose the keys `.` and `..`.
    const settings = {
      ...options,
      headers: { ...options.headers },
      path: new URL(url).pathname.replace(/\/$/, '') + path,
      // Node.js would send a password that is part of the URL.
      ...(this.#plain.needsCheck(url) && { auth: undefined }),
    };
    if (url.startsWith('https:')) return httpsRequest(url, { ...settings, agent: this.#agents.https });
    const sent = httpRequest(url, { ...settings, agent: this.#agents.http });
    const forget = (): void => this.#plain.forget(url);
    sent.on('error', forget).on('response', (response) => response.on('error', forget));
    // An idle client notices a restart of the node only by the end of a kept connection.
    sent.on('socket', (socket) => socket.connecting && socket.once('free', () => socket.once('close', forget)));
    return sent;
  }

  async #sendTo(url: string, request: HttpRequest): Promise<HttpResponse> {
    const { timeoutMs = this.#options.timeoutMs ?? TIMEOUT_MS } = request;
    const headers = { ...request.headers, ...this.#authorizationFor(url) };
    const isPublic = request.isPublic === true && !('authorization' in headers);
    const whole = { ...request, headers, timeoutMs };
    if (isPublic || !this.#plain.needsCheck(url)) return this.#exchange(url, whole);
    const startMs = performance.now();
    await this.checkAddress(url, timeoutMs);
    return this.#exchange(url, whole, performance.now() - startMs);
  }

  /** Sends the request as it is. `waitedMs` counts towards the time limit for the start of the response. */
  #exchange(url: string, request: Exchange, waitedMs = 0): Promise<HttpResponse> {
    const { method, path, headers, body, onBody, timeoutMs, isProbe = false } = request;
    const {
      maxResponseBytes = MAX_RESPONSE_BYTES,
      connectTimeoutMs = CONNECT_TIMEOUT_MS,
      onDisconnected,
    } = this.#options;
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) };
    return new Promise((resolve, reject) => {
      const sent = this.#open(url, path, {
        ...request.tls,
        method,
        headers: { ...headers, ...length },
      });
      let isLate = false;
      const timeOut = (): void => {
        isLate = true;
        sent.destroy(new Error(`timeout after ${timeoutMs} ms`));
      };
      let timer = setTimeout(timeOut, Math.max(1, timeoutMs - waitedMs));
      const hasConnected = watchConnecting(sent, Math.min(connectTimeoutMs, timeoutMs));
      const fail = (error: Error): void => {
        clearTimeout(timer);
        const kind = isLate && hasConnected() ? 'silent' : classifyFailure(error);
        reject(new NoResponseError(this.#describe(url, error, request.tls), !hasConnected(), kind));
      };
      sent.on('error', fail);
      if (onDisconnected !== undefined) {
        sent.on('socket', (socket) => socket.connecting && socket.once('close', onDisconnected));
      }
      sent.on('response', (response) => {
        const { statusCode: status = 0, headers: received, socket } = response;
        if (isProbe) {
          readBody(response.on('error', fail), MAX_PROBE_BYTES, (whole) => {
            clearTimeout(timer);
            const answer = { status, headers: received, body: whole?.toString('utf8') ?? '' };
            this.#plain.learn(url, answer, socket);
            resolve(answer);
            if (whole === undefined) sent.destroy();
          });
          return;
        }
        const finish = (text: string): void => {
          const answer = { status, headers: received, body: text };
          this.#plain.noteAnswer(url, answer, socket);
          resolve(answer);
        };
        clearTimeout(timer);
        if (onBody !== undefined && status === 200) {
          response.setTimeout(timeoutMs, () => response.destroy(new Error(`silent for ${timeoutMs} ms`)));
          onBody(response).then(
            () => finish(''),
            (error: unknown) => {
              const broken = response.errored;
              if (broken !== null && broken === error) fail(broken);
              else reject(isError(error) ? error : new Error(String(error)));
            },
          );
          return;
        }
        timer = setTimeout(timeOut, timeoutMs);
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('data', (chunk: Buffer) => {
          timer.refresh();
          bytes += chunk.length;
          if (bytes > maxResponseBytes) response.destroy(new Error('the response is too long'));
          else chunks.push(chunk);
        });
        response.on('error', fail);
        response.on('end', () => {
          clearTimeout(timer);
          finish(Buffer.concat(chunks).toString('utf8'));
        });
      });
      sent.end(body);
    });
  }
}

/** The need for TLS says more than a foreign answer, and both say more than another node that is down. */
function rankAdvice({ kind }: NoResponseError): number {
  if (kind === 'needs-tls') return 2;
  return kind === 'foreign-answer' ? 1 : 0;
}

/**
 * Destroys a request that does not connect in time. The lookup of a name does not count, because it takes 5 s if the first name server is
 * down. Returns a function that tells whether it has connected.
 */
function watchConnecting(sent: ClientRequest, timeoutMs: number): () => boolean {
  let hasConnected = false;
  let timer: NodeJS.Timeout | undefined;
  const startTimer = (): void => {
    timer = setTimeout(() => sent.destroy(new Error(`timeout after ${timeoutMs} ms`)), timeoutMs);
  };
  if (isIP(sent.host) !== 0) startTimer();
  const onConnect = (): void => {
    hasConnected = true;
    clearTimeout(timer);
  };
  sent.on('socket', (socket) => {
    // A kept socket is connected already.
    if (!socket.connecting) return onConnect();
    socket.once('lookup', startTimer).once(sent.protocol === 'https:' ? 'secureConnect' : 'connect', onConnect);
  });
  sent.on('close', () => clearTimeout(timer));
  return () => hasConnected;
}
