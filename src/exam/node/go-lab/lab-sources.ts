import { existsSync, readFileSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import type { FileNames } from '../../core/go-lab/go-stacks.ts';
import { nameOf } from '../script-file.ts';
import { findRaftPackage, type GoFile, type LabModule, moduleOf, readPackage } from './find-lab.ts';
import { fallbacks, mainFor, persisterIn, standIns } from './stand-ins.ts';

/** A module of its own, with copies of the person's packages beside our stand-ins. */
export interface LabSources {
  /** By path in the module. */
  readonly texts: ReadonlyMap<string, string>;
  /** The person's files, by their paths in the module and in its binary. */
  readonly names: FileNames;
  /** The paths on the disk that were read. */
  readonly paths: readonly string[];
}

export const MAIN_FOLDER = 'whitewater/main';

/** The course's tester is in the Raft package, also in files that are no tests to Go. */
function isOfTester({ path, text }: GoFile): boolean {
  const pattern = {
    'config.go': /^func make_config\(/m,
    'test.go': /^func makeTest\(/m,
    'server.go': /^type rfsrv\b/m,
    'proxy.go': /^type Rfproxy\b/im,
  }[basename(path)];
  return pattern?.test(text) === true;
}

const isPersister = ({ path, text }: GoFile): boolean =>
  basename(path) === 'persister.go' && /^type Persister\b/m.test(text);

const IMPORTS = /^import\s*(?:\([^)]*\)|.*)/gm;

/** Throws a `BuildError` if the folder has no lab. */
export function collectSources(given: string): LabSources {
  const folder = findRaftPackage(given);
  const lab = moduleOf(folder);
  const texts = new Map<string, string>();
  const names: Record<string, string> = {};
  const paths: string[] = [];
  const addOurs = (path: string, text: string): unknown => texts.set(path, text.replaceAll('"lab/', `"${lab.name}/`));
  const wanted = new Set([lab.raft, ...Object.keys(standIns)]);
  /** Imports of other modules. */
  const others = new Set<string>();
  // The loop also visits the packages that it adds.
  for (const name of wanted) {
    const own = name in standIns ? [] : readPackage(name === lab.raft ? folder : join(lab.root, name));
    const ours = standIns[name] ?? (own.length === 0 ? fallbacks[name] : undefined) ?? {};
    for (const [file, text] of Object.entries(ours)) addOurs(`${name}/${file}.go`, text);
    const kept = name === lab.raft ? own.filter((file) => !isOfTester(file) && !isPersister(file)) : own;
    for (const { path, text } of kept) {
      const inModule = `${name}/${basename(path)}`;
      // Years without modules import "../labrpc" or "labrpc". Every line keeps its number.
      const resolved = text.replaceAll(IMPORTS, (imports) =>
        imports.replaceAll(/\/\/.*|"([^"\s]+)"/g, (whole, imported: string | undefined) => {
          const local = imported === undefined ? undefined : localFolderOf(imported, name, lab);
          if (local === undefined && /^[^/]*\./.test(imported ?? '')) others.add(whole);
          if (local !== undefined) wanted.add(local);
          return local === undefined ? whole : `"${lab.name}/${local}"`;
        }),
      );
      texts.set(inModule, resolved);
      for (const key of [inModule, `${lab.name}/${inModule}`]) names[key] = nameOf(path);
      paths.push(path);
    }
    const all = kept.map(({ text }) => text).join('\n');
    if (name !== lab.raft || !/[^.\w]\*Persister\b/.test(all) || /^type Persister\b/m.test(all)) continue;
    addOurs(
      `${name}/persister.go`,
      persisterIn(/^package (\w+)/m.exec(all)?.[1] ?? 'raft', /^(?:func|var) clone\b/m.test(all)),
    );
  }
  addOurs(`${MAIN_FOLDER}/main.go`, mainFor(lab.raft));
  texts.set('go.mod', goModOf(lab, others.size > 0));
  if (others.size > 0 && existsSync(join(lab.root, 'go.sum'))) {
    texts.set('go.sum', readFileSync(join(lab.root, 'go.sum'), 'utf8'));
  }
  return { texts, names, paths };
}

/** The folder of an imported package in the module, or undefined for one from elsewhere. */
function localFolderOf(imported: string, importer: string, { name, root, goMod }: LabModule): string | undefined {
  if (imported.startsWith(`${name}/`)) return imported.slice(name.length + 1);
  if (imported.startsWith('.')) {
    const folder = posix.join(importer, imported);
    return folder.startsWith('..') ? undefined : folder;
  }
  const isOfCourse = imported in standIns || imported in fallbacks;
  return goMod === undefined && (isOfCourse || readPackage(join(root, imported)).length > 0) ? imported : undefined;
}

/** The version of the language stays, because it decides the meaning of loop variables. The tester's requirements would need the network. */
function goModOf({ name, goMod = '' }: LabModule, hasOthers: boolean): string {
  const [, version = '1.21'] = /^go\s+(1\.\d+)/m.exec(goMod) ?? [];
  const requirements = hasOthers ? (goMod.match(/^require\s*(?:\([^)]*\)|.*)/gm) ?? []) : [];
  return [`module ${name}`, `go ${Number(version.slice(2)) < 15 ? '1.15' : version}`, ...requirements, ''].join('\n');
}
