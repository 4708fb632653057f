import { parser } from '@lezer/javascript';
import { isRecord } from '../../core/base/guards.ts';
import { ProgramError } from '../core/program/protocol.ts';
import { classIn, MAX_MEMORY_MB } from '../core/program/script-program.ts';
import { countHeldBytes } from './held-buffers.ts';

const MAX_BYTES = MAX_MEMORY_MB * 2 ** 20;
const VARIABLES_NAME = '__variables';

const types = [
  ArrayBuffer,
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
];

/** A last line for the code, which lets the guard read the variables and classes at the top of the file. */
export function exposeVariables(code: string): string {
  const { topNode } = parser.parse(code);
  const names = [...topNode.getChildren('VariableDeclaration'), ...topNode.getChildren('ClassDeclaration')]
    .flatMap((declaration) => declaration.getChildren('VariableDefinition'))
    .map(({ from, to }) => code.slice(from, to));
  return `\n;${VARIABLES_NAME}(()=>[${names.join()}])`;
}

/** A browser does not tell a worker how much memory is in use. So this limits the typed arrays that one step creates, and those that the nodes are seen to hold. */
export class BufferGuard {
  #stepBytes = 0;
  /** The bytes that were held at the last count, and all that were created since. */
  #mostBytes = 0;
  #node = '';
  readonly #roots = new Map<string, (() => unknown)[]>();

  /** The constructors that the code gets in place of the global ones. */
  readonly #constructors: Readonly<Record<string, unknown>> = Object.fromEntries(
    types.map((type) => {
      const guarded = new Proxy(type, {
        construct: (real, args: unknown[], target): object => {
          const made: unknown = Reflect.construct(real, args, target === guarded ? real : target);
          if (!(made instanceof ArrayBuffer || ArrayBuffer.isView(made))) return {};
          if (!(args[0] instanceof ArrayBuffer)) this.#count(made.byteLength);
          return made;
        },
      });
      return [type.name, guarded];
    }),
  );

  readonly globals: Readonly<Record<string, unknown>> = {
    ...this.#constructors,
    [VARIABLES_NAME]: (read: () => unknown): void => this.#addRoot(read),
  };

  beginStep(node: string): void {
    this.#node = node;
    this.#stepBytes = 0;
  }

  /** Loads the code of the present node anew. Returns its class, which reports its instance. */
  watchLoad(load: () => unknown): unknown {
    this.#roots.set(this.#node, []);
    return new Proxy(classIn(load()), {
      construct: (real, args: unknown[]): object => {
        const instance: unknown = Reflect.construct(real, args);
        this.#addRoot(() => instance);
        return isRecord(instance) ? instance : {};
      },
    });
  }

  #addRoot(read: () => unknown): void {
    this.#roots.get(this.#node)?.push(read);
  }

  #count(bytes: number): void {
    this.#stepBytes += bytes;
    this.#mostBytes += bytes;
    if (this.#stepBytes > MAX_BYTES) refuse(`asks for more than ${MAX_MEMORY_MB} MB of memory in one step`);
    if (this.#mostBytes <= MAX_BYTES) return;
    this.#mostBytes = bytes + countHeldBytes([...this.#roots.values()].flat().map((read) => read()));
    if (this.#mostBytes > MAX_BYTES) refuse(`makes the nodes hold more than ${MAX_MEMORY_MB} MB in typed arrays`);
  }
}

function refuse(message: string): never {
  throw new ProgramError('program-fails', message, [], true, {
    details: 'Look for an array that is very large, or for a list of them that only grows.',
  });
}
