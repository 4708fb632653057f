import { mkdir, readdir, readFile, rename, rm, utimes, writeFile } from 'node:fs/promises';
import nodePath from 'node:path';
import { keepByteOrderMarks } from './byte-order-mark.mjs';
import { lastModifiedMs } from './last-modified.mjs';
import { libraryModules } from './library-modules.mjs';
import { completeLicenses } from './licenses.mjs';
import { root } from '../root.mjs';

const folder = `${root}dist-node`;
const bundle = `${folder}/whitewater.mjs`;
/** The list of source files of the bundle. */
const sourceList = `${folder}/sources.json`;

/** Files that influence the bundle but are not part of it. */
const buildFiles = [
  'scripts/build/byte-order-mark.mjs',
  'scripts/build/library-modules.mjs',
  'scripts/build/node-bundle.mjs',
  'package-lock.json',
  'package.json',
];

/** Returns whether the command is built from the current sources. */
export async function isBundleFresh() {
  const builtMs = await lastModifiedMs(bundle);
  const text = await readFile(sourceList, 'utf8').catch(() => undefined);
  if (builtMs === 0 || text === undefined) return false;
  const sources = /** @type {string[]} */ (JSON.parse(text));
  const modifiedMs = await Promise.all(sources.map((path) => lastModifiedMs(root + path)));
  // A source that no longer exists has the time 0.
  return modifiedMs.every((ms) => ms > 0 && ms <= builtMs);
}

/** Packages with native code cannot be bundled. They are optional dependencies, so the build must not need them. */
const external = ['classic-level'];

/** The file with the licences of the bundled packages. */
const licenseFile = 'licenses.md';

/**
 * Escapes characters that need two bytes. Otherwise Node.js keeps the whole text of the module in memory with two bytes for each character.
 *
 * @param {string} code
 */
