import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { slowTests, mainBrowserTests } from '../../vitest.config.ts';

it('every file that vitest.config.ts lists exists, so that a move changes no run silently', () => {
  const missing = [...slowTests, ...mainBrowserTests].filter(
    (path) => !existsSync(new URL(`../../${path}`, import.meta.url)),
  );
  expect(missing).toEqual([]);
});
