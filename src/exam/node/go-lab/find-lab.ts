import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { listed } from '../../../base/text.ts';
import { describeReadError } from '../../../server/system/system-errors.ts';
import { BuildError, nameOf } from '../script-file.ts';

export interface GoFile {
  readonly path: string;
  readonly text: string;
}

/** The files of the package in that folder, without its tests. */
export function readPackage(folder: string): readonly GoFile[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  let path = folder;
  try {
    const names = readdirSync(folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name));
    return names.sort().map((name) => ({ path: (path = join(folder, name)), text: readFileSync(path, 'utf8') }));
  } catch (error) {
    throw new BuildError(describeReadError(nameOf(path), error));
  }
}

const MAKE = /^func Make\(\s*\w+\s+\[\]\*\w+\.ClientEnd/m;
const MAX_DEPTH = 5;

function* findPackages(folder: string, depth: number): Generator<string, void, void> {
  const isLikely = depth === 0 || /raft/i.test(basename(folder));
  if (isLikely && readPackage(folder).some(({ text }) => MAKE.test(text))) return yield folder;
  if (depth === MAX_DEPTH) return;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory() && !/^[._]|^(?:node_modules|vendor)$/.test(entry.name)) {
      yield* findPackages(join(folder, entry.name), depth + 1);
    }
  }
}

/** The folder of the lab's Raft package. `given` is the repository, its `src` or that package. */
export function findRaftPackage(given: string): string {
  let found: readonly string[];
  try {
    found = [...findPackages(resolve(given), 0)].sort();
  } catch (error) {
    throw error instanceof BuildError ? error : new BuildError(describeReadError(given, error));
  }
  const [first] = found;
  if (first === undefined) {
    throw new BuildError(
      `${given} is no lab of MIT 6.5840: it has no package raft or raft1 with func Make(peers []*labrpc.ClientEnd, …). For another program, use whitewater test -- COMMAND.`,
    );
  }
  if (found.length === 1) return first;
  throw new BuildError(
    `${given} has several Raft packages. Name one of them: ${listed(found.slice(0, 6).map(nameOf), 'or')}.`,
  );
}

/** The module around a Raft package. */
export interface LabModule {
  /** The folder that imports are relative to. */
  readonly root: string;
  readonly name: string;
  /** The Raft package, relative to `root`, with slashes. */
  readonly raft: string;
  /** Undefined if there is none, as in the years until 2020. */
  readonly goMod: string | undefined;
}

export function moduleOf(folder: string): LabModule {
  const texts = readPackage(folder).map(({ text }) => text);
  // The import of labrpc names the module, also if the package was copied out of it.
  const [, imported] = /"([^".][^"\s]*)\/labrpc"/.exec(texts.join('\n')) ?? [];
  for (let root = dirname(folder); root !== dirname(root); root = dirname(root)) {
    const goMod = existsSync(join(root, 'go.mod')) ? readFileSync(join(root, 'go.mod'), 'utf8') : undefined;
    const [, name] = /^module\s+"?([^\s"]+)/m.exec(goMod ?? '') ?? [];
    if (name === undefined || imported?.startsWith(name) !== true) continue;
    // The lab can be a folder inside a module.
    const inner = join(root, imported.slice(name.length));
    return { root: inner, name: imported, raft: relative(inner, folder).replaceAll('\\', '/'), goMod };
  }
  return {
    root: dirname(folder),
    name: imported ?? 'lab',
    raft: basename(folder).replaceAll(/[^\w.-]/g, '_'),
    goMod: undefined,
  };
}
