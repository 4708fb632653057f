import { ByteReader } from '../../read/disks/binary.ts';

/** A value of Python. Sequences are arrays, and dictionaries are maps. */
export type Value = string | number | boolean | null | Value[] | Map<Value, Value>;

/**
 * Reads a pickle of protocol 2, which PySyncObj writes. A pickle can name functions to call. They are never called: their arguments stand for
 * their results. Throws a RangeError if the pickle is damaged.
 */
export function readPickle(bytes: Uint8Array): Value {
  const input = new ByteReader(bytes, 'little-endian');
  const stack = new PickleStack();
  for (;;) {
    const opcode = input.u8();
    if (opcode === STOP) return stack.pop();
    const run = opcodes[String.fromCharCode(opcode)];
    if (run === undefined) throw new RangeError(`the opcode at byte ${input.at - 1} is unknown`);
    run(stack, input);
  }
}

class PickleStack {
  readonly #values: Value[] = [];
  readonly #marks: number[] = [];
  /** Values that later parts refer to. */
  readonly #memo = new Map<number, Value>();

  push(value: Value): void {
    this.#values.push(value);
  }

  pop(): Value {
    const value = this.#values.pop();
    if (value === undefined) throw new RangeError('a value is missing');
    return value;
  }

  /** Takes the last values, in their order. */
  popMany(count: number): Value[] {
    return Array.from({ length: count }, () => this.pop()).reverse();
  }

  mark(): void {
    this.#marks.push(this.#values.length);
  }

  popToMark(): Value[] {
    return this.#values.splice(this.#marks.pop() ?? 0);
  }

  store(place: number): void {
    const value = this.pop();
    this.#memo.set(place, value);
    this.push(value);
  }

  load(place: number): void {
    const value = this.#memo.get(place);
    if (value === undefined) throw new RangeError('a value is missing');
    this.push(value);
  }

  /** Adds items to the array on top, or pairs of keys and values to the map. */
  extend(items: readonly Value[]): void {
    const target = this.pop();
    if (Array.isArray(target)) for (const item of items) target.push(item);
    if (target instanceof Map) {
      for (const [place, item] of items.entries()) if (place % 2 === 1) target.set(items[place - 1] ?? null, item);
    }
    this.push(target);
  }
}

const STOP = 0x2e;
const LINE_FEED = 10;

const opcodes: Readonly<Record<string, (stack: PickleStack, input: ByteReader) => void>> = {
  '\x80': (_, input) => input.u8(),
  '(': (stack) => stack.mark(),
  N: (stack) => stack.push(null),
  '\x88': (stack) => stack.push(true),
  '\x89': (stack) => stack.push(false),
  K: (stack, input) => stack.push(input.u8()),
  M: (stack, input) => stack.push(input.u16()),
  J: (stack, input) => stack.push(input.u32() | 0),
  G: (stack, input) => stack.push(new DataView(input.take(8).slice().buffer).getFloat64(0)),
  '\x8a': (stack, input) => stack.push(input.take(input.u8()).reduceRight((sum, byte) => sum * 256 + byte, 0)),
  X: (stack, input) => stack.push(input.text(input.u32())),
  ')': (stack) => stack.push([]),
  ']': (stack) => stack.push([]),
  '}': (stack) => stack.push(new Map()),
  t: (stack) => stack.push(stack.popToMark()),
  '\x85': (stack) => stack.push(stack.popMany(1)),
  '\x86': (stack) => stack.push(stack.popMany(2)),
  '\x87': (stack) => stack.push(stack.popMany(3)),
  a: (stack) => stack.extend(stack.popMany(1)),
  s: (stack) => stack.extend(stack.popMany(2)),
  e: (stack) => stack.extend(stack.popToMark()),
  u: (stack) => stack.extend(stack.popToMark()),
  q: (stack, input) => stack.store(input.u8()),
  r: (stack, input) => stack.store(input.u32()),
  h: (stack, input) => stack.load(input.u8()),
  j: (stack, input) => stack.load(input.u32()),
  // The name of a class or function, in two lines.
  c: (stack, input) => {
    for (let line = 0; line < 2; line += 1) while (input.u8() !== LINE_FEED);
    stack.push(null);
  },
  // A call, and a new object. Its fields follow as a map.
  R: (stack) => stack.push(stack.popMany(2)[1] ?? null),
  '\x81': (stack) => {
    stack.popMany(2);
    stack.push(new Map());
  },
  b: (stack) => {
    const fields = stack.pop();
    if (fields instanceof Map) stack.extend([...fields].flat());
  },
};
