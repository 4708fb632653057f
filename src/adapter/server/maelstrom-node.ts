import { join } from 'node:path';
import * as v from 'valibot';
import type { NodeStorage } from '../../core/driver/ports.ts';
import { openMemoryStorage } from '../../core/storage/memory-database.ts';
import { defaultRunConfig, type RunConfig } from '../../core/run/run.ts';
import { NodeDisk } from './disk/node-disk.ts';
import { randomInt, randomUUID } from 'node:crypto';
import { type NodeEnvelope, NodeEventLoop } from '../../core/driver/node-event-loop.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { LinkMessage } from '../../core/timeline/events/event.ts';
import { AsyncClient } from './node/async-client.ts';
import { processTimers } from './system/thread-timers.ts';
import { PendingClientRequests } from './node/pending-requests.ts';
import type { Operation, OperationResult } from '../../core/kv/command.ts';
import { checkOperation } from '../../core/kv/limits.ts';
import { parseLinkMessage } from '../../core/driver/link-message.ts';

function configWith(deadlineMs: number): RunConfig {
  return {
    ...defaultRunConfig,
    electionTimeoutMs: { min: 300, max: 600 },
    heartbeatMs: 60,
    preVote: true,
    checkQuorum: true,
    eagerCommit: true,
    client: { attemptTimeoutMs: Math.min(1_000, Math.ceil(deadlineMs / 2)), deadlineMs, retryDelayMs: 50 },
  };
}

export interface MaelstromSessionOptions {
  /** The data folder, with a folder per node. Undefined: in memory. */
  readonly data: string | undefined;
  /** A request without an outcome gets an error after this time. */
  readonly deadlineMs: number;
  readonly out: (line: string) => void;
  /** Called when the node has stopped itself. */
  readonly onFailure: (message: string) => void;
}

const initSchema = v.object({
  node_id: v.pipe(v.string(), v.minLength(1), v.maxLength(60)),
  node_ids: v.pipe(v.array(v.string()), v.minLength(1), v.maxLength(64)),
});

/** A Maelstrom process. The message `init` starts its node. */
export class MaelstromSession {
  readonly #options: MaelstromSessionOptions;
  #id: string | undefined;
  #node: MaelstromNode | undefined;

  constructor(options: MaelstromSessionOptions) {
    this.#options = options;
  }

  /** Handles a line of input. Ignores invalid lines, and all messages before `init`. */
  async take(text: string): Promise<void> {
    const line = parseLine(text);
    if (line === undefined) return;
    if (line.body.type === 'init') await this.#init(line);
    else this.#node?.take(line);
  }

  async close(): Promise<void> {
    await this.#node?.close();
  }

  async #init({ src, body }: MaelstromLine): Promise<void> {
    const reply = (answer: MaelstromBody): void =>
      this.#send(src, { ...answer, ...(body.msg_id !== undefined && { in_reply_to: body.msg_id }) });
    const parsed = v.safeParse(initSchema, body);
    if (!parsed.success || !parsed.output.node_ids.includes(parsed.output.node_id)) {
      reply({ type: 'error', code: errorCodes.malformedRequest, text: 'node_id must be one of node_ids.' });
      return;
    }
    const { node_id: id, node_ids: members } = parsed.output;
    if (this.#id === undefined) {
      this.#id = id;
      const { deadlineMs, onFailure } = this.#options;
      const storage = await this.#storage(id);
      const send = (dest: string, sent: MaelstromBody): void => this.#send(dest, sent);
      this.#node = await MaelstromNode.start({ id, members, config: configWith(deadlineMs), storage, send, onFailure });
    }
    reply({ type: 'init_ok' });
  }

  async #storage(node: string): Promise<NodeStorage> {
    const identity = { cluster: 'maelstrom', node };
    const { data } = this.#options;
    return data === undefined ? openMemoryStorage(identity) : NodeDisk.open(join(data, node), identity);
  }

  #send(dest: string, body: MaelstromBody): void {
    this.#options.out(JSON.stringify({ src: this.#id ?? '', dest, body }));
  }
}

/** Client requests in progress on one node. More are refused. */
const MAX_REQUESTS = 1_000;
/** The address of the node's own client, which sends the requests of all Maelstrom clients. */
const OWN_CLIENT = 'c1';

