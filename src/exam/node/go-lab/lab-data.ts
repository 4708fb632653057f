import { type Dirent, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describeReadError } from '../../../adapter/server/system/system-errors.ts';
import { BuildError, nameOf } from '../script-file.ts';

const MAX_FILE_BYTES = 256 * 1024;
const MAX_TOTAL_BYTES = 4 * 1024 * 1024;
const MAX_ENTRIES = 5_000;

/** A file that is no Go code, such as a configuration. */
export interface DataFile {
  readonly path: string;
  /** Its path in the module. */
  readonly inModule: string;
  /** A character for each byte. Null: too large. */
  readonly content: string | null;
  /** The code has its name, so an edit of it is an edit of the lab. */
  readonly isNamed: boolean;
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((one, other) => (one.name < other.name ? -1 : 1));
  } catch {
    // The lab could not read that folder either.
    return [];
  }
}

/** The files below the Raft package, and those of the module whose names are in `code`. Links are not followed. */
export function readData(
  folder: string,
  lab: { readonly root: string; readonly raft: string },
  code: string,
): readonly DataFile[] {
  if (!/\b(?:Open|OpenFile|ReadFile|ReadDir|DirFS|L?[sS]tat|ReadInConfig|Load)\((?!\))|go:embed/.test(code)) return [];
  const found: Omit<DataFile, 'content'>[] = [];
  const words = new Set(code.match(/(?<=["`/]|go:embed )[\w.-]+(?=["`]|$)/gm));
  for (const [top, name] of new Map([
    [folder, lab.raft],
    [lab.root, '.'],
  ])) {
    const folders = ['.'];
    let seen = 0;
    for (const inner of folders) {
      if (seen > MAX_ENTRIES) break;
      for (const entry of entriesOf(join(top, inner))) {
        seen += 1;
        const [path, isNamed] = [join(top, inner, entry.name), words.has(entry.name)];
        if (/^go\.(?:mod|sum|work)$|\.(?:go|log)$|^(?:vendor|node_modules)$/.test(entry.name) || path === folder) {
          continue;
        }
        const isHidden = entry.name.startsWith('.');
        if (entry.isDirectory() && !isHidden) folders.push(posix.join(inner, entry.name));
        if (!entry.isFile() || !(top === folder ? isNamed || !isHidden : isNamed && !isHidden)) continue;
        found.push({ path, inModule: posix.join(name, inner, entry.name), isNamed });
      }
    }
  }
  let rest = MAX_TOTAL_BYTES;
  const read = (path: string): string | null => {
    try {
      const { size } = statSync(path);
      if (size > Math.min(rest, MAX_FILE_BYTES)) return null;
      rest -= size;
      return readFileSync(path, 'latin1');
    } catch (error) {
      throw new BuildError(describeReadError(nameOf(path), error));
    }
  };
  return found
    .sort((one, other) => Number(other.isNamed) - Number(one.isNamed))
    .map(({ path, inModule, isNamed }) => ({ path, inModule, isNamed, content: read(path) }));
}
