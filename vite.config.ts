import { readFile, writeFile } from 'node:fs/promises';
import react from '@vitejs/plugin-react';
import { build, defineConfig, normalizePath, type Plugin, type Rolldown } from 'vite';
import { oldBrowserNotice } from './scripts/browsers/notice.ts';
import { buildTarget } from './scripts/browsers/oldest.ts';
import { keepByteOrderMarks } from './scripts/build/byte-order-mark.ts';
import { indexLast } from './scripts/build/index-last.ts';
import { addWorkerLicenses, completeLicenses } from './scripts/build/licenses.ts';
import { linkPreview } from './scripts/build/link-preview.ts';
import { exitOnPathObstacle } from './scripts/build/obstacles.ts';
import { manualPages } from './scripts/manual/plugin.ts';
import { partsLists } from './scripts/build/parts-lists.ts';
import { styleSheets } from './scripts/build/style-sheets.ts';
import { workerEntryCheck } from './scripts/build/worker-entry-check.ts';

/**
 * The resources that the built page may load: its own files, and the sockets and addresses of clusters elsewhere,
 * which the person names. No inline script and no eval.
 */
const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data: blob:",
  "font-src 'self'",
  // src/play/control/remote/keep-page-files.ts
  "worker-src 'self' blob:",
  // public/sandbox.html
  "frame-src 'self'",
  "connect-src 'self' ws: wss: http: https:",
  "base-uri 'none'",
  "form-action 'none'",
].join('; ');

/** Matches the source files whose paths end in one of the names. */
function matchModules(...names: readonly string[]): (id: string) => boolean {
  const pattern = new RegExp(`/src/.*/(?:${names.join('|')})\\.tsx?$`);
  return (id) => pattern.test(normalizePath(id));
}

const fileGroups: Rolldown.CodeSplittingGroup[] = [
  // The modules that the page loads first. As one file they are smaller than as twenty. To follow their imports would add all icons.
  { name: 'first', tags: ['$initial'], includeDependenciesRecursively: false },
  // The other icons would be forty tiny files.
  { name: 'icons', test: /lucide-react/, includeDependenciesRecursively: false },
  // Every visit of Play loads these modules and their imports just after the stage. Apart they are over a hundred requests.
  {
    name: 'engine',
    test: matchModules(
      'engine-chunk',
      'shared-disks',
      'motion-layer',
      'slowdown',
      'cluster-status',

      'timing-warnings',
    ),
  },
  {
    name: 'stage',
    test: matchModules('stage-drawing', 'stage-words', 'cut-controls', 'stage/moments', 'write-badge', 'device-label'),
  },
  {
    name: 'panels',
    test: matchModules(
      'client-panel',
      'clock-bar',
      'commands/plan',
      'diagram-panel',
      'first-steps',
      'side-logs',
      'side-tabs',
      'splitter',
      'stage-switch',
      'stage-tools',
      'tagline-buttons',
      'timeline-panel',
    ),
  },
  // A phone in a lesson fetches all of the following. Each separate file costs it about 600 bytes in headers, imports and worse compression.
  // A group takes the imports that no earlier group has, so shared modules come first. Every visit of Play loads the first five groups.
  { name: 'checkers', test: matchModules('use-run-monitor', 'check-timeline') },
  { name: 'runs', test: matchModules('saved-runs', 'run-link', 'watch-starts') },
  { name: 'files', test: matchModules('runs/files', 'copy-link') },
  { name: 'fields', test: matchModules('widgets/select', 'modal-dialog', 'timing-fields', 'copy-field') },
  {
    name: 'menus',
    test: matchModules(
      'command-palette',
      'fault-forms',
      'lease-badge',
      'more-menu',
      'more-panels',
      'node-toolbar',
      'second-run-watcher',
      'stage-menu',
      'stage-tooltip',
    ),
  },
  { name: 'links', test: matchModules('runs/links', 'runs/beside', 'show-harm') },
  {
    name: 'marks',
    test: matchModules(
      'announcer',
      'breakpoint-list',
      'condition-chips',
      'diagram-key',
      'island-mark',
      'jump-buttons',
      'leader-change-list',
      'moment-buttons',
      'name-tags',
      'sabotage-mark',
      'stage/why',
      'zoom-buttons',
    ),
  },
  {
    name: 'details',
    test: matchModules(
      'changes-panel',
      'checks-panel',
      'diagram-card',
      'help-dialog',
      'host-dialog',
      'legend-popover',
      'load-panel',
      'node-panel',
      'runs-panel',
    ),
  },
  { name: 'schemas', test: matchModules('events/event-schema', 'parse-breakpoints') },
  { name: 'remote', test: matchModules('attach-from-page', 'keep-page-files', 'offer-start-over') },
  { name: 'compression', test: matchModules('packed-events') },
  { name: 'reports', test: matchModules('reports/formats', 'report-title', 'save-real-timeline') },
];

