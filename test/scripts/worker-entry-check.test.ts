import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { expect, it, onTestFinished } from 'vitest';
import { workerEntryCheck } from '../../scripts/build/worker-entry-check.ts';

/** Builds a worker whose lazy module shares another module with the entry. */
function buildWorker(codeSplitting: boolean) {
  const root = mkdtempSync(join(tmpdir(), 'whitewater-worker-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    'page.js': `new Worker(new URL('./worker.js', import.meta.url), { type: 'module' });`,
    'worker.js': `import { seen } from './shared.js'; seen.add(1); import('./lazy.js');`,
    'lazy.js': `import { seen } from './shared.js'; postMessage(seen);`,
    'shared.js': 'export const seen = new Set();',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
  return build({
    root,
    configFile: false,
    logLevel: 'silent',
    worker: { format: 'es', plugins: () => [workerEntryCheck()], rolldownOptions: { output: { codeSplitting } } },
    build: { write: false, rolldownOptions: { input: join(root, 'page.js') } },
  });
}

it('the build fails if a chunk imports the entry of a worker', async () => {
  await expect(buildWorker(true)).rejects.toThrow(/lazy-\S+ imports assets\/worker-\S+, so WebKit would run/);
});

it('a worker in one file is built', async () => {
  await expect(buildWorker(false)).resolves.toBeDefined();
});
