// Runs before each file. The files of a worker share their modules and their browser, but no page.
import { afterAll, beforeEach } from 'vitest';
import { listContexts } from './browser.ts';
import { printStorageOf } from './storage-report.ts';

// Open pages need processor time. Only those of `beforeAll` outlive a test.
beforeEach(async ({ task }) => {
  const kept = await listContexts();
  return async () => {
    if (task.result?.state === 'fail') await printStorageOf((await listContexts()).flatMap((one) => one.pages()));
    for (const context of await listContexts()) if (!kept.includes(context)) await context.close();
  };
});

afterAll(async () => {
  for (const context of await listContexts()) await context.close();
});
