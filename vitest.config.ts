import react from '@vitejs/plugin-react';
import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';

/** The main paths through the playground: `npm test` runs these of test/e2e, `npm run test:all` runs all. */
const mainPaths = ['attach', 'determinism', 'first-visit', 'reload', 'starts-everywhere', 'storage', 'tour'];

/** Tests with many processes, networks and clocks: only `npm run test:all` runs them. */
const slowTests = [
  'test/server/process/{clocks,delay,failed-sync,full-disk,lab,leases,lost-disks,membership,partitions,two-networks}.test.ts',
  'test/tools/recovery/recover.test.ts',
];

/** A real browser on the built site: run `npm run build` first. */
const inBrowser = (name: string, files: readonly string[]): TestProjectInlineConfiguration => ({
  test: {
    name,
    include: files.map((file) => `test/e2e/${file}.test.ts`),
    globalSetup: ['test/e2e/serve-dist.ts'],
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});

export default defineConfig({
  test: {
    // Many tests wait for sockets, disks and timers.
    maxWorkers: availableParallelism() + 1,
    // A condition that never comes true fails here. It is no measure of speed, because the machine may be busy.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 180_000 } },
    projects: [
      {
        plugins: [react()],
        extends: true,
        test: {
          name: 'unit',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/e2e/**', ...slowTests],
          setupFiles: ['test/setup.ts'],
          // To load the modules anew for each file takes as long as the tests.
          isolate: false,
        },
      },
      { extends: true, test: { name: 'slow', include: slowTests, isolate: false } },
      { extends: true, ...inBrowser('e2e-main', mainPaths) },
      { extends: true, ...inBrowser('e2e', ['*']) },
    ],
  },
});
