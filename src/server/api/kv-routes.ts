import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { IncomingHttpHeaders } from 'node:http';
import * as v from 'valibot';
import type { OwnNumber } from '../../kv/clerk-request.ts';
import type { RequestOutcome } from '../../kv/client-message.ts';
import { type ClientReadMode, MAX_VALUE_BYTES, type Operation, type OperationResult } from '../../kv/command.ts';
import { checkOperation, MAX_CLIENT_BYTES } from '../../kv/limits.ts';
import { faultOf } from '../../timeline/run/run-schema.ts';
import type { AsyncClient } from '../node/async-client.ts';
import { Problem } from '../net/problem.ts';
import { requireMember, type ServedNode } from '../node/served-node.ts';
import type { RequestScheduler } from '../net/throttle.ts';
import type { NodeId } from '../../raft/types.ts';
import { HttpClient, NoResponseError } from '../net/http-client.ts';
import { KeyLister, LISTER_BUSY_MESSAGE } from '../node/key-lister.ts';
import { explainFailure } from '../node/node-status.ts';
import type { TlsCredentials } from '../config/read-config.ts';
import { fits } from '../../base/utf8.ts';
import { jsonFault } from '../../base/json-fault.ts';
import { FORWARD_TIMEOUT_MS, MAX_FORWARDED_RESPONSE_BYTES, MAX_LISTED_KEYS } from '../config/limits.ts';
import { copyText } from '../node/copy-text.ts';

interface KeyRoute {
  readonly Params: { readonly key: string };
}

/** The pattern of the path of a key. */
const KEY_ROUTE = '/kv/:key';

/** The header with the index of the entry that a request saw or wrote. */
const INDEX_HEADER = 'whitewater-index';

/** The key of a read whose value does not matter. */
const ANY_KEY = '-';

const notALimit = `must be a whole number from 1 to ${MAX_LISTED_KEYS}`;
const rangeSchema = v.object({
  prefix: v.exactOptional(v.string('must be given once')),
  after: v.exactOptional(v.string('must be given once')),
  limit: v.optional(
    v.pipe(
      v.string(notALimit),
      v.regex(/^\d{1,5}$/, notALimit),
      v.transform(Number),
      v.minValue(1, notALimit),
      v.maxValue(MAX_LISTED_KEYS, notALimit),
    ),
    String(MAX_LISTED_KEYS),
  ),
});

const compareAndSetSchema = v.strictObject(
  { expected: v.nullable(v.string('must be a text or null')), value: v.string('must be a text') },
  'must be an object',
);

