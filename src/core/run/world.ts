import { describeNodes } from '../raft/named-nodes.ts';
import { assertUnreachable, type DiskId, type NodeId } from '../raft/types.ts';
import { placeNodes, type Regions, roundTripBetween, tableOf } from '../regions/regions.ts';
import type {
  Action,
  Delay,
  DirectedLink,
  DiskDamage,
  DiskWrites,
  LinkQuality,
  TimedAction,
  Timing,
} from './action.ts';
import {
  changedQuality,
  CLIENTS,
  linkKey,
  linksAmong,
  linksBetween,
  type LinkTroubles,
  microseconds,
  sameQuality,
  withClogs,
  withFlaps,
  withoutTrouble,
} from './links.ts';
import type { Load } from './load.ts';
import { defaultRunConfig, LATENCY_FLOOR_US, type RunConfig } from './run.ts';

/** The environment of the nodes, which only actions change: machines, links, disks, clocks and the load. */
export interface World extends LinkTroubles {
  /** All machines in order, n1, n2, ..., members of the cluster or not. */
  readonly nodes: readonly NodeId[];
  readonly machines: Readonly<Record<NodeId, Machine>>;
  /** The write latency of new machines. */
  readonly newDisk: Delay;
  /** The times of new machines. */
  readonly newTiming: Timing;
  /** No election timer expires by itself. */
  readonly manualElections?: boolean;
  /** The messages of nodes wait until an action delivers them, and no timer expires by itself. */
  readonly byHand?: true;
  /** The length of a leader's lease, virtual milliseconds. Undefined without leases. */
  readonly leaseMs: number | undefined;
  /** The longest lease so far, if the length has changed. A node that restarts may have promised it. */
  readonly longestLeaseMs?: number;
  /** Directed links that are cut, by {@link linkKey}. */
  readonly cuts: ReadonlySet<string>;
  /** The quality of all links without an entry in `linkQualities`, clients' links included. */
  readonly network: LinkQuality;
  readonly linkQualities: Readonly<Record<string, LinkQuality>>;
  /** With regions, the latencies of `network` and `linkQualities` add to that of the distance. */
  readonly regions: Regions | undefined;
  readonly load: Load | undefined;
}

/** A node's machine. `incarnation` counts its starts from 1; `startedUs` is the moment of the last one. */
export interface Machine {
  readonly status: 'up' | 'paused' | 'down';
  readonly incarnation: number;
  readonly startedUs: number;
  readonly disk: Delay;
  readonly writes: DiskWrites;
  /** As in the action that has set `writes` to `fail-next`. */
  readonly failingSave?: number;
  /** How many of the last acknowledged writes are not durable. */
  readonly unsynced: number;
  /** The owner of its disk: itself, unless disks were swapped. */
  readonly drive: NodeId;
  /** The name of its disk. The first disk has none. */
  readonly diskId: DiskId | undefined;
  /** How many disks have had its place. They are numbered, so that no two have the same name. */
  readonly disks: number;
  /** Damage to its disk since it last ran. */
  readonly damage: readonly DiskDamage[];
  /** The backup of its disk. `isOutdated`: the node has run on the disk since. */
  readonly copied: (Pick<Machine, 'damage' | 'diskId'> & { readonly isOutdated: boolean }) | undefined;
  /** The delay of each message that it handles. */
  readonly handling: Delay;
  readonly timing: Timing;
  /** It runs on while the machine is down. */
  readonly clock: NodeClock;
  /** Why it is down, if the real machine failed. */
  readonly failure: string | undefined;
  /** Set if it is `down` only for the page, which has lost contact with it. */
  readonly isUnreachable?: true;
  /** Set if it is `down` because it was removed from the cluster. */
  readonly isShutDown?: true;
}

export const noDelay: Delay = { meanMs: 0, spreadMs: 0 };

/** Returns true if it delays each message. */
export function isSlow(machine: Machine | undefined): boolean {
  return machine !== undefined && (machine.handling.meanMs > 0 || machine.handling.spreadMs > 0);
}

/** Undefined for a machine that is down or does not exist. */
export function runningMachine({ machines }: World, node: NodeId): Machine | undefined {
  const machine = machines[node];
  return machine?.status === 'down' ? undefined : machine;
}