function contentSecurityPolicyTag(): Plugin {
  return {
    name: 'content-security-policy-tag',
    apply: 'build',
    transformIndexHtml: () => [
      {
        tag: 'meta',
        attrs: { 'http-equiv': 'Content-Security-Policy', content: contentSecurityPolicy },
        injectTo: 'head-prepend',
      },
    ],
  };
}

/** Fails the build if a module that should load later is also imported statically. */
function lazyImportCheck(): Plugin {
  const problems: string[] = [];
  return {
    name: 'lazy-import-check',
    apply: 'build',
    onLog(_level, { code, message }) {
      // The list of panels shares a file with some of them, see `fileGroups`.
      const isExpected = message.includes('dynamically imported by src/ui/shell/panel-registry.ts but');
      if (code === 'INEFFECTIVE_DYNAMIC_IMPORT' && !isExpected) problems.push(message);
    },
    closeBundle() {
      if (problems.length > 0) this.error(problems.join('\n'));
    },
  };
}

const SANDBOX_WORKER = '/workers/sandbox-worker.ts';

/** The sandbox gets its worker as one text, so the server for development must bundle it, too. */
function sandboxWorkerBundle(): Plugin {
  return {
    name: 'sandbox-worker-bundle',
    configureServer: ({ middlewares }) => {
      middlewares.use((request, response, next) => {
        if (request.url?.startsWith(`${SANDBOX_WORKER}?worker_file`) !== true) return next();
        const lib = { entry: import.meta.dirname + SANDBOX_WORKER, formats: ['es' as const] };
        build({ configFile: false, logLevel: 'error', build: { lib, write: false } }).then((built) => {
          const [first] = [built].flat();
          response.end(first !== undefined && 'output' in first ? first.output[0].code : '');
        }, next);
      });
    },
  };
}

const licenseFile = 'licenses.md';

/** Of the workers and of the manual's script, which are bundled apart from the page. */
const workerModules = new Set<string>();

function workerModuleList(): Plugin {
  return { name: 'worker-module-list', moduleParsed: ({ id }) => void workerModules.add(normalizePath(id)) };
}

function licenseTexts(): Plugin {
  return {
    name: 'license-texts',
    apply: 'build',
    writeBundle: async ({ dir = '' }) => {
      const path = `${dir}/${licenseFile}`;
      const list = await addWorkerLicenses(await readFile(path, 'utf8'), workerModules);
      await writeFile(path, await completeLicenses(list));
    },
  };
}

// For `npm run build` and `npm pack`, which start Vite directly.
exitOnPathObstacle();

export default defineConfig({
  // Relative addresses: the site works from any folder of any server.
  base: './',
  plugins: [
    react(),
    styleSheets(),
    contentSecurityPolicyTag(),
    oldBrowserNotice(),
    linkPreview(process.env['SITE_URL']),
    partsLists(),
    sandboxWorkerBundle(),
    lazyImportCheck(),
    licenseTexts(),
    manualPages(licenseFile, [workerModuleList()]),
    keepByteOrderMarks(),
    indexLast(),
  ],
  resolve: {
    // The policy forbids eval, and this build of msgpackr does not try it.
    alias: [{ find: /^msgpackr$/, replacement: 'msgpackr/index-no-eval' }],
  },
  worker: {
    format: 'es',
    plugins: () => [keepByteOrderMarks(), workerModuleList(), workerEntryCheck()],
    // Each worker is one file, because a second one would import the shared modules from the entry.
    rolldownOptions: { output: { charset: 'ascii', codeSplitting: false } },
  },
  build: {
    target: buildTarget,
    reportCompressedSize: false,
    outDir: 'dist',
    // The policy allows no fonts in data addresses.
    assetsInlineLimit: 0,
    license: { fileName: licenseFile },
    rolldownOptions: {
      // The command builds the site from any working directory, and `lazyImportCheck` reads paths that are relative to this one.
      cwd: import.meta.dirname,
      // Reads only the icons in use, of more than two thousand.
      experimental: { lazyBarrel: true },
      // A browser keeps the text of a script, and a single other character would double its memory.
      output: { charset: 'ascii', codeSplitting: { groups: fileGroups } },
    },
  },
  preview: { host: '127.0.0.1', port: 5173, strictPort: true },
});
