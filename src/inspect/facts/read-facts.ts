import type { LineFacts, LogFile, LogLine, SystemReader } from '../model/evidence.ts';
import type { FactPattern } from '../model/fact.ts';
import type { KnownMessage } from '../model/known-message.ts';
import { markFatalLimits, outOfFiles } from './open-files.ts';

export type FactsByLine = ReadonlyMap<LogLine, LineFacts>;

const commonFacts: readonly FactPattern[] = [
  {
    words: ['space left on device'],
    // Linux gives the same error at its limit of watched files.
    read: (text) => (/inotify|fsnotify/.test(text) ? [] : [{ type: 'full', what: 'disk' }]),
    isGeneric: true,
  },
];

function rowsOf({ facts = [], messages = [] }: SystemReader): readonly (FactPattern | KnownMessage)[] {
  return [...facts, ...commonFacts, ...messages];
}

/** The parts of lines that the tables of a system need. */
export function factWordsOf(system: SystemReader): readonly string[] {
  return [...rowsOf(system), outOfFiles].flatMap(({ words }) => words);
}

/** Applies the tables of all systems in one pass. */
export function readFacts(
  systems: readonly SystemReader[],
  logs: readonly LogFile[],
): ReadonlyMap<SystemReader, FactsByLine> {
  const bySystem = new Map(systems.map((system) => [system, new Map<LogLine, LineFacts>()]));
  const rowsFor = indexByWords(
    [...bySystem].flatMap(([system, found]) => rowsOf(system).map((row) => ({ words: row.words, row, found }))),
  );
  for (const line of logs.flatMap(({ lines }) => lines)) {
    for (const { row, found } of rowsFor(line.text)) {
      const known = found.get(line) ?? { facts: [], message: undefined, isTypical: false };
      if ('read' in row) {
        const facts = row.read(line.text);
        if (facts.length === 0) continue;
        known.facts = known.facts.length === 0 ? facts : [...known.facts, ...facts];
      } else {
        if (known.message !== undefined || row.pattern?.test(line.text) === false) continue;
        known.message = row;
      }
      known.isTypical ||= row.isGeneric !== true;
      found.set(line, known);
    }
  }
  markFatalLimits(logs, [...bySystem.values()]);
  return bySystem;
}

/** A word has at least 6 characters, so one of its first three blocks of 4 begins at a multiple of 3 in the line. */
const STRIDE = 3;
const HASHES = 2 ** 16;

const hashAt = (text: string, at: number): number =>
  (text.charCodeAt(at) * 29_791 +
    text.charCodeAt(at + 1) * 961 +
    text.charCodeAt(at + 2) * 31 +
    text.charCodeAt(at + 3)) &
  (HASHES - 1);

/** Returns a function that finds the rows with a word in a text, in their order. Its time hardly depends on the number of rows. */
function indexByWords<Row extends { readonly words: readonly string[] }>(
  rows: readonly Row[],
): (text: string) => readonly Row[] {
  const blocks = Array.from<{ word: string; offset: number; place: number; row: Row }[] | undefined>({
    length: HASHES,
  });
  for (const [place, row] of rows.entries()) {
    for (const word of row.words) {
      for (let offset = 0; offset < STRIDE; offset += 1) {
        (blocks[hashAt(word, offset)] ??= []).push({ word, offset, place, row });
      }
    }
  }
  return (text) => {
    const found: { place: number; row: Row }[] = [];
    for (let at = 0; at + STRIDE < text.length; at += STRIDE) {
      const candidates = blocks[hashAt(text, at)];
      if (candidates === undefined) continue;
      for (const block of candidates) {
        if (text.startsWith(block.word, at - block.offset) && !found.some(({ row }) => row === block.row)) {
          found.push(block);
        }
      }
    }
    return found.sort((one, other) => one.place - other.place).map(({ row }) => row);
  };
}
