import { errorMessage } from '../../../core/base/errors.ts';
import { isRecord } from '../../../core/base/guards.ts';
import { countOf, oneLine } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { MAX_EFFECTS, MAX_STEP_LENGTH, ProgramError, type ProgramInput, StandInError } from '../program/protocol.ts';
import { GoInstance, type GoRuntime } from './go-instance.ts';
import {
  describeExit,
  describeWaits,
  explainForeignExit,
  type FileNames,
  findPlace,
  isOutOfRange,
} from './go-stacks.ts';

/** What a node has done with one input. */
export interface GoStep {
  /** Each is the JSON between the braces of an effect. */
  readonly effects: readonly string[];
  /** The place of each effect. */
  readonly places: readonly (string | undefined)[];
  /** The place of the handler. */
  readonly at: string | undefined;
  readonly wakeAtMs: number;
  /** JSON. */
  readonly state: string;
  readonly prints: readonly string[];
}

interface OpenCall {
  readonly name: string;
  readonly sinceMs: number;
  /** The state as JSON, once the call has taken long. */
  waits?: string;
}

function textOf(value: unknown, name: string): string {
  const text = isRecord(value) ? value[name] : undefined;
  return typeof text === 'string' ? text : '';
}

const peerOf = (node: NodeId): number => Number(node.slice(1)) - 1;

function passInput(instance: GoInstance, input: ProgramInput): void {
  if ('start' in input) {
    const { id, nodes, seed, disk } = input.start;
    const hasPlaceholder = isRecord(disk) && disk['hasPlaceholder'] === true;
    instance.call(
      'start',
      nodes.length,
      peerOf(id),
      seed.toString(36),
      textOf(disk, 'state'),
      textOf(disk, 'snapshot'),
      textOf(disk, 'others'),
      hasPlaceholder,
    );
  } else if ('message' in input) {
    const { from, body } = input.message;
    const [answered, gob] = [textOf(body, 'answers'), textOf(body, 'gob')];
    if (answered === '') instance.call('request', peerOf(from), textOf(body, 'type'), textOf(body, 'call'), gob);
    else instance.call('reply', answered, gob);
  } else if ('propose' in input) instance.call('propose', input.propose);
  else if ('snapshot' in input) instance.call('snapshot', input.snapshot.index, input.snapshot.data);
  else if ('service' in input) instance.call('service', input.service.holdAfter ?? 0);
  else instance.wake();
}

/** A call into a node that takes this long by its clock is reported as blocked. */
const BLOCKED_MS = 50;

/** A node that does nothing is asked for its state this often, because only a call into it shows a deadlock. */
const PROBE_MS = 1_000;

/** One start of a node. */
export class GoNode {
  readonly #runtime: GoRuntime;
  readonly #files: FileNames;
  #instance: GoInstance | undefined;
  #effects: string[] = [];
  #places: (string | undefined)[] = [];
  #at: string | undefined;
  #isLocating = false;
  /** Go turns an error of a listener into a panic, so the first one is kept here. */
  #fault: ProgramError | StandInError | undefined;
  /** A stand-in panics on purpose, for a mistake of the person. */
  #isMisused = false;
  /** A file that the node has not found in this step. */
  #missingFile: string | undefined;
  #readsAfterMake = false;
  #written = '';
  #state: string | undefined;
  #stacks = '';
  #hasSnapshot = false;
  #probedMs = 0;
  #isLeader = false;
  /** It has sent a message since the last one reached it. */
  #isUnanswered = false;
  #areSavesSlow = false;
  #isServiceHeld = false;
  /** The calls into the node that have not returned, the oldest first. */
  #calls: OpenCall[] = [];

  constructor(runtime: GoRuntime, files: FileNames) {
    this.#runtime = runtime;
    this.#files = files;
  }

