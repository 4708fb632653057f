import { fork, type ChildProcess } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { root } from '../root.mjs';
import { isStopping, onStop } from '../programs/stop.ts';

export const benchSuffix = '.bench.ts';

const outDir = `${root}node_modules/.cache/bench/${process.pid}`;

export interface Figure {
  bench: string;
  case: string;
  value: number;
  unit: string;
  column?: string;
}

let running: ChildProcess | undefined;
onStop(() => running?.kill());

/**
 * Bundles a benchmark and its imports into one JavaScript module, so that no loader influences the result.
 *
 * @param checkout the folder of the checkout, with a slash at its end
 * @returns the path of the module
 */
export async function bundleBench(name: string, checkout: string = root): Promise<string> {
  // Inside the checkout, so that Node.js finds its packages.
  const folder = checkout === root ? `${outDir}/${name}` : `${checkout}.bench/${name}`;
  // The packages may be missing when this module loads.
  const { build } = await import('vite');
  await build({
    root: checkout,
    configFile: false,
    logLevel: 'error',
    build: {
      ssr: `bench/${name}${benchSuffix}`,
      target: 'node26',
      outDir: folder,
      emptyOutDir: true,
      minify: false,
      rolldownOptions: { output: { entryFileNames: 'bench.mjs' } },
    },
  });
  return `${folder}/bench.mjs`;
}

export function removeBundles(): Promise<void> {
  return rm(outDir, { recursive: true, force: true });
}

/**
 * Runs a bundled benchmark in its own process, in the folder of its checkout.
 *
 * @returns whether the benchmark succeeded
 */
export function runBench(
  name: string,
  module: string,
  onFigure: (figure: Figure) => void,
  checkout: string = root,
): Promise<boolean> {
  return new Promise((resolve) => {
    if (isStopping()) {
      resolve(false);
      return;
    }
    const child = fork(`${root}scripts/bench/bench-process.ts`, [module], {
      cwd: checkout,
      execArgv: ['--expose-gc'],
      env: { ...process.env, NODE_ENV: 'production' },
      // The output of a benchmark must not mix with the figures.
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    running = child;
    child.on('message', (message) => {
      onFigure({ bench: name, ...(message as Omit<Figure, 'bench'>) });
    });
    child.on('close', (code) => resolve(code === 0));
  });
}
