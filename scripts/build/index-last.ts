import { rename, rm, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Plugin } from 'vite';

const INDEX = 'index.html';

/**
 * The scripts take index.html as proof of a whole site. So a build removes it before it touches any other file, and writes it after all
 * others. List this plugin last.
 */
export function indexLast(): Plugin[] {
  let path = '';
  let html: string | Uint8Array | undefined;
  let isRestWritten = false;
  return [
    {
      name: 'remove-index-first',
      apply: 'build',
      // Vite empties the folder in the same hook.
      enforce: 'pre',
      configResolved({ root, build }) {
        path = resolve(root, build.outDir, INDEX);
      },
      renderStart: { order: 'pre', handler: () => rm(path, { force: true }) },
    },
    {
      name: 'write-index-last',
      apply: 'build',
      enforce: 'post',
      generateBundle: {
        order: 'post',
        handler(_options, bundle) {
          const index = bundle[INDEX];
          if (index?.type !== 'asset') return this.error(`The build has made no ${INDEX}.`);
          html = index.source;
          isRestWritten = false;
          delete bundle[INDEX];
        },
      },
      writeBundle: {
        order: 'post',
        handler() {
          isRestWritten = true;
        },
      },
      // A check can still fail the build in this hook. It also runs after a failure.
      closeBundle: {
        order: 'post',
        async handler() {
          if (html === undefined || !isRestWritten) return;
          const part = `${path}.${process.pid}.part`;
          await writeFile(part, html);
          await rename(part, path);
        },
      },
    },
  ];
}
