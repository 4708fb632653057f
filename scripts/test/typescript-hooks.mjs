// Lets a Node.js without support for TypeScript import the files of src. Sucrase keeps each line in its place, so stack traces are right.
import { readFileSync } from 'node:fs';
import { transform } from 'sucrase';

/** @type {import('node:module').LoadHook} */
export const load = (url, context, nextLoad) => {
  if (!url.endsWith('.ts')) return nextLoad(url, context);
  const { code } = transform(readFileSync(new URL(url), 'utf8'), {
    transforms: ['typescript'],
    disableESTransforms: true,
    keepUnusedImports: true,
  });
  return { format: 'module', source: code, shortCircuit: true };
};
