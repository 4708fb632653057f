import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { Server as SecureServer } from 'node:tls';
import { fastify, type FastifyBaseLogger, type FastifyInstance, LogController } from 'fastify';
import { ATTACH_PATH } from '../../attach/attach-protocol.ts';
import { MAX_VALUE_BYTES } from '../../kv/command.ts';
import { type AsyncClient, localClient } from '../node/async-client.ts';
import { type ClusterConfig, requestsCertificates } from '../config/cluster-config.ts';
import type { TlsCredentials } from '../config/read-config.ts';
import type { Supervision } from '../node/supervised-process.ts';
import { PEER_PATH } from '../peers/handshake.ts';
import { addBackupRoute, addClusterRoutes, addSupervisionRoutes } from './cluster-routes.ts';
import { addEventStream } from './event-stream.ts';
import {
  addGuards,
  checkCaller,
  checkHeaderCount,
  checkHost,
  checkOrigin,
  checkTargetLength,
  discardUnusedBody,
  discardUnusedQuery,
  isChunked,
  logFailure,
  resolveTarget,
  toProblem,
} from './guards.ts';
import { addKvRoutes, hasValueBody, valueTooLong } from './kv-routes.ts';
import {
  ConnectionLimiter,
  type Listeners,
  MIN_COUNTED_BYTES,
  openListeners,
  OpenResponses,
  readBody,
  socketSettings,
  UnreadResponses,
} from '../net/listeners.ts';
import { buildOpenApi } from './openapi.ts';
import type { PageHandler } from './page.ts';
import {
  defaultHeaders,
  Problem,
  refuseMalformed,
  refuseUpgrade,
  respondWithProblem,
  sendProblem,
  tooManyConnections,
} from '../net/problem.ts';
import type { ServedNode } from '../node/served-node.ts';
import { RequestScheduler } from '../net/throttle.ts';
import { collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import {
  KEEP_ALIVE_MS,
  LISTEN_BACKLOG,
  MAX_HEADERS,
  MAX_PIPELINED_REQUESTS,
  MAX_TARGET_BYTES,
} from '../config/limits.ts';
import { declineUpgrade, offersOtherProtocol } from '../net/upgrade-offers.ts';

/**
 * Handles an upgrade request to a valid host. It checks the credentials itself, and then calls `takePlace`. That returns a problem if
 * clients use all connections.
 */
export type UpgradeHandler = (
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  takePlace: () => Problem | undefined,
) => void;

interface HttpOptions {
  readonly config: ClusterConfig;
  readonly tls: TlsCredentials | undefined;
  /** Receives no keys, values or tokens. */
  readonly logger: FastifyBaseLogger;
  /** By path, such as /peer. */
  readonly upgrades: Readonly<Record<string, UpgradeHandler>>;
}

interface ApiServerOptions extends HttpOptions {
  readonly node: ServedNode;
  /** The version in the OpenAPI description. */
  readonly version: string;
  readonly supervision: Supervision | undefined;
  readonly handlePage: PageHandler | undefined;
}

interface ApiServerParts {
  readonly app: FastifyInstance;
  readonly client: AsyncClient;
  readonly routes: readonly string[];
  readonly listeners: Listeners;
  readonly limiter: ConnectionLimiter;
}

/** The server of a node: the HTTP API, the files of the playground, and the WebSockets of peers, clients and playgrounds. */
export class ApiServer {
  readonly #app: FastifyInstance;
  readonly #client: AsyncClient;
  readonly #listeners: Listeners;
  readonly #limiter: ConnectionLimiter;
  /** Such as `GET /kv/:key`. */
  readonly routes: readonly string[];

  private constructor({ app, client, routes, listeners, limiter }: ApiServerParts) {
    this.#app = app;
    this.#client = client;
    this.routes = routes;
    this.#listeners = listeners;
    this.#limiter = limiter;
  }

  /** Listens at all addresses of the node. Rejects if one of them is not available. */
  static async listen(options: ApiServerOptions): Promise<ApiServer> {
    const { node, config } = options;
    const addresses = config.nodes.get(node.id)?.listenAddresses;
    if (addresses === undefined) throw new RangeError(`The configuration has no address for ${node.id}.`);
    const scheduler = new RequestScheduler();
    const client = localClient(node, config, {
      // An open connection has one request at a time. Further ones are left from clients that have gone, and only take memory.
      maxQueued: Math.min(config.limits.waiting, config.limits.connections),
      schedule: (attempt) => scheduler.runAttempt(attempt),
    });
    // Requests in progress would wait until their deadline.
    node.onFailure(() => client.close());
    const limiter = new ConnectionLimiter(config.limits.connections);
    const app = createApp(options, limiter);
    app.server.on('connection', () => scheduler.countConnection());
    const routes: string[] = [];
    app.addHook('onRoute', ({ method, url }) => {
      routes.push(...[method].flat().map((one) => `${one} ${url}`));
    });
    addGuards(app, config, limiter, options.handlePage);
    addKvRoutes(app, node, client, scheduler);
    addClusterRoutes(app, node, options.tls);
    addBackupRoute(app, node, client, config);
    addEventStream(app, node);
    addSupervisionRoutes(app, options.supervision);
    addMetrics(app, node, client);
    const openApi = JSON.stringify(buildOpenApi(options.version));
    app.get('/openapi.json', (_request, reply) => reply.type('application/json').send(openApi));
    const [first, ...others] = addresses;
    await app.listen({ ...first, backlog: LISTEN_BACKLOG });
    const listeners = await openListeners(app.server, others).catch(async (error: unknown) => {
      await app.close();
      throw error;
    });
    return new ApiServer({ app, client, routes, listeners, limiter });
  }

  /** The first address at which it listens. */
  get address(): AddressInfo {
    const address = this.#app.server.address();
    if (address === null || typeof address === 'string') throw new Error('The server is not listening.');
    return address;
  }

  /** New connections use these certificates. */
  setCertificates(tls: TlsCredentials): void {
    const { server } = this.#app;
    if (server instanceof SecureServer) server.setSecureContext({ ...tls, ...tlsProtocol });
  }

  /** Refuses new reads and writes, and waits at most `maxMs` for those in progress, so that their clients learn the outcome. */
  async drain(reason: string, maxMs: number): Promise<void> {
    this.#client.refuseRequests(reason);
    await Promise.race([this.#client.waitForIdle(), delay(maxMs, undefined, { ref: false })]);
  }

  /** Stops accepting requests, waits for those in progress, and frees the port. */
  async close(): Promise<void> {
    this.#client.close();
    this.#listeners.close();
    this.#limiter.close();
    await this.#app.close();
  }
}

const hasPostQuantumGroup = process.versions.openssl.localeCompare('3.5', 'en', { numeric: true }) >= 0;

const tlsProtocol = {
  // With TLS 1.2, a client could repeat its handshake on an open connection.
  minVersion: 'TLSv1.3',
  // The client chooses the key exchange, so only the common and fast ones are on offer.
  ecdhCurve: `${hasPostQuantumGroup ? 'X25519MLKEM768:' : ''}X25519:P-256`,
} as const;

const headerFields = Object.entries(defaultHeaders);

/** Creates the server of Node.js, plain or with TLS. `handler` gets the requests that are no WebSockets. */
function createHttpServer(options: HttpOptions, limiter: ConnectionLimiter, handler: RequestListener): Server {
  const { tls, logger } = options;
  const { requestMs } = options.config.limits;
  const settings = {
    headersTimeout: requestMs,
    requestTimeout: requestMs,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connectionsCheckingInterval: 1_000,
    // Checked below, so that the limits count those requests too.
    requireHostHeader: false,
    ...socketSettings,
  };
  // Clients without a certificate may still have a token.
  const tlsSettings = {
    requestCert: requestsCertificates(options.config),
    rejectUnauthorized: false,
    handshakeTimeout: requestMs,
    ...tlsProtocol,
  } as const;
  const responses = new OpenResponses();
  const onRequest = screenRequests(options.config, responses, handler);
  const server =
    tls === undefined
      ? createServer(settings, onRequest)
      : createSecureServer({ ...settings, ...tls, ...tlsSettings }, onRequest);
  server.maxHeadersCount = MAX_HEADERS + 1;
  limiter.watch(server);
  // Without a listener, Node.js answers requests with an unknown Expect header itself, without the headers above.
  server.on('checkExpectation', onRequest);
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    const upgrade = (): void => {
      try {
        if (socket.destroyed) return;
        if (offersOtherProtocol(request)) declineUpgrade(server, request, socket, head);
        else handleUpgrade(request, socket, head, options, limiter);
      } catch (error) {
        // Unlike the error of a route, it would end the process.
        logFailure(logger, error, undefined);
        socket.destroy();
      }
    };
    if (responses.count(socket) === 0) return upgrade();
    // Node.js has removed its own listener.
    socket.on('error', () => socket.destroy());
    // The answer would be mixed with the responses in progress.
    if (!responses.allowBriefWait(request.socket, upgrade)) socket.destroy();
  });
  return server;
}

/** Refuses what must not reach the router, and passes on the requests of a connection one at a time. */
function screenRequests(config: ClusterConfig, responses: OpenResponses, handler: RequestListener): RequestListener {
  return (request, response) => {
    const { socket } = request;
    // Node.js parses the rest of a read even if the connection has ended.
    if (socket.destroyed) return;
    const isWaiting = response.socket === null;
    // Node.js keeps an object for each chunk of a waiting request, however small the chunk is.
    const canWait = (): boolean =>
      (!isChunked(request) && checkCaller(request, config) === undefined) || responses.allowBriefWait(socket);
    if (responses.count(socket) >= MAX_PIPELINED_REQUESTS || (isWaiting && !canWait())) return void socket.destroy();
    const previous = responses.add(socket, response);
    const answer = (): void => {
      const invalid = checkHeaderCount(request) ?? resolveTarget(request) ?? checkTargetLength(request);
      if (invalid !== undefined) {
        response.setHeader('connection', 'close');
        return respondWithProblem(response, invalid);
      }
      discardUnusedQuery(request, config);
      discardUnusedBody(request, response, config);
      // No route reads it, but Fastify would parse it and refuse a malformed one.
      request.headers['content-type'] = undefined;
      for (const [name, value] of headerFields) response.setHeader(name, value);
      handler(request, response);
    };
    // A response that waits behind another one gets no `close` event if the connection ends, so it must not take a place yet.
    if (isWaiting && previous !== undefined)
      previous.once('close', () => setImmediate(() => socket.destroyed || answer()));
    else answer();
  };
}

/** Creates the Fastify app, without routes. */
function createApp(options: HttpOptions, limiter: ConnectionLimiter): FastifyInstance {
  const { logger } = options;
  const app = fastify({
    loggerInstance: logger,
    logController: new LogController({ disableRequestLogging: true }),
    // A logger for each request takes longer than the request itself needs for its headers.
    childLoggerFactory: () => logger,
    // Longer than any valid key, so that the route itself reports keys that are too long.
    routerOptions: { maxParamLength: MAX_TARGET_BYTES },
    forceCloseConnections: true,
    requestIdHeader: false,
    serverFactory: (handler) => createHttpServer(options, limiter, handler),
    clientErrorHandler: refuseMalformed,
    frameworkErrors: (error, _request, reply) => {
      sendProblem(reply, toProblem(error));
    },
  });
  const unread = new UnreadResponses();
  app.addHook('onSend', (_request, reply, payload, done) => {
    // Unread bytes are outside the heap, unlike an unread text.
    const body = typeof payload === 'string' && payload.length > MIN_COUNTED_BYTES ? Buffer.from(payload) : payload;
    if (Buffer.isBuffer(body)) unread.add(reply.raw, body.length);
    done(null, body);
  });
  addBodyParser(app, options.config.limits.bodyBytes);
  return app;
}

/** Routes get each body as bytes, whatever its content type. */
function addBodyParser(app: FastifyInstance, bodyBytes: number): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', (request, payload, done) => {
    // These requests pass the guards without a token.
    if (request.is404 || request.method === 'OPTIONS') return done(null);
    const length = Number(request.headers['content-length']);
    const isValueLimit = hasValueBody(request) && MAX_VALUE_BYTES <= bodyBytes;
    const maxBytes = isValueLimit ? MAX_VALUE_BYTES : bodyBytes;
    const refuse = (): void => done(isValueLimit ? valueTooLong(length) : toProblem({ statusCode: 413, code: '' }));
    if (length > bodyBytes) refuse();
    // A refusal closes the connection, and a client that still sends might not get it.
    else if (length > maxBytes) payload.on('end', refuse).resume();
    else readBody(payload, maxBytes, (body) => (body === undefined ? refuse() : done(null, body)));
  });
}

