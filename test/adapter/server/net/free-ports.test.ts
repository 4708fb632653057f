import type * as crypto from 'node:crypto';
import { randomInt } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import { listen, reservePorts } from '../../../support/free-ports.ts';
import { findFreePorts } from '../../../../src/adapter/server/net/free-ports.ts';

vi.mock('node:crypto', async (importOriginal) => {
  const original = await importOriginal<typeof crypto>();
  return { ...original, randomInt: vi.fn<(min: number, max: number) => number>(original.randomInt) };
});

it('skips a row of ports if one of them is in use', async () => {
  const [used, free] = [await reservePorts(3), await reservePorts(3)];
  const server = await listen(used + 1, '127.0.0.1');
  onTestFinished(() => void server?.close());
  vi.mocked(randomInt as (min: number, max: number) => number)
    .mockReturnValueOnce(used)
    .mockReturnValueOnce(free);
  expect(await findFreePorts(3)).toBe(free);
});
