import { expect, it } from 'vitest';
import { nameRunFiles } from '../../../../src/ui/state/runs/given-name.ts';

it.each([
  ['With pre-vote', 'whitewater-With-pre-vote'],
  ['../a\\b: <c>|"d"?*\0\u202e. ', 'whitewater-a-b-c-d'],
  ['NUL', 'whitewater-NUL'],
  ['Gro\u0308ße हिन्दी', 'whitewater-Größe-हिन्दी'],
  ['❤️ …', 'whitewater-77'],
  [undefined, 'whitewater-77'],
])('the files of the run %j begin with %s', (name, start) => {
  expect(nameRunFiles(77, name)).toBe(start);
});

it('the longest name leaves room for the end of a file’s name', () => {
  const name = `${nameRunFiles(77, '語'.repeat(160))}-diagram-31536000.000s.png.crdownload`;
  expect(Buffer.byteLength(name)).toBeLessThanOrEqual(255);
});
