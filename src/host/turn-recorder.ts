import type { CheckKind, Comparison, Duty, NotedCheck, Tracer } from '../raft/check.ts';
import type { Effect, Input } from '../raft/inputs-and-effects.ts';
import type { TimelineEvent } from '../timeline/events/event.ts';
import type { HeldSend, RecordedCheck, RecordedInput, TurnCause } from '../timeline/events/turn-record.ts';

type Send = Extract<Effect, { readonly type: 'send' }>;

/** A disk write joins those of many turns. It names the latest ones. */
export const MAX_WRITE_CAUSES = 64;

interface OpenRecord {
  number: number;
  readonly inputs: RecordedInput[];
  readonly checks: RecordedCheck[];
  held?: HeldSend[];
  resetsElectionTimer?: true;
}

/**
 * Records the turns of one node: its inputs, the checks that the node and its driver note, and the turn that made each message or
 * write that happens later.
 *
 * The record goes onto the first event of its turn, and grows until the turn ends. That is safe, because a host hands out events only
 * between turns. A turn without an event leaves no record. It gets a number only if it is needed, because a worker is told of fewer
 * actions than a node in the simulator, and both must record the same.
 */
export class TurnRecorder implements Tracer {
  #record: OpenRecord = { number: 0, inputs: ['start'], checks: [] };
  #turns = 0;
  #events = 0;
  /** The place of the input that is being handled. */
  #input: number | undefined = 0;
  /** The places of the turn's inputs, by the form in which the core gets them. */
  readonly #places = new Map<Input, number>();
  readonly #madeIn = new WeakMap<Send, TurnCause>();
  #writers: TurnCause[] = [];
  /** The causes of the events that the driver emits now. */
  #causes: readonly TurnCause[] | undefined;

  beginTurn(): void {
    this.#record = { number: 0, inputs: [], checks: [] };
    this.#events = 0;
    this.#input = undefined;
    this.#places.clear();
  }

  /** Returns the event with the record of the turn that it begins, and with its causes. */
  mark(timed: TimelineEvent): TimelineEvent {
    this.#events += 1;
    const causes = this.#causes;
    const { atUs, actor, event } = timed;
    if (this.#events > 1) return causes === undefined ? timed : { atUs, actor, event, causes };
    this.#number();
    const turn = this.#record;
    return causes === undefined ? { atUs, actor, event, turn } : { atUs, actor, event, turn, causes };
  }

  /** The driver takes an input. The next checks are for it. */
  take(input: RecordedInput): void {
    this.#input = this.#record.inputs.push(input) - 1;
  }

  /** The core will get the input that was taken last in this form. */
  passOn(input: Input): void {
    if (this.#input !== undefined) this.#places.set(input, this.#input);
  }

  /** The driver makes this input itself. If the turn has another one, such as before an automatic snapshot, it belongs to the turn's end. */
  takeIfFirst(input: Extract<Input, { readonly type: 'persisted' | 'snapshot-taken' }>): void {
    if (this.#record.inputs.length > 0) return;
    this.take(input.type);
    this.passOn(input);
  }

  handle(input: Input | undefined): void {
    this.#input = input && this.#places.get(input);
  }

  note<Kind extends CheckKind>(kind: Kind, values: Comparison<Kind>): void {
    this.#add<Kind>({ kind, values, input: this.#input });
  }

  require(duty: Duty, isDone: boolean): void {
    if (!isDone) this.note('duty', { duty, result: false });
  }

  resetElectionTimer(): void {
    this.#record.resetsElectionTimer = true;
  }

  /** The message waits for the disk. */
  hold(nowUs: number, send: Send): void {
    const { to, message } = send;
    const agrees = 'granted' in message ? message.granted : 'success' in message ? message.success : undefined;
    (this.#record.held ??= []).push({ to, messageType: message.type, agrees });
    this.#madeIn.set(send, this.#causeNow(nowUs));
  }

  /** The turn asks for a write. */
  save(nowUs: number): void {
    if (this.#writers.push(this.#causeNow(nowUs)) > MAX_WRITE_CAUSES) this.#writers.shift();
  }

  /** The next events are those of a message that has waited. */
  release(send: Send): void {
    const cause = this.#madeIn.get(send);
    this.#causes = cause && [cause];
  }

  /** The next event is the start of all writes that wait. */
  startWrite(): void {
    this.#causes = this.#writers;
    this.#writers = [];
  }

  /** The next events follow from this turn again. */
  endOutput(): void {
    this.#causes = undefined;
  }

  #causeNow(atUs: number): TurnCause {
    return { atUs, turn: this.#number(), place: this.#events };
  }

  #number(): number {
    if (this.#record.number === 0) this.#record.number = ++this.#turns;
    return this.#record.number;
  }

  /** TypeScript does not see that a check of a generic kind is one of the union. */
  #add<Kind extends CheckKind>(check: NotedCheck<Kind> & Pick<RecordedCheck, 'input'>): void;
  #add(check: RecordedCheck): void {
    this.#record.checks.push(check);
  }
}
