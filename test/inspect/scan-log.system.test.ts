import { expect, it } from 'vitest';
import { LineChooser } from '../../src/inspect/read/logs/choose-lines.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { scanLog, type ScannedLog } from '../../src/inspect/read/logs/scan-log.ts';
import { below, createRandom } from '../../src/core/raft/random.ts';
import { seedOr } from '../support/scale.ts';

const words = ['became ', 'newRaft ', 'leader lost', 'ader lo'];

function scan(bytes: Uint8Array): ScannedLog {
  const log = scanLog(memoryFile('n1.log', bytes), new LineChooser({ words, frequentWords: [] }));
  if (typeof log === 'string') throw new Error(`The log counts as ${log}.`);
  return log;
}

it('keeps the lines that hold a word, with their numbers', () => {
  const random = createRandom(seedOr(15), 'scan');
  // Pieces of the words, so that many lines almost hold one.
  const pieces = ['became', 'newRaft', 'leader', ' lost', ' ', 'a', 'ä', ''];
  const lines = Array.from({ length: 100_000 }, () =>
    Array.from({ length: 6 }, () => pieces[below(random, pieces.length)]).join(''),
  );
  const kept = scan(Buffer.from(lines.join('\n'))).lines;
  const expected = lines.flatMap((text, at) =>
    at < 20 || at >= lines.length - 50 || words.some((word) => text.includes(word)) ? [{ number: at + 1, text }] : [],
  );
  expect(kept).toEqual(expected);
});

it('keeps the first and the last lines of a log with too many, and survives a line without an end', () => {
  const lines = Array.from({ length: 250_000 }, (_, at) => `a1 became ${at + 1}`);
  const log = scan(Buffer.from(lines.join('\n')));
  expect(log.omittedLines).toBe(100_000);
  expect(log.lines).toHaveLength(150_000);
  expect([log.lines[0], log.lines.at(-1)].map((line) => line?.number)).toEqual([1, 250_000]);
  const endless = scan(Buffer.alloc(5_000_000, 'became '));
  expect(endless.lines.map(({ text }) => text.length)).toEqual([64 * 1024]);
  expect(endless.longLines).toBe(1);
});

it('reads a large log in UTF-16 in parts, and loses no line where they meet', () => {
  const lines = Array.from({ length: 30_000 }, (_, at) => `a1 became ${at} ${'😀'.repeat(70 + (at % 3))}`);
  const file = memoryFile('n1.log', Buffer.from(`\uFEFF${lines.join('\r')}`, 'utf16le'));
  let largest = 0;
  const read: typeof file.read = (from, to) => {
    const bytes = file.read(from, to);
    largest = Math.max(largest, bytes.length);
    return bytes;
  };
  const log = scanLog({ ...file, read }, new LineChooser({ words, frequentWords: [] }));
  const kept = typeof log === 'string' ? [] : log.lines;
  expect(kept.filter(({ number, text }) => text === lines[number - 1])).toHaveLength(lines.length);
  expect(largest).toBeLessThan(file.sizeBytes / 2);
});

it.each([10, 100_000, 17_000_000])('reads the line after %i NUL bytes in the middle of a log', (size) => {
  const log = scan(Buffer.concat([Buffer.from('start\ncut of'), Buffer.alloc(size), Buffer.from('a1 became 2\n')]));
  expect(log.lines.at(-1)).toEqual({ number: 2, text: 'a1 became 2' });
  expect(log.longLines).toBe(0);
});