  step(input: ProgramInput, isLocating: boolean): GoStep {
    this.#clear();
    if ('start' in input) this.#hasSnapshot = textOf(input.start.disk, 'snapshot') !== '';
    const hadSnapshot = this.#hasSnapshot;
    const instance = this.#guarded(() => this.#run(input, isLocating));
    if (this.#fault !== undefined) throw this.#fault;
    if (instance.exitCode !== undefined) throw this.#explainExit(instance.exitCode);
    // Only the last save counts, because a node may save its state and its snapshot one after the other.
    if (hadSnapshot && !this.#hasSnapshot) this.#effects.push('"erase":true');
    const oldest = this.#oldestCall;
    const waits = oldest?.waits;
    const state = waits ?? this.#state ?? 'null';
    // A node whose goroutines all wait has no timer, but needs one more step to say where.
    const needsStep = instance.wakeAtMs === Infinity && oldest !== undefined && waits === undefined;
    const wakeAtMs = needsStep ? oldest.sinceMs + BLOCKED_MS : instance.wakeAtMs;
    return { effects: this.#effects, places: this.#places, at: this.#at, wakeAtMs, state, prints: this.#prints };
  }

  /** A node may block while its service is held, so no call counts then. */
  get #oldestCall(): OpenCall | undefined {
    return this.#isServiceHeld ? undefined : this.#calls[0];
  }

  #explainExit(code: number): Error {
    const { message, prints, ...clues } = describeExit(code, this.#written, this.#files, this.#runtime.facts.wrappers);
    if (this.#missingFile !== undefined && !isOutOfRange(this.#written)) {
      return new StandInError(
        `The exam has no file ${oneLine(this.#missingFile)}. A node asks for it, and then ${message}.`,
      );
    }
    const excuse = this.#isMisused ? undefined : explainForeignExit(this.#written, this.#files);
    if (excuse !== undefined) return new StandInError(`${excuse}: a node ${message}.`);
    const slip = isOutOfRange(this.#written) ? 'out-of-range' : undefined;
    return new ProgramError('program-fails', message, prints, false, { ...clues, slip });
  }

  #clear(): void {
    [this.#places, this.#at, this.#missingFile] = [[], undefined, undefined];
    [this.#effects, this.#written, this.#state] = [[], '', undefined];
  }

  get #prints(): readonly string[] {
    return this.#written === '' ? [] : this.#written.split('\n').filter((line) => line.trim() !== '');
  }

  #guarded<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (error) {
      if (this.#fault !== undefined) throw this.#fault;
      // A print lets other goroutines run. If one of them ends the node, wasm_exec.js fails when the print returns.
      if (this.#instance?.exitCode !== undefined) throw this.#explainExit(this.#instance.exitCode);
      if (!/call stack|recursion/i.test(errorMessage(error))) {
        throw new StandInError(`The exam cannot run the lab as WebAssembly: "${oneLine(errorMessage(error))}".`);
      }
      // The engine ends a recursion before Go does, and its stack has the names of the functions.
      const [, name] = /raft\w*\.(?:\W*\w+\W*\.)?(\w+)/i.exec(error instanceof Error ? (error.stack ?? '') : '') ?? [];
      throw new ProgramError(
        'program-fails',
        `fails with "${oneLine(errorMessage(error))}"${name === undefined ? '' : ` in ${name}`}`,
        this.#prints,
      );
    }
  }

  #run(input: ProgramInput, isLocating: boolean): GoInstance {
    const listener = { onOutput: this.#take, onWrite: this.#write, onUnavailable: this.#miss };
    const instance =
      this.#instance ?? new GoInstance(this.#runtime, 'start' in input ? input.start.seed : 0, input.now, listener);
    this.#instance = instance;
    instance.nowMs = input.now;
    if (isLocating !== this.#isLocating) instance.call('locate', (this.#isLocating = isLocating));
    const isSlow = input.slowSaves === true;
    if (isSlow !== this.#areSavesSlow) instance.call('slow-saves', (this.#areSavesSlow = isSlow));
    if ('message' in input) this.#isUnanswered = false;
    passInput(instance, input);
    // Most steps are those of goroutines that poll and find nothing to do.
    const isPolling = 'wake' in input && this.#effects.length === 0 && instance.wakeAtMs < Infinity;
    // A leader that nobody answers can give up without any effect, and campaign soon after.
    const canGiveUp = this.#isLeader && this.#isUnanswered;
    if (!isPolling || canGiveUp || input.now >= this.#probedMs + PROBE_MS) {
      this.#state = undefined;
      this.#probedMs = input.now;
      instance.call('probe');
    }
    const oldest = this.#oldestCall;
    if (oldest !== undefined && oldest.waits === undefined && input.now >= oldest.sinceMs + BLOCKED_MS) {
      instance.call('stacks');
      const { text, place, isSending } = describeWaits(this.#stacks, this.#files, this.#runtime.facts.wrappers);
      const isEarly = oldest.name === 'Make' && isSending && this.#readsAfterMake;
      const reason = isEarly ? '. The service reads applyCh only after Make has returned' : '';
      oldest.waits = JSON.stringify({ waits: `${oldest.name} does not return: ${text}${reason}`, waitsAt: place });
    }
    return instance;
  }

  readonly #take = (kind: string, places: string, value: string): void => {
    const at = places === '' ? undefined : findPlace(places, this.#files, this.#runtime.facts);
    if (kind === 'save' || kind === 'noticed-save') this.#hasSnapshot = !value.includes('"snapshot":""');
    if (kind === 'send') this.#isUnanswered = true;
    if (kind === 'state') this.#isLeader = value.includes('"leads":true');
    if (kind === 'service') this.#noteService(value === '"held"');
    if (kind === 'state') this.#state = value;
    else if (kind === 'stacks') this.#stacks = value;
    else if (kind === 'noticed-save') this.#addNoticedSave(value);
    else if (kind === 'handler') this.#at ??= at;
    else if (kind === 'unread') this.#readsAfterMake = true;
    else if (kind === 'misuse') this.#isMisused = true;
    else if (kind === 'unsupported') this.#fault ??= new StandInError(value);
    else if (kind === 'enter') this.#calls.push({ name: value, sinceMs: this.#instance?.nowMs ?? 0 });
    else if (kind === 'leave') {
      this.#calls.splice(this.#calls.map(({ name }) => name).lastIndexOf(value), 1);
    } else this.#add(`"${kind}":${value}`, at);
  };

  /** The time of the open calls begins again. */
  #noteService(isHeld: boolean): void {
    this.#isServiceHeld = isHeld;
    this.#calls = this.#calls.map(({ name }) => ({ name, sinceMs: this.#instance?.nowMs ?? 0 }));
  }

  /** The node has written to a field of its Persister. The moment is unknown, so no crash separates that from the save before it. */
  #addNoticedSave(disk: string): void {
    if (this.#effects.at(-1)?.startsWith('"save":') === true) this.#effects.pop();
    this.#add(`"save":${disk}`, undefined);
  }

  #add(effect: string, at: string | undefined): void {
    if (at !== undefined) this.#places[this.#effects.length] = at;
    if (this.#effects.push(effect) <= MAX_EFFECTS) return;
    this.#fault ??= new ProgramError(
      'program-floods',
      `sends, saves or applies ${countOf(MAX_EFFECTS)} times without a pause`,
    );
    throw this.#fault;
  }

  readonly #miss = (path: string, isCertain: boolean): void => {
    this.#missingFile = path;
    if (isCertain) this.#fault ??= new StandInError(`A node reads ${oneLine(path)}, which is too large for the exam.`);
  };

  readonly #write = (text: string): void => {
    this.#written += text;
    if (this.#written.length <= MAX_STEP_LENGTH / 16) return;
    this.#fault ??= new ProgramError(
      'program-floods',
      'prints more than 1 MiB in a loop that never blocks',
      this.#prints.slice(-3),
    );
    throw this.#fault;
  };
}
