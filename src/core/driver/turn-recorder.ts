import type { CheckKind, Comparison, Duty, NotedCheck, Tracer } from '../raft/check.ts';
import type { Effect, Input } from '../raft/inputs-and-effects.ts';
import type { TimelineEvent } from '../timeline/events/event.ts';
import type {
  AcceptedRequest,
  HeldSend,
  RecordedCheck,
  RecordedInput,
  TurnCause,
} from '../timeline/events/turn-record.ts';

type Send = Extract<Effect, { readonly type: 'send' }>;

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
 *
 * A marked event has one of two sets of keys, also where a value is undefined. With plain events and those of clients that makes four
 * hidden classes. From five on, V8 reads their fields so slowly that a long reload takes a tenth longer.
 */
export class TurnRecorder implements Tracer {
  #record: OpenRecord = { number: 0, inputs: ['start'], checks: [] };
  #turns = 0;
  #events = 0;
  /** The place of the input that is being handled. */
  #input: number | undefined = 0;
  /** The turn's inputs at their places, in the form in which the core gets them. */
  #passedOn: Input[] = [];
  readonly #madeIn = new WeakMap<Send, TurnCause>();
  /** The latest turn that has asked for a write. */
  #writer: TurnCause | undefined;
  /** The cause of the events that the driver emits now. */
  #cause: TurnCause | undefined;
  /** The requests that got an entry in this turn. It grows until the turn ends, as the record does. */
  #accepted: AcceptedRequest[] | undefined;

  beginTurn(): void {
    this.#record = { number: 0, inputs: [], checks: [] };
    this.#events = 0;
    this.#input = undefined;
    this.#accepted = undefined;
    this.#passedOn = [];
  }

  /** Returns the event with the record of the turn that it begins, with its cause, and with the requests of a leader's entries. */
  mark(timed: TimelineEvent): TimelineEvent {
    const marked = this.markTurn(timed);
    const { atUs, actor, event, turn } = marked;
    if (event.type !== 'entries-appended' || event.from !== undefined) return marked;
    this.#accepted ??= [];
    const accepted = this.#accepted;
    return { atUs, actor, event, turn, accepted };
  }

  /** The core has given a request the entry at `index`. */
  accept(requestId: string, index: number): void {
    (this.#accepted ??= []).push({ requestId, index });
  }

  /** Like {@link mark}, without the requests. */
  markTurn(timed: TimelineEvent): TimelineEvent {
    this.#events += 1;
    const cause = this.#cause;
    const { atUs, actor, event } = timed;
    if (this.#events > 1) return cause === undefined ? timed : { atUs, actor, event, turn: undefined, cause };
    this.#number();
    const turn = this.#record;
    return { atUs, actor, event, turn, cause };
  }

  /** The driver takes an input. The next checks are for it. */
  take(input: RecordedInput): void {
    this.#input = this.#record.inputs.push(input) - 1;
  }

  /** The core will get the input that was taken last in this form. */
  passOn(input: Input): void {
    if (this.#input !== undefined) this.#passedOn[this.#input] = input;
  }

  /** The driver makes this input itself. If the turn has another one, such as before an automatic snapshot, it belongs to the turn's end. */
  takeIfFirst(input: Extract<Input, { readonly type: 'persisted' | 'snapshot-taken' }>): void {
    if (this.#record.inputs.length > 0) return;
    this.take(input.type);
    this.passOn(input);
  }

  handle(input: Input | undefined): void {
    const place = input === undefined ? -1 : this.#passedOn.lastIndexOf(input);
    this.#input = place === -1 ? undefined : place;
  }

  note<Kind extends CheckKind>(kind: Kind, values: Comparison<Kind>): void {
    this.#add<Kind>({ kind, values, input: this.#input });
  }

  noteDuty(duty: Duty, isDone: boolean): void {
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
    this.#writer = this.#causeNow(nowUs);
  }

  /** The next events are those of a message that has waited. */
  release(send: Send): void {
    this.#cause = this.#madeIn.get(send);
  }

  /** The next event is the start of all writes that wait. */
  startWrite(): void {
    this.#cause = this.#writer;
  }

  /** The next events follow from this turn again. */
  endOutput(): void {
    this.#cause = undefined;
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
