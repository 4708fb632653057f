// The rules for imports, from coarse to fine: `parts` orders the folders of src, `folders` lists what each folder may import,
// and `layers` orders the inside of the large folders. An import must pass all three.
/** @typedef {{ folders: readonly string[], packages: readonly string[], needsNodeJs?: boolean }} Folder */

/** A part imports only those in earlier rows, so no tool imports another. `workers` has entry points, which import what they run. */
const parts = [['core'], ['adapter'], ['play'], ['learn', 'exam', 'lab', 'inspect'], ['ui', 'cli']];

/** Runs and their timelines. */
const timeline = ['src/core/run-input', 'src/core/timeline', 'src/core/run', 'src/core/regions'];

/** One node, without its surroundings. */
const node = ['src/core/driver', 'src/core/storage', ...timeline, 'src/core/kv', 'src/core/raft'];

/** A simulated cluster, with its checks. */
const simulator = ['src/core/sim', 'src/core/check', ...node];

/** A real node. */
const server = ['src/adapter/server', 'src/adapter/protocol', ...node];

/**
 * The imports of each folder. All but `src/core/raft` also import `src/core/base`. `needsNodeJs` keeps a folder out of browsers.
 *
 * @type {Readonly<Record<string, Folder>>}
 */
const folders = {
  'src/core/base': { folders: [], packages: ['@exodus/bytes', 'crc-32', 'damerau-levenshtein', 'jsonc-parser'] },
  'src/core/raft': { folders: [], packages: [] },
  'src/core/kv': { folders: ['src/core/raft'], packages: ['msgpackr', 'valibot'] },
  'src/core/regions': { folders: ['src/core/raft'], packages: ['@types/d3-dsv', 'd3-dsv', 'valibot'] },
  'src/core/run': { folders: ['src/core/regions', 'src/core/raft', 'src/core/kv'], packages: ['valibot'] },
  'src/core/run-input': {
    folders: ['src/core/timeline', 'src/core/run', 'src/core/regions', 'src/core/raft', 'src/core/kv'],
    packages: ['@scure/base', 'fflate', 'valibot'],
  },
  'src/core/timeline': {
    folders: ['src/core/run', 'src/core/regions', 'src/core/raft', 'src/core/kv'],
    packages: ['@types/d3-dsv', 'd3-dsv', 'fflate', 'immutable', 'valibot'],
  },
  'src/core/check': { folders: [...timeline, 'src/core/kv', 'src/core/raft'], packages: ['valibot'] },
  'src/core/yaml': { folders: [...timeline], packages: ['valibot', 'yaml'] },
  'src/inspect': {
    folders: ['src/core/check', ...timeline, 'src/core/kv'],
    packages: ['@exodus/bytes', '@noble/hashes', 'crc-32', 'fflate', 'modern-tar', 'msgpackr', 'valibot'],
  },
  'src/core/driver': { folders: [...timeline, 'src/core/kv', 'src/core/raft'], packages: [] },
  'src/core/storage': {
    folders: ['src/core/driver', 'src/core/kv', 'src/core/raft'],
    packages: ['valibot', 'abstract-level', 'browser-level', 'memory-level'],
  },
  'src/core/sim': {
    folders: ['src/core/check', 'src/core/storage', 'src/core/driver', ...timeline, 'src/core/kv', 'src/core/raft'],
    packages: [],
  },
  'src/learn/typed-logs': { folders: simulator, packages: ['@types/d3-dsv', 'd3-dsv'] },
  'src/lab': { folders: simulator, packages: [] },
  'src/exam/core': {
    folders: ['src/core/sim', 'src/core/check', 'src/core/driver', ...timeline, 'src/core/kv', 'src/core/raft'],
    packages: ['sucrase', 'valibot'],
  },
  'src/exam/sandbox': { folders: ['src/exam/core', ...simulator], packages: ['@lezer/javascript'] },
  'src/adapter/protocol': {
    folders: ['src/core/driver', ...timeline, 'src/core/kv', 'src/core/raft'],
    packages: ['@noble/hashes', 'valibot'],
  },
  workers: {
    folders: [
      'src/play/control',
      'src/play/node-worker',
      'src/play/member-worker',
      'src/adapter/protocol',
      'src/inspect',
      'src/exam/sandbox',
      'src/exam/core',
      'src/lab',
      'src/learn/typed-logs',
      ...simulator,
    ],
    packages: ['comlink'],
  },
  'src/play/cluster-state': { folders: [...timeline, 'src/core/kv', 'src/core/raft'], packages: [] },
  'src/play/node-worker': { folders: simulator, packages: ['comlink'] },
  'src/play/member-worker': { folders: ['src/adapter/protocol', ...node], packages: [] },
  'src/play/control': {
    folders: [
      'src/play/node-worker',
      'src/play/member-worker',
      'src/play/cluster-state',
      'src/adapter/protocol',
      ...simulator,
    ],
    packages: [
      '@noble/ciphers',
      '@noble/ed25519',
      '@noble/hashes',
      '@scure/base',
      'comlink',
      'fflate',
      'idb-keyval',
      'valibot',
    ],
  },
  'src/play/narration': {
    folders: ['src/play/cluster-state', 'src/play/control', ...timeline, 'src/core/kv', 'src/core/raft'],
    packages: [],
  },
  'src/play/reports': {
    folders: ['src/play/narration', ...timeline, 'src/core/kv', 'src/core/raft'],
    packages: [],
  },
  'src/learn': {
    folders: ['src/play/narration', 'src/play/control', 'src/core/yaml', 'src/learn/typed-logs', ...simulator],
    packages: ['valibot', 'yaml'],
  },
  'src/exam/browser': {
    folders: ['src/play/control', 'workers', 'src/exam/sandbox', 'src/exam/core', 'src/adapter/protocol', ...simulator],
    packages: ['@scure/base', 'valibot'],
  },
  'src/ui': {
    folders: [
      'src/inspect',
      'src/play/cluster-state',
      'src/learn',
      'src/play/reports',
      'src/play/narration',
      'src/learn/typed-logs',
      'src/lab',
      'src/exam/browser',
      'src/exam/core',
      'src/play/control',
      'src/adapter/protocol',
      'examples',
      'src/core/check',
      ...timeline,
      'src/core/kv',
      'src/core/raft',
    ],
    packages: [
      'react',
      'react-dom',
      'zustand',
      'radix-ui',
      'lucide-react',
      '@fontsource-variable/[a-z-]+',
      'valibot',
      'immutable',
      'd3-geo',
      'd3-scale',
      'd3-selection',
      'd3-zoom',
      'topojson-client',
      'world-atlas',
      '@scure/base',
      '@tanstack/react-virtual',
      'gifenc',
      'markdown-it',
      'minisearch',
      'stemmer',
      'uqr',
      '@codemirror/[a-z-]+',
      '@lezer/highlight',
      '@types/react',
      '@types/react-dom',
      '@types/d3-[a-z]+',
      '@types/topojson-[a-z]+',
    ],
  },
  'src/adapter/server': {
    folders: ['src/adapter/protocol', 'src/core/yaml', ...node],
    packages: [
      '@peculiar/x509',
      '@types/node',
      '@types/ws',
      'classic-level',
      'fastify',
      'negotiator',
      'msgpackr',
      'pino',
      '@prometheus-io/client',
      'reflect-metadata',
      'valibot',
      'ws',
    ],
    needsNodeJs: true,
  },
  'src/inspect/etcd': {
    folders: ['src/adapter/server', 'src/adapter/protocol', 'src/inspect', ...node],
    packages: ['@types/node', '@types/ws', 'valibot', 'ws'],
    needsNodeJs: true,
  },
  'src/exam/node': {
    folders: ['src/exam/core', 'src/adapter/server', 'src/adapter/protocol', ...simulator],
    packages: ['@types/node', '@types/which', '@types/ws', 'cross-spawn', 'valibot', 'which', 'ws', 'yaml'],
    needsNodeJs: true,
  },
  'src/adapter/supervisor': { folders: server, packages: ['@types/node', 'valibot', 'yaml'], needsNodeJs: true },
  'src/adapter/hosted': {
    folders: ['src/adapter/supervisor', ...server],
    packages: ['@types/node', '@types/ws', 'valibot', 'ws', 'yaml'],
    needsNodeJs: true,
  },
  'src/adapter/recovery': {
    folders: ['src/adapter/supervisor', ...server],
    packages: ['@types/node', 'classic-level', 'valibot', 'yaml'],
    needsNodeJs: true,
  },
  'src/lab/node': {
    folders: ['src/lab', 'src/adapter/supervisor', ...server],
    packages: ['@types/node', 'yaml'],
    needsNodeJs: true,
  },
  'src/cli': {
    folders: [
      'src/adapter/hosted',
      'src/adapter/supervisor',
      'src/adapter/recovery',
      'src/lab/node',
      'src/inspect/etcd',
      'src/exam/node',
      'src/exam/core',
      'src/adapter/server',
      'src/learn',
      'src/play/reports',
      'src/learn/typed-logs',
      'src/lab',
      'src/play/control',
      'src/core/yaml',
      'src/adapter/protocol',
      'src/inspect',
      ...simulator,
    ],
    packages: [
      '@types/node',
      '@types/ws',
      'commander',
      'entities',
      'glob',
      'open',
      'string-width',
      'uqr',
      'valibot',
      'wrap-ansi',
      'ws',
      'yaml',
    ],
    needsNodeJs: true,
  },
};

