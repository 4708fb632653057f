import { expect, test } from 'vitest';
import { MAX_HISTORY, remembered } from '../../../../src/ui/features/client/use-line-editing.ts';

test('the command line remembers the last hundred lines, each once', () => {
  let lines: readonly string[] = [];
  for (let count = 0; count <= MAX_HISTORY; count++) lines = remembered(lines, `get k${count}`);
  expect(lines).toHaveLength(100);
  expect([lines[0], lines.at(-1)]).toEqual(['get k1', 'get k100']);
  lines = remembered(lines, 'get k1');
  expect(lines).toHaveLength(100);
  expect([lines[0], lines.at(-1)]).toEqual(['get k2', 'get k1']);
});
