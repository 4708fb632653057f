import { expect, test } from 'vitest';
import { csvOf } from '../../src/lab/summary.ts';

test('names of regions stay text in a spreadsheet, and figures and dashes stay as they are', () => {
  expect(csvOf([['=1+1', 'east;west', '-', '7.5']])).toBe(`'=1+1,"east;west",-,7.5\r\n`);
});