function escapeWideCharacters(code) {
  return code.replaceAll(/[^\0-\xff]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Bundles the files and their imports to JavaScript modules.
 *
 * @param {Record<string, string>} input
 */
async function buildChunks(input) {
  const { build } = await import('vite');
  const results = await build({
    root,
    configFile: false,
    logLevel: 'error',
    plugins: [keepByteOrderMarks()],
    // The native decoder of msgpackr returns slices of a longer text, so each stored key would keep kilobytes in memory.
    define: { 'process.env.MSGPACKR_NATIVE_ACCELERATION_DISABLED': JSON.stringify('true') },
    ssr: { noExternal: true, external, target: 'node' },
    build: {
      ssr: true,
      target: 'node20',
      write: false,
      license: { fileName: licenseFile },
      minify: false,
      rolldownOptions: {
        input,
        // Paths in comments are relative to it. Builds from different folders would otherwise delete each other's chunks.
        cwd: root,
        external,
        // Each node keeps the whole text in memory.
        output: {
          entryFileNames: '[name].mjs',
          chunkFileNames: '[name]-[hash].mjs',
          comments: { jsdoc: false, annotation: false },
        },
      },
    },
  });
  const { output } = /** @type {import('vite').Rolldown.RolldownOutput} */ (results);
  const licenses = output.find((one) => one.type === 'asset' && one.fileName === licenseFile);
  return {
    chunks: output
      .filter((one) => one.type === 'chunk')
      .map(({ fileName, isEntry, moduleIds, code }) => ({
        fileName,
        isEntry,
        moduleIds,
        code: escapeWideCharacters(code),
      })),
    licenses: licenses?.type === 'asset' ? await completeLicenses(String(licenses.source)) : '',
  };
}

/**
 * Bundles a file and its imports to one JavaScript module.
 *
 * @param {string} entry
 */
export async function bundleFile(entry) {
  const [chunk, ...others] = (await buildChunks({ entry: root + entry })).chunks;
  if (chunk === undefined || others.length > 0) throw new Error(`${entry} must become one file.`);
  return chunk;
}

/** Returns the type declarations of the library as one file. */
async function storeDeclarations() {
  const parts = await Promise.all(Object.values(libraryModules).map(declarationsOf));
  // Programs that are compiled for older versions of JavaScript do not know `Symbol.asyncDispose`.
  return `/// <reference lib="esnext.disposable" />\n${parts.join('')}export {};\n`;
}

/** @param {string} path */
async function declarationsOf(path) {
  const { default: ts } = await import('typescript');
  const source = await readFile(root + path, 'utf8');
  const { outputText, diagnostics = [] } = ts.transpileDeclaration(source, {
    fileName: nodePath.basename(path),
    compilerOptions: { isolatedDeclarations: true, stripInternal: true, target: ts.ScriptTarget.ES2022 },
  });
  const [problem] = diagnostics;
  if (problem !== undefined) throw new Error(ts.flattenDiagnosticMessageText(problem.messageText, '\n'));
  const names = Object.values(libraryModules).map((one) => nodePath.basename(one));
  const declarations = outputText.replaceAll(
    /^(?:import|export) .* from '(.*)';\r?\n/gm,
    (_line, /** @type {string} */ from) => {
      if (names.includes(nodePath.basename(from))) return '';
      throw new Error(`${path} uses types of ${from} in its public signatures.`);
    },
  );
  return (
    declarations
      // The package does not export the base class.
      .replace('export declare abstract class', 'declare abstract class')
      // TypeScript 6 declares methods with a symbol as name twice, first as properties.
      .replace(/(?:\n {4}\/\*\*.*\*\/)?\n {4}\[Symbol\.asyncDispose\]: .*;/, '')
  );
}

/**
 * Returns the project's own files among the modules, relative to its folder. Vite's ids have slashes also on Windows.
 *
 * @param {readonly string[]} ids
 * @param {string} projectFolder
 * @param {Pick<typeof nodePath, 'isAbsolute' | 'relative' | 'sep'>} paths
 */
export function sourcesAmong(ids, projectFolder, paths = nodePath) {
  return ids
    .filter((id) => paths.isAbsolute(id))
    .map((id) => paths.relative(projectFolder, id).replaceAll(paths.sep, '/'))
    .filter((path) => !paths.isAbsolute(path) && !/^\.\.\/|(?:^|\/)node_modules\//.test(path));
}

/**
 * Bundles the command and the module that programs import to plain JavaScript, so that they need no loader. Writes the entry modules
 * last, so that two processes can build at once.
 */
export async function buildBundle() {
  const startedAt = new Date();
  const { chunks, licenses } = await buildChunks({
    whitewater: `${root}src/cli/main.ts`,
    'raft-store': root + libraryModules.store,
    'exam-thread': `${root}src/exam/node/exam-thread.ts`,
    'node-thread': `${root}src/exam/node/node-thread.ts`,
  });
  // A file that is imported as text has `?raw` behind its path.
  const modules = chunks.flatMap(({ moduleIds }) => moduleIds.map((id) => id.replace(/\?raw$/, '')));
  await mkdir(folder, { recursive: true });
  const write = async (/** @type {string} */ name, /** @type {string} */ text) => {
    const part = `${folder}/${name}.${process.pid}.part`;
    await writeFile(part, text);
    // The bundle gets the time of the start, so that a source that changes during the build is newer.
    await utimes(part, startedAt, startedAt);
    await rename(part, `${folder}/${name}`);
  };
  const declarations = await storeDeclarations();
  await write('raft-store.d.mts', declarations);
  // Node.js warns when a program requires an ES module itself, but not when an installed package does.
  await write('raft-store.d.cts', declarations);
  await write('raft-store.cjs', "module.exports = require('./raft-store.mjs');\n");
  await write(licenseFile, licenses);
  for (const { fileName, code, isEntry } of chunks) if (!isEntry) await write(fileName, code);
  await write('sources.json', JSON.stringify([...sourcesAmong(modules, root), ...buildFiles]));
  for (const { fileName, code, isEntry } of chunks) if (isEntry) await write(fileName, code);
  const names = new Set(chunks.map(({ fileName }) => fileName));
  for (const name of await readdir(folder)) {
    // Keeps the type declarations and the list of sources.
    if (!names.has(name) && name.endsWith('.mjs')) await rm(`${folder}/${name}`, { force: true });
  }
}