/**
 * Adds to a membership change what is known of the nodes that it names, for the leader. A crashed node counts as running: if a worker
 * breaks during an action, its peers act before they can know, but the run records the crash before the action.
 */
export function withKnownNodes(action: Action, { machines }: World): Action {
  if (action.type !== 'change-membership') return action;
  const find = (node: NodeId): Machine | undefined => {
    const machine = machines[node];
    return machine?.status === 'down' && machine.failure === undefined ? undefined : machine;
  };
  return { ...action, change: describeNodes(action.change, find) };
}

/** Returns true if its disk is damaged, swapped, full, about to fail, or acknowledges writes that are not durable. */
export function isDiskBad(node: NodeId, machine: Machine | undefined): boolean {
  if (machine === undefined) return false;
  return machine.damage.length > 0 || machine.writes !== 'kept' || machine.unsynced > 0 || machine.drive !== node;
}

/** Returns true if messages wait at that actor before it handles them, because it is paused or slow. */
export function hasInboxDelay(world: World, actor: NodeId): boolean {
  const machine = world.machines[actor];
  return machine?.status === 'paused' || (machine?.status === 'up' && isSlow(machine));
}

/** n1 ... nN. */
export function nodeIds(count: number): readonly NodeId[] {
  // Engines intern the keys of an object. Each message compares several ids, which then takes no look at their characters.
  const ids: Record<NodeId, true> = {};
  for (let number = 1; number <= count; number++) ids[`n${number}`] = true;
  return Object.keys(ids);
}

/** The world before the first action: every node is up since moment 0. */
export function initialWorld(config: RunConfig): World {
  const nodes = nodeIds(config.nodes);
  const { electionTimeoutMs, heartbeatMs } = config;
  const timing = { electionTimeoutMs, heartbeatMs };
  const machines: Record<NodeId, Machine> = {};
  for (const node of nodes) machines[node] = newMachine(node, config.disk, timing, 0);
  return {
    nodes,
    machines,
    newDisk: config.disk,
    newTiming: timing,
    ...(config.manualElections === true && { manualElections: true }),
    leaseMs: config.leases?.durationMs,
    cuts: new Set(),
    clogs: {},
    flaps: {},
    network: changedQuality(config.network, config.regions && { latency: noDelay }),
    regions: config.regions && placeNodes(config.regions, nodes),
    linkQualities: {},
    load: undefined,
  };
}

function newMachine(node: NodeId, disk: Delay, timing: Timing, startedUs: number): Machine {
  return {
    status: 'up',
    incarnation: 1,
    startedUs,
    disk,
    writes: 'kept',
    unsynced: 0,
    drive: node,
    diskId: undefined,
    disks: 1,
    damage: [],
    copied: undefined,
    handling: noDelay,
    timing,
    clock: trueClock,
    failure: undefined,
  };
}

/** How much the latency of a distance varies either way, as a share of it. Saved runs rely on it. */
const JITTER = 0.02;

/** The quality of a link between nodes or clients, regardless of cuts. Its latency includes the distance. */
export function qualityOf(world: World, from: NodeId, to: NodeId): LinkQuality {
  const quality = settingsOfLink(world, from, to);
  if (world.regions === undefined) return quality;
  const oneWayMs = roundTripBetween(world.regions, from, to) / 2;
  const { meanMs, spreadMs } = quality.latency;
  return {
    ...quality,
    latency: { meanMs: roundMs(meanMs + oneWayMs), spreadMs: roundMs(spreadMs + oneWayMs * JITTER) },
  };
}

function roundMs(ms: number): number {
  return microseconds(ms) / 1_000;
}

/** The quality of a link as `set-links` has set it, without the distance. */
export function settingsOfLink(world: World, from: NodeId, to: NodeId): LinkQuality {
  return world.linkQualities[linkKey(from, to)] ?? world.network;
}

/** Returns true if the link loses every message, so that it works like a cut. */
export function losesAll(world: World, from: NodeId, to: NodeId): boolean {
  return from !== to && settingsOfLink(world, from, to).loss >= 1;
}

