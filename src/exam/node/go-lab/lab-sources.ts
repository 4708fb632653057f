import { existsSync, readFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import type { FileNames } from '../../core/go-lab/go-stacks.ts';
import { LAB_ROOT, type LabFacts } from '../../core/go-lab/lab-facts.ts';
import { nameOf } from '../script-file.ts';
import { findRaftPackage, type LabModule, moduleOf, readPackage } from './find-lab.ts';
import { editImports, literalsOfCall } from './go-text.ts';
import { type DataFile, readData } from './lab-data.ts';
import { assemblePackage } from './lab-package.ts';
import { pauseLoops } from './pause-loops.ts';
import { fallbacks, mainFor, standIns } from './stand-ins.ts';
import { findWrappers } from './wrappers.ts';

/** A module of its own, with copies of the person's packages beside our stand-ins. */
export interface LabSources {
  /** By path in the module. */
  readonly texts: ReadonlyMap<string, string>;
  /** The files that `go:embed` may need. */
  readonly embedded: readonly DataFile[];
  /** The person's files, by their paths in the module and in its binary. */
  readonly names: FileNames;
  /** The paths on the disk that were read. */
  readonly paths: readonly string[];
  /** The folder of the package `main`. */
  readonly main: string;
  readonly facts: LabFacts;
}

/** What the compiler has asked for. */
export interface Needs {
  /** The names that were undefined. */
  readonly missing: ReadonlySet<string>;
  /** The second number of the version of the language, in place of that in go.mod. */
  readonly version?: number | undefined;
}

/** Throws a `BuildError` if the folder has no lab. */
export function collectSources(given: string, { missing, version }: Needs): LabSources {
  const folder = findRaftPackage(given);
  const lab = moduleOf(folder);
  const texts = new Map<string, string>();
  const names: Record<string, string> = {};
  const own = new Map<string, string>();
  const inBinary = new Map<string, string>();
  const addOurs = (path: string, text: string): unknown => texts.set(path, text.replaceAll('"lab/', `"${lab.name}/`));
  /** The roles of the packages, by their folders. */
  const wanted = new Map([
    [lab.raft, 'raft'],
    ...['whitewater/bridge', 'whitewater/service'].map((name) => [name, name] as const),
  ]);
  /** Imports from Go's library and from other modules. */
  const others = new Set<string>();
  // The loop also visits the packages that it adds.
  for (const [name, role] of wanted) {
    const resolveImport = ({ path }: { readonly path: string }): string => {
      const local = localFolderOf(path, name, lab);
      if (local === undefined) others.add(path);
      else if (!wanted.has(local)) wanted.set(local, path === lab.network ? 'labrpc' : posix.basename(local));
      return local === undefined ? path : posix.join(lab.name, inBuild(local));
    };
    for (const file of assemblePackage(name === lab.raft ? folder : join(lab.root, name), role, missing)) {
      const inModule = posix.join(inBuild(name), file.name);
      if (file.path === undefined) {
        addOurs(inModule, file.text);
        continue;
      }
      const text = editImports(file.text, resolveImport);
      texts.set(inModule, role === 'raft' ? pauseLoops(text, `${lab.name}/whitewater/bridge`) : text);
      for (const key of [inModule, `${lab.name}/${inModule}`]) names[key] = nameOf(file.path);
      inBinary.set(`${lab.name}/${inModule}`, file.text);
      own.set(file.path, file.text);
    }
  }
  // Only from there can it import a Raft package below a folder `internal`.
  const main = posix.join(lab.raft, 'whitewater-main');
  const callers = [...readPackage(folder), ...readPackage(folder, 'tests')].map(({ text }) => text);
  texts.set(`${main}/main.go`, mainFor(lab, others.has('testing'), literalsOfCall(callers.join('\n'), lab.make)));
  const hasModules = [...others].some((path) => /^[^/]*\./.test(path));
  texts.set('go.mod', goModOf(lab, hasModules, version));
  if (hasModules && existsSync(join(lab.root, 'go.sum'))) {
    texts.set('go.sum', readFileSync(join(lab.root, 'go.sum'), 'utf8'));
  }
  const files = readData(folder, lab, [...own.values()].join('\n'));
  const data = Object.fromEntries(files.map(({ inModule, content }) => [posix.join(LAB_ROOT, inModule), content]));
  return {
    texts,
    embedded: others.has('embed') ? files : [],
    names,
    paths: [...own.keys(), ...files.filter(({ isNamed }) => isNamed).map(({ path }) => path)],
    main,
    facts: { ...findWrappers(inBinary), module: lab.name, folder: posix.join(LAB_ROOT, lab.raft), data },
  };
}

/** No folder of the build may lie outside it, and Go has its own rules for `vendor`. */
const inBuild = (folder: string): string =>
  folder.replaceAll(/(?<=^|\/)\.\.(?=\/|$)/g, 'outer').replaceAll(/(?<=^|\/)vendor\//g, 'vendored/');

/** The folder of an imported package relative to the module, or undefined for one from elsewhere. */
function localFolderOf(
  imported: string,
  importer: string,
  { name, root, raft, goMod, network }: LabModule,
): string | undefined {
  if (`${imported}/`.startsWith(`${name}/`)) return posix.join('.', imported.slice(name.length));
  // Years without modules import "../labrpc" or "labrpc".
  if (imported.startsWith('.')) return posix.join(importer, imported);
  const last = posix.basename(imported);
  if (imported === network || standIns.has(last) || fallbacks.has(last)) return last;
  const goPath = name.replaceAll(/[^/]+/g, '..');
  const homes =
    goMod === undefined
      ? ['.', 'vendor', `${raft}/vendor`, ...(resolve(root, goPath, name) === root ? [goPath] : [])]
      : ['vendor'];
  return homes.map((home) => posix.join(home, imported)).find((one) => readPackage(join(root, one)).length > 0);
}

/** The version of the language stays, because it decides the meaning of loop variables. The tester's requirements would need the network. */
function goModOf({ name, goMod = '' }: LabModule, hasModules: boolean, version: number | undefined): string {
  const minor = version ?? Math.max(21, Number(/^go\s+1\.(\d+)/m.exec(goMod)?.[1] ?? 0));
  const requirements = hasModules ? (goMod.match(/^require\s*(?:\([^)]*\)|.*)/gm) ?? []) : [];
  return [`module ${name}`, `go 1.${minor}`, ...requirements, ''].join('\n');
}
