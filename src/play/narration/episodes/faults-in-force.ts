import type { NodeId } from '../../../core/raft/types.ts';
import { type LinkQuality, mayDuplicate } from '../../../core/run/action.ts';
import { isLonger } from '../../../core/run/action-traits.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { initialWorld, isSlow, type Machine, type World } from '../../../core/run/world.ts';

export interface LastingFault {
  readonly type:
    | 'down'
    | 'unreachable'
    | 'paused'
    | 'slow-disk'
    | 'full-disk'
    | 'slow-node'
    | 'clock-drift'
    | 'lossy-link'
    | 'slow-link'
    | 'repeating-link'
    | 'reordering-link'
    | 'cut'
    | 'clog'
    | 'flap';
  /** Empty for a fault of links. */
  readonly nodes: readonly NodeId[];
}

/** A world, from the moment of the action that made it. */
export interface TimedWorld {
  readonly fromUs: number;
  readonly world: World;
}

const nodeFaults: readonly (readonly [LastingFault['type'], (machine: Machine, config: RunConfig) => boolean])[] = [
  ['down', ({ status, isShutDown, isUnreachable }) => status === 'down' && (isShutDown ?? isUnreachable) === undefined],
  ['unreachable', ({ isUnreachable }) => isUnreachable === true],
  ['paused', ({ status }) => status === 'paused'],
  ['slow-disk', ({ disk }, config) => isLonger(disk, config.disk)],
  ['full-disk', ({ writes }) => writes === 'full'],
  ['slow-node', isSlow],
  ['clock-drift', ({ clock }) => clock.driftPpm !== 0],
];

/** A loss is a fault even if the run began with it. A latency is one only beyond that of the start. */
const linkFaults: readonly (readonly [LastingFault['type'], (link: LinkQuality, usual: LinkQuality) => boolean])[] = [
  ['lossy-link', ({ loss }) => loss > 0],
  ['slow-link', ({ latency }, usual) => isLonger(latency, usual.latency)],
  ['repeating-link', mayDuplicate],
  ['reordering-link', ({ reordering }) => reordering !== undefined],
];

/** The faults of any of these worlds. */
export function listFaultsInForce(worlds: readonly TimedWorld[], config: RunConfig): readonly LastingFault[] {
  const usual = initialWorld(config).network;
  const links = worlds.flatMap(({ world }) => [world.network, ...Object.values(world.linkQualities)]);
  const machines = worlds.flatMap(({ world }) => Object.entries(world.machines));
  const ofNodes = nodeFaults.flatMap(([type, test]) => {
    const nodes = new Set(machines.flatMap(([id, machine]) => (test(machine, config) ? id : [])));
    return nodes.size === 0 ? [] : { type, nodes: [...nodes] };
  });
  const ofLinks: readonly (readonly [LastingFault['type'], boolean])[] = [
    ...linkFaults.map(([type, test]) => [type, links.some((link) => test(link, usual))] as const),
    ['cut', worlds.some(({ world }) => world.cuts.size > 0)],
    ['clog', worlds.some(({ world, fromUs }) => Object.values(world.clogs).some((untilUs) => untilUs > fromUs))],
    ['flap', worlds.some(({ world }) => Object.keys(world.flaps).length > 0)],
  ];
  return [...ofNodes, ...ofLinks.flatMap(([type, holds]) => (holds ? { type, nodes: [] } : []))];
}
