import type { Action, LinkQuality, TimedAction } from '../../run/action.ts';
import { isSameData, nodeIds, nodesOfRun } from '../../run/world.ts';
import { defaultRunConfig, type Run, type RunConfig } from '../../run/run.ts';
import { type Failure, isSameFailure, playChecked } from './play-checked.ts';
import { goalOf, isGoalReachable } from './progress.ts';
import type { NodeId } from '../../raft/types.ts';
import { isAction } from '../../run-input/validate-action.ts';
import { changedQuality, CLIENTS, notLate, sameQuality } from '../../run/links.ts';
import { regionOf } from '../../regions/regions.ts';

const MAX_SHRINK_PLAYS = 12_000;
/** A change can turn a run into a completely different one, so this many seeds are tried, its own first. */
const MAX_SEEDS = 30;

export interface Shrunk {
  readonly run: Run;
  readonly failure: Failure;
  /** The number of runs that were played to find it. */
  readonly plays: number;
}

export interface ShrinkOptions {
  /** Default: the kind and the name are equal. */
  readonly isSame?: (one: Failure, other: Failure) => boolean;
  readonly maxPlays?: number;
  /** Plays a run of another program, and returns its failure. The configuration and the seed then stay, because they were fitted to it. */
  readonly play?: (run: Run) => Failure | undefined;
  /** Plays a run of our own nodes, and returns its failure. Default: the first failure of any check. */
  readonly check?: (run: Run) => Failure | undefined;
  /** Ends the search early. */
  readonly shouldStop?: () => boolean;
}

/**
 * Reduces a failing run: fewer nodes and actions, shorter waits and a simpler configuration, as long as it fails for the same reason.
 * The same run always gives the same result.
 */
export function shrink(run: Run, failure: Failure, options: ShrinkOptions = {}): Shrunk {
  const shrinker = new Shrinker(run, failure, options);
  shrinker.fewerNodes();
  shrinker.fewerActions(1);
  shrinker.simplerConfig(1);
  for (let before; before !== shrinker.best.run && !shrinker.isSpent;) {
    before = shrinker.best.run;
    // Without an action, everything after it is drawn differently, so other seeds are tried. By now a play is short.
    shrinker.simplerConfig(MAX_SEEDS);
    shrinker.fewerActions(MAX_SEEDS);
    shrinker.fewerNodes();
    shrinker.simplerActions();
    shrinker.shorterWaits();
  }
  return shrinker.best;
}

class Shrinker {
  readonly #options: ShrinkOptions;
  #run: Run;
  #failure: Failure;
  #plays = 0;

  constructor(run: Run, failure: Failure, options: ShrinkOptions) {
    this.#options = options;
    this.#failure = failure;
    this.#run = cutAfterFailure(run, failure);
  }

