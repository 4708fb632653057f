import { type Dirent, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { countOf } from '../../core/base/text.ts';

/** The most files and folders that are looked at. */
export const MAX_FILES = 5_000;

/** Hidden files, the drafts and backups of editors, logs, and the output of compilers. */
const LEFT_OUT =
  /^[.#]|(?:~|___jb_\w+___|\.(?:log|tmp|bak|sw[op]|py[co]|o|class|hi|beam))$|^(?:node_modules|__pycache__)$/;
/** Deeper down, these names are often those of packages. */
const BUILD_FOLDERS = new Set(['build', '_build', 'dist', 'dist-newstyle', 'obj', 'out', 'target', 'zig-out']);
/** Tools put these files into their caches and environments. */
const CACHE_MARKS = new Set(['CACHEDIR.TAG', 'pyvenv.cfg']);

const SOURCE_CODE =
  /\.(?:[cm]?[jt]sx?|py|go|rs|rb|java|kts?|scala|clj[cs]?|[ch](?:pp|xx)?|cc|hh|cs|fsx?|swift|zig|hs|mli?|exs?|erl|gleam|lua|php|pl|sh|dart|jl|nim|cr|d|rkt|scm|lisp)$/;

export function isSourceCode(path: string): boolean {
  return SOURCE_CODE.test(path);
}

/** The files below `root` that a person may edit, the nearest first. `out` is the folder in which the exam saves runs. */
export function filesOfFolder(
  root: string,
  out: string,
): { readonly files: readonly string[]; readonly warning?: string } {
  const files: string[] = [];
  const folders = [root];
  const seen = new Set<string>();
  for (const folder of folders) {
    const entries = readOnce(folder, seen);
    if (folder !== root && entries.some(({ name }) => CACHE_MARKS.has(name))) continue;
    for (const entry of entries) {
      const { name } = entry;
      if (LEFT_OUT.test(name) || (folder === out && name.endsWith('.ndjson'))) continue;
      if (files.length + folders.length > MAX_FILES) {
        return {
          files,
          warning: `Only the first ${countOf(MAX_FILES)} files of ${root} are watched. Start the command in the folder of your program.`,
        };
      }
      const path = join(folder, name);
      if (!isFolder(entry, path)) files.push(path);
      else if (folder !== root || !BUILD_FOLDERS.has(name)) folders.push(path);
    }
  }
  return { files };
}

/** Links can lead in a circle. A folder that cannot be read has no files for the program either. */
function readOnce(folder: string, seen: Set<string>): readonly Dirent[] {
  try {
    const real = realpathSync.native(folder);
    if (seen.has(real)) return [];
    seen.add(real);
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

function isFolder(entry: Dirent, path: string): boolean {
  try {
    return (entry.isSymbolicLink() ? statSync(path) : entry).isDirectory();
  } catch {
    return false;
  }
}
