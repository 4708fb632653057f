import type { Plugin } from 'vite';

/**
 * Fails the build of a worker if a chunk imports its entry. WebKit does not recognize the entry in such an import, and runs it a second
 * time. Two copies of the worker's code then answer each message of the page.
 */
export function workerEntryCheck(): Plugin {
  return {
    name: 'worker-entry-check',
    generateBundle(_options, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === 'chunk');
      const entries = new Set(chunks.filter(({ isEntry }) => isEntry).map(({ fileName }) => fileName));
      for (const { fileName, imports, dynamicImports } of chunks) {
        // A chunk lists itself for each `import()` that was inlined.
        const entry = [...imports, ...dynamicImports].find((name) => name !== fileName && entries.has(name));
        if (entry !== undefined) this.error(`${fileName} imports ${entry}, so WebKit would run that worker twice.`);
      }
    },
  };
}