  get best(): Shrunk {
    return { run: this.#run, failure: this.#failure, plays: this.#plays };
  }

  get isSpent(): boolean {
    const { maxPlays = MAX_SHRINK_PLAYS, shouldStop } = this.#options;
    return this.#plays >= maxPlays || shouldStop?.() === true;
  }

  fewerNodes(): void {
    let isSmaller = true;
    while (isSmaller) {
      isSmaller = false;
      for (const node of nodesOfRun(this.#run).toReversed()) {
        const without = withoutNode(this.#run, node);
        if (without === undefined) continue;
        isSmaller = this.#tryWithSeeds(without, MAX_SEEDS);
        if (isSmaller) break;
      }
    }
  }

  /** Removes half of the actions at once, then smaller and smaller parts (delta debugging). */
  fewerActions(seeds: number): void {
    for (let size = Math.ceil(this.#changeable / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (let end = this.#changeable; end > 0;) {
        const start = Math.max(0, end - size);
        const actions = [...this.#run.actions.slice(0, start), ...this.#run.actions.slice(end)];
        this.#tryWithSeeds(withoutUnknownNodes({ ...this.#run, actions }), seeds);
        end = Math.min(start, this.#changeable);
      }
    }
  }

  simplerConfig(seeds: number): void {
    if (this.#options.play !== undefined) return;
    for (let isSimpler = true; isSimpler;) {
      isSimpler = simplerConfigs(this.#run.config, this.#failure.kind === 'progress').some((config) =>
        this.#tryWithSeeds(withConfig(this.#run, config), seeds),
      );
    }
  }

  simplerActions(): void {
    for (let place = this.#changeable - 1; place >= 0; place -= 1) {
      for (let isSimpler = true; isSimpler;) {
        const timed = this.#run.actions[place];
        if (timed === undefined) break;
        isSimpler = simplerActions(timed.action).some((action) =>
          this.#try({
            ...this.#run,
            actions: this.#run.actions.map((other) => (other === timed ? { ...timed, action } : other)),
          }),
        );
      }
    }
  }

  /** Moves each action closer to the previous one, preferably to a round time. */
  shorterWaits(): void {
    for (let place = 0; place < this.#changeable; place += 1) {
      for (let isShorter = true; isShorter;) {
        const waitUs = this.#waitUs(place);
        isShorter = [0, roundedDown(waitUs / 2), waitUs - 10_000, waitUs - 1_000, roundedDown(waitUs)]
          .filter((shorterUs) => shorterUs >= 0 && shorterUs < waitUs)
          .some((shorterUs) => this.#try(moveEarlier(this.#run, place, waitUs - shorterUs)));
      }
    }
  }

  #waitUs(place: number): number {
    const { actions } = this.#run;
    return (actions[place]?.atUs ?? 0) - (actions[place - 1]?.atUs ?? 0);
  }

  /** The number of actions that can change: without those of the progress goal, if that is what fails. */
  get #changeable(): number {
    const { actions } = this.#run;
    if (this.#failure.kind !== 'progress') return actions.length;
    const fromUs = goalOf(this.#run)?.fromUs ?? Infinity;
    const first = actions.findIndex(({ atUs }) => atUs >= fromUs);
    return first < 0 ? actions.length : first;
  }

  /** Tries the run with its own seed, and then with the seeds from 2 to `seeds`. */
  #tryWithSeeds(run: Run, seeds: number): boolean {
    if (this.#options.play !== undefined) return this.#try(run);
    for (let seed = 1; seed <= seeds; seed += 1) {
      if (this.#try(seed === 1 ? run : { ...run, seed })) return true;
    }
    return false;
  }

  /** Continues with the run if it fails for the same reason. */
  #try(run: Run): boolean {
    if (this.isSpent || (this.#failure.kind === 'progress' && !isGoalReachable(run))) return false;
    this.#plays += 1;
    const { check, play = check, isSame = isSameFailure } = this.#options;
    const failure = play === undefined ? playChecked(run).failure : play(run);
    if (failure === undefined || !isSame(failure, this.#failure)) return false;
    this.#failure = failure;
    this.#run = cutAfterFailure(run, failure);
    return true;
  }
}

/** Nothing can move in a run without regions. */
function withConfig(run: Run, config: RunConfig): Run {
  const losesRegions = run.config.regions !== undefined && config.regions === undefined;
  return { ...run, config, actions: run.actions.filter(({ action }) => !losesRegions || action.type !== 'move') };
}

/** Removes everything after the failure. A run without progress needs all of its time. */
function cutAfterFailure(run: Run, { kind, atUs }: Failure): Run {
  if (kind === 'progress') return run;
  const actions = run.actions.filter((action) => action.atUs <= atUs);
  return { ...run, actions, untilUs: Math.min(run.untilUs, Math.ceil((atUs + 1) / 1_000) * 1_000) };
}

/** Moves the action at `place` and all later ones. */
function moveEarlier(run: Run, place: number, byUs: number): Run {
  const actions = run.actions.map(({ atUs, action }, own): TimedAction => ({
    atUs: own < place ? atUs : atUs - byUs,
    action,
  }));
  return { ...run, actions, untilUs: run.untilUs - byUs };
}

function roundedDown(us: number): number {
  return Math.floor(us / 10_000) * 10_000;
}

/** Removes a machine and renames the later ones. Returns undefined if it is the only one. */
function withoutNode(run: Run, gone: NodeId): Run | undefined {
  const first = nodeIds(run.config.nodes);
  const isFirst = first.includes(gone);
  if (isFirst && first.length === 1) return undefined;
  const left = nodesOfRun(run).filter((node) => node !== gone);
  const rename = (node: NodeId): NodeId | undefined => {
    const place = left.indexOf(node);
    return place < 0 ? undefined : `n${place + 1}`;
  };
  const actions = run.actions.flatMap(({ atUs, action }) => {
    const renamed = renamedAction(action, rename);
    return renamed === undefined ? [] : [{ atUs, action: renamed }];
  });
  const { regions } = run.config;
  const kept = first.filter((node) => node !== gone);
  const placed = regions && {
    ...regions,
    nodes: Object.fromEntries(kept.map((node, place) => [`n${place + 1}`, regionOf(regions, node)])),
  };
  return { ...run, config: { ...run.config, nodes: kept.length, ...(placed && { regions: placed }) }, actions };
}

/** Removes the nodes from actions that happen before those nodes exist. */
function withoutUnknownNodes(run: Run): Run {
  const known = new Set(nodeIds(run.config.nodes));
  const actions = run.actions.flatMap(({ atUs, action }) => {
    if (action.type === 'start-node') {
      if (known.has(action.node)) return [];
      known.add(action.node);
      return [{ atUs, action }];
    }
    const kept = renamedAction(action, (node) => (known.has(node) ? node : undefined));
    return kept === undefined ? [] : [{ atUs, action: kept }];
  });
  return { ...run, actions };
}

/** Returns undefined for a removed node. */
type Rename = (node: NodeId) => NodeId | undefined;

/** The fields of actions that hold names of nodes. */
const NODE_FIELDS: ReadonlySet<string> = new Set(['node', 'actor', 'from', 'to', 'with', 'nodes', 'voters', 'groups']);

/** Renames the nodes of any action by the names of its fields, and removes removed nodes. Returns undefined if none is left. */
function renamedAction(action: Action, rename: Rename): Action | undefined {
  const renamed = renamedFields(action, rename);
  return isAction(renamed) ? renamed : undefined;
}

function renamedFields(holder: object, rename: Rename): object | undefined {
  const fields: [string, unknown][] = [];
  for (const [field, value] of Object.entries(holder) as [string, unknown][]) {
    const next = renamedValue(field, value, rename);
    if (next === undefined && value !== undefined) return undefined;
    fields.push([field, next]);
  }
  return Object.fromEntries(fields);
}

function renamedValue(field: string, value: unknown, rename: Rename): unknown {
  if (typeof value === 'string') return NODE_FIELDS.has(field) && value !== CLIENTS ? rename(value) : value;
  if (Array.isArray(value)) {
    const items = value.map((item: unknown) => renamedValue(field, item, rename)).filter((item) => item !== undefined);
    // A group of a split can be empty, but an action without nodes has no effect.
    return items.length === 0 && value.length > 0 && field !== 'groups' ? undefined : items;
  }
  return typeof value === 'object' && value !== null ? renamedFields(value, rename) : value;
}

/** Valid actions of the same type with shorter lists, the first client or the first key. */
function simplerActions(action: Action): Action[] {
  const simpler = action.type === 'request' ? simplerRequests(action) : shorterLists(withoutRegionName(action));
  const present = JSON.stringify(action);
  return simpler.filter((other) => JSON.stringify(other) !== present && isAction(other));
}

function simplerRequests(action: Extract<Action, { readonly type: 'request' }>): Action[] {
  const { operation } = action;
  return [
    { ...action, client: 'c1' },
    { ...action, operation: { ...operation, key: 'x' } },
    ...(operation.type === 'set' || operation.type === 'get'
      ? []
      : [
          {
            ...action,
            operation: { type: 'set', key: operation.key, value: 'value' in operation ? operation.value : '0' },
          } as const,
        ]),
    ...(operation.type === 'get' ? [{ ...action, operation: { type: 'get', key: operation.key } } as const] : []),
  ];
}

/** A part of a region's nodes or links is no longer that region. */
function withoutRegionName(action: Action): Action {
  if (action.type === 'move' || !('region' in action)) return action;
  const { region: _left, ...rest } = action;
  return rest;
}

/** One action for each item of each list, without that item. */
function shorterLists(action: Action): Action[] {
  return Object.entries(action).flatMap(([field, list]: [string, unknown]) => {
    if (!Array.isArray(list) || list.length < 2) return [];
    const items: readonly unknown[] = list;
    return items.map((_, left) => ({ ...action, [field]: items.filter((_item, place) => place !== left) }));
  });
}

/** The settings that can be removed. Sabotages stay, because they cause the failure. */
const OPTIONAL = [
  'regions',
  'orderedLinks',
  'preVote',
  'checkQuorum',
  'leaderStickiness',
  'plainReplication',
  'pipelining',
  'maxInflightMessages',
  'maxInflightBytes',
  'maxBytesPerAppend',
  'maxUncommittedBytes',
  'quotaBytes',
  'probeSilent',
  'eagerCommit',
  'commitDelayMs',
  'adaptiveWindows',
  'catchUpRounds',
  'transfersWhenRemoved',
  'dropsLateTimeoutNow',
  'batchesInputs',
  'maxAppliedPerStep',
  'maxPendingAppends',
  'defersLongReads',
  'writesTime',
  'stagedSnapshots',
  'snapshotBackpressure',
  'unlimitedSnapshots',
  'forwarding',
  'snapshot',
  'reads',
  'leases',
  'sessions',
] as const satisfies readonly (keyof RunConfig)[];

/** The simplest configuration comes first. `keepTimes` keeps the timeouts, because a progress failure depends on them. */
function simplerConfigs(config: RunConfig, keepTimes: boolean): RunConfig[] {
  const { nodes, sabotages } = config;
  const bare: RunConfig = { ...defaultRunConfig, nodes, ...(sabotages === undefined ? {} : { sabotages }) };
  const { electionTimeoutMs, heartbeatMs, client } = bare;
  const simpler: RunConfig[] = [
    ...(keepTimes ? [] : [bare]),
    ...OPTIONAL.filter((name) => config[name] !== undefined).map((name) => {
      const { [name]: _left, ...rest } = config;
      return rest;
    }),
    ...(keepTimes
      ? []
      : [
          { ...config, electionTimeoutMs, heartbeatMs },
          { ...config, client },
        ]),
    ...simplerNetworks(config.network).map((network) => ({ ...config, network })),
    ...(isSameData(config.disk, bare.disk)
      ? []
      : [bare.disk, { meanMs: 0, spreadMs: 0 }].map((disk) => ({ ...config, disk }))),
    { ...config, maxEntriesPerAppend: bare.maxEntriesPerAppend, maxUncommittedEntries: bare.maxUncommittedEntries },
  ];
  const present = JSON.stringify(config);
  return simpler.filter((other) => JSON.stringify(other) !== present && isValid(other));
}

/** Returns nothing for the default network, so that shrinking ends. */
function simplerNetworks(network: LinkQuality): LinkQuality[] {
  const { latency, loss, duplication } = defaultRunConfig.network;
  const { latency: own } = network;
  const isPlain = sameQuality(network, defaultRunConfig.network);
  if (isPlain) return [];
  const simpler: LinkQuality[] = [
    { latency, loss, duplication },
    { latency: { ...own, spreadMs: 0 }, loss, duplication },
    { ...network, loss },
    { ...network, duplication },
    { ...network, reordering: notLate },
    { ...network, replay: notLate },
  ];
  return simpler.map((quality) => changedQuality(quality));
}

/** A lease must be longer than a heartbeat interval. */
function isValid({ leases, heartbeatMs }: RunConfig): boolean {
  return leases === undefined || leases.durationMs > heartbeatMs;
}
