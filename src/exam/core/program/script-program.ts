import type { Slip } from '../rules/clues.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { isRecord } from '../../../core/base/guards.ts';
import { countOf, listed, oneLine } from '../../../core/base/text.ts';
import { createRandom, nextUint32 } from '../../../core/raft/random.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { MAX_EFFECTS, type Program, ProgramError, type ProgramInput, type ProgramOutput } from './protocol.ts';
import { formatPrinted } from './format-printed.ts';
import { findLostNumber } from './lost-numbers.ts';
import { ScriptLocator, type ScriptPlaces } from './script-locator.ts';

/** The most memory of a script, on the heap and again in typed arrays. */
export const MAX_MEMORY_MB = 400;

/** The global names that a script gets from the exam, so that its time and its chance are those of the run. */
export const scriptGlobals = ['console', 'Math', 'Date', 'performance', 'setTimeout', 'setInterval'] as const;

export type ScriptGlobals = Readonly<Record<(typeof scriptGlobals)[number], unknown>>;

/** All methods of `console` but `assert`. Each prints its arguments, or nothing. */
const printingMethods = [
  'log',
  'info',
  'debug',
  'warn',
  'error',
  'trace',
  'table',
  'dir',
  'dirxml',
  'group',
  'groupCollapsed',
  'count',
  'timeLog',
  'timeEnd',
];
const silentMethods = ['groupEnd', 'countReset', 'time', 'timeStamp', 'clear', 'profile', 'profileEnd'];

export interface Script extends ScriptPlaces {
  /** Runs the modules of the script anew, and returns the exports of the first. So a restart also loses their variables. */
  readonly load: (globals: ScriptGlobals) => unknown;
}

/** A node in TypeScript or JavaScript: an exported class with one method for each input of the protocol. */
export class ScriptProgram implements Program {
  readonly #script: Script;
  readonly #nodes = new Map<NodeId, ScriptNode>();

  constructor(script: Script) {
    this.#script = script;
  }

  step(id: NodeId, line: string, shouldLocate = false): ProgramOutput {
    const input = parseInput(line);
    const node = 'start' in input ? new ScriptNode(input.start.seed) : this.#nodes.get(id);
    if (node === undefined) throw new RangeError(`${id} has not started.`);
    this.#nodes.set(id, node);
    try {
      return { answer: node.step(input, this.#script, shouldLocate), prints: node.prints };
    } catch (error) {
      const place = this.#script.placeOf(error);
      const where = place === undefined ? '' : ` at ${place}`;
      if (error instanceof ProgramError) {
        throw new ProgramError(error.kind, error.message + where, node.prints, error.isCostly, {
          ...error.clues,
          place,
        });
      }
      const name = isRecord(error) && typeof error['name'] === 'string' ? `${error['name']}: ` : '';
      const thrown = oneLine(name + errorMessage(error));
      throw new ProgramError('program-fails', `throws "${thrown}"${where}`, node.prints, false, {
        slip: slipOf(thrown),
        place,
      });
    }
  }
}

/** The exam has written the line itself. */
const parseInput: (line: string) => ProgramInput = JSON.parse;

class ScriptNode {
  prints: string[] = [];
  readonly #random;
  #instance: unknown;
  /** The methods that it has been told to lack. */
  readonly #missed = new Set<string>();
  #nowMs = 0;
  /** As JSON, so that later changes of an object do not reach what was sent or saved. */
  #effects: string[] = [];
  #wakeAtMs: number | undefined;
  #locator: ScriptLocator | undefined;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  step(input: ProgramInput, script: Script, shouldLocate: boolean): string {
    this.#locator = shouldLocate ? new ScriptLocator(script) : undefined;
    this.#nowMs = input.now;
    this.prints = [];
    this.#effects = [];
    this.#wakeAtMs = undefined;
    if ('start' in input) this.#start(input.start, script);
    else if ('message' in input) this.#handle('onMessage', input.message.from, input.message.body);
    else if ('wake' in input) this.#handle('onTimer');
    else if ('propose' in input) this.#handle('onPropose', input.propose);
    else if ('snapshot' in input) this.#handle('onSnapshot', input.snapshot.index, input.snapshot.data);
    const rest = JSON.stringify({
      wakeAt: this.#wakeAtMs,
      state: this.#call('state') ?? null,
      at: this.#locator?.handlerAt,
    });
    return `{"do":[${this.#effects.join(',')}],${rest.slice(1)}`;
  }

  #start({ id, nodes, disk }: Extract<ProgramInput, { readonly start: unknown }>['start'], script: Script): void {
    const host = {
      id,
      peers: nodes.filter((node) => node !== id),
      disk,
      now: () => this.#nowMs,
      random: () => this.#draw(),
      setTimer: (ms: unknown) => this.#setTimer(ms),
      send: (to: unknown, body: unknown) => this.#send(id, to, body),
      save: (save: unknown = null) => this.#add({ save }),
      apply: (index: unknown, command: unknown) => this.#add({ apply: { index, command } }),
      restore: (index: unknown, data: unknown) => this.#add({ restore: { index, data } }),
      print: (...parts: unknown[]) => this.#print(parts),
    };
    this.#instance = Reflect.construct(classIn(script.load(this.#globals())), [host]);
  }

  #handle(name: string, ...args: unknown[]): void {
    const message = name === 'onMessage' ? args[1] : undefined;
    if (this.#locator === undefined) this.#call(name, ...args);
    else this.#locator.follow(this.#instance, name, message, () => this.#call(name, ...args));
  }