/** Returns whether a direction loses, duplicates, reorders or replays messages, or is slower than the network. */
export function qualityFault(world: World, one: NodeId, other: NodeId): 'lossy' | 'slow' | undefined {
  const both = [settingsOfLink(world, one, other), settingsOfLink(world, other, one)];
  const isLossy = both.some(
    ({ loss, duplication, reordering, replay }) =>
      loss > 0 || duplication > 0 || reordering !== undefined || replay !== undefined,
  );
  if (isLossy) return 'lossy';
  return both.some(({ latency }) => latency.meanMs > world.network.latency.meanMs) ? 'slow' : undefined;
}

/** Returns whether a direction is cut, clogged or flapping, or has a lower quality than the network. */
export function hasLinkFault(world: World, one: NodeId, other: NodeId): boolean {
  const keys = [linkKey(one, other), linkKey(other, one)];
  const isInterrupted = keys.some(
    (key) => world.cuts.has(key) || world.clogs[key] !== undefined || world.flaps[key] !== undefined,
  );
  return isInterrupted || qualityFault(world, one, other) !== undefined;
}

/** The smallest latency that any link can have, virtual microseconds. */
export function smallestLatencyUs(world: World): number {
  if (world.byHand === true) return LATENCY_FLOOR_US;
  const qualities =
    world.regions === undefined
      ? [world.network, ...Object.values(world.linkQualities)]
      : linksAmong([...world.nodes, CLIENTS]).map(({ from, to }) => qualityOf(world, from, to));
  const least = Math.min(...qualities.map(({ latency }) => Math.round((latency.meanMs - latency.spreadMs) * 1_000)));
  return Math.max(LATENCY_FLOOR_US, least);
}

/** The world after an action; the same object if the action changes nothing. */
export function changeWorld(world: World, action: Action, atUs: number): World {
  switch (action.type) {
    case 'kill':
      return withMachine(world, action.node, action.reason === 'removed' ? shutDown : stopped);
    case 'crash':
      return withMachine(world, action.node, (machine) =>
        machine.status === 'down' && machine.failure === action.reason ? machine : crashed(machine, action),
      );
    case 'revive':
      return withMachine(world, action.node, (machine) => revived(machine, atUs));
    case 'restart':
      return withMachine(world, action.node, (machine) =>
        machine.status === 'down' ? machine : started(machine, atUs),
      );
    case 'power-failure':
      return withMachines(world, action.nodes, stopped);
    case 'power-return':
      return withMachines(world, action.nodes, (machine) => revived(machine, atUs));
    case 'pause':
      return withMachine(world, action.node, (machine) =>
        machine.status === 'up' ? { ...machine, status: 'paused' } : machine,
      );
    case 'resume':
      return withMachine(world, action.node, (machine) =>
        machine.status === 'paused' ? { ...machine, status: 'up' } : machine,
      );
    case 'cut':
      return withCuts(world, new Set([...world.cuts, ...action.links.map(({ from, to }) => linkKey(from, to))]));
    case 'heal': {
      const steady = withoutTrouble(world, action.links, atUs);
      if (action.links === undefined) return withCuts(steady, new Set());
      const healed = new Set(action.links.map(({ from, to }) => linkKey(from, to)));
      return withCuts(steady, new Set([...world.cuts].filter((key) => !healed.has(key))));
    }
    case 'clog':
      return withClogs(world, action.links, action.forMs, atUs);
    case 'flap':
      return withFlaps(world, action.links, action, atUs);
    case 'isolate':
      return withCuts(world, new Set([...world.cuts, ...linksOfNode(world, action.node)]));
    case 'split':
      return withSplit(world, action.groups);
    case 'set-links':
      return withQuality(world, action.links, action.quality);
    case 'move':
      return withMove(world, action.actor, action.region);
    case 'set-regions':
      return withRegions(world, action.regions);
    case 'set-disk':
      return withMachines(world, action.nodes ?? world.nodes, (machine) => withDiskSettings(machine, action));
    case 'swap-disks':
      return withSwappedDisks(world, action.node, action.with);
    case 'empty-disk':
    case 'damage-disk':
    case 'copy-disk':
    case 'restore-copy':
      return withMachine(world, action.node, (machine) =>
        machine.status === 'down' ? withOtherDisk(machine, action) : machine,
      );
    case 'set-handling':
      return withMachines(world, action.nodes ?? world.nodes, (machine) =>
        isSameData(machine.handling, action.delay) ? machine : { ...machine, handling: action.delay },
      );
    case 'set-timing':
      return withLease(withTiming(world, action.nodes, action), action.leaseMs);
    case 'set-elections':
      return withElections(world, action.isManual);
    case 'set-by-hand':
      return withByHand(world, action.isOn);
    case 'set-clock':
      return withClocks(world, action.nodes, (clock) => clockWithDrift(clock, action.driftPpm, atUs));
    case 'jump-clock':
      return withClocks(world, action.nodes, (clock) => clockAhead(clock, Math.round(action.byMs * 1_000), atUs));
    case 'start-node':
      return withNewMachine(world, action, atUs);
    case 'set-load':
      return isSameData(world.load, action.load) ? world : { ...world, load: action.load };
    case 'change-message':
    case 'deliver':
    case 'drop-waiting':
    case 'heartbeat':
    case 'resend':
    case 'wait':
    case 'time-out-now':
    case 'transfer':
    case 'snapshot':
    case 'set-service':
    case 'change-membership':
    case 'request':
      return world;
    default:
      return assertUnreachable(action);
  }
}