/** Routes that read and write keys. A key is one percent-encoded part of the path, a value is a body. */
export function addKvRoutes(
  app: FastifyInstance,
  node: ServedNode,
  client: AsyncClient,
  scheduler: RequestScheduler,
): void {
  // A handler that returns its reply makes Fastify watch the end of the response, which is slow. These return the body instead.
  /** Returns undefined if it redirected the request to the leader. */
  const execute = async (
    request: FastifyRequest,
    reply: FastifyReply,
    createOperation: (options: RequestOptions) => Operation,
  ): Promise<Result | undefined> => {
    const turn = scheduler.waitToStart(request.socket, request.body instanceof Uint8Array ? request.body.length : 0);
    if (turn !== undefined) await turn;
    requireMember(node);
    const options = readRequestOptions(request.headers);
    const operation = createOperation(options);
    const invalid = checkOperation(operation);
    if (invalid !== undefined) throw new Problem(operation.key === '' ? 'bad-request' : 'too-large', invalid);
    const leader = options.redirect ? findRemoteLeader(node) : undefined;
    if (leader !== undefined) {
      redirectToLeader(request, reply, node, leader);
      return undefined;
    }
    const ownNumber = operation.type === 'get' ? undefined : options.ownNumber;
    const result = resultOf(await client.submit(operation, ownNumber), node);
    reply.header(INDEX_HEADER, result.index);
    return result;
  };
  const write = async (
    request: FastifyRequest,
    reply: FastifyReply,
    createOperation: () => Operation,
  ): Promise<void> => {
    if ((await execute(request, reply, createOperation)) !== undefined) reply.code(204).send();
  };

  const lister = new KeyLister(node);
  app.get('/kv', async (request, reply) => {
    const query = v.safeParse(rangeSchema, request.query);
    if (!query.success) throw new Problem('bad-request', faultOf(query.issues, 'The query'));
    const { prefix, after, limit } = query.output;
    // This node answers the read when its own store is recent enough, so the list is too.
    const result = await execute(request, reply, ({ mode, notBefore }) => ({
      type: 'get',
      key: ANY_KEY,
      notBefore,
      mode: mode === 'stale' ? mode : 'follower',
    }));
    if (result === undefined) return reply;
    const keys = await lister.list({ prefix, after, limit: limit + 1 }, () => reply.raw.destroyed);
    if (keys === undefined) throw new Problem('not-executed', LISTER_BUSY_MESSAGE);
    return { keys: keys.slice(0, limit), more: keys.length > limit };
  });
  app.get<KeyRoute>(KEY_ROUTE, async (request, reply) => {
    const key = keyOf(request);
    const result = await execute(request, reply, ({ mode, notBefore }) =>
      mode === undefined ? { type: 'get', key, notBefore } : { type: 'get', key, notBefore, mode },
    );
    if (result === undefined) return reply;
    reply.header('whitewater-via', result.via);
    if (result.value === undefined) throw new Problem('no-such-key', 'The key is absent.', { index: result.index });
    reply.type('text/plain; charset=utf-8');
    return result.value;
  });
  app.put<KeyRoute>(KEY_ROUTE, (request, reply) =>
    write(request, reply, () => ({ type: 'set', key: keyOf(request), value: parseTextBody(request.body) })),
  );
  app.delete<KeyRoute>(KEY_ROUTE, (request, reply) =>
    write(request, reply, () => ({ type: 'delete', key: keyOf(request) })),
  );
  app.post<KeyRoute>('/kv/:key/append', (request, reply) =>
    write(request, reply, () => ({ type: 'append', key: keyOf(request), value: parseTextBody(request.body) })),
  );
  app.post<KeyRoute>('/kv/:key/compare-and-set', (request, reply) =>
    write(request, reply, () => {
      const { expected, value } = parseJsonBody(request.body, compareAndSetSchema);
      return { type: 'compare-and-set', key: keyOf(request), expected: expected ?? undefined, value };
    }),
  );
}

/** Returns a copy, because a part of the URL would keep all of it in memory. */
function keyOf({ params }: FastifyRequest<KeyRoute>): string {
  return copyText(params.key);
}

/** Returns true if the route takes the whole body as a value. */
export function hasValueBody({ routeOptions: { url } }: FastifyRequest): boolean {
  return url === KEY_ROUTE || url === `${KEY_ROUTE}/append`;
}

/** `sizeBytes` is NaN if the request does not declare its length. */
export function valueTooLong(sizeBytes: number): Problem {
  const size = Number.isNaN(sizeBytes) ? 'too long' : `${sizeBytes} bytes long`;
  return new Problem('too-large', `The value is ${size}; a value may have at most ${MAX_VALUE_BYTES} bytes.`);
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Throws a Problem if the body is not UTF-8. */
function parseTextBody(body: unknown): string {
  if (body === undefined || body === null) return '';
  if (!(body instanceof Uint8Array)) throw new TypeError('The body must be bytes.');
  try {
    return decoder.decode(body);
  } catch {
    throw new Problem('not-text', 'The body is not UTF-8 text; nothing was changed.');
  }
}

/** Throws a Problem that names the position or the field if the body does not match the schema. */
export function parseJsonBody<Output>(body: unknown, schema: v.GenericSchema<unknown, Output>): Output {
  const text = parseTextBody(body);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    const { line, column } = jsonFault(text);
    throw new Problem('bad-request', `The body is not valid JSON: line ${line}, column ${column}.`);
  }
  const parsed = v.safeParse(schema, value, { abortEarly: true });
  if (parsed.success) return parsed.output;
  throw new Problem('bad-request', faultOf(parsed.issues, 'The body'));
}

