import react from '@vitejs/plugin-react';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { findChromium } from './scripts/programs/chromium.ts';
import { makeTestHome } from './scripts/test/test-home.ts';
import { findTestRun, listTestFiles, partOf, tierOf } from './scripts/test/test-tiers.ts';

const { tiers, waitMs } = findTestRun(process.env['TEST_RUN']);
const part = process.env['TEST_PART'];
/** A test that plays more cases needs more time. */
const testTimeout = 3.5 * waitMs * Math.max(1, 10 * Number(process.env['TEST_SCALE'] ?? 0));

type Project = 'unit' | 'dom' | 'mocking' | 'e2e';

/** A worker ends when the next file needs other surroundings, so the files of each kind form a project. */
function projectOf(path: string): Project {
  if (path.startsWith('test/e2e/')) return 'e2e';
  const source = readFileSync(`${import.meta.dirname}/${path}`, 'utf8');
  if (source.includes('vi.mock(')) return 'mocking';
  return source.includes('@vitest-environment happy-dom') ? 'dom' : 'unit';
}

const files = listTestFiles()
  .filter((path) => tiers.includes(tierOf(path)) && (part === undefined || partOf(path) === part))
  .map((path) => ({ path, project: projectOf(path) }));

const select = (name: Project): { name: Project; include: string[] } => ({
  name,
  include: files.filter(({ project }) => project === name).map(({ path }) => path),
});

/**
 * Vitest turns each use of an import into a call, and sends each module to each worker. Simulations need a third less time if Node.js
 * loads their code itself. The pattern matches paths below src. Those files must import no others of src, which would exist twice.
 */
function loadInNode(pattern: string): { server: { deps: { external: RegExp[] } } } {
  const folder = RegExp.escape(import.meta.dirname.replaceAll('\\', '/'));
  const paths = [`src/${pattern}.*\\.ts$`, 'scripts/test/raw-imports'];
  return { server: { deps: { external: paths.map((path) => new RegExp(`^${folder}/${path}`, 'i')) } } };
}

/** To load the modules anew for each file takes as long as the tests. The excepted files use features of Vite. */
const sharedModules = {
  isolate: false,
  ...loadInNode('(?!ui/|exam/browser/|learn/library|learn/harm/(?:harm-runs|compare-harm))'),
};
/** No test mocks these folders. They leave out src/play/control, whose `import()` in Node.js can take longer than a frame of a test. */
const coreModules = loadInNode('(?:core/(?:base|raft|kv|regions|run|run-input|timeline|check)|play/cluster-state)/');

/**
 * A simulated run makes many objects that live as long as the run. In a larger young generation most of them die before a
 * collection copies them. The other cores run tests too, so threads that help to collect only add work.
 */
const fewerCollections = ['--min-semi-space-size=64', '--max-semi-space-size=64', '--single-threaded-gc'];

/** By part. Each Go lab is a new WebAssembly module that runs for seconds, and to optimise it takes as long again. */
const nodeFlags: Readonly<Record<string, string[]>> = {
  simulations: fewerCollections,
  exam: [...fewerCollections, '--liftoff-only'],
};

const setupFiles = ['test/setup.ts'];
const domSetupFiles = [
  ...setupFiles,
  'test/ui/web-storage.ts',
  'test/ui/fail-on-warnings.ts',
  'test/ui/finish-imports.ts',
];

export default defineConfig({
  test: {
    // The browser may be installed in the real home folder, which the tests do not see.
    env: { ...makeTestHome(), CHROMIUM: findChromium() ?? '', TEST_WAIT_MS: String(waitMs) },
    // Many tests wait for sockets, disks and timers.
    maxWorkers: part === 'processes' ? 3 * availableParallelism() : availableParallelism() + 1,
    execArgv: nodeFlags[part ?? ''] ?? [],
    testTimeout,
    hookTimeout: testTimeout,
    sequence: { setupFiles: 'list' },
    expect: { poll: { timeout: waitMs } },
    tags: [{ name: 'slow', description: 'Only `npm run test:all` runs it.' }],
    projects: [
      { plugins: [react()], extends: true, test: { ...select('unit'), setupFiles, ...sharedModules } },
      {
        plugins: [react()],
        extends: true,
        test: { ...select('dom'), setupFiles: domSetupFiles, ...coreModules, isolate: false },
      },
      // A mock does not reach modules that an earlier file has loaded, so these files get modules of their own.
      {
        plugins: [react()],
        extends: true,
        test: { ...select('mocking'), ...coreModules, setupFiles: domSetupFiles },
      },
      // A real browser on the built site: run `npm run build` first.
      {
        extends: true,
        test: {
          ...select('e2e'),
          ...sharedModules,
          setupFiles: [...setupFiles, 'test/e2e/support/close-pages.ts'],
          globalSetup: ['test/e2e/support/serve-dist.ts'],
        },
      },
    ],
  },
});