interface MaelstromNodeOptions {
  readonly id: NodeId;
  readonly members: readonly NodeId[];
  readonly config: RunConfig;
  readonly storage: NodeStorage;
  readonly send: (dest: string, body: MaelstromBody) => void;
  /** Called when the node has stopped itself. */
  readonly onFailure: (message: string) => void;
}

/** A node in Maelstrom's network. It accepts all requests, and forwards them to the leader if necessary. */
class MaelstromNode {
  readonly #options: MaelstromNodeOptions;
  readonly #eventLoop: NodeEventLoop;
  readonly #client: AsyncClient;
  readonly #clientRequests = new PendingClientRequests();

  private constructor(options: MaelstromNodeOptions, recovered: Awaited<ReturnType<NodeStorage['load']>>) {
    const { id, members, config } = options;
    this.#options = options;
    this.#client = new AsyncClient({
      client: `${id}-${randomUUID().slice(0, 13)}`,
      nodes: [id],
      attemptTimeoutUs: config.client.attemptTimeoutMs * 1_000,
      deadlineUs: config.client.deadlineMs * 1_000,
      retryDelayUs: config.client.retryDelayMs * 1_000,
      forwarding: true,
      readMode: 'follower',
      send: (to, message) => {
        const { requestId } = message;
        this.#clientRequests.add(requestId, (outcome, answeredBy) =>
          this.#client.handleReply(to, {
            type: 'client-reply',
            requestId,
            outcome,
            ...(answeredBy !== undefined && { answeredBy }),
          }),
        );
        this.#eventLoop.push({ type: 'received', from: OWN_CLIENT, message });
      },
    });
    this.#eventLoop = new NodeEventLoop({
      id,
      members,
      config,
      seed: randomInt(2 ** 32),
      recovered,
      storage: options.storage,
      startedMs: Date.now(),
      ...processTimers,
      // Maelstrom records the messages itself.
      emit: () => undefined,
      send: (envelope) => this.#send(envelope),
      onIdle: () => this.#clientRequests.deliver(),
      onFailure: ({ message }) => options.onFailure(message),
    });
  }

  /** Rejects with a StorageError if the disk is corrupt. */
  static async start(options: MaelstromNodeOptions): Promise<MaelstromNode> {
    return new MaelstromNode(options, await options.storage.load());
  }

  /** Handles any message except `init`. */
  take({ src, body }: MaelstromLine): void {
    if (body.type !== PEER_MESSAGE_TYPE) {
      void this.#answer(src, body);
      return;
    }
    const message = decodeMessage(body);
    // Ignores invalid messages. Raft tolerates lost ones.
    if (message !== undefined) this.#eventLoop.push({ type: 'received', from: src, message });
  }

  async close(): Promise<void> {
    this.#eventLoop.stop();
    this.#client.close();
    await this.#options.storage.close();
  }

  async #answer(client: string, body: MaelstromBody): Promise<void> {
    const reply = await this.#execute(body);
    this.#options.send(client, { ...reply, ...(body.msg_id !== undefined && { in_reply_to: body.msg_id }) });
  }

  async #execute(body: MaelstromBody): Promise<MaelstromBody> {
    const operation = parseOperation(body);
    if ('code' in operation) return operation;
    if (this.#client.pendingCount >= MAX_REQUESTS) {
      return createError(errorCodes.temporarilyUnavailable, `${MAX_REQUESTS} requests are already in progress.`);
    }
    const outcome = await this.#client.submit(operation);
    if (outcome.type === 'committed') return createReply(body.type, outcome.result);
    const code = outcome.type === 'failed' ? errorCodes.temporarilyUnavailable : errorCodes.timeout;
    return createError(code, outcome.reason);
  }

  #send({ to, message }: NodeEnvelope): 'sent' | undefined {
    if (to !== OWN_CLIENT) {
      // Nothing tells the node whether this network duplicates messages.
      if (message.type === 'client-request') this.#client.suspectCopy(message.requestId);
      this.#options.send(to, encodeMessage(message));
      return 'sent';
    }
    if (message.type === 'client-reply') this.#clientRequests.resolve(message);
    return undefined;
  }
}

/** Maelstrom's error codes. After `timeout` the request may have been executed. After all others it was not. */
export const errorCodes = {
  timeout: 0,
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  keyDoesNotExist: 20,
  preconditionFailed: 22,
} as const;

type ErrorBody = MaelstromBody & { readonly code: number };

function createError(code: number, text: string): ErrorBody {
  return { type: 'error', code, text };
}

