import type * as crypto from 'node:crypto';
import { randomInt } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { findFreePorts } from '../../../src/tools/supervisor/supervisor.ts';
import { reservePorts } from '../../support/free-ports.ts';

// Test files share loaded modules. This file must load the module again, so that it uses the mock.
vi.hoisted(() => vi.resetModules());

vi.mock('node:crypto', async (importOriginal) => {
  const original = await importOriginal<typeof crypto>();
  return { ...original, randomInt: vi.fn<(min: number, max: number) => number>(original.randomInt) };
});

it('takes no ports that another process has reserved for later', async () => {
  const reserved = await reservePorts(2);
  const free = await findFreePorts(3);
  vi.mocked(randomInt as (min: number, max: number) => number)
    .mockReturnValueOnce(reserved - 1)
    .mockReturnValueOnce(free);
  expect(await findFreePorts(3)).toBe(free);
});