/** The order of the layers of a folder. Each imports only those before it, and no file that is not in a layer. */
const layers = {
  'src/inspect': ['model/', 'read/', 'facts/', 'systems/', 'diagnosis/', 'advice/', 'report/'],
  'src/adapter/server': [
    'system/', // Permissions, locks, durable writes, timers, the logger
    'config/', // `cluster.yml`, TLS files, and all fixed limits in `src/adapter/server/config/limits.ts`
    'disk/', // The database, its journal and marker, free space, the format of backups
    'net/', // Listening, connection limits, errors of the API, the HTTP client
    'peers/', // The WebSockets between nodes
    'credentials/', // The token, peer secret and certificates of a running node, and their files
    'node/', // The running node: identity, membership, status, its own clients
    'api/', // HTTP routes, guards, metrics, and the sockets of clients and pages
    'library/', // `RaftClient`, and the methods and errors that it shares with `RaftStore`
  ],
  'src/core/timeline': [
    'events/', // The types of events, and their schema
    'view/', // The fold, and what can be read from a view
    'outages/', // Gives the fold of outages the events of a real cluster in the order in which they happened
    'requests/', // The index of requests: what became of each
    'blocks/', // Holds the events, packs the older ones, and folds the view after any of them
    'archive/', // Keeps the events that a timeline drops, without idle heartbeats
    'timeline.ts', // Passes each event to the parts above, and moves the oldest to the archive
    'describe/', // Events and actions in words
    'request-queries/', // Finds requests on a timeline, such as those that a change of leader affected
    'causes/', // The causes of an event, and the turn that it belongs to
    'timing/', // Warnings about timeouts and the settings of elections
    'branches/', // Runs that differ from a recorded one, and the messages of moves by hand
    'export/', // The formats of exported timelines. The reports are in `src/play/reports`.
  ],
  'src/play/narration': [
    'narrated.ts', // The moment that the screen shows
    'names/', // The names of nodes, requests and events
    'facts/', // Derives typed facts from the events
    'decisions/', // Derives the checks and effects of one turn of a node
    'words/', // The short and the long wording of each kind of fact, and the rules that they cite
    'episodes/', // Cuts a run into episodes, and selects the facts of each
    'moment/', // The headline, the caption and the other words of one moment
  ],
  'src/ui': ['widgets/', 'manual/', 'state/', 'views/', 'features/', 'shell/'],
};

