// `npm run fuzz -- [options]`: plays random runs on all cores and reports the seeds that fail.
import { pathToFileURL } from 'node:url';
import { rm } from 'node:fs/promises';
import { build } from 'vite';
import type * as FuzzCommand from '../../src/cli/commands/fuzz/fuzz-command.ts';
import { root } from '../root.mjs';
import { onStop } from '../programs/stop.ts';

// Each process has its own folder, so that two can run at once.
const outDir = `${root}node_modules/.cache/fuzz/${process.pid}`;

/** Bundles the command and its worker threads to plain JavaScript, so that they run at full speed without a loader. */
await build({
  root,
  configFile: false,
  logLevel: 'error',
  ssr: { noExternal: true, target: 'node' },
  build: {
    ssr: true,
    target: 'node26',
    outDir,
    minify: false,
    rolldownOptions: {
      input: { fuzz: 'src/cli/commands/fuzz/fuzz-command.ts', worker: 'src/cli/commands/fuzz/fuzz-worker.ts' },
      output: { entryFileNames: '[name].mjs', chunkFileNames: '[name].mjs' },
    },
  },
});

const moduleOf = (name: string) => pathToFileURL(`${outDir}/${name}.mjs`);

const { fuzz } = (await import(moduleOf('fuzz').href)) as typeof FuzzCommand;
const controller = new AbortController();
const output = {
  out: (text: string) => process.stdout.write(text),
  note: (text: string) => process.stderr.write(text),
  inPlace: process.stderr.isTTY,
};
async function run() {
  try {
    return await fuzz(process.argv.slice(2), moduleOf('worker'), output, controller.signal);
  } finally {
    await rm(outDir, { recursive: true, force: true });
  }
}

const ended = run();
onStop(() => {
  controller.abort();
  return ended;
});
process.exitCode = await ended;
