import { isRecord } from '../../../core/base/guards.ts';

/** Finds places in the files of a script, such as `raft.ts:12`. */
export interface ScriptPlaces {
  /** The line at which an error was thrown. For a new error, that is the line that is running. */
  readonly placeOf: (error: unknown) => string | undefined;
  /** The line at which the text of a function begins. */
  readonly placeOfCode?: (text: string) => string | undefined;
}

interface Call {
  readonly text: string;
  readonly callerAt: string | undefined;
  readonly isHandler: boolean;
  /** The line of the handler that has led to this call. */
  readonly handlerLine: string | undefined;
}

const RPC_NAME = /vote|append|heartbeat|snapshot|reply|response/i;
const MAX_RELAY_LINES = 4;

/** A short method without a branch, such as `reply` or `persist`, only does what its caller has decided. */
function isRelay({ text, isHandler }: Call): boolean {
  return (
    !isHandler && text.split('\n').length <= MAX_RELAY_LINES && !/\b(?:if|switch|for|while)\b|\?|&&|\|\|/.test(text)
  );
}

/** Follows the methods of a script's class through one step, to name its handler and the lines of its effects. */
export class ScriptLocator {
  handlerAt: string | undefined;
  readonly #places: ScriptPlaces;
  readonly #calls: Call[] = [];
  #isDispatched = false;

  constructor(places: ScriptPlaces) {
    this.#places = places;
  }

  /** The line that has decided on the effect that the script is asking for. */
  get effectAt(): string | undefined {
    const call = this.#calls.at(-1);
    return call !== undefined && isRelay(call) ? call.callerAt : this.#here();
  }

  /** The line of the handler that is running, or that has called the running helper. */
  get callerAt(): string | undefined {
    return this.#calls.at(-1)?.handlerLine ?? this.#here();
  }

  /** Runs `step`, which calls the method `entry`, while the methods of `instance` are watched. `message` is its input, if it is one. */
  follow(instance: unknown, entry: string, message: unknown, step: () => void): void {
    // A function in a field is not replaced, because it can be state that the step compares or changes.
    if (isRecord(instance) && Object.hasOwn(instance, entry)) this.#enter(String(instance[entry]), false);
    const replaced: (readonly [owner: object, name: string, method: unknown])[] = [];
    for (
      let owner: unknown = isRecord(instance) && Reflect.getPrototypeOf(instance);
      isRecord(owner) && owner !== Object.prototype;
      owner = Reflect.getPrototypeOf(owner)
    ) {
      for (const name of Object.getOwnPropertyNames(owner)) {
        const method: unknown = Reflect.getOwnPropertyDescriptor(owner, name)?.value;
        if (typeof method !== 'function' || name === 'constructor') continue;
        const watched = new Proxy(method, {
          apply: (real, self, args: unknown[]): unknown => {
            this.#enter(String(real), message !== undefined && RPC_NAME.test(name) && args.includes(message));
            try {
              return Reflect.apply(real, self, args);
            } finally {
              this.#calls.pop();
            }
          },
        });
        replaced.push([owner, name, method]);
        Reflect.set(owner, name, watched);
      }
    }
    try {
      step();
    } finally {
      for (const [owner, name, method] of replaced) Reflect.set(owner, name, method);
    }
  }

  #enter(text: string, takesMessage: boolean): void {
    const isDispatch = takesMessage && this.#calls.length === 1 && !this.#isDispatched;
    const isHandler = isDispatch || this.#calls.length === 0;
    this.#isDispatched ||= isDispatch;
    if (isHandler) this.handlerAt = this.#places.placeOfCode?.(text) ?? this.handlerAt;
    const call = { text, isHandler, callerAt: undefined, handlerLine: isHandler ? undefined : this.callerAt };
    this.#calls.push(isRelay(call) ? { ...call, callerAt: this.effectAt } : call);
  }

  #here(): string | undefined {
    return this.#places.placeOf(new Error('here'));
  }
}

/** The place of `text` in the code of a file. */
export function placeInCode(name: string, code: string, text: string): string | undefined {
  const at = code.indexOf(text);
  return at === -1 ? undefined : `${name}:${code.slice(0, at).split('\n').length}`;
}