/** Matches the files of a folder, except those of an inner folder that has its own entry. */
function patternOf(/** @type {string} */ name) {
  const inner = Object.keys(folders).filter((other) => other.startsWith(`${name}/`));
  return `^${inner.map((other) => `(?!${other}/)`).join('')}${name}/`;
}

const pathsOf = (/** @type {string} */ name, /** @type {Folder} */ { folders: others, packages }) => [
  patternOf(name),
  ...(name === 'src/core/raft' ? [] : [patternOf('src/core/base')]),
  ...others.map(patternOf),
  ...packages.map((packageName) => `^node_modules/${packageName}/`),
];

/** @returns {import('dependency-cruiser').IForbiddenRuleType} */
const importsOf = (/** @type {string} */ name, /** @type {Folder} */ folder) => ({
  name: `imports-of-${name}`,
  severity: 'error',
  from: { path: patternOf(name) },
  to: {
    couldNotResolve: false,
    pathNot: pathsOf(name, folder),
    dependencyTypesNot: folder.needsNodeJs === true ? ['core'] : [],
  },
});

/** @returns {import('dependency-cruiser').IForbiddenRuleType[]} */
const orderOf = (/** @type {string} */ name, /** @type {readonly string[]} */ order) => [
  ...order.map((layer, place) => ({
    name: `layer-of-${name}/${layer}`,
    severity: /** @type {const} */ ('error'),
    from: { path: `^${name}/${layer}` },
    to: { path: patternOf(name), pathNot: `^${name}/(${order.slice(0, place + 1).join('|')})` },
  })),
  {
    name: `unknown-layer-of-${name}`,
    comment: 'A new folder needs a place in `layers`.',
    severity: 'error',
    from: { path: `${patternOf(name)}[^/]+/`, pathNot: `^${name}/(${order.join('|')})` },
    to: {},
  },
];