/** The world after several actions at one moment. */
export function worldAfter(world: World, actions: readonly Action[], atUs = 0): World {
  return actions.reduce((before, action) => changeWorld(before, action, atUs), world);
}

function withSplit(world: World, groups: readonly (readonly NodeId[])[]): World {
  const together = groupsWithRest(world, groups);
  const across = linksAmong(world.nodes).filter(
    ({ from, to }) => !together.some((group) => group.includes(from) && group.includes(to)),
  );
  return withCuts(world, new Set(across.map(({ from, to }) => linkKey(from, to))));
}

function withElections(world: World, isManual: boolean): World {
  const { manualElections = false, ...rest } = world;
  if (manualElections === isManual) return world;
  return isManual ? { ...rest, manualElections: true } : rest;
}

function withByHand(world: World, isOn: boolean): World {
  const { byHand = false, ...rest } = world;
  if (byHand === isOn) return world;
  return isOn ? { ...rest, byHand: true } : rest;
}

/** Returns true if only an action starts an election. */
export function hasStoppedTimers({ manualElections, byHand }: World): boolean {
  return manualElections === true || byHand === true;
}

function withMove(world: World, actor: NodeId, region: string): World {
  const { regions } = world;
  if (regions === undefined || !tableOf(regions).regions.includes(region)) return world;
  const moved = actor === CLIENTS ? { clients: region } : { nodes: { ...regions.nodes, [actor]: region } };
  return withRegions(world, { ...regions, ...moved });
}

/** The first regions replace the latency of all links. When regions end, all links get the default latency. */
function withRegions(world: World, given: Regions | undefined): World {
  const regions = given && placeNodes(given, world.nodes);
  if (isSameData(world.regions, regions)) return world;
  if (world.regions !== undefined && regions !== undefined) return { ...world, regions };
  const latency = regions === undefined ? defaultRunConfig.network.latency : noDelay;
  return withQuality({ ...world, regions }, undefined, { latency });
}

function withLease(world: World, leaseMs: number | undefined): World {
  if (leaseMs === undefined || world.leaseMs === undefined || leaseMs === world.leaseMs) return world;
  return { ...world, leaseMs, longestLeaseMs: Math.max(leaseMs, world.longestLeaseMs ?? world.leaseMs) };
}

/** Without `nodes`, the times of new machines change, too. */
function withTiming(world: World, nodes: readonly NodeId[] | undefined, change: Partial<Timing>): World {
  const changed = withMachines(world, nodes ?? world.nodes, (machine) => {
    const timing = changeTiming(machine.timing, change);
    return timing === machine.timing ? machine : { ...machine, timing };
  });
  const newTiming = nodes === undefined ? changeTiming(world.newTiming, change) : world.newTiming;
  return newTiming === world.newTiming ? changed : { ...changed, newTiming };
}

