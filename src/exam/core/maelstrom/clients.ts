import { oneLine } from '../../../core/base/text.ts';
import type { HistoryOperation, Outcome } from '../../../core/check/linearizability/compiled-history.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Body } from './envelope.ts';
import type { Recording } from './recording.ts';

/** A request of the workload lin-kv. Some nodes accept only numbers. */
export type Operation =
  | { readonly type: 'read'; readonly key: number }
  | { readonly type: 'write'; readonly key: number; readonly value: number }
  | { readonly type: 'cas'; readonly key: number; readonly from: number; readonly to: number };

export interface ClientRequest {
  readonly node: NodeId;
  readonly operation: Operation;
  readonly invokedAt: number;
  returnedAt: number;
  outcome: Outcome;
}

/** Maelstrom's codes of errors after which the request has no effect. Any other error leaves that open. */
const definiteErrors: ReadonlySet<unknown> = new Set([1, 10, 11, 12, 14, 21, 30]);
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

/** The one client that the timeline shows. */
const ACTOR = 'c1';

/** The clients of a cluster. Each request has a client of its own, so that a reply without `in_reply_to` is understood, too. */
export class Clients {
  readonly #requests = new Map<string, ClientRequest>();
  readonly #values = new Map<number, number>();
  readonly #recording: Recording;
  readonly #write: (node: NodeId, line: string) => void;

  constructor(recording: Recording, write: (node: NodeId, line: string) => void) {
    this.#recording = recording;
    this.#write = write;
  }

  get requests(): readonly ClientRequest[] {
    return [...this.#requests.values()];
  }

  get history(): readonly HistoryOperation[] {
    return [...this.#requests].map(([client, { operation, outcome, invokedAt, returnedAt }]) => {
      const call =
        operation.type === 'cas'
          ? ({ type: 'compare-and-set', expected: operation.from, value: operation.to } as const)
          : operation;
      return { client, key: String(operation.key), call, outcome, invokedAt, returnedAt };
    });
  }

  /** A value that the key has never had. */
  newValue(key: number): number {
    const value = (this.#values.get(key) ?? 0) + 1;
    this.#values.set(key, value);
    return value;
  }

  ask(node: NodeId, operation: Operation): ClientRequest {
    const number = this.#requests.size + 1;
    const invokedAt = this.#recording.tick();
    const request: ClientRequest = { node, operation, invokedAt, returnedAt: Infinity, outcome: { type: 'unknown' } };
    this.#requests.set(`c${number}`, request);
    this.#record(ACTOR, node, describeOperation(operation));
    if (operation.type === 'write') this.#recording.propose(node, describeOperation(operation));
    this.#write(node, JSON.stringify({ src: `c${number}`, dest: node, body: { ...operation, msg_id: number } }));
    return request;
  }

  /** Takes the first reply, however late it is. Returns false if there is no such client. */
  answer(node: NodeId, client: string, body: Body): boolean {
    const request = this.#requests.get(client);
    if (request === undefined) return false;
    if (request.returnedAt !== Infinity) return true;
    request.outcome = outcomeOf(request.operation, body);
    request.returnedAt = this.#recording.tick();
    const parts = [body['type'], body['value'] ?? body['code']].filter((part) => part !== undefined);
    this.#record(
      node,
      ACTOR,
      oneLine(parts.map((part) => (typeof part === 'string' ? part : JSON.stringify(part))).join(' ')),
    );
    return true;
  }

  #record(from: string, to: string, name: string): void {
    const id = this.#recording.newMessageId();
    this.#recording.depart(id, from, to, { type: 'named', name });
    this.#recording.arrive(id);
  }
}

function outcomeOf({ type }: Operation, body: Body): Outcome {
  const { code, value } = body;
  if (body['type'] === `${type}_ok`) {
    if (type !== 'read') return { type: 'ok' };
    if (value === undefined || value === null) return { type: 'saw', value: undefined };
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return { type: 'saw', value: /^\d+$/.test(text) ? Number(text) : oneLine(text) };
  }
  if (body['type'] !== 'error') return { type: 'unknown' };
  if (code !== KEY_DOES_NOT_EXIST && code !== PRECONDITION_FAILED) {
    return { type: definiteErrors.has(code) ? 'none' : 'unknown' };
  }
  if (type === 'cas') return { type: 'mismatch' };
  return type === 'read' && code === KEY_DOES_NOT_EXIST ? { type: 'saw', value: undefined } : { type: 'none' };
}

/** Returns true if a node has executed the request. */
export function isServed({ outcome }: ClientRequest): boolean {
  return outcome.type !== 'unknown' && outcome.type !== 'none';
}

export function describeOperation(operation: Operation): string {
  const key = `key ${operation.key}`;
  if (operation.type === 'read') return `read ${key}`;
  return operation.type === 'write'
    ? `set ${key} to ${operation.value}`
    : `change ${key} from ${operation.from} to ${operation.to}`;
}

/** Continues "The request to …". */
export function describeAnswer({ operation, outcome }: ClientRequest): string {
  if (outcome.type === 'saw') {
    return outcome.value === undefined ? 'finds no such key' : `returns ${JSON.stringify(outcome.value)}`;
  }
  if (outcome.type === 'ok') return 'is acknowledged';
  if (outcome.type === 'unknown') return 'has no known outcome';
  return outcome.type === 'none' || operation.type !== 'cas' ? 'is refused' : 'finds another value';
}