/** @type {import('dependency-cruiser').IForbiddenRuleType[]} */
const orderOfParts = parts.flatMap((row, place) =>
  row.map((part) => ({
    name: `order-of-parts-from-${part}`,
    severity: 'error',
    from: { path: `^src/${part}/` },
    to: { path: '^src/', pathNot: `^src/(${[part, ...parts.slice(0, place).flat()].join('|')})/` },
  })),
);

const nodeJsFolders = Object.keys(folders)
  .filter((name) => folders[name]?.needsNodeJs === true)
  .map(patternOf);

/** @type {import('dependency-cruiser').IConfiguration} */
export default {
  forbidden: [
    ...orderOfParts,
    {
      name: 'no-part-imports-workers',
      comment: 'A part starts a worker by its address. The frame of the sandbox imports only that address.',
      severity: 'error',
      from: { path: '^(src|workers)/', pathNot: '^src/exam/browser/sandbox-frame\\.ts$' },
      to: { path: '^workers/' },
    },
    {
      name: 'ui-knows-only-types-of-inspect',
      comment: 'Inspect runs in a worker.',
      severity: 'error',
      from: { path: '^src/ui/' },
      to: { path: '^src/inspect/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'browser-code-imports-no-node-js-folder',
      comment: 'Of the adapter, that leaves src/adapter/protocol.',
      severity: 'error',
      from: { path: '^(src|workers)/', pathNot: nodeJsFolders },
      to: { path: nodeJsFolders },
    },
    ...Object.entries(folders).map(([name, folder]) => importsOf(name, folder)),
    ...Object.entries(layers).flatMap(([name, order]) => orderOf(name, order)),
    {
      name: 'unknown-folder',
      comment: 'A new folder needs an entry in the table above.',
      severity: 'error',
      from: { path: '^(src|workers)/', pathNot: Object.keys(folders).map(patternOf) },
      to: {},
    },
    {
      name: 'timeline-knows-only-types-of-kv',
      severity: 'error',
      from: { path: '^src/core/(run|run-input|timeline)/' },
      to: {
        path: '^src/core/kv/',
        pathNot:
          '^src/core/kv/(limits|command|parse-command|sizes|client-message|attempt-reasons|attempt-result)\\.ts$',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'only-the-registry-imports-features',
      severity: 'error',
      from: { path: '^src/ui/', pathNot: ['^src/ui/features/', '^src/ui/shell/(panel-)?registry\\.ts$'] },
      to: { path: '^src/ui/features/' },
    },
    {
      name: 'features-import-no-other-feature',
      severity: 'error',
      from: { path: '^src/ui/features/([^/]+)/' },
      to: { path: '^src/ui/features/', pathNot: '^src/ui/features/$1/' },
    },
    { name: 'no-circle', severity: 'error', from: {}, to: { circular: true } },
    { name: 'no-unresolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    combinedDependencies: false,
    moduleSystems: ['es6', 'cjs'],
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'browser', 'types', 'default'],
      mainFields: ['module', 'main', 'types'],
    },
  },
};
