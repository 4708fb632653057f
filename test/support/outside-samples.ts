import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** A file or folder of samples that the repository does not hold, or the reason to skip the tests that need it. */
type OutsideSamples =
  { readonly path: string; readonly skipReason: undefined } | { readonly path: undefined; readonly skipReason: string };

/** `name` is a path in the folder that TEST_SAMPLES names. CONTRIBUTING.md lists them. */
export function findOutsideSamples(name: string): OutsideSamples {
  const folder = process.env['TEST_SAMPLES'] ?? '';
  if (folder === '') return { path: undefined, skipReason: `TEST_SAMPLES is not set, so there is no ${name}.` };
  const path = resolve(folder, name);
  return existsSync(path) ? { path, skipReason: undefined } : { path: undefined, skipReason: `There is no ${path}.` };
}
