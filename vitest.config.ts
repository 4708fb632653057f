import react from '@vitejs/plugin-react';
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';

/** The main paths through the playground: `npm test` runs these of test/e2e, `npm run test:all` runs all. */
export const mainBrowserTests = ['attach', 'build', 'determinism', 'first-visit', 'promises', 'reload', 'tour'].map(
  (name) => `test/e2e/${name}.test.ts`,
);

/**
 * Only `npm run test:all` runs these files. They are slow, for example with many processes, and test no main path. A single test of that
 * kind in another file has the tag `slow`.
 */
export const slowTests = [
  'test/cli/commands/cluster-data.test.ts',
  'test/cli/commands/permissions.test.ts',
  'test/cli/commands/serve.test.ts',
  'test/etcd/export-keys.test.ts',
  'test/etcd/local-cluster.test.ts',
  'test/etcd/watched-cluster.test.ts',
  'test/exam/etcd-raft.test.ts',
  'test/exam/go-lab/command.test.ts',
  'test/exam/go-lab/mistakes.test.ts',
  'test/exam/go-lab/subject.test.ts',
  'test/exam/maelstrom/command.test.ts',
  'test/exam/maelstrom/processes.test.ts',
  'test/scripts/start.test.ts',
  'test/server/api/limits.test.ts',
  'test/server/api/malformed-requests.test.ts',
  'test/server/api/remote-cluster.test.ts',
  'test/server/process/bad-disks.test.ts',
  'test/server/process/clocks.test.ts',
  'test/server/process/delay.test.ts',
  'test/server/process/failed-sync.test.ts',
  'test/server/process/full-disk.test.ts',
  'test/server/process/lab.test.ts',
  'test/server/process/leases.test.ts',
  'test/server/process/lost-disks.test.ts',
  'test/server/process/membership.test.ts',
  'test/server/process/partitions.test.ts',
  'test/server/process/restarts.test.ts',
  'test/server/process/two-networks.test.ts',
  'test/sim/fuzz/shrink.test.ts',
  'test/sim/sabotage.test.ts',
  'test/timeline/view/fold-properties.test.ts',
  'test/server/maelstrom-node/maelstrom.test.ts',
  'test/ops/recovery/new-cluster.test.ts',
  'test/ops/recovery/random-logs.test.ts',
  'test/ops/recovery/recover.test.ts',
  'test/ops/recovery/small-heap.test.ts',
];

/** A mock does not reach modules that an earlier file has loaded, so these files get modules of their own. */
const mockingTests = readdirSync(`${import.meta.dirname}/test`, { recursive: true, encoding: 'utf8' })
  .map((path) => `test/${path.replaceAll('\\', '/')}`)
  .filter((path) => /\.test\.tsx?$/.test(path))
  .filter((path) => readFileSync(`${import.meta.dirname}/${path}`, 'utf8').includes('vi.mock('));

/** A real browser on the built site: run `npm run build` first. */
const inBrowser = (name: string, include: string[]): TestProjectInlineConfiguration => ({
  test: {
    name,
    include,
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
    tags: [{ name: 'slow', description: 'Only `npm run test:all` runs it.' }],
    projects: [
      {
        plugins: [react()],
        extends: true,
        test: {
          name: 'unit',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/e2e/**', ...slowTests, ...mockingTests],
          setupFiles: ['test/setup.ts'],
          // To load the modules anew for each file takes as long as the tests.
          isolate: false,
        },
      },
      {
        plugins: [react()],
        extends: true,
        test: { name: 'mocking', include: mockingTests, setupFiles: ['test/setup.ts'] },
      },
      { extends: true, test: { name: 'slow', include: slowTests, setupFiles: ['test/setup.ts'], isolate: false } },
      { extends: true, ...inBrowser('e2e-main', mainBrowserTests) },
      { extends: true, ...inBrowser('e2e', ['test/e2e/*.test.ts']) },
    ],
  },
});
