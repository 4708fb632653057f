import type { NodeId } from '../../../core/raft/types.ts';
import { isLinkCut } from '../../../core/run/links.ts';
import type { World } from '../../../core/run/world.ts';
import { presentConfiguration, workingLeader } from '../../../core/timeline/view/membership.ts';
import { isQuorum, tally } from '../../../core/timeline/view/quorum.ts';
import { type Period, type Stall, STALL_US } from '../../../core/timeline/view/stall-record.ts';
import { findCoveredUs } from '../../../core/timeline/view/stalls.ts';
import { outagesIn, type View } from '../../../core/timeline/view/view.ts';

/**
 * `disks`: each of these nodes waited that long for its disk, and there was no majority without them. `attempts`: the clients waited
 * that long for nodes that did not answer, while the leader did.
 */
export interface StallCause {
  readonly type: 'disks' | 'attempts';
  readonly nodes: readonly NodeId[];
  readonly lengthUs: number;
}

export type PeriodsByNode = ReadonlyMap<NodeId, readonly Period[]>;

/** The faults and long waits during a stall. The periods can reach beyond it. */
export interface StallEvidence {
  /** At its end, or soon after. */
  readonly view: View;
  readonly worlds: readonly World[];
  readonly slowWrites: PeriodsByNode;
  /** The attempts at a write that got no answer, by the node that they asked. */
  readonly timeouts: PeriodsByNode;
}

/**
 * A wait counts as the cause only if it explains the stall: with the outages it leaves less than a second, and less than half of what
 * they leave alone. A wait that merely overlaps the stall, such as that of a follower whom no majority needs, is none.
 */
export function findStallCause(stall: Stall, evidence: StallEvidence): StallCause | undefined {
  const outages = outagesIn(evidence.view, stall.toUs);
  const lengthUs = stall.toUs - stall.fromUs;
  const explains = (periods: readonly Period[]): boolean =>
    lengthUs - findCoveredUs(stall, [...outages, ...periods]) < Math.min(STALL_US, (lengthUs - stall.outageUs) / 2);
  return blameDisks(stall, evidence, explains) ?? blameAttempts(stall, evidence, explains);
}

type Explains = (periods: readonly Period[]) => boolean;

function blameDisks(
  stall: Stall,
  { view, worlds, slowWrites }: StallEvidence,
  explains: Explains,
): StallCause | undefined {
  const configuration = presentConfiguration(view);
  const leader = workingLeader(view)?.id;
  // The write of a paused node lasts as long as the pause, whatever its disk.
  const serves = (node: NodeId, world: World): boolean =>
    world.machines[node]?.status === 'up' &&
    (leader === undefined || !(isLinkCut(world, node, leader) || isLinkCut(world, leader, node)));
  const waiting = [...slowWrites].filter(
    ([node, writes]) =>
      [...configuration.voters, ...configuration.outgoing].includes(node) &&
      worlds.every((world) => serves(node, world)) &&
      explains(writes),
  );
  const nodes = waiting.map(([node]) => node);
  const needsThem = worlds.every(
    (world) => !isQuorum(tally({ view }, configuration, (node) => serves(node, world) && !nodes.includes(node))),
  );
  if (nodes.length === 0 || !needsThem) return undefined;
  return { type: 'disks', nodes, lengthUs: Math.min(...waiting.map(([, writes]) => findCoveredUs(stall, writes))) };
}

function blameAttempts(stall: Stall, { view, timeouts }: StallEvidence, explains: Explains): StallCause | undefined {
  const leader = workingLeader(view)?.id;
  const silent = [...timeouts].filter(([, attempts]) => findCoveredUs(stall, attempts) > 0);
  const all = silent.flatMap(([, attempts]) => attempts);
  const nodes = silent.map(([node]) => node);
  if (stall.isOngoing === true || leader === undefined || nodes.includes(leader)) return undefined;
  // Before this leader was ready, the silent node can have been the only one to ask.
  const readyUs = view.leaderChanges.at(-1)?.committedUs ?? 0;
  if (!explains(all.map(({ fromUs, toUs }) => ({ fromUs: Math.max(fromUs, readyUs), toUs })))) return undefined;
  return { type: 'attempts', nodes, lengthUs: findCoveredUs(stall, all) };
}
