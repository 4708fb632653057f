// The imports of each folder. All but `src/raft` also import `src/base`. Any other import is an error.
/** @typedef {{ folders: readonly string[], packages: readonly string[], node?: boolean }} Folder */

/** One node, without its surroundings. */
const core = ['src/host', 'src/storage', 'src/timeline', 'src/kv', 'src/raft'];

/** A simulated cluster, with its checks. */
const simulator = ['src/sim', 'src/check', ...core];

/** @type {Readonly<Record<string, Folder>>} */
const folders = {
  'src/base': { folders: [], packages: [] },
  'src/raft': { folders: [], packages: [] },
  'src/kv': { folders: ['src/raft'], packages: ['msgpackr', 'valibot'] },
  'src/timeline': {
    folders: ['src/raft', 'src/kv'],
    packages: ['@types/d3-dsv', 'd3-dsv', 'fflate', 'immutable', 'valibot'],
  },
  'src/check': { folders: ['src/timeline', 'src/kv', 'src/raft'], packages: ['valibot'] },
  'src/yaml': { folders: ['src/timeline'], packages: ['valibot', 'yaml'] },
  'src/postmortem': {
    folders: ['src/check', 'src/timeline', 'src/kv'],
    packages: ['@noble/hashes', 'fflate', 'modern-tar', 'msgpackr', 'valibot'],
  },
  'src/host': { folders: ['src/timeline', 'src/kv', 'src/raft'], packages: [] },
  'src/storage': {
    folders: ['src/host', 'src/kv', 'src/raft'],
    packages: ['valibot', 'abstract-level', 'browser-level', 'memory-level'],
  },
  'src/sim': {
    folders: ['src/check', 'src/storage', 'src/host', 'src/timeline', 'src/kv', 'src/raft'],
    packages: [],
  },
  'src/typed-logs': { folders: simulator, packages: ['@types/d3-dsv', 'd3-dsv'] },
  'src/lab': { folders: simulator, packages: [] },
  'src/exam/core': {
    folders: ['src/sim', 'src/check', 'src/host', 'src/timeline', 'src/kv', 'src/raft'],
    packages: ['sucrase', 'valibot'],
  },
  'src/exam/sandbox': { folders: ['src/exam/core', ...simulator], packages: ['@lezer/javascript'] },
  'src/attach': {
    folders: ['src/host', 'src/timeline', 'src/kv', 'src/raft'],
    packages: ['@noble/hashes', 'valibot'],
  },
  workers: {
    folders: [
      'src/attach',
      'src/postmortem',
      'src/exam/sandbox',
      'src/exam/core',
      'src/lab',
      'src/typed-logs',
      ...simulator,
    ],
    packages: ['comlink'],
  },
  'src/cluster': {
    folders: ['workers', 'src/attach', ...simulator],
    packages: ['@noble/ed25519', '@noble/hashes', 'comlink', 'idb-keyval', 'valibot'],
  },
  'src/narration': { folders: ['src/cluster', 'src/timeline', 'src/kv', 'src/raft'], packages: [] },
  'src/reports': { folders: ['src/narration', 'src/timeline', 'src/kv', 'src/raft'], packages: [] },
  'src/learn': {
    folders: ['src/narration', 'src/cluster', 'src/yaml', 'src/typed-logs', ...simulator],
    packages: ['valibot', 'yaml'],
  },
  'src/exam/browser': {
    folders: ['src/cluster', 'workers', 'src/exam/sandbox', 'src/exam/core', 'src/attach', ...simulator],
    packages: ['valibot'],
  },
  'src/ui': {
    folders: [
      'src/learn',
      'src/reports',
      'src/narration',
      'src/typed-logs',
      'src/lab',
      'src/exam/browser',
      'src/exam/core',
      'src/cluster',
      'src/attach',
      'examples',
      'src/check',
      'src/timeline',
      'src/kv',
      'src/raft',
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
  'src/server': {
    folders: ['src/attach', 'src/yaml', ...core],
    packages: [
      '@types/node',
      '@types/ws',
      'classic-level',
      'fastify',
      'negotiator',
      'msgpackr',
      'pino',
      'prom-client',
      'valibot',
      'ws',
    ],
    node: true,
  },
  'src/etcd': {
    folders: ['src/server', 'src/attach', 'src/postmortem', ...core],
    packages: ['@types/node', '@types/ws', 'valibot', 'ws'],
    node: true,
  },
  'src/exam/node': {
    folders: ['src/exam/core', 'src/server', 'src/attach', ...simulator],
    packages: [
      '@types/cross-spawn',
      '@types/node',
      '@types/which',
      '@types/ws',
      'cross-spawn',
      'valibot',
      'which',
      'ws',
      'yaml',
    ],
    node: true,
  },
  'src/ops': {
    folders: ['src/server', 'src/attach', 'src/lab', ...core],
    packages: ['@types/node', '@types/ws', 'classic-level', 'valibot', 'ws', 'yaml'],
    node: true,
  },
  'src/cli': {
    folders: [
      'src/ops',
      'src/etcd',
      'src/exam/node',
      'src/exam/core',
      'src/server',
      'src/learn',
      'src/reports',
      'src/typed-logs',
      'src/lab',
      'src/cluster',
      'src/yaml',
      'src/attach',
      'src/postmortem',
      ...simulator,
    ],
    packages: ['@types/node', '@types/ws', 'commander', 'entities', 'glob', 'open', 'uqr', 'valibot', 'ws', 'yaml'],
    node: true,
  },
};

/** The order of the parts of a folder. Each part imports only those before it, and no file that is not in a part. */
const layers = {
  'src/postmortem': ['model/', 'read/', 'facts/', 'systems/', 'diagnosis/', 'advice/', 'report/'],
  'src/server': [
    'system/', // Permissions, locks, durable writes, timers, the logger
    'config/', // `cluster.yml`, TLS files, and all fixed limits in `src/server/config/limits.ts`
    'disk/', // The database, its journal and marker, free space, the format of backups
    'net/', // Listening, connection limits, errors of the API, the HTTP client
    'peers/', // The WebSockets between nodes
    'node/', // The running node: identity, membership, status, its own clients
    'api/', // HTTP routes, guards, metrics, and the sockets of clients and pages
    'library/', // `RaftClient`, and the methods and errors that it shares with `RaftStore`
  ],
  'src/timeline': [
    'regions/', // Cities and their round trips
    'run/', // Configuration, actions, and the `World` that they change
    'events/', // The types of events, and their schema
    'view/', // The fold, and what can be read from a view
    'requests/', // The index of requests: what became of each
    'timeline.ts', // Stores the events, and finds the view of any moment
    'describe/', // Events and actions in words
    'input/', // Reads run files, and validates actions
    'analysis/', // Causes, changes, and warnings about timing
    'account/', // The account of a moment: who leads, which side can commit, where a request is
    'export/', // The formats of exported timelines. The reports are in `src/reports`.
  ],
  'src/narration': [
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

const patternOf = (/** @type {string} */ name) => `^${name}/`;
const pathsOf = (/** @type {string} */ name, /** @type {Folder} */ { folders: others, packages }) => [
  patternOf(name),
  ...(name === 'src/raft' ? [] : [patternOf('src/base')]),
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
    dependencyTypesNot: folder.node === true ? ['core'] : [],
  },
});

/** @returns {import('dependency-cruiser').IForbiddenRuleType[]} */
const orderOf = (/** @type {string} */ name, /** @type {readonly string[]} */ parts) => [
  ...parts.map((part, place) => ({
    name: `layer-of-${name}/${part}`,
    severity: /** @type {const} */ ('error'),
    from: { path: `^${name}/${part}` },
    to: { path: patternOf(name), pathNot: `^${name}/(${parts.slice(0, place + 1).join('|')})` },
  })),
  {
    name: `unknown-layer-of-${name}`,
    comment: 'A new folder needs a place in `layers`.',
    severity: 'error',
    from: { path: `^${name}/[^/]+/`, pathNot: `^${name}/(${parts.join('|')})` },
    to: {},
  },
];

/** @type {import('dependency-cruiser').IConfiguration} */
export default {
  forbidden: [
    ...Object.entries(folders).map(([name, folder]) => importsOf(name, folder)),
    ...Object.entries(layers).flatMap(([name, parts]) => orderOf(name, parts)),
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
      from: { path: '^src/timeline/' },
      to: {
        path: '^src/kv/',
        pathNot: '^src/kv/(limits|command|parse-command|sizes|client-message|attempt-reasons|attempt-result)\\.ts$',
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