/**
 * Each handler checks the credentials itself. The handler of playgrounds also checks the origin itself, because a page cannot read why
 * an upgrade request was refused.
 */
function handleUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  { upgrades, config }: HttpOptions,
  limiter: ConnectionLimiter,
): void {
  const path = request.url?.split('?')[0] ?? '';
  const handler = Object.hasOwn(upgrades, path) ? upgrades[path] : undefined;
  const problem =
    checkHeaderCount(request) ??
    checkHost(request, config) ??
    (path === ATTACH_PATH ? undefined : checkOrigin(request, config));
  if (problem !== undefined) refuseUpgrade(socket, problem);
  else if (handler === undefined) refuseUpgrade(socket, new Problem('no-such-route', 'There is no WebSocket here.'));
  else {
    const { connections } = config.limits;
    handler(request, socket, head, () => (limiter.takeSocket(request) ? undefined : tooManyConnections(connections)));
    // The handler has already ended the connection of a refused peer.
    if (path === PEER_PATH && socket.writable) limiter.exempt(request);
  }
}

/** Seconds, from a local read to a request that reaches its deadline. */
const buckets = [0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** `GET /metrics`: metrics of the node and its process, for Prometheus. */
function addMetrics(app: FastifyInstance, node: ServedNode, client: AsyncClient): void {
  const registry = new Registry();
  registry.setDefaultLabels({ node: node.id });
  collectDefaultMetrics({ register: registry });
  const registers = [registry];
  const duration = new Histogram({
    name: 'whitewater_http_request_duration_seconds',
    help: 'Duration of HTTP requests.',
    labelNames: ['route', 'method', 'status'] as const,
    buckets,
    registers,
  });
  const gauges: readonly (readonly [name: string, help: string, read: () => number])[] = [
    ['term', 'Current term.', () => node.status().term],
    ['is_leader', '1 if the node is the leader.', () => Number(node.status().role === 'leader')],
    ['has_leader', '1 if the node knows a leader.', () => Number(node.status().leader !== undefined)],
    ['commit_index', 'Commit index.', () => node.status().commitIndex],
    ['last_applied', 'Index of the last applied entry.', () => node.status().lastApplied],
    ['last_index', 'Index of the last log entry.', () => node.status().lastIndex],
    ['first_index', 'Index of the first log entry since the last snapshot.', () => node.status().firstIndex],
    ['keys', 'Keys in the store.', () => node.status().keys],
    ['sessions', 'Client sessions in the store.', () => node.status().sessions],
    ['store_bytes', 'Approximate memory of the store.', () => node.status().storeBytes],
    ['quota_bytes', 'Beyond this size of the store the leader refuses writes.', () => node.status().quotaBytes],
    ['free_disk_bytes', 'Free space on the disk of the node.', () => node.status().freeDiskBytes ?? Number.NaN],
    ['elections', 'Elections that the node started since its start.', () => node.status().counts.elections],
    ['elections_won', 'Elections that the node won since its start.', () => node.status().counts.electionsWon],
    ['disk_writes', 'Synced disk writes since the start.', () => node.status().counts.writes],
    ['messages_sent', 'Messages to peers since the start.', () => node.status().counts.messagesSent],
    ['messages_lost', 'Messages to peers that this node dropped.', () => node.status().counts.messagesLost],
    ['waiting_requests', 'Client requests in progress.', () => client.pendingCount],
  ];
  for (const [name, help, read] of gauges) {
    const gauge: Gauge = new Gauge({
      name: `whitewater_${name}`,
      help,
      registers,
      collect: (): void => gauge.set(read()),
    });
  }
  const connected: Gauge<'peer'> = new Gauge({
    name: 'whitewater_peer_connected',
    help: '1 if the node is connected to the peer.',
    labelNames: ['peer'] as const,
    registers,
    collect: (): void => {
      connected.reset();
      for (const peer of node.status().peers) connected.set({ peer: peer.id }, Number(peer.connected));
    },
  });
  app.addHook('onClose', () => registry.clear());
  app.addHook('onResponse', ({ routeOptions, method }, reply, done) => {
    duration.observe(
      { route: routeOptions.url ?? 'none', method, status: reply.statusCode },
      reply.elapsedTime / 1_000,
    );
    done();
  });
  app.get('/metrics', async (_request, reply) => reply.type(registry.contentType).send(await registry.metrics()));
}