/** Returns the same object if nothing changes. */
function changeTiming(timing: Timing, change: Partial<Timing>): Timing {
  const { electionTimeoutMs = timing.electionTimeoutMs, heartbeatMs = timing.heartbeatMs } = change;
  const changed = { electionTimeoutMs, heartbeatMs };
  return isSameData(timing, changed) ? timing : changed;
}

/** Compares plain data. An undefined field equals a missing one. */
export function isSameData(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (Array.isArray(one) !== Array.isArray(other)) return false;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Each object can be read by name.
  const [ones, others] = [one, other] as [Readonly<Record<string, unknown>>, Readonly<Record<string, unknown>>];
  // These loops are faster than lists of the keys. The replay of a file compares each of its events here.
  for (const name in ones) if (!isSameData(ones[name], others[name])) return false;
  for (const name in others) if (!Object.hasOwn(ones, name) && !isSameData(ones[name], others[name])) return false;
  return true;
}

function withNewMachine(
  world: World,
  { node, cutFrom = [] }: Extract<Action, { readonly type: 'start-node' }>,
  atUs: number,
): World {
  if (world.machines[node] !== undefined) return world;
  const machine = newMachine(node, world.newDisk, world.newTiming, atUs);
  const nodes = [...world.nodes, node].sort((one, other) => numberOf(one) - numberOf(other));
  const regions = world.regions && placeNodes(world.regions, nodes);
  const cuts = new Set([...world.cuts, ...linksBetween(node, cutFrom).map(({ from, to }) => linkKey(from, to))]);
  return withCuts({ ...world, nodes, regions, machines: { ...world.machines, [node]: machine } }, cuts);
}

/** The world without that machine and its links. */
export function withoutMachine(world: World, gone: NodeId): World {
  const isOther = (key: string): boolean => !key.split('>').includes(gone);
  const others = <Kept>(all: Readonly<Record<string, Kept>>): Readonly<Record<string, Kept>> =>
    Object.fromEntries(Object.entries(all).filter(([key]) => isOther(key)));
  return {
    ...world,
    nodes: world.nodes.filter((node) => node !== gone),
    machines: others(world.machines),
    regions: world.regions && { ...world.regions, nodes: others(world.regions.nodes) },
    cuts: new Set([...world.cuts].filter(isOther)),
    linkQualities: others(world.linkQualities),
    clogs: others(world.clogs),
    flaps: others(world.flaps),
  };
}

export function numberOf(node: NodeId): number {
  return Number(node.slice(1));
}

export function nextNode({ nodes }: Pick<World, 'nodes'>): NodeId {
  return `n${1 + Math.max(0, ...nodes.map(numberOf))}`;
}

function withNewDisk(machine: Machine): Machine {
  const disks = machine.disks + 1;
  return { ...machine, disks, diskId: `${machine.drive}.${disks}`, damage: [] };
}

function withOtherDisk(
  machine: Machine,
  action: Extract<Action, { readonly type: 'empty-disk' | 'damage-disk' | 'copy-disk' | 'restore-copy' }>,
): Machine {
  switch (action.type) {
    case 'empty-disk':
      return machine.drive === action.node ? withNewDisk(machine) : machine;
    case 'damage-disk':
      return { ...machine, damage: [...machine.damage, action.damage] };
    case 'copy-disk':
      return { ...machine, copied: { damage: machine.damage, diskId: machine.diskId, isOutdated: false } };
    case 'restore-copy': {
      if (machine.copied === undefined) return machine;
      const { damage, diskId, isOutdated } = machine.copied;
      // The disk lacks votes and entries that the node has acknowledged. So it counts as another disk.
      return isOutdated ? { ...withNewDisk(machine), damage } : { ...machine, damage, diskId };
    }
    default:
      return assertUnreachable(action);
  }
}

function withSwappedDisks(world: World, one: NodeId, other: NodeId): World {
  const [here, there] = [world.machines[one], world.machines[other]];
  if (here?.status !== 'down' || there?.status !== 'down' || one === other) return world;
  const machines = {
    ...world.machines,
    [one]: { ...here, ...diskOf(there) },
    [other]: { ...there, ...diskOf(here) },
  };
  return { ...world, machines };
}