  /** A method that is missing does nothing, so that a node can be written stage by stage. */
  #call(name: string, ...args: unknown[]): unknown {
    const method = isRecord(this.#instance) ? this.#instance[name] : undefined;
    if (typeof method !== 'function' && name !== 'state' && !this.#missed.has(name)) {
      this.#missed.add(name);
      this.#print([`(The class has no method ${name}, so this input does nothing.)`]);
    }
    const result: unknown = typeof method === 'function' ? Reflect.apply(method, this.#instance, args) : undefined;
    if (!(result instanceof Promise)) return result;
    result.catch(() => undefined);
    throw new ProgramError(
      'answers-nonsense',
      `returns a promise from ${name}, but a step must be complete when it returns`,
    );
  }

  #globals(): ScriptGlobals {
    const now = (): number => this.#nowMs;
    const print = (...parts: unknown[]): void => this.#print(parts);
    const refuse = (name: string) => (): never => {
      throw new ProgramError('program-fails', `calls ${name} in place of host.setTimer`, [], false, {
        cause: 'The exam has its own clock. Call host.setTimer(ms), and do the work in onTimer.',
      });
    };
    const math: unknown = Object.create(Math, { random: { value: () => this.#draw() } });
    const dates: unknown = Reflect.get(globalThis, 'Date');
    return {
      console: {
        ...Object.fromEntries(printingMethods.map((name) => [name, print])),
        ...Object.fromEntries(silentMethods.map((name) => [name, (): void => undefined])),
        assert: (isTrue: unknown, ...parts: unknown[]): void => {
          if (!isTrue) print('Assertion failed', ...parts);
        },
      },
      Math: math,
      Date:
        typeof dates === 'function' &&
        new Proxy(dates, {
          get: (real, name): unknown => (name === 'now' ? now : Reflect.get(real, name)),
          construct: (real, args: unknown[], target): object => {
            const date: unknown = Reflect.construct(real, args.length === 0 ? [now()] : args, target);
            return isRecord(date) ? date : {};
          },
          apply: (real): string => String(Reflect.construct(real, [now()])),
        }),
      performance: { now, timeOrigin: 0 },
      setTimeout: refuse('setTimeout'),
      setInterval: refuse('setInterval'),
    };
  }

  #draw(): number {
    return nextUint32(this.#random) / 2 ** 32;
  }

  #setTimer(ms: unknown): void {
    if (typeof ms !== 'number' || !Number.isFinite(ms)) {
      throw new ProgramError('answers-nonsense', `sets its timer to ${oneLine(String(ms))} milliseconds`);
    }
    this.#wakeAtMs = this.#nowMs + ms;
  }

  #send(from: NodeId, to: unknown, body: unknown): void {
    this.#add({ send: { to, body } });
    const lost = this.#effects.at(-1)?.includes('null') === true ? findLostNumber(body) : undefined;
    if (lost === undefined) return;
    throw new ProgramError('answers-nonsense', `sends ${lost}`, [], false, {
      title: `${from} sent ${lost}`,
      details: 'A calculation with undefined gives NaN, so look for a value that was never set.',
    });
  }

  #add(effect: object): void {
    this.#checkFlood();
    this.#effects.push(
      JSON.stringify(
        this.#locator === undefined
          ? effect
          : { ...effect, at: this.#locator.effectAt, callerAt: this.#locator.callerAt },
      ),
    );
  }

  #print(parts: readonly unknown[]): void {
    this.#checkFlood();
    this.prints.push(parts.map(formatPrinted).join(' '));
  }

  #checkFlood(): void {
    if (this.#effects.length + this.prints.length < MAX_EFFECTS) return;
    throw new ProgramError('program-floods', `sends, saves or prints ${countOf(MAX_EFFECTS)} times in one step`);
  }
}

type NodeClass = new (host: unknown) => unknown;

function isClass(value: unknown): value is NodeClass {
  return typeof value === 'function' && value.prototype !== undefined;
}

/** The default export, or `Raft`, or the only exported class that can be a node. */
export function classIn(exported: unknown): NodeClass {
  if (isClass(exported)) return exported;
  const own = isRecord(exported) ? exported : {};
  const all = { ...(isRecord(own['default']) && own['default']), ...own };
  const named = [all['default'], all['Raft']].find(isClass);
  if (named !== undefined) return named;
  const classes = [...new Set(Object.values(all))].filter(isClass).filter((one) => /^class\b/.test(String(one)));
  const nodes = classes.filter(({ prototype }) => 'onMessage' in prototype || 'onTimer' in prototype);
  const [only, ...others] = nodes.length > 0 ? nodes : classes;
  if (only === undefined) throw new ProgramError('program-fails', 'finds no exported class Raft');
  if (others.length === 0) return only;
  const names = listed([only, ...others].map(({ name }) => name));
  throw new ProgramError('program-fails', `finds the exported classes ${names}; name the node with "export default"`);
}

/** A JavaScript engine tells these errors apart only by their words. */
function slipOf(thrown: string): Slip | undefined {
  if (/^ReferenceError: (?:\S+ is not defined|Can't find variable)/.test(thrown)) return 'undefined-name';
  if (/^TypeError: (?:Cannot read properties of undefined|undefined is not an object|.* is undefined)/.test(thrown)) {
    return 'missing-value';
  }
  return /^TypeError: .* is not a function/.test(thrown) ? 'not-a-function' : undefined;
}
