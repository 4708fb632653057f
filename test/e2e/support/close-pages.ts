// Runs before each file. The files of a worker share their modules and their browser, but no page.
import { afterAll, beforeEach } from 'vitest';
import { listContexts } from './browser.ts';

// Open pages need processor time. Only those of `beforeAll` outlive a test.
beforeEach(async () => {
  const kept = await listContexts();
  return async () => {
    for (const context of await listContexts()) if (!kept.includes(context)) await context.close();
  };
});

afterAll(async () => {
  for (const context of await listContexts()) await context.close();
});
