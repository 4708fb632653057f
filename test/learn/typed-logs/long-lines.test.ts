import { expect, it } from 'vitest';
import { readLogs } from '../../../src/learn/typed-logs/read-logs.ts';
import { resemblesLogs } from '../../../src/learn/typed-logs/resemble-logs.ts';

it.each([
  ['one word', 'a'.repeat(50_000)],
  ['spaces', `n1: 1${' '.repeat(50_000)}x`],
  ['commas', `n1: 1${','.repeat(50_000)}x`],
])('decides quickly that a long line of %s is not a set of logs', (_, text) => {
  // Processor time does not depend on other work of the machine.
  const start = process.cpuUsage();
  expect(resemblesLogs(text)).toBe(false);
  expect(process.cpuUsage(start).user / 1_000).toBeLessThan(2_000);
});

it('still recognises logs that are too long, so that the refusal names the limit', () => {
  expect(resemblesLogs(`n1: ${'1 '.repeat(5_000)}\nn2: ${'1 '.repeat(5_000)}`)).toBe(true);
});

it('limits a log in JSON like a line', () => {
  const read = readLogs(JSON.stringify({ n1: `1${' '.repeat(19_000)}x` }));
  expect('error' in read && read.error).toContain('has more than 2000 characters');
});
