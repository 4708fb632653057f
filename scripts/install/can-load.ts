import { runProgram } from '../programs/run-program.ts';

// A killed npm also leaves empty files. Node.js loads them without an error, and the package then fails at its first use.
// A file that NODE_OPTIONS preloads says nothing about the packages.
const probe = `import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
const { cache } = createRequire(import.meta.url);
const preloaded = new Set(Object.keys(cache));
for (const name of process.argv.slice(1)) if (Object.keys(await import(name)).length === 0) process.exit(1);
const files = Object.keys(cache).filter((file) => !preloaded.has(file));
process.exit(files.some((file) => statSync(file).size === 0) ? 1 : 0);`;

/**
 * Returns whether these modules of installed packages load. Their folders prove nothing, because npm makes all folders before it fills
 * them. Another process tries it, because Node.js remembers a failed import, and would repeat the error after an installation.
 */
export async function canLoad(names: readonly string[]): Promise<boolean> {
  return (await runProgram(process.execPath, ['--input-type=module', '--eval', probe, ...names], { capture: true })).ok;
}
