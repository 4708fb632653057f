import type { RequestOutcome } from '../../kv/client-message.ts';
import { isStaleRead } from '../requests/stale-reads.ts';
import type { Operation } from '../../kv/command.ts';
import type { ActorId, TimelineEvent } from '../events/event.ts';
import type { RunConfig } from '../../run/run.ts';
import type { Excerpt, RowPieces } from './excerpt.ts';
import { hasAllRequests } from './provenance.ts';

/**
 * A comment for programs, at the start of a history that can lack requests: the first ones, or those of the other clients of a real
 * cluster. A value that no process wrote then proves nothing.
 */
export const PARTIAL_HISTORY = '; whitewater: partial history';

interface Invocation {
  readonly process: number;
  readonly operation: Operation;
}

/** The beginning or the end of an operation. `value` and `error` are EDN. */
interface Step {
  readonly type: ':invoke' | ':ok' | ':fail' | ':info';
  readonly value: string;
  readonly error?: string;
}

/** How a history writes an operation, given the EDN of its value. */
type Notation = (operation: Operation, value: string) => string;

/** The client history of all keys. The value of an operation is a pair of the key and the value. */
export function writeHistory(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  return writeOperations(
    excerpt,
    pieces,
    ({ type, key }, value) => `:f ${functions[type]}, :value [${edn(key)} ${value}]`,
  );
}

/** The history of the key of the filter, which has no appends, with the plain values that the cas-register of Knossos takes. */
export function* writeRegisterHistory(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  const { key } = excerpt.filter;
  yield key === undefined
    ? '; The clients made no request.\n'
    : `; The history of the key ${edn(key)}. A delete is a write of nil.\n`;
  yield* writeOperations(
    excerpt,
    pieces,
    ({ type }, value) => `:f ${functions[type === 'delete' ? 'set' : type]}, :value ${value}`,
  );
}

/**
 * A history in EDN, as Jepsen writes it: one operation per line. A process has one operation at a time, and none after one that ended
 * with `:info`. So a client with several requests at a time is several processes.
 */
function* writeOperations(excerpt: Excerpt, pieces: RowPieces, notation: Notation): Generator<string, void, void> {
  const { config, dropped } = excerpt;
  const history = new HistoryWriter(config, notation);
  if (dropped > 0 || !hasAllRequests(excerpt.provenance)) yield `${PARTIAL_HISTORY}\n`;
  if (dropped > 0) yield `; The first ${dropped} events are missing, so keys can hold values that no process wrote.\n`;
  for (const rows of pieces) {
    yield Array.from(rows, ({ event, isExported }) => (isExported ? history.lineOf(event) : '')).join('');
  }
  if (history.stale > 0) yield `; ${history.stale} stale reads are left out, because they need not be linearizable.\n`;
}

class HistoryWriter {
  readonly #config: RunConfig;
  readonly #notation: Notation;
  readonly #open = new Map<string, Invocation>();
  readonly #idle = new Map<ActorId, number[]>();
  #processes = 0;
  #index = 0;
  /** How many stale reads were left out. A checker would say that they are wrong. */
  stale = 0;

  constructor(config: RunConfig, notation: Notation) {
    this.#config = config;
    this.#notation = notation;
  }

  /** Empty if the event is no operation of a client. */
  lineOf({ actor, atUs, event }: TimelineEvent): string {
    if (event.type === 'request-submitted') {
      const { operation, requestId } = event;
      if (isStaleRead(operation, this.#config.reads)) {
        this.stale += 1;
        return '';
      }
      const invocation = { process: this.#idle.get(actor)?.pop() ?? this.#processes++, operation };
      this.#open.set(requestId, invocation);
      return this.#format(invocation, atUs, { type: ':invoke', value: argumentOf(operation) });
    }
    const invocation = event.type === 'request-ended' ? this.#open.get(event.requestId) : undefined;
    if (event.type !== 'request-ended' || invocation === undefined) return '';
    this.#open.delete(event.requestId);
    const completion = completionOf(invocation.operation, event.outcome);
    if (completion.type !== ':info') this.#idle.set(actor, [...(this.#idle.get(actor) ?? []), invocation.process]);
    return this.#format(invocation, atUs, completion);
  }

  #format({ process, operation }: Invocation, atUs: number, { type, value, error }: Step): string {
    const fields = `:index ${this.#index}, :time ${Math.round(atUs * 1_000)}, :process ${process}, :type ${type}`;
    this.#index += 1;
    const reason = error === undefined ? '' : `, :error ${error}`;
    return `{${fields}, ${this.#notation(operation, value)}${reason}}\n`;
  }
}

const functions: Readonly<Record<Operation['type'], string>> = {
  get: ':read',
  set: ':write',
  'compare-and-set': ':cas',
  append: ':append',
  delete: ':delete',
};

function edn(value: string | undefined): string {
  return value === undefined ? 'nil' : JSON.stringify(value);
}

function argumentOf(operation: Operation): string {
  if (operation.type === 'get' || operation.type === 'delete') return 'nil';
  if (operation.type === 'compare-and-set') return `[${edn(operation.expected)} ${edn(operation.value)}]`;
  return edn(operation.value);
}

function completionOf(operation: Operation, outcome: RequestOutcome): Step {
  const value = argumentOf(operation);
  if (outcome.type !== 'committed') {
    const type = outcome.type === 'failed' ? ':fail' : ':info';
    return { type, value, error: edn(outcome.reason) };
  }
  const { result } = outcome;
  if (result.type === 'ok') return { type: ':ok', value: operation.type === 'get' ? edn(result.value) : value };
  return { type: ':fail', value, error: result.type === 'mismatch' ? ':mismatch' : edn(result.message) };
}
