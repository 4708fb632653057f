import { readFile } from 'node:fs/promises';
import nodePath from 'node:path';
import { libraryEntries, libraryModules } from './library-modules.ts';
import { root } from '../root.mjs';

/**
 * Returns the type declarations of the library, by file name. One file declares everything and the others refer to it, because
 * TypeScript takes two declarations of a class with private fields for different types.
 */
export async function buildDeclarations(): Promise<Record<string, string>> {
  const parts = await Promise.all(Object.values(libraryModules).map(declarationsOf));
  const client = await readFile(root + libraryEntries.client, 'utf8');
  return {
    // Only the target `esnext` knows `Symbol.asyncDispose`. With the default target of TypeScript 7, a program would not compile.
    'raft-store.d.cts': `/// <reference lib="esnext.disposable" />\n${parts.join('')}export {};\n`,
    'raft-store.d.mts': 'export * from "./raft-store.cjs";\n',
    'client.d.cts': client.replaceAll(/from\s'.*'/g, 'from "./raft-store.cjs"'),
    'client.d.mts': 'export * from "./client.cjs";\n',
  };
}

async function declarationsOf(path: string) {
  const { default: ts } = await import('typescript');
  const source = await readFile(root + path, 'utf8');
  const { outputText, diagnostics = [] } = ts.transpileDeclaration(source, {
    fileName: nodePath.basename(path),
    compilerOptions: { isolatedDeclarations: true, stripInternal: true, target: ts.ScriptTarget.ES2022 },
  });
  const [problem] = diagnostics;
  if (problem !== undefined) throw new Error(ts.flattenDiagnosticMessageText(problem.messageText, '\n'));
  const names = Object.values(libraryModules).map((one) => nodePath.basename(one));
  const declarations = outputText.replaceAll(/^(?:import|export) .* from '(.*)';\r?\n/gm, (_line, from: string) => {
    if (names.includes(nodePath.basename(from))) return '';
    throw new Error(`${path} uses types of ${from} in its public signatures.`);
  });
  return (
    declarations
      // The package does not export the base class.
      .replace('export declare abstract class', 'declare abstract class')
      // TypeScript 6 declares methods with a symbol as name twice, first as properties.
      .replace(/(?:\n {4}\/\*\*.*\*\/)?\n {4}\[Symbol\.asyncDispose\]: .*;/, '')
  );
}
