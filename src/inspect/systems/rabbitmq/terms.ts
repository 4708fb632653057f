import { ByteReader } from '../../read/disks/binary.ts';

/** A value of Erlang. Atoms, strings and binaries are texts, tuples and lists are arrays. */
export type Term = string | number | readonly Term[] | ReadonlyMap<Term, Term>;

const VERSION = 131;
/** Deeper values do not exist. A damaged file can have them. */
const MAX_DEPTH = 64;

/** Reads a value in Erlang's external format, of the types that Ra stores. Throws a RangeError if it is damaged. */
export function readTerm(reader: ByteReader): Term {
  if (reader.u8() !== VERSION) throw new RangeError(`no Erlang value begins at byte ${reader.at - 1}`);
  return readPart(reader);
}

function readPart(reader: ByteReader, depth = 0): Term {
  if (depth > MAX_DEPTH) throw new RangeError(`the value at byte ${reader.at} is too deep`);
  const next = (): Term => readPart(reader, depth + 1);
  const many = (count: number): readonly Term[] => {
    const terms: Term[] = [];
    while (terms.length < count) terms.push(next());
    return terms;
  };
  const type = reader.u8();
  switch (type) {
    case 97:
      return reader.u8();
    case 98:
      return reader.u32() | 0;
    case 110:
      return readLargeNumber(reader);
    case 100:
    case 107:
    case 118:
      return reader.text(reader.u16());
    case 115:
    case 119:
      return reader.text(reader.u8());
    case 109:
      return reader.text(reader.u32());
    case 104:
      return many(reader.u8());
    case 106:
      return [];
    case 108: {
      const items = many(reader.u32());
      next();
      return items;
    }
    case 116: {
      const map = new Map<Term, Term>();
      for (let left = reader.u32(); left > 0; left -= 1) map.set(next(), next());
      return map;
    }
    case 88: {
      // A process, with the name of its node.
      const node = next();
      reader.take(12);
      return node;
    }
    case 90: {
      const words = reader.u16();
      const node = next();
      reader.take(4 + 4 * words);
      return node;
    }
    default:
      throw new RangeError(`the value at byte ${reader.at - 1} has the unknown type ${type}`);
  }
}

function readLargeNumber(reader: ByteReader): number {
  const length = reader.u8();
  const isNegative = reader.u8() === 1;
  const size = reader.take(length).reduceRight((sum, byte) => sum * 256 + byte, 0);
  return isNegative ? -size : size;
}

const TUPLE = 104;

interface EntryContent {
  /** Undefined for a no-op. Messages have no names, and their content is not read. */
  readonly command?: string;
  /** When the leader took the command. It tells entries apart, which the bytes do not, because each node encodes them itself. */
  readonly takenMs?: number | undefined;
}

export function readEntry(data: Uint8Array): EntryContent {
  const reader = new ByteReader(data, 'big-endian');
  try {
    reader.u8();
    if (reader.u8() !== TUPLE) return {};
    reader.u8();
    const type = readPart(reader);
    if (type === 'noop') return {};
    if (type !== '$usr') return { command: 'membership' };
    const metadata = readPart(reader);
    const time: unknown = metadata instanceof Map ? metadata.get('ts') : undefined;
    const takenMs = typeof time === 'number' ? time : undefined;
    if (reader.u8() !== TUPLE) return { command: 'other', takenMs };
    reader.u8();
    const name = readPart(reader);
    return {
      command: (typeof name === 'string' && Object.hasOwn(commands, name) ? commands[name] : undefined) ?? 'other',
      takenMs,
    };
  } catch (error) {
    if (error instanceof RangeError) return { command: 'other' };
    throw error;
  }
}

/** Names of commands of quorum queues. RabbitMQ 4 shortens the first one. */
const commands: Readonly<Record<string, string>> = {
  e: 'message',
  enqueue: 'message',
  settle: 'acknowledge',
  return: 'return',
  discard: 'reject',
  purge: 'purge',
};
