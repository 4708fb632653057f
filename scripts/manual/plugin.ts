import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { build, type Plugin } from 'vite';
import { contentTypeOf, fileOf } from '../../src/adapter/server/api/site-files.ts';
import { buildTarget } from '../browsers/oldest.ts';
import { styleSheets } from '../build/style-sheets.ts';
import { root } from '../root.mjs';
import { createManualFiles, type Files } from './files.ts';

/** A build of its own, so that it cannot change the chunks of the playground. The fonts get the same names in both. */
async function bundleAssets(plugins: Plugin[]): Promise<Files> {
  const built = await build({
    configFile: false,
    root,
    base: './',
    logLevel: 'error',
    plugins: [styleSheets(), ...plugins],
    build: {
      write: false,
      target: buildTarget,
      assetsInlineLimit: 0,
      cssCodeSplit: false,
      // A module would run after the first paint, and the wrong theme would flash.
      rolldownOptions: { input: { manual: `${root}src/ui/manual/main.ts` }, output: { format: 'iife' } },
    },
  });
  const output = [built].flat().flatMap((one) => ('output' in one ? one.output : []));
  return new Map(output.map((file) => [file.fileName, file.type === 'chunk' ? file.code : file.source]));
}

function addPages(assets: Files, licenseList: string): Files {
  const find = (ending: string): string => [...assets.keys()].find((name) => name.endsWith(ending)) ?? '';
  return new Map([...assets, ...createManualFiles({ script: find('.js'), style: find('.css') }, licenseList)]);
}

/** Writes docs/ as static pages into manual/ of the site. `plugins` see the modules of the manual's script. */
export function manualPages(licenseFile: string, plugins: Plugin[]): Plugin {
  let assets: Files = new Map();
  return {
    name: 'manual-pages',
    async generateBundle() {
      assets = await bundleAssets(plugins);
    },
    writeBundle: {
      // The list of licences is complete only then.
      order: 'post',
      async handler({ dir = '' }) {
        for (const [path, content] of addPages(assets, await readFile(`${dir}/${licenseFile}`, 'utf8'))) {
          await mkdir(dirname(`${dir}/${path}`), { recursive: true });
          await writeFile(`${dir}/${path}`, content);
        }
      },
    },
    configureServer({ middlewares, watcher }) {
      let built: Promise<Files> | undefined;
      watcher.on('all', () => {
        built = undefined;
      });
      middlewares.use((request, response, next) => {
        const path = fileOf(request.url ?? '') ?? '';
        if (!/^\/(?:manual|assets)\//.test(path)) return next();
        built ??= bundleAssets([]).then((bundled) => addPages(bundled, ''));
        built.then((files) => {
          const content = files.get(path.slice(1));
          response.writeHead(content === undefined ? 404 : 200, { 'content-type': contentTypeOf(path) }).end(content);
        }, next);
      });
    },
  };
}
