import react from '@vitejs/plugin-react';
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { findChromium } from './scripts/programs/chromium.mjs';
import { makeTestHome } from './scripts/test/test-home.mjs';
import { findTestRun, tierOf } from './scripts/test/test-tiers.mjs';

const { tiers, waitMs } = findTestRun(process.env['TEST_RUN']);

type Project = 'unit' | 'dom' | 'mocking' | 'e2e';

/** A worker ends when the next file needs other surroundings, so the files of each kind form a project. */
function projectOf(path: string): Project {
  if (path.startsWith('test/e2e/')) return 'e2e';
  const source = readFileSync(`${import.meta.dirname}/${path}`, 'utf8');
  if (source.includes('vi.mock(')) return 'mocking';
  return source.includes('@vitest-environment happy-dom') ? 'dom' : 'unit';
}

const files = readdirSync(`${import.meta.dirname}/test`, { recursive: true, encoding: 'utf8' })
  .map((path) => `test/${path.replaceAll('\\', '/')}`)
  .filter((path) => /\.test\.tsx?$/.test(path) && tiers.includes(tierOf(path)))
  .map((path) => ({ path, project: projectOf(path) }));

const select = (name: Project): { name: Project; include: string[] } => ({
  name,
  include: files.filter(({ project }) => project === name).map(({ path }) => path),
});

const setupFiles = ['test/setup.ts'];
const domSetupFiles = [...setupFiles, 'test/ui/fail-on-warnings.ts'];

export default defineConfig({
  test: {
    // The browser may be installed in the real home folder, which the tests do not see.
    env: { ...makeTestHome(), CHROMIUM: findChromium() ?? '' },
    // Many tests wait for sockets, disks and timers.
    maxWorkers: availableParallelism() + 1,
    testTimeout: 3.5 * waitMs,
    hookTimeout: 3.5 * waitMs,
    expect: { poll: { timeout: waitMs } },
    tags: [{ name: 'slow', description: 'Only `npm run test:all` runs it.' }],
    projects: [
      // To load the modules anew for each file takes as long as the tests.
      { plugins: [react()], extends: true, test: { ...select('unit'), setupFiles, isolate: false } },
      {
        plugins: [react()],
        extends: true,
        test: { ...select('dom'), setupFiles: domSetupFiles, isolate: false },
      },
      // A mock does not reach modules that an earlier file has loaded, so these files get modules of their own.
      { plugins: [react()], extends: true, test: { ...select('mocking'), setupFiles: domSetupFiles } },
      // A real browser on the built site: run `npm run build` first.
      { extends: true, test: { ...select('e2e'), globalSetup: ['test/e2e/support/serve-dist.ts'] } },
    ],
  },
});