/** The fields that each request of the workload lin-kv needs. */
const requestFields = new Map([
  ['read', ['key']],
  ['write', ['key', 'value']],
  ['cas', ['key', 'from', 'to']],
]);

/** Converts a request of the workload lin-kv. Keys and values are any JSON. Returns an error if the request is invalid. */
function parseOperation(body: MaelstromBody): Operation | ErrorBody {
  const { type } = body;
  const fields = requestFields.get(type);
  if (fields === undefined) return createError(errorCodes.notSupported, `Unknown request ${type.slice(0, 60)}.`);
  const missing = fields.find((field) => body[field] === undefined);
  if (missing !== undefined) return createError(errorCodes.malformedRequest, `${type} needs ${missing}.`);
  const texts = canonicalTexts(fields.map((field) => body[field]));
  if (texts === undefined) return createError(errorCodes.malformedRequest, 'A key or value is nested too deeply.');
  const [key = '', first = '', second = ''] = texts;
  const operation: Operation =
    type === 'read'
      ? { type: 'get', key }
      : type === 'write'
        ? { type: 'set', key, value: first }
        : { type: 'compare-and-set', key, expected: first, value: second };
  const invalid = checkOperation(operation);
  return invalid === undefined ? operation : createError(errorCodes.malformedRequest, invalid);
}

/** Writes JSON with sorted fields, so that equal values have equal texts. Returns undefined if the stack is too small for a value. */
function canonicalTexts(values: readonly unknown[]): readonly string[] | undefined {
  const sortFields = (_: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value;
  try {
    return values.map((value) => JSON.stringify(value, sortFields));
  } catch {
    return undefined;
  }
}

function createReply(type: string, result: OperationResult): MaelstromBody {
  switch (result.type) {
    case 'ok':
      if (type !== 'read') return { type: `${type}_ok` };
      if (result.value === undefined) return createError(errorCodes.keyDoesNotExist, 'The key does not exist.');
      return { type: 'read_ok', value: JSON.parse(result.value) as unknown };
    case 'mismatch':
      if (result.actual === undefined) return createError(errorCodes.keyDoesNotExist, 'The key does not exist.');
      return createError(errorCodes.preconditionFailed, `The value is ${result.actual.slice(0, 200)}.`);
    case 'refused':
    case 'expired':
      return createError(errorCodes.temporarilyUnavailable, result.message);
  }
}

/** Longer lines are ignored. In UTF-16 code units. */
export const MAX_LINE_LENGTH = 4_194_304;

/** A message of Maelstrom's network, which is a line of JSON. */
export interface MaelstromLine {
  readonly src: string;
  readonly dest: string;
  readonly body: MaelstromBody;
}

/** The content of a message. The other fields depend on the type. */
export interface MaelstromBody {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

const number = v.pipe(v.number(), v.safeInteger());
const lineSchema: v.GenericSchema<unknown, MaelstromLine> = v.object({
  src: v.string(),
  dest: v.string(),
  body: v.looseObject({ type: v.string(), msg_id: v.exactOptional(number), in_reply_to: v.exactOptional(number) }),
});

/** Returns undefined if the line is no valid message. */
export function parseLine(text: string): MaelstromLine | undefined {
  if (text.length > MAX_LINE_LENGTH) return undefined;
  try {
    const parsed = v.safeParse(lineSchema, JSON.parse(text));
    return parsed.success ? parsed.output : undefined;
  } catch {
    return undefined;
  }
}

/** The type of messages between nodes. */
export const PEER_MESSAGE_TYPE = 'whitewater';

/** Encodes a message between nodes. Snapshot data is in base64. */
export function encodeMessage(message: LinkMessage): MaelstromBody {
  if (message.type !== 'install-snapshot') return { type: PEER_MESSAGE_TYPE, message };
  const { data, ...rest } = message;
  return { type: PEER_MESSAGE_TYPE, message: { ...rest, data: Buffer.from(data).toString('base64') } };
}

/** Returns undefined if the message is invalid. */
export function decodeMessage({ message }: MaelstromBody): LinkMessage | undefined {
  const hasBytes = typeof message === 'object' && message !== null && 'data' in message;
  if (!hasBytes || typeof message.data !== 'string') return parseLinkMessage(message);
  return parseLinkMessage({ ...message, data: new Uint8Array(Buffer.from(message.data, 'base64')) });
}
