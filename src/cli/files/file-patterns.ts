import { existsSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
// `fs.glob` follows links to folders at both `*` and `**` or at neither, and has no escapes and no `noext`.
// The main entry bundles its dependencies, which would hide them from our list of licences.
import { glob } from 'glob/raw';

/**
 * Expands patterns such as `logs/*.log`, which PowerShell and cmd pass on as they are. A name that exists is never a pattern.
 * As in bash, a pattern without a match stays, so that the command reports it.
 */
export async function expandPatterns(paths: readonly string[]): Promise<readonly string[]> {
  return (await Promise.all(paths.map(expandPattern))).flat();
}

async function expandPattern(path: string): Promise<readonly string[]> {
  if (!/[*?[{]/.test(path) || existsSync(path)) return [path];
  let folder = dirname(path);
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder);
  const pattern = relative(folder, path) + (path.endsWith('/') || path.endsWith(sep) ? '/' : '');
  const matches = await glob(pattern, { cwd: folder, noext: true, windowsPathsNoEscape: sep !== '/' });
  const found = new Set(matches.filter((match) => match !== '.').map((match) => join(folder, match)));
  // `**` matches a folder and also its files, which would then be read twice.
  return found.size === 0 ? [path] : [...found].filter((match) => !found.has(dirname(match))).sort();
}