function withDiskSettings(before: Machine, action: Extract<Action, { readonly type: 'set-disk' }>): Machine {
  const { failingSave: earlier, ...machine } = before;
  const { latency: disk = machine.disk, writes = machine.writes, unsynced = machine.unsynced } = action;
  const chosen = action.writes === undefined ? earlier : action.failingSave;
  const failingSave = writes === 'fail-next' ? chosen : undefined;
  const isSame = isSameData(machine.disk, disk) && machine.writes === writes && machine.unsynced === unsynced;
  if (isSame && failingSave === earlier) return before;
  return { ...machine, disk, writes, unsynced, ...(failingSave !== undefined && { failingSave }) };
}

function diskOf({ drive, diskId, disks, damage, copied }: Machine): Partial<Machine> {
  return { drive, diskId, disks, damage, copied };
}

function stopped(machine: Machine): Machine {
  const { isUnreachable = false, ...rest } = machine;
  return machine.status === 'down' && !isUnreachable ? machine : { ...rest, status: 'down', failure: undefined };
}

function shutDown(machine: Machine): Machine {
  return machine.status === 'down' ? machine : { ...stopped(machine), isShutDown: true };
}

/** An injected write failure (`fail-next`) happens only once. */
function crashed(before: Machine, { reason, isUnreachable }: Extract<Action, { readonly type: 'crash' }>): Machine {
  const { isUnreachable: _, failingSave: _save, ...machine } = before;
  const writes = machine.writes === 'fail-next' ? 'kept' : machine.writes;
  return { ...machine, status: 'down', failure: reason, writes, ...(isUnreachable && { isUnreachable }) };
}

function revived(machine: Machine, atUs: number): Machine {
  return machine.status === 'down' ? started(machine, atUs) : machine;
}

function started(before: Machine, atUs: number): Machine {
  const { isUnreachable: _, isShutDown: _shutDown, ...machine } = before;
  const { copied } = machine;
  return {
    ...machine,
    status: 'up',
    incarnation: machine.incarnation + 1,
    startedUs: atUs,
    // A node starts only from an undamaged disk.
    damage: [],
    failure: undefined,
    copied: copied && { ...copied, isOutdated: copied.isOutdated || copied.diskId === machine.diskId },
  };
}

function withMachine(world: World, node: NodeId, change: (machine: Machine) => Machine): World {
  const machine = world.machines[node];
  if (machine === undefined) return world;
  const next = change(machine);
  if (next === machine) return world;
  const machines = { ...world.machines };
  machines[node] = next;
  return { ...world, machines };
}

function withMachines(world: World, nodes: readonly NodeId[], change: (machine: Machine) => Machine): World {
  return nodes.reduce((next, node) => withMachine(next, node, change), world);
}

function withClocks(
  world: World,
  nodes: readonly NodeId[] | undefined,
  change: (clock: NodeClock) => NodeClock,
): World {
  return withMachines(world, nodes ?? world.nodes, (machine) => {
    const clock = change(machine.clock);
    return clock === machine.clock ? machine : { ...machine, clock };
  });
}

/** Adds a group of all nodes that are in no group. */
function groupsWithRest({ nodes }: World, groups: readonly (readonly NodeId[])[]): readonly (readonly NodeId[])[] {
  return [...groups, nodes.filter((node) => !groups.some((group) => group.includes(node)))];
}

function withQuality(world: World, links: readonly DirectedLink[] | undefined, change: Partial<LinkQuality>): World {
  const qualities = Object.entries(world.linkQualities);
  if (links === undefined) {
    const network = changedQuality(world.network, change);
    const linkQualities = qualities.map(([key, quality]) => [key, changedQuality(quality, change)] as const);
    const same = linkQualities.every(([, quality], place) => sameQuality(quality, qualities[place]?.[1] ?? quality));
    if (same && sameQuality(network, world.network)) return world;
    return { ...world, network, linkQualities: Object.fromEntries(linkQualities) };
  }
  const changed = links
    .map(({ from, to }) => ({ key: linkKey(from, to), was: settingsOfLink(world, from, to) }))
    .map(({ key, was }) => ({ key, was, is: changedQuality(was, change) }));
  if (changed.every(({ was, is }) => sameQuality(was, is))) return world;
  const named = changed.map(({ key, is }) => [key, is] as const);
  return { ...world, linkQualities: { ...world.linkQualities, ...Object.fromEntries(named) } };
}

