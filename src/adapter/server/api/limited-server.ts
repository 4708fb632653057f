import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TlsOptions } from 'node:tls';
import { KEEP_ALIVE_MS, MAX_HEADERS, MAX_PIPELINED_REQUESTS } from '../config/limits.ts';
import type { ClientCredentials } from '../credentials/credentials.ts';
import type { ConnectionLimiter } from '../net/connection-limiter.ts';
import { socketSettings } from '../net/listeners.ts';
import { refuseMalformedRequests } from '../net/malformed-requests.ts';
import { OpenResponses } from '../net/open-responses.ts';
import { refuseUpgrade, respondWithProblem } from '../net/problem.ts';
import { DeclinedOffers } from '../net/upgrade-offers.ts';
import {
  checkCaller,
  checkHeaderCount,
  checkTargetLength,
  discardUnusedBody,
  discardUnusedQuery,
  isChunked,
  resolveTarget,
} from './guards.ts';

interface LimitedServerOptions {
  readonly tls: TlsOptions | undefined;
  /** The time in which a client must send a request. */
  readonly requestMs: number;
  readonly limiter: ConnectionLimiter;
  /** Called for each request, because a host that starts over has a new token. */
  readonly getRules: () => ClientCredentials;
  /** Also gets the requests that offer an upgrade to another protocol than WebSocket. */
  readonly onRequest: RequestListener;
  readonly onWebSocket: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
  /** `onWebSocket` has thrown, so its connection ends. */
  readonly onFailure: (error: unknown) => void;
}

/** Creates the HTTP server of a node or of a parent process, with the limits on connections and requests that both have. */
export function createLimitedServer(options: LimitedServerOptions): Server {
  const { tls, requestMs, limiter, onWebSocket, onFailure } = options;
  const offers = new DeclinedOffers();
  const settings = {
    headersTimeout: requestMs,
    requestTimeout: requestMs,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connectionsCheckingInterval: 1_000,
    // `resolveTarget` checks it, so that the limits count those requests too.
    requireHostHeader: false,
    shouldUpgradeCallback: offers.shouldUpgrade,
    ...socketSettings,
  };
  const responses = new OpenResponses();
  const onRequest = screenRequests(options, responses, offers);
  const server =
    tls === undefined
      ? createServer(settings, onRequest)
      : createSecureServer({ ...settings, ...tls, handshakeTimeout: requestMs }, onRequest);
  server.maxHeadersCount = MAX_HEADERS + 1;
  limiter.watch(server);
  refuseMalformedRequests(server, responses);
  // Without a listener, Node.js answers requests with an unknown Expect header itself, without the default headers.
  server.on('checkExpectation', onRequest);
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    const upgrade = (): void => {
      try {
        if (socket.destroyed) return;
        const invalid = checkHeaderCount(request);
        if (invalid !== undefined) refuseUpgrade(socket, invalid);
        else onWebSocket(request, socket, head);
      } catch (error) {
        // Unlike the error of a route, it would end the process.
        onFailure(error);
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
function screenRequests(
  { getRules, onRequest }: LimitedServerOptions,
  responses: OpenResponses,
  offers: DeclinedOffers,
): RequestListener {
  return (request, response) => {
    const { socket } = request;
    // Node.js parses the rest of a read even if the connection has ended.
    if (socket.destroyed) return;
    const rules = getRules();
    const isWaiting = response.socket === null;
    // Node.js keeps an object for each chunk of a waiting request, however small the chunk is.
    const canWait = (): boolean =>
      (!isChunked(request) && checkCaller(request, rules) === undefined) || responses.allowBriefWait(socket);
    if (responses.count(socket) >= MAX_PIPELINED_REQUESTS || (isWaiting && !canWait())) return void socket.destroy();
    const previous = responses.add(socket, response);
    const position = offers.positionOf(request);
    // The connection ends with the response to the offer.
    if (position === 'after-offer') return void request.resume();
    if (position === 'offer') response.setHeader('connection', 'close');
    const answer = (): void => {
      const invalid = checkHeaderCount(request) ?? resolveTarget(request) ?? checkTargetLength(request);
      if (invalid !== undefined) {
        response.setHeader('connection', 'close');
        return respondWithProblem(response, invalid);
      }
      discardUnusedQuery(request, rules);
      discardUnusedBody(request, response, rules);
      onRequest(request, response);
    };
    // A response that waits behind another one gets no `close` event if the connection ends, so it must not take a place yet.
    if (isWaiting && previous !== undefined) {
      previous.once('close', () => setImmediate(() => socket.destroyed || answer()));
    } else answer();
  };
}
