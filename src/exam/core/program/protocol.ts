import type { Clues } from '../rules/clues.ts';
import { isRecord } from '../../../core/base/guards.ts';
import { countOf, oneLine } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';

// The step protocol of docs/reference/exam-protocol.md: one line in, one line out.

/** A Raft of another author. It has one instance for each node, and does nothing between two steps. */
export interface Program {
  /**
   * Passes a line of JSON to the node. Throws a {@link ProgramError} if the node gives no answer.
   * `shouldLocate` asks for `at` in the answer and in its effects. That is slow, so only the run that a report shows has it.
   */
  step(node: NodeId, line: string, shouldLocate?: boolean): ProgramOutput;
  /** Ends the processes of the nodes, so that the next starts get new ones. A process can have its own order of sets. */
  renew?(): void;
}

/** A {@link Program} whose nodes run elsewhere, each in its own worker or process. */
export interface RemoteProgram {
  /** Rejects with a {@link ProgramError} if the node gives no answer, also if it hangs. A node has one step at a time. */
  step(node: NodeId, line: string): Promise<ProgramOutput>;
  /** Ends the worker or process of the node. Its next step is a start. */
  stop(node: NodeId): void;
  /** Ends all nodes. */
  dispose(): void;
}

export interface ProgramOutput {
  /** A line of JSON. */
  readonly answer: string;
  /** The lines that the node printed beside its answer. */
  readonly prints: readonly string[];
}

/** The program failed. The message continues the name of the node: "throws TypeError: …". */
export class ProgramError extends Error {
  override readonly name = 'ProgramError';
  readonly kind: 'program-fails' | 'program-hangs' | 'program-floods' | 'answers-nonsense';
  readonly prints: readonly string[];
  /** Each failure of this sort takes seconds, so the exam does not look for more. */
  readonly isCostly: boolean;
  readonly clues: Clues | undefined;

  constructor(
    kind: ProgramError['kind'],
    message: string,
    prints: readonly string[] = [],
    isCostly = false,
    clues?: Clues,
  ) {
    super(message);
    this.kind = kind;
    this.prints = prints;
    this.clues = clues;
    this.isCostly = isCostly || kind === 'program-hangs';
  }
}

/** Our own code around the program has failed, so the run proves nothing about the program. The message is a sentence. */
export class StandInError extends Error {
  override readonly name = 'StandInError';
}

/** `now` is the clock of the node, in whole milliseconds. Only a node that reports a {@link ServiceStatus} gets `slowSaves` and `service`. */
export type ProgramInput = { readonly now: number; readonly slowSaves?: true } & ProgramEvent;

export type ProgramEvent =
  | {
      readonly start: {
        readonly id: NodeId;
        readonly nodes: readonly NodeId[];
        readonly seed: number;
        readonly disk: unknown;
      };
    }
  | { readonly message: { readonly from: NodeId; readonly body: unknown } }
  | { readonly wake: true }
  | { readonly service: { readonly holdAfter: number | undefined } }
  | { readonly propose: string }
  | { readonly snapshot: { readonly index: number; readonly data: string } };

export interface Located {
  /** The place in the program's code: `raft.go:12`. */
  readonly at?: string | undefined;
  /** For an effect: the line of the handler that has led to `at`. */
  readonly callerAt?: string | undefined;
}

/** The node's answer to a write, which `Start` returns in the Go lab. */
export interface Proposed {
  readonly type: 'proposed';
  readonly command: string;
  readonly index: number;
  readonly term: number;
  readonly isLeader: boolean;
}

/** The node has a service in a thread of its own, which the exam can hold. */
export interface ServiceStatus {
  readonly type: 'service';
  readonly isHeld: boolean;
}

const encodingFlaws = ['unexported-field', 'reused-reply', 'applies-again'] as const;

/** The encoding of the Go lab does not carry a value as its author expects. `field` is like `RequestVoteReply.voteGranted`. */
export interface EncodingFlaw {
  readonly type: 'flaw';
  readonly flaw: (typeof encodingFlaws)[number];
  readonly field: string;
}

export type ProgramEffect = Located & Effect;

type Effect =
  | Proposed
  | EncodingFlaw
  | ServiceStatus
  | { readonly type: 'save'; readonly disk: unknown }
  | { readonly type: 'send'; readonly to: NodeId; readonly body: unknown }
  | { readonly type: 'apply'; readonly index: number; readonly command: unknown; readonly skipsNothing: boolean }
  | { readonly type: 'restore'; readonly index: number; readonly data: unknown }
  | { readonly type: 'compact'; readonly index: number; readonly data: string }
  | { readonly type: 'ignore' }
  | { readonly type: 'erase' }
  | { readonly type: 'note'; readonly text: string };

/** Its `at` is the handler of the input. */
export interface Answer extends Located {
  readonly effects: readonly ProgramEffect[];
  /** Infinity: never. Undefined: as before. */
  readonly wakeAtMs: number | undefined;
  readonly state: Readonly<Record<string, unknown>> | undefined;
}

/** The most effects of one step. */
export const MAX_EFFECTS = 10_000;
/** The most characters that a node writes in one step. */
export const MAX_STEP_LENGTH = 16 * 1024 * 1024;

export function nonsense(fault: string): ProgramError {
  return new ProgramError('answers-nonsense', fault);
}

