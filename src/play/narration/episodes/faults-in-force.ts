import type { NodeId } from '../../../core/raft/types.ts';
import type { Delay, LinkQuality } from '../../../core/run/action.ts';
import { linkKey } from '../../../core/run/links.ts';
import { initialWorld, type Machine, type World } from '../../../core/run/world.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import type { NotedAction } from './chronicle.ts';

/** A fault that lasts. The `targets` are nodes, or the keys of links. */
export interface LastingFault {
  readonly type: keyof typeof nodeFaults | keyof typeof linkFaults | 'cut' | 'clog' | 'flap';
  readonly targets: readonly string[];
}

/** A world, from the moment of the action that made it. */
export interface TimedWorld {
  readonly fromUs: number;
  readonly world: World;
}

const nodeFaults = {
  down: ({ status, isShutDown, isUnreachable }) => status === 'down' && (isShutDown ?? isUnreachable) === undefined,
  unreachable: ({ isUnreachable }) => isUnreachable === true,
  paused: ({ status }) => status === 'paused',
  'slow-disk': ({ disk }, usual) => isLonger(disk, usual.disk),
  'faulty-disk': ({ writes }, usual) => writes === 'full' && usual.writes !== 'full',
  'slow-node': ({ handling }, usual) => isLonger(handling, usual.handling),
  'clock-drift': ({ clock }, usual) => Math.abs(clock.driftPpm) > Math.abs(usual.clock.driftPpm),
} satisfies Record<string, (machine: Machine, usual: Machine) => boolean>;

const linkFaults = {
  'lossy-link': ({ loss }, usual) => loss > usual.loss,
  'slow-link': ({ latency }, usual) => isLonger(latency, usual.latency),
  'repeating-link': ({ duplication, replay }, usual) =>
    duplication > usual.duplication || (replay?.chance ?? 0) > (usual.replay?.chance ?? 0),
  'reordering-link': ({ reordering }, usual) => (reordering?.chance ?? 0) > (usual.reordering?.chance ?? 0),
} satisfies Record<string, (link: LinkQuality, usual: LinkQuality) => boolean>;

function isLonger(delay: Delay, usual: Delay): boolean {
  return delay.meanMs + delay.spreadMs > usual.meanMs + usual.spreadMs;
}

/** Stands for all links that have no quality of their own. */
const OTHER_LINKS = linkKey('*', '*');

/** Lists what is worse than in the `usual` world. A node that this lacks is compared with its first one. */
function listFaults({ world, fromUs }: TimedWorld, usual: World): readonly LastingFault[] {
  const [firstUsual] = Object.values(usual.machines);
  const links = [OTHER_LINKS, ...Object.keys({ ...world.linkQualities, ...usual.linkQualities })];
  const qualityIn = ({ linkQualities, network }: World, link: string): LinkQuality => linkQualities[link] ?? network;
  const isWorse = (node: NodeId, test: (machine: Machine, usual: Machine) => boolean): boolean => {
    const [machine, before = firstUsual] = [world.machines[node], usual.machines[node]];
    return machine !== undefined && before !== undefined && test(machine, before);
  };
  const all: LastingFault[] = [
    ...entriesOf(nodeFaults).map(([type, test]) => ({ type, targets: world.nodes.filter((id) => isWorse(id, test)) })),
    ...entriesOf(linkFaults).map(([type, test]) => ({
      type,
      targets: links.filter((link) => test(qualityIn(world, link), qualityIn(usual, link))),
    })),
    { type: 'cut', targets: [...world.cuts] },
    { type: 'clog', targets: Object.keys(world.clogs).filter((link) => (world.clogs[link] ?? 0) > fromUs) },
    { type: 'flap', targets: Object.keys(world.flaps).filter((link) => world.flaps[link] !== usual.flaps[link]) },
  ];
  return all.filter(({ targets }) => targets.length > 0);
}

function entriesOf<Key extends string, Value>(record: Record<Key, Value>): readonly (readonly [Key, Value])[] {
  return Object.entries(record) as [Key, Value][];
}

/** The faults of any of these worlds. A loss is one even if the run began with it. */
export function listFaultsInForce(worlds: readonly TimedWorld[], config: RunConfig): readonly LastingFault[] {
  const usual = initialWorld({ ...config, network: { ...config.network, loss: 0 } });
  const all = worlds.flatMap((one) => listFaults(one, usual));
  return [...new Set(all.map(({ type }) => type))].map((type) => ({
    type,
    targets: [...new Set(all.flatMap((one) => (one.type === type ? one.targets : [])))],
  }));
}

/** Returns when later actions had undone all that the first one made worse. Undefined if they have not. */
export function findFaultEndUs(
  { before, atUs }: NotedAction,
  [own, ...later]: readonly TimedWorld[],
): number | undefined {
  const listMarks = (world: World): readonly string[] =>
    listFaults({ world, fromUs: atUs }, before.world).flatMap(({ type, targets }) =>
      targets.map((target) => `${type} ${target}`),
    );
  const known = new Set(listMarks(before.world));
  const made = new Set(listMarks(own?.world ?? before.world).filter((mark) => !known.has(mark)));
  if (made.size === 0) return undefined;
  return later.find(({ world }) => !listMarks(world).some((mark) => made.has(mark)))?.fromUs;
}
