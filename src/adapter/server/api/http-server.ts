import type { IncomingMessage, RequestListener, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { fastify, type FastifyBaseLogger, type FastifyInstance, LogController } from 'fastify';
import { ATTACH_PATH } from '../../protocol/attach-protocol.ts';
import { checkHost, checkOrigin, logFailure, toProblem } from './guards.ts';
import { createLimitedServer } from './limited-server.ts';
import { addBodyParser } from './request-body.ts';
import { type NodeConfig, requestsCertificates } from '../credentials/credentials.ts';
import { MAX_TARGET_BYTES } from '../config/limits.ts';
import type { ConnectionLimiter } from '../net/connection-limiter.ts';
import { defaultHeaders, Problem, refuseUpgrade, sendProblem, tooManyConnections } from '../net/problem.ts';
import { MIN_COUNTED_BYTES, UnreadResponses } from '../net/unread-responses.ts';
import { PEER_PATH } from '../peers/handshake.ts';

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
  readonly config: NodeConfig;
  /** Receives no keys, values or tokens. */
  readonly logger: FastifyBaseLogger;
  /** By path, such as /peer. */
  readonly upgrades: Readonly<Record<string, UpgradeHandler>>;
}

/** A distribution can link Node.js to its own, older OpenSSL, which refuses a list with an unknown group. */
const hasPostQuantumGroup = process.versions.openssl.localeCompare('3.5', 'en', { numeric: true }) >= 0;

export const tlsProtocol = {
  // With TLS 1.2, a client could repeat its handshake on an open connection.
  minVersion: 'TLSv1.3',
  // The client chooses the key exchange, so only the common and fast ones are on offer.
  ecdhCurve: `${hasPostQuantumGroup ? 'X25519MLKEM768:' : ''}X25519:P-256`,
} as const;

const headerFields = Object.entries(defaultHeaders);

function createHttpServer(options: HttpOptions, limiter: ConnectionLimiter, handler: RequestListener): Server {
  const { config, logger } = options;
  const { tls } = config;
  return createLimitedServer({
    // Clients without a certificate may still have a token.
    tls: tls && { ...tls, ...tlsProtocol, requestCert: requestsCertificates(config), rejectUnauthorized: false },
    requestMs: config.limits.requestMs,
    limiter,
    getRules: () => config,
    onRequest: (request, response) => {
      // No route reads it, but Fastify would parse it and refuse a malformed one.
      request.headers['content-type'] = undefined;
      for (const [name, value] of headerFields) response.setHeader(name, value);
      handler(request, response);
    },
    onWebSocket: (request, socket, head) => handleUpgrade(request, socket, head, options, limiter),
    onFailure: (error) => logFailure(logger, error, undefined),
  });
}

function refuseSchema(): never {
  throw new Error('Routes check their input with valibot, and must have no JSON schema.');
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
    // Fastify's own compilers would load Ajv at each start.
    schemaController: { compilersFactory: { buildValidator: refuseSchema, buildSerializer: refuseSchema } },
    forceCloseConnections: true,
    requestIdHeader: false,
    serverFactory: (handler) => createHttpServer(options, limiter, handler),
    // The server answers malformed requests itself.
    clientErrorHandler: () => undefined,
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
  const problem = checkHost(request, config) ?? (path === ATTACH_PATH ? undefined : checkOrigin(request, config));
  if (problem !== undefined) refuseUpgrade(socket, problem);
  else if (handler === undefined) refuseUpgrade(socket, new Problem('no-such-route', 'There is no WebSocket here.'));
  else {
    const { connections } = config.limits;
    handler(request, socket, head, () => (limiter.takeSocket(request) ? undefined : tooManyConnections(connections)));
    // The handler has already ended the connection of a refused peer.
    if (path === PEER_PATH && socket.writable) limiter.exempt(request);
  }
}
