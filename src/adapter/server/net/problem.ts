import type { FastifyReply } from 'fastify';
import type { Duplex } from 'node:stream';
import { type ServerResponse, STATUS_CODES } from 'node:http';
import * as v from 'valibot';
import { CLOSE_TIMEOUT_MS } from '../config/limits.ts';

/** All errors of the API, by the last part of their `type` (RFC 9457). Clients depend on these names. */
export const problemTypes = {
  'bad-request': { status: 400, title: 'Invalid request' },
  unauthorized: { status: 401, title: 'Token or client certificate required' },
  'forbidden-origin': { status: 403, title: 'Websites of this origin are not allowed to send requests' },
  'forbidden-host': { status: 403, title: 'The Host header names another server' },
  'no-such-key': { status: 404, title: 'The key is absent' },
  'no-such-route': { status: 404, title: 'Unknown path' },
  'no-supervisor': { status: 404, title: 'The processes are not run by whitewater cluster' },
  'no-such-member': { status: 404, title: 'The node is not a member' },
  'request-timeout': { status: 408, title: 'The request took too long to arrive' },
  refused: { status: 409, title: 'The store refused the operation; nothing was changed' },
  'membership-refused': { status: 409, title: 'The membership change was refused' },
  'transfer-refused': { status: 409, title: 'The leadership transfer was refused' },
  'snapshot-refused': { status: 409, title: 'The snapshot was refused' },
  'supervisor-refused': { status: 409, title: 'The process could not be changed' },
  mismatch: { status: 412, title: 'The key has another value; nothing was changed' },
  'too-large': { status: 413, title: 'The request exceeds a limit' },
  'not-text': { status: 415, title: 'The value is not UTF-8 text' },
  'headers-too-large': { status: 431, title: 'The headers are too large' },
  internal: { status: 500, title: 'Internal error' },
  'not-executed': { status: 503, title: 'No node accepted the request; it was not executed' },
  'no-member': { status: 503, title: 'The cluster has not admitted the node; the request was not executed' },
  'not-ready': { status: 503, title: 'The node knows no leader, is catching up, or has stopped' },
  'too-many-backups': { status: 503, title: 'The node already sends the most backups that it can' },
  'too-many-listeners': { status: 503, title: 'Too many clients read the event stream' },
  'no-space': { status: 507, title: 'The cluster has no space for the write; nothing was changed' },
  'outcome-unknown': { status: 504, title: 'No definite answer; the request may have been executed' },
} as const;

export type ProblemType = keyof typeof problemTypes;

/** The field `outcome` of problems that leave a request without a result. */
const outcomes: Partial<Readonly<Record<ProblemType, string>>> = {
  'not-executed': 'not-executed',
  'no-member': 'not-executed',
  'outcome-unknown': 'unknown',
};

/** An error response with the media type application/problem+json. `detail` is a sentence. */
export class Problem extends Error {
  override readonly name = 'Problem';
  readonly type: ProblemType;
  readonly #fields: Readonly<Record<string, unknown>>;

  constructor(type: ProblemType, detail: string, fields: Readonly<Record<string, unknown>> = {}) {
    super(detail);
    this.type = type;
    this.#fields = fields;
  }

  get status(): number {
    return problemTypes[this.type].status;
  }

  /** The JSON text of the response. */
  get body(): string {
    const { title, status } = problemTypes[this.type];
    const outcome = outcomes[this.type];
    return JSON.stringify({
      type: problemUri(this.type),
      title,
      status,
      detail: this.message,
      ...(outcome !== undefined && { outcome }),
      ...this.#fields,
    });
  }
}

export function tooManyConnections(limit: number): Problem {
  return new Problem('not-executed', `All ${limit} connections of this node are in use.`);
}

const URI_PREFIX = 'urn:whitewater:problem:';

export function problemUri(type: ProblemType): string {
  return URI_PREFIX + type;
}

interface ReceivedResponse {
  readonly status: number;
  readonly body: string;
}

const typedProblemSchema = v.pipe(v.string(), v.parseJson(), v.object({ type: v.string() }));

/** The type of a problem that a node has sent. Undefined for other responses, such as the errors of a proxy. */
export function problemTypeOf({ status, body }: ReceivedResponse): ProblemType | undefined {
  if (status < 400) return undefined;
  const parsed = v.safeParse(typedProblemSchema, body);
  if (!parsed.success) return undefined;
  return Object.keys(problemTypes)
    .filter(isProblemType)
    .find((type) => problemUri(type) === parsed.output.type && problemTypes[type].status === status);
}

/** Returns true for a problem of any release, also if this one does not know its type. */
export function hasProblemUri(body: string): boolean {
  const parsed = v.safeParse(typedProblemSchema, body);
  return parsed.success && parsed.output.type.startsWith(URI_PREFIX);
}

function isProblemType(name: string): name is ProblemType {
  return Object.hasOwn(problemTypes, name);
}

/**
 * Returns true for a server error that does not prove the refusal of a write. A proxy can answer with any such status after it has
 * passed the write on, and a node can fail after it has proposed it.
 */
export function leavesOutcomeUnknown(response: ReceivedResponse): boolean {
  if (response.status < 500) return false;
  const type = problemTypeOf(response);
  return type === undefined || type === 'internal' || type === 'outcome-unknown';
}

const CONTENT_TYPE = 'application/problem+json';
/** The content type of problems in responses that no framework completes. */
const PROBLEM_TYPE = `${CONTENT_TYPE}; charset=utf-8`;

export function sendProblem(reply: FastifyReply, problem: Problem): FastifyReply {
  return reply.code(problem.status).type(CONTENT_TYPE).send(problem.body);
}

/** Answers a request that does not go through the routes. */
export function respondWithProblem(response: ServerResponse, { status, body }: Problem): void {
  const type = { 'content-type': PROBLEM_TYPE };
  response.writeHead(status, { ...defaultHeaders, ...type, 'content-length': Buffer.byteLength(body) }).end(body);
}

/** Answers an upgrade request and closes the connection, so that it does not count as open. */
export function refuseUpgrade(socket: Duplex, problem: Problem): void {
  respondAndClose(socket, problem.status, CONTENT_TYPE, problem.body);
}

/**
 * The headers of every response. Without them, another website could read JSON through a script element, or learn from a frame whether
 * a key exists. A browser could keep values on the disk. The files of the playground have their own `cache-control` and policy for frames.
 */
export const defaultHeaders = {
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  'content-security-policy': "frame-ancestors 'none'",
  'cache-control': 'no-store',
} as const;

/** Writes a whole HTTP response to a socket that has no `ServerResponse`, such as that of an upgrade request, and closes it. */
export function respondAndClose(
  socket: Duplex,
  status: number,
  contentType: string,
  body: string,
  headers: Readonly<Record<string, string>> = {},
): void {
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`,
    `Content-Type: ${contentType}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
    ...Object.entries({ ...defaultHeaders, ...headers }).map(([name, value]) => `${name}: ${value}`),
  ];
  // The client may close the connection first.
  socket.on('error', () => socket.destroy());
  const timer = setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS).unref();
  socket.on('close', () => clearTimeout(timer));
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy());
}

export function connectionClosed(): Problem {
  return new Problem('not-executed', 'The connection was closed.');
}
