import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { fastify, type FastifyBaseLogger, type FastifyInstance, LogController } from 'fastify';
import { ATTACH_PATH } from '../../attach/attach-protocol.ts';
import {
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
import { addBodyParser } from './request-body.ts';
import { type ClusterConfig, requestsCertificates } from '../config/cluster-config.ts';
import { KEEP_ALIVE_MS, MAX_HEADERS, MAX_PIPELINED_REQUESTS, MAX_TARGET_BYTES } from '../config/limits.ts';
import type { ConnectionLimiter } from '../net/connection-limiter.ts';
import { socketSettings } from '../net/listeners.ts';
import { OpenResponses } from '../net/open-responses.ts';
import {
  defaultHeaders,
  Problem,
  refuseMalformed,
  refuseUpgrade,
  respondWithProblem,
  sendProblem,
  tooManyConnections,
} from '../net/problem.ts';
import { MIN_COUNTED_BYTES, UnreadResponses } from '../net/unread-responses.ts';
import { declineUpgrade, offersOtherProtocol } from '../net/upgrade-offers.ts';
import { PEER_PATH } from '../peers/handshake.ts';
import type { TlsCredentials } from '../config/tls-files.ts';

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

export interface HttpOptions {
  readonly config: ClusterConfig;
  readonly tls: TlsCredentials | undefined;
  /** Receives no keys, values or tokens. */
  readonly logger: FastifyBaseLogger;
  /** By path, such as /peer. */
  readonly upgrades: Readonly<Record<string, UpgradeHandler>>;
}

const hasPostQuantumGroup = process.versions.openssl.localeCompare('3.5', 'en', { numeric: true }) >= 0;

export const tlsProtocol = {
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
    // `resolveTarget` checks it, so that the limits count those requests too.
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
  // Without a listener, Node.js answers requests with an unknown Expect header itself, without the default headers.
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
    if (isWaiting && previous !== undefined) {
      previous.once('close', () => setImmediate(() => socket.destroyed || answer()));
    } else answer();
  };
}

/** Creates the Fastify app, without routes. */
export function createApp(options: HttpOptions, limiter: ConnectionLimiter): FastifyInstance {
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
