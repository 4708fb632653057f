import type { FastifyBaseLogger, FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import { MAX_KEY_BYTES } from '../../../core/kv/command.ts';
import type { ClientCredentials, NodeConfig } from '../credentials/credentials.ts';
import type { PageHandler } from './page.ts';
import { Problem, problemTypes, sendProblem, tooManyConnections } from '../net/problem.ts';
import { hasVerifiedCertificate } from '../peers/handshake.ts';
import { MAX_HEADERS, MAX_TARGET_BYTES } from '../config/limits.ts';
import type { ConnectionLimiter } from '../net/connection-limiter.ts';
import { matchesToken } from '../config/token.ts';
import { isLoopback, splitHostPort } from '../config/addresses.ts';

/** Routes that need no token. */
export const publicRoutes: ReadonlySet<string> = new Set(['/health', '/ready', '/openapi.json']);

/**
 * Checks every request before its route runs, and turns every error into a problem response. Requests that need no token take no place,
 * so that strangers cannot use up the places, and `/health` always answers.
 */
export function addGuards(
  app: FastifyInstance,
  rules: NodeConfig,
  limiter: ConnectionLimiter,
  handlePage: PageHandler | undefined,
): void {
  const admit = (request: FastifyRequest, reply: FastifyReply): Problem | undefined => {
    const forbidden = checkHost(request.raw, rules) ?? checkOrigin(request.raw, rules);
    if (forbidden !== undefined) return forbidden;
    allowOrigin(request, reply);
    // Browsers send preflight requests (OPTIONS) without a token.
    const isPublic = request.method === 'OPTIONS' || request.is404 || publicRoutes.has(request.routeOptions.url ?? '');
    if (isPublic) return undefined;
    const unauthorized = checkCaller(request.raw, rules);
    if (unauthorized !== undefined) return unauthorized;
    if (limiter.take(request.raw, reply.raw)) return checkWriteHeaders(request.raw);
    reply.header('connection', 'close');
    return tooManyConnections(rules.limits.connections);
  };
  app.addHook('onRequest', (request, reply, done) => done(admit(request, reply)));
  app.options('/*', (_request, reply) => reply.code(204).send());
  app.setNotFoundHandler((request, reply) => {
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    if (isRead && handlePage?.(request.raw, reply.raw) === true) {
      reply.hijack();
      return;
    }
    const path = request.url.split('?')[0] ?? '';
    const hint = /^\/kv\/.*\//.test(path) ? ' Write a slash in a key as %2F.' : '';
    return sendProblem(
      reply,
      new Problem('no-such-route', `There is no ${request.method} ${path.slice(0, 200)}.${hint}`),
    );
  });
  app.setErrorHandler((error: FastifyError | Problem, request, reply) => {
    const problem = error instanceof Problem ? error : toProblem(error);
    // A client that leaves during a streamed response is no failure.
    const hasLeft = 'code' in error && error.code === 'ERR_STREAM_PREMATURE_CLOSE';
    if (problem.type === 'internal' && !hasLeft) logFailure(request.log, error, request.routeOptions.url);
    if (problem.type === 'unauthorized') reply.header('www-authenticate', 'Bearer realm="whitewater"');
    return sendProblem(reply, problem);
  });
}

/**
 * Returns a problem if a write is conditional or partial. Keys have no entity tags or ranges, and a write that ignored the header
 * would overwrite what the client wants to keep (RFC 9110, 13.1 and 14.5).
 */
function checkWriteHeaders({ method, headers }: IncomingMessage): Problem | undefined {
  if (method === 'GET' || method === 'HEAD') return undefined;
  const refuse = (name: string, advice: string): Problem =>
    new Problem('bad-request', `The header ${name} is not supported; nothing was changed. ${advice}`);
  const conditionAdvice = 'For a conditional write, use POST /kv/{key}/compare-and-set.';
  if (headers['if-match'] !== undefined) return refuse('If-Match', conditionAdvice);
  if (headers['if-none-match'] !== undefined) return refuse('If-None-Match', conditionAdvice);
  if (headers['content-range'] === undefined) return undefined;
  return refuse('Content-Range', 'Send the whole value, or use POST /kv/{key}/append.');
}

export function logFailure(log: FastifyBaseLogger, error: unknown, route: string | undefined): void {
  log.error({ err: error, route }, 'A request failed.');
}

/** The part of a request that tells who sent it. */
type Caller = Pick<IncomingMessage, 'headers' | 'socket'>;

/** Adds the CORS headers. {@link checkOrigin} has already rejected forbidden origins. */
function allowOrigin({ headers, method }: FastifyRequest, reply: FastifyReply): void {
  const { origin } = headers;
  if (origin === undefined) return;
  reply.header('access-control-allow-origin', origin).header('vary', 'origin');
  reply.header('access-control-expose-headers', 'whitewater-index, whitewater-via, whitewater-leader');
  if (method !== 'OPTIONS') return;
  reply.header('access-control-allow-methods', 'GET, HEAD, PUT, POST, PATCH, DELETE');
  reply.header('access-control-allow-headers', headers['access-control-request-headers'] ?? 'authorization');
  reply.header('access-control-max-age', 600);
}

export function toProblem({ statusCode = 500, code }: Pick<FastifyError, 'statusCode' | 'code'>): Problem {
  if (statusCode === problemTypes['too-large'].status) {
    return new Problem('too-large', 'The body is too large; nothing was changed.');
  }
  if (code === 'FST_ERR_BAD_URL') {
    return new Problem(
      'bad-request',
      'The path is not valid percent-encoded UTF-8; nothing was changed. Write a % as %25.',
    );
  }
  if (statusCode >= 400 && statusCode < 500) {
    return new Problem('bad-request', `The request is invalid (${code}); nothing was changed.`);
  }
  return new Problem('internal', 'Internal error. See the log of the node.');
}

/** The part of the configuration that decides who may send requests. */
export type AccessRules = ClientCredentials & Pick<NodeConfig, 'origins' | 'nodes'>;

/**
 * Returns a problem if a cluster without a token is addressed by a foreign name. Otherwise a website could let its own name resolve
 * to this server (DNS rebinding).
 */
export function checkHost({ headers }: Pick<Caller, 'headers'>, rules: AccessRules): Problem | undefined {
  if (rules.token !== undefined || isOwnHost(parseHost(headers.host), rules)) return undefined;
  return new Problem('forbidden-host', 'The Host header names neither this machine nor an address of the cluster.');
}

/**
 * Returns a problem if a website may not send this request. Websites of the cluster itself and those in `origins` may. All others,
 * also those on this machine, need the token: a client certificate is not enough, because browsers send it for every website.
 */
export function checkOrigin(request: IncomingMessage, rules: AccessRules): Problem | undefined {
  const { headers, method } = request;
  const { origin } = headers;
  if (origin === undefined || isTrustedOrigin(origin, headers.host, rules)) return undefined;
  const { token } = rules;
  if (token === undefined) {
    const description = `The page at ${origin.slice(0, 100)} is not allowed to use this cluster, because it is from another server.`;
    const hint = 'To allow it, set a token for the cluster, or add the page’s origin to origins in cluster.yml.';
    return new Problem('forbidden-origin', `${description} ${hint}`);
  }
  // A browser first asks, without the token, whether the page may send it.
  if (method === 'OPTIONS' || hasToken(request, token)) return undefined;
  return new Problem('forbidden-origin', 'Pages of other servers need the token: Authorization: Bearer TOKEN.');
}

function isTrustedOrigin(origin: string, host: string | undefined, rules: AccessRules): boolean {
  const { origins, token, tls, nodes } = rules;
  if (origins.includes(origin) || (origins.includes('*') && token !== undefined)) return true;
  // Browser extensions have origins too, with names of their choice. A stranger's text must not reach the URL parser unchecked.
  const [, scheme, authority = ''] = /^(https?):\/\/(.+)$/.exec(origin) ?? [];
  // Nodes with TLS serve no page over HTTP, so anyone on the network may have forged it.
  if (tls !== undefined && scheme !== 'https') return false;
  const own = splitHostPort(authority) ?? splitHostPort(`${authority}:${scheme === 'https' ? 443 : 80}`);
  if (own === undefined) return false;
  if (authority === host) return true;
  // The page of one node connects to all nodes. Loopback names are the same machine.
  return nodes
    .values()
    .some(({ addresses }) =>
      addresses.some(
        (address) =>
          address.port === own.port &&
          (address.host === own.host || (isLoopback(address.host) && isLoopback(own.host))),
      ),
    );
}

/**
 * The last Authorization header with the right token. Sets compare the hashes of texts first, so the time of a look-up reveals nothing
 * about the token.
 */
let lastAccepted: { readonly token: string; readonly headers: ReadonlySet<string> } | undefined;

function hasToken({ headers: { authorization = '' } }: Pick<Caller, 'headers'>, token: string): boolean {
  if (lastAccepted?.token === token && lastAccepted.headers.has(authorization)) return true;
  const [, given] = /^Bearer +(\S+) *$/i.exec(authorization) ?? [];
  const isRight = matchesToken(given, token);
  if (isRight) lastAccepted = { token, headers: new Set([authorization]) };
  return isRight;
}

/** Returns a problem if the caller has neither the token nor a verified certificate. */
export function checkCaller(request: Caller, { token, tokenFile, tls }: ClientCredentials): Problem | undefined {
  const { socket } = request;
  if (token !== undefined && hasToken(request, token)) return undefined;
  if (tls !== undefined && hasVerifiedCertificate(socket)) return undefined;
  const credentials = token === undefined ? 'a certificate signed by the cluster’s CA' : 'Authorization: Bearer TOKEN';
  const place = tokenFile === undefined ? '' : ` The token is in ${tokenFile}.`;
  return new Problem('unauthorized', `The request needs ${credentials}.${place}`, { tokenFile });
}

function isOwnHost(host: string | undefined, { nodes }: AccessRules): boolean {
  if (host === undefined) return false;
  // DNS rebinding needs a name. Probes of Kubernetes use the IP address of the pod.
  if (isLoopback(host) || isIP(host) !== 0) return true;
  return nodes
    .values()
    .some(({ addresses, listenAddresses }) =>
      [...addresses, ...listenAddresses].some((address) => address.host === host),
    );
}

/** The host in a Host header, which may lack a port. */
function parseHost(header: string | undefined): string | undefined {
  if (header === undefined) return undefined;
  return (splitHostPort(header) ?? splitHostPort(`${header}:80`))?.host;
}

/** Node.js silently drops the headers beyond its limit, so such a request is refused. */
export function checkHeaderCount({ rawHeaders }: IncomingMessage): Problem | undefined {
  if (rawHeaders.length <= 2 * MAX_HEADERS) return undefined;
  return new Problem('headers-too-large', `The request has more than ${MAX_HEADERS} headers.`);
}

/**
 * The router decodes a target before any check, which can take 30 times the memory of its text. The longest valid target is a listing
 * with two percent-encoded keys, of about 1,600 bytes.
 */
export function checkTargetLength({ url = '' }: IncomingMessage): Problem | undefined {
  if (url.length <= MAX_TARGET_BYTES) return undefined;
  const limits = `The path and the query may have at most ${MAX_TARGET_BYTES} bytes, and a key at most ${MAX_KEY_BYTES} bytes.`;
  return new Problem('too-large', `The target of the request is ${url.length} bytes long. ${limits}`);
}

/** No public route reads a query. Even within {@link MAX_TARGET_BYTES}, a parsed query can take twice the memory of a path. */
export function discardUnusedQuery(request: IncomingMessage, rules: ClientCredentials): void {
  const { url = '' } = request;
  const start = url.search(/[?#]/);
  if (start >= 0 && checkCaller(request, rules) !== undefined) request.url = url.slice(0, start);
}

/** The scheme, host and port of a target that is a whole URL, and the first slash of its path. */
const ABSOLUTE_TARGET = /^https?:\/\/([\w.:[\]-]{1,260})(?:\/|(?=\?|$))/i;

/**
 * Splits a target that is a whole URL into a path and a Host header (RFC 9112, 3.2.2). Otherwise the router would give a stranger's text
 * to the URL parser. Returns a problem if the target is invalid, or if the Host header is missing.
 */
export function resolveTarget(request: IncomingMessage): Problem | undefined {
  const { url = '', headers, httpVersion } = request;
  if (headers.host === undefined && httpVersion === '1.1') {
    return new Problem('bad-request', 'The request has no Host header.');
  }
  if (url.startsWith('/') || url === '*') return undefined;
  const match = ABSOLUTE_TARGET.exec(url);
  if (match === null) return new Problem('bad-request', 'The target of the request is invalid. Send only the path.');
  headers.host = match[1];
  request.url = `/${url.slice(match[0].length)}`;
  return undefined;
}

export function isChunked({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined;
}

/** No route reads the body of a stranger or of a GET request. Chunks take time even if they are discarded, so their connection ends. */
export function discardUnusedBody(request: IncomingMessage, response: ServerResponse, rules: ClientCredentials): void {
  if (!isChunked(request) && request.headers['content-length'] === undefined) return;
  if (request.method !== 'GET' && checkCaller(request, rules) === undefined) return;
  request.resume();
  if (isChunked(request)) response.setHeader('connection', 'close');
}
