import { expect, it } from 'vitest';
import { errorMessage } from '../../../src/core/base/errors.ts';

it.each([
  [null, 'unknown reason'],
  [undefined, 'unknown reason'],
  ['', 'unknown reason'],
  [new DOMException('', 'AbortError'), 'AbortError'],
  [new Error('Broken.'), 'Broken.'],
])('a sentence can end with the message of %s', (error, message) => {
  expect(errorMessage(error)).toBe(message);
});