/** A value of the program in a sentence. */
export function quoted(value: unknown): string {
  return value === undefined ? 'nothing' : oneLine(JSON.stringify(value));
}

/** Throws a {@link ProgramError} that says what is wrong with the line. */
export function readAnswer(line: string, nodes: readonly NodeId[]): Answer {
  const answer = parseObject(line);
  const { wakeAt, state = null } = answer;
  const effects = answer['do'] ?? [];
  const other = Object.keys(answer).find((name) => !['do', 'wakeAt', 'state', 'at'].includes(name));
  if (other !== undefined) {
    throw nonsense(`answers with the field ${quoted(other)}; an answer has do, wakeAt and state`);
  }
  if (!Array.isArray(effects)) throw nonsense(`gives ${quoted(effects)} as do, which must be a list`);
  if (effects.length > MAX_EFFECTS) {
    throw new ProgramError('program-floods', `does more than ${countOf(MAX_EFFECTS)} things in one step`);
  }
  if (wakeAt !== undefined && wakeAt !== null && typeof wakeAt !== 'number') {
    throw nonsense(`gives ${quoted(wakeAt)} as wakeAt, which must be a number of milliseconds`);
  }
  if (state !== null && !isRecord(state)) throw nonsense(`gives ${quoted(state)} as state, which must be an object`);
  return {
    effects: effects.map((effect: unknown) => readLocatedEffect(effect, nodes)),
    at: placeIn(answer),
    wakeAtMs: wakeAt === null ? Infinity : wakeAt,
    state: state ?? undefined,
  };
}

function parseObject(line: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    throw nonsense(`answers with a line that is not JSON: ${oneLine(line)}`);
  }
  if (!isRecord(value) || Array.isArray(value)) throw nonsense(`answers ${quoted(value)}, which is no object`);
  return value;
}

function placeIn(value: unknown, field: keyof Located = 'at'): string | undefined {
  const place = isRecord(value) ? value[field] : undefined;
  return typeof place === 'string' ? oneLine(place) : undefined;
}

function readLocatedEffect(effect: unknown, nodes: readonly NodeId[]): ProgramEffect {
  const at = placeIn(effect);
  if (at === undefined) return readEffect(effect, nodes);
  return { at, callerAt: placeIn(effect, 'callerAt'), ...readAt(at, () => readEffect(effect, nodes)) };
}

/** Gives that place in the program to an error in reading an effect. */
export function readAt<Value>(place: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    throw new ProgramError(error.kind, error.message, error.prints, error.isCostly, { ...error.clues, place });
  }
}

function refuseReceiver(to: unknown, nodes: readonly NodeId[]): ProgramError {
  const cause = /^"?\d+"?$/.test(quoted(to))
    ? 'The receiver is a position in a list, not a name. In JavaScript, "for (const peer in peers)" gives positions, so write "of".'
    : undefined;
  const fault = `sends a message to ${quoted(to)}; the nodes are ${nodes.join(', ')}`;
  return new ProgramError('answers-nonsense', fault, [], false, cause === undefined ? undefined : { cause });
}

function readEffect(effect: unknown, nodes: readonly NodeId[]): Effect {
  const { save, send, apply, restore, note, compact, ignore, erase, proposed, flaw, field, service } = isRecord(effect)
    ? effect
    : {};
  if (isRecord(send)) {
    const to = nodes.find((node) => node === send['to']);
    if (to === undefined) throw refuseReceiver(send['to'], nodes);
    if (!isRecord(send['body'])) throw nonsense(`sends ${quoted(send['body'])}, but a message must be an object`);
    return { type: 'send', to, body: send['body'] };
  }
  if (isRecord(apply)) {
    const { command, skipsNothing } = apply;
    return { type: 'apply', index: indexOf(apply, 'applies an entry'), command, skipsNothing: skipsNothing === true };
  }
  if (isRecord(compact)) {
    return { type: 'compact', index: indexOf(compact, 'compacts its log'), data: String(compact['data']) };
  }
  if (isRecord(proposed)) {
    const { command, term, isLeader } = proposed;
    const index = indexOf(proposed, 'answers a write');
    return { type: 'proposed', command: String(command), index, term: Number(term), isLeader: isLeader === true };
  }
  const known = flaw === undefined ? undefined : encodingFlaws.find((one) => one === flaw);
  if (known !== undefined) return { type: 'flaw', flaw: known, field: oneLine(String(field)) };
  if (erase === true) return { type: 'erase' };
  if (ignore === true) return { type: 'ignore' };
  if (isRecord(restore)) {
    return { type: 'restore', index: indexOf(restore, 'restores a snapshot'), data: restore['data'] };
  }
  if (typeof note === 'string') return { type: 'note', text: note };
  if (save !== undefined) return { type: 'save', disk: save };
  if (service === 'reading' || service === 'held') return { type: 'service', isHeld: service === 'held' };
  throw nonsense(`asks for ${quoted(effect)}, which is no save, send, apply, restore or note`);
}

function indexOf({ index }: Readonly<Record<string, unknown>>, action: string): number {
  if (typeof index === 'number' && Number.isSafeInteger(index)) return index;
  throw nonsense(`${action} with ${quoted(index)} as its index`);
}
