import { mkdir, readdir, readFile, rename, rm, utimes, writeFile } from 'node:fs/promises';
import nodePath from 'node:path';
import type { Rolldown } from 'vite';
import { keepByteOrderMarks } from './byte-order-mark.ts';
import { bundleFolder, bundleName, sourceList } from './check-bundle.mjs';
import { buildDeclarations } from './declarations.ts';
import { libraryEntries } from './library-modules.ts';
import { completeLicenses } from './licenses.ts';
import { root } from '../root.mjs';

type Chunk = Pick<Rolldown.OutputChunk, 'code' | 'exports' | 'fileName' | 'isEntry' | 'moduleIds'>;

/** Files that influence the bundle but are not part of it. */
const buildFiles = [
  'scripts/build/byte-order-mark.ts',
  'scripts/build/declarations.ts',
  'scripts/build/library-modules.ts',
  'scripts/build/node-bundle.ts',
  'package-lock.json',
  'package.json',
];

/** Lists the packages that npm installs with this one. All others are bundled: see "The package" in CONTRIBUTING.md. */
async function listDependencies() {
  const manifest = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as Record<
    'dependencies' | 'optionalDependencies',
    Record<string, string>
  >;
  return Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies });
}

const formats = {
  module: { format: 'es', entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' },
  commonjs: {
    format: 'cjs',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    strict: true,
    // Jest refuses `import()` by default.
    dynamicImportInCjs: false,
  },
} satisfies Record<string, Rolldown.OutputOptions>;

// Programs have bundled the library into an ES module with esbuild. Such a bundle has no `__filename`, and its own `require` only
// passes calls on to a global one. An ES module that is not bundled sees no `require`, so nothing changes for it.
const OWN_URL = "require('node:url').pathToFileURL(typeof __filename === 'string' ? __filename : process.argv[1]).href";
const requireInBundles = {
  fileName: 'require-in-bundles.mjs',
  isEntry: false,
  moduleIds: [],
  code: `import { createRequire } from "node:module";
if (typeof require === "function" && import.meta.url) globalThis.require ??= createRequire(import.meta.url);
`,
};

/** The file with the licences of the bundled packages. */
const licenseFile = 'licenses.md';

/**
 * Escapes characters that need two bytes. Otherwise Node.js keeps the whole text of the module in memory with two bytes for each character.
 */
function escapeWideCharacters(code: string) {
  return code.replaceAll(/[^\0-\xff]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Bundles the files and their imports to JavaScript modules. */
async function buildChunks(input: Record<string, string>, format: keyof typeof formats) {
  const external = await listDependencies();
  const { build } = await import('vite');
  const results = await build({
    root,
    configFile: false,
    logLevel: 'error',
    plugins: [keepByteOrderMarks()],
    // The native decoder of msgpackr returns slices of a longer text, so each stored key would keep kilobytes in memory.
    define: {
      'process.env.MSGPACKR_NATIVE_ACCELERATION_DISABLED': JSON.stringify('true'),
      ...(format === 'commonjs' && { 'import.meta.url': OWN_URL }),
    },
    ssr: { noExternal: true, external, target: 'node' },
    build: {
      ssr: true,
      target: 'node26',
      write: false,
      license: { fileName: licenseFile },
      minify: false,
      rolldownOptions: {
        input,
        // Paths in comments are relative to it. Builds from different folders would otherwise delete each other's chunks.
        cwd: root,
        // An optional package may be missing.
        external,
        // Each node keeps the whole text in memory.
        output: {
          ...formats[format],
          comments: { jsdoc: false, annotation: false },
        },
      },
    },
  });
  const { output } = results as Rolldown.RolldownOutput;
  const licenses = output.find((one) => one.type === 'asset' && one.fileName === licenseFile);
  return {
    chunks: output
      .filter((one) => one.type === 'chunk')
      .map(({ fileName, isEntry, moduleIds, exports, code }) => ({
        exports,
        fileName,
        isEntry,
        moduleIds,
        code: escapeWideCharacters(code),
      })),
    licenses: licenses?.type === 'asset' ? await completeLicenses(String(licenses.source)) : '',
  };
}

/** Bundles a file and its imports to one JavaScript module. */
export async function bundleFile(entry: string): Promise<Chunk> {
  const [chunk, ...others] = (await buildChunks({ entry: root + entry }, 'module')).chunks;
  if (chunk === undefined || others.length > 0) throw new Error(`${entry} must become one file.`);
  return chunk;
}

/** Makes an ES module that passes on the exports of a CommonJS entry, so that `import` and `require` give the same classes. */
function wrapAsModule({ fileName, exports }: { fileName: string; exports: readonly string[] }) {
  const code = `import "./${requireInBundles.fileName}";\nexport { ${exports.join(', ')} } from "./${fileName}";\n`;
  return { fileName: fileName.replace(/cjs$/, 'mjs'), isEntry: true, moduleIds: [], code };
}

/** Returns the project's own files among the modules, relative to its folder. Vite's ids have slashes also on Windows. */
export function sourcesAmong(
  ids: readonly string[],
  projectFolder: string,
  paths: Pick<typeof nodePath, 'isAbsolute' | 'relative' | 'sep'> = nodePath,
): string[] {
  return ids
    .filter((id) => paths.isAbsolute(id))
    .map((id) => paths.relative(projectFolder, id).replaceAll(paths.sep, '/'))
    .filter((path) => !paths.isAbsolute(path) && !/^\.\.\/|(?:^|\/)node_modules\//.test(path));
}

/**
 * Bundles the command and the module that programs import to plain JavaScript, so that they need no loader. Writes the entry modules
 * after their chunks, so that two processes can build at once. The command's is the last, so that an interrupted build is repeated.
 */
export async function buildBundle(): Promise<void> {
  const startedAt = new Date();
  const libraryInput = Object.fromEntries(Object.entries(libraryEntries).map(([name, path]) => [name, root + path]));
  const commandInput = {
    whitewater: `${root}src/cli/main.ts`,
    'exam-thread': `${root}src/exam/node/exam-thread.ts`,
    'node-thread': `${root}src/exam/node/node-thread.ts`,
  };
  const [library, command] = await Promise.all([
    buildChunks(libraryInput, 'commonjs'),
    buildChunks(commandInput, 'module'),
  ]);
  const wrappers = library.chunks.filter(({ isEntry }) => isEntry).map(wrapAsModule);
  const chunks = [...library.chunks, requireInBundles, ...wrappers, ...command.chunks];
  // A file that is imported as text has `?raw` behind its path.
  const modules = chunks.flatMap(({ moduleIds }) => moduleIds.map((id) => id.replace(/\?raw$/, '')));
  await mkdir(bundleFolder, { recursive: true });
  const write = async (name: string, text: string) => {
    const part = `${bundleFolder}/${name}.${process.pid}.part`;
    await writeFile(part, text);
    // The bundle gets the time of the start, so that a source that changes during the build is newer.
    await utimes(part, startedAt, startedAt);
    await rename(part, `${bundleFolder}/${name}`);
  };
  for (const [name, text] of Object.entries(await buildDeclarations())) await write(name, text);
  // The command contains every package that the library does.
  await write(licenseFile, command.licenses);
  for (const { fileName, code, isEntry } of chunks) if (!isEntry) await write(fileName, code);
  await write(sourceList, JSON.stringify([...new Set(sourcesAmong(modules, root)), ...buildFiles]));
  for (const { fileName, code, isEntry } of chunks) if (isEntry && fileName !== bundleName) await write(fileName, code);
  for (const { fileName, code } of chunks) if (fileName === bundleName) await write(fileName, code);
  const names = new Set(chunks.map(({ fileName }) => fileName));
  for (const name of await readdir(bundleFolder)) {
    // Keeps the type declarations and the list of sources.
    if (!names.has(name) && /\.[cm]js$/.test(name)) await rm(`${bundleFolder}/${name}`, { force: true });
  }
}