interface Result {
  readonly index: number;
  readonly via: string;
  readonly value: string | undefined;
}

/** Throws a Problem unless the operation was committed and changed or read the key. */
function resultOf(outcome: RequestOutcome, node: Pick<ServedNode, 'status'>): Result {
  if (outcome.type === 'failed') {
    const type = outcome.isFull === true ? 'no-space' : 'not-executed';
    throw new Problem(type, explainFailure(node.status(), outcome.reason));
  }
  if (outcome.type === 'unknown') throw new Problem('outcome-unknown', explainFailure(node.status(), outcome.reason));
  return { index: outcome.index, via: outcome.via ?? 'log', value: valueOf(outcome.result) };
}

function valueOf(result: OperationResult): string | undefined {
  switch (result.type) {
    case 'ok':
      return result.value;
    case 'mismatch':
      throw new Problem('mismatch', 'The key does not have the expected value.', { actual: result.actual ?? null });
    case 'refused':
    case 'expired':
      throw new Problem('refused', result.message);
  }
}

const modes = ['log', 'read-index', 'lease', 'follower', 'stale'] as const;

const integerFrom = (minimum: number) => {
  const message = `must be a whole number from ${minimum} on`;
  return v.pipe(v.string(message), v.regex(/^\d{1,15}$/, message), v.transform(Number), v.minValue(minimum, message));
};

const headersSchema = v.object({
  'whitewater-read': v.exactOptional(v.picklist(modes, `must be ${modes.join(', ')}`)),
  'whitewater-not-before': v.exactOptional(integerFrom(0)),
  'whitewater-client': v.exactOptional(
    v.pipe(
      v.string(),
      v.regex(/^[\x21-\x7e]+$/, 'must have printable ASCII characters only, and no space'),
      v.check((name) => fits(name, MAX_CLIENT_BYTES), `must have at most ${MAX_CLIENT_BYTES} bytes`),
    ),
  ),
  'whitewater-sequence': v.exactOptional(integerFrom(1)),
  'whitewater-first-unanswered': v.exactOptional(integerFrom(1)),
  'whitewater-route': v.exactOptional(v.picklist(['forward', 'redirect'], 'must be forward or redirect')),
});

interface RequestOptions {
  /** Undefined: the read mode of the cluster. */
  readonly mode: ClientReadMode | undefined;
  readonly notBefore: number;
  /** Makes a repeated write idempotent, on every node. */
  readonly ownNumber: OwnNumber | undefined;
  /** The client wants the address of the leader instead of a forwarded request. */
  readonly redirect: boolean;
}

function hasOptions(headers: IncomingHttpHeaders): boolean {
  for (const name in headers) if (name.startsWith('whitewater-')) return true;
  return false;
}

const defaultOptions: RequestOptions = { mode: undefined, notBefore: 0, ownNumber: undefined, redirect: false };

/** Throws a Problem if a header is invalid. */
export function readRequestOptions(headers: IncomingHttpHeaders): RequestOptions {
  // Most requests have none of these headers. Validation costs time.
  if (!hasOptions(headers)) return defaultOptions;
  const parsed = v.safeParse(headersSchema, headers, { abortEarly: true });
  if (!parsed.success) throw new Problem('bad-request', `The header ${faultOf(parsed.issues, 'list')}`);
  const { output } = parsed;
  return {
    mode: output['whitewater-read'],
    notBefore: output['whitewater-not-before'] ?? 0,
    ownNumber: readOwnNumber(output),
    redirect: output['whitewater-route'] === 'redirect',
  };
}