/** The keys of all links from or to the node. */
function linksOfNode({ nodes }: World, node: NodeId): readonly string[] {
  const links = linksAmong(nodes).filter(({ from, to }) => from === node || to === node);
  return links.map(({ from, to }) => linkKey(from, to));
}

function withCuts(world: World, cuts: ReadonlySet<string>): World {
  const same = cuts.size === world.cuts.size && [...cuts].every((key) => world.cuts.has(key));
  return same ? world : { ...world, cuts };
}

/** All machines of a run: the initial ones and those that an action starts. */
export function nodesOfRun(run: {
  readonly config: RunConfig;
  readonly actions: readonly TimedAction[];
}): readonly NodeId[] {
  const started = run.actions.flatMap(({ action }) => (action.type === 'start-node' ? [action.node] : []));
  return [...new Set([...nodeIds(run.config.nodes), ...started])];
}

/**
 * The clock of a machine. It never goes back. At the virtual moment `sinceUs` it showed `readsUs`; since then it is fast by
 * `driftPpm` millionths, or slow if negative. All times are whole microseconds.
 */
export interface NodeClock {
  readonly driftPpm: number;
  readonly sinceUs: number;
  readonly readsUs: number;
}

/** The most that a clock may drift either way, in millionths. */
export const MAX_DRIFT_PPM = 500_000;
/** The drift of a clock that stands still. It moves by a microsecond a second, so that its deadlines remain numbers. */
export const STOPPED_PPM = -999_999;
/** The furthest that a clock may jump ahead at once, virtual milliseconds. */
export const MAX_JUMP_MS = 600_000;

const MILLION = 1_000_000;

/** A clock that shows the virtual time itself. */
export const trueClock: NodeClock = { driftPpm: 0, sinceUs: 0, readsUs: 0 };

export function clockReading({ driftPpm, sinceUs, readsUs }: NodeClock, atUs: number): number {
  const elapsedUs = atUs - sinceUs;
  if (driftPpm === 0) return readsUs + elapsedUs;
  // In two parts, so that products stay below Number.MAX_SAFE_INTEGER.
  const seconds = Math.floor(elapsedUs / MILLION);
  const rate = MILLION + driftPpm;
  return readsUs + seconds * rate + Math.floor(((elapsedUs - seconds * MILLION) * rate) / MILLION);
}

/** The first virtual moment at which the clock reads at least that; Infinity for Infinity. */
export function momentOfReading({ driftPpm, sinceUs, readsUs }: NodeClock, readingUs: number): number {
  const elapsedUs = readingUs - readsUs;
  if (driftPpm === 0 || readingUs === Infinity) return sinceUs + elapsedUs;
  const rate = MILLION + driftPpm;
  const seconds = Math.floor(elapsedUs / rate);
  return sinceUs + seconds * MILLION + Math.ceil(((elapsedUs - seconds * rate) * MILLION) / rate);
}

/** Changes the rate of the clock from `atUs` on. Returns the same object if it has that rate already. */
function clockWithDrift(clock: NodeClock, driftPpm: number, atUs: number): NodeClock {
  if (clock.driftPpm === driftPpm) return clock;
  return { driftPpm, sinceUs: atUs, readsUs: clockReading(clock, atUs) };
}

function clockAhead(clock: NodeClock, byUs: number, atUs: number): NodeClock {
  return { driftPpm: clock.driftPpm, sinceUs: atUs, readsUs: clockReading(clock, atUs) + byUs };
}

/** True if the action only records that a page hears a real node again. That node may have run all the time. */
export function regainsContact(action: Action, before: World | undefined): boolean {
  return action.type === 'revive' && before?.machines[action.node]?.isUnreachable === true;
}