function readOwnNumber(headers: v.InferOutput<typeof headersSchema>): OwnNumber | undefined {
  const { 'whitewater-client': client, 'whitewater-sequence': sequence } = headers;
  if (client === undefined && sequence === undefined) return undefined;
  if (client === undefined || sequence === undefined) {
    throw new Problem('bad-request', 'The headers Whitewater-Client and Whitewater-Sequence need each other.');
  }
  const firstUnanswered = headers['whitewater-first-unanswered'] ?? sequence;
  if (firstUnanswered <= sequence) return { client, sequence, firstUnanswered };
  throw new Problem('bad-request', 'The header Whitewater-First-Unanswered must not be above Whitewater-Sequence.');
}

/** Marks a forwarded request. It is not forwarded again, so that it cannot go in a circle. */
const FORWARDED_HEADER = 'whitewater-handed-on';

interface RemoteLeader {
  readonly id: NodeId;
  /** `host:port` each. */
  readonly addresses: readonly [string, ...string[]];
}

/**
 * Returns undefined if this node leads, or is not connected to a leader. Then another program may listen at the leader's address,
 * and a forwarded request contains the token.
 */
export function findRemoteLeader(node: ServedNode): RemoteLeader | undefined {
  const { leader, peers } = node.status();
  const [first, ...others] = peers.find(({ id, connected }) => id === leader && connected)?.addresses ?? [];
  return leader === undefined || first === undefined ? undefined : { id: leader, addresses: [first, ...others] };
}

/** Forwards a request to the leader, with the credentials of the client. Used only for small requests without keys and values. */
export async function forwardToLeader(
  { method, url, headers, body }: FastifyRequest,
  reply: FastifyReply,
  { id, addresses }: RemoteLeader,
  tls: TlsCredentials | undefined,
): Promise<FastifyReply> {
  if (headers[FORWARDED_HEADER] !== undefined) {
    throw new Problem('not-executed', 'The leader changed while the request was forwarded.');
  }
  const { authorization } = headers;
  const client = new HttpClient({
    urls: addresses.map((address) => `${tls === undefined ? 'http' : 'https'}://${address}`),
    tls,
    timeoutMs: FORWARD_TIMEOUT_MS,
    keepAlive: false,
    maxResponseBytes: MAX_FORWARDED_RESPONSE_BYTES,
  });
  try {
    const response = await client.send({
      method,
      path: url,
      headers: {
        [FORWARDED_HEADER]: '1',
        ...(authorization !== undefined && { authorization }),
      },
      ...(Buffer.isBuffer(body) && { body }),
    });
    // This node has accepted the client, so the nodes have different tokens.
    if (response.status === 401) {
      const problem = authorization === undefined ? 'requires a token' : 'refuses the token';
      const advice = `Send the request to ${client.url} with the token of ${id}.`;
      throw new Problem('unauthorized', `The leader ${id} ${problem}, so nothing was changed. ${advice}`, {
        leader: id,
      });
    }
    const type = response.headers['content-type'] ?? 'application/json';
    return await reply.code(response.status).type(type).send(response.body);
  } catch (error) {
    if (!(error instanceof NoResponseError)) throw error;
    const { wasNeverSent, message } = error;
    if (wasNeverSent) throw new Problem('not-executed', `The leader is unreachable: ${message}`);
    throw new Problem('outcome-unknown', `The leader did not answer: ${message}`);
  } finally {
    client.close();
  }
}

/**
 * Redirects the client to the leader with the same method and body (RFC 9110, 15.4.8). If nodes have several addresses, chooses
 * the leader's address at the position of the address that the client used, because it is probably in the same network.
 */
export function redirectToLeader(
  request: FastifyRequest,
  reply: FastifyReply,
  node: ServedNode,
  leader: RemoteLeader,
): FastifyReply {
  const own = node.peers().find(({ id }) => id === node.id)?.addresses ?? [];
  const address = leader.addresses[own.indexOf(request.headers.host?.toLowerCase() ?? '')] ?? leader.addresses[0];
  const location = `${request.protocol}://${address}${request.url}`;
  return reply.code(307).header('location', location).header('whitewater-leader', leader.id).send();
}
