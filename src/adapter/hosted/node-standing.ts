import { isMember } from '../protocol/hosted/roster.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { SupervisedNode } from '../server/node/supervised-process.ts';
import { joinsOnly, type SavedMachine } from './machine-folder.ts';
import type { MembersWatch } from './members-watch.ts';

interface Machine {
  readonly members: MembersWatch;
  readonly saved: SavedMachine;
}

/** `empty`: it has no data, and counts only after the cluster has admitted it. */
export type Standing = 'leader' | 'member' | 'empty' | 'removed';

export interface StandingChange {
  readonly node: NodeId;
  readonly standing: Standing;
  readonly before: Standing;
}

/** What a node of this machine is to its cluster. Undefined if that is unknown, because the node has not answered. */
export function findStanding({ members, saved }: Machine, node: NodeId): Standing | undefined {
  const { roster } = saved;
  const status = members.own.get(node);
  // A node that has just been added has a later configuration than the roster.
  const isRosterCurrent = (roster.members?.index ?? 0) >= (status?.configurationIndex ?? 0);
  if (isMember(roster, node) === false && isRosterCurrent) return 'removed';
  if (status === undefined) return undefined;
  // The first nodes of a host have no data until they have created the cluster.
  if (typeof status.clusterId !== 'string') return joinsOnly(saved) ? 'empty' : undefined;
  return status.role === 'leader' ? 'leader' : 'member';
}

/** Call it when the nodes have joined. They count as members until the first change. */
export function watchStandings(
  machine: Machine & { listProcesses(): readonly SupervisedNode[] },
  onChange: (change: StandingChange) => void,
): void {
  const findPid = (node: NodeId): number | undefined => machine.listProcesses().find((one) => one.node === node)?.pid;
  const pids = new Map(machine.saved.nodes.map((node) => [node, findPid(node)]));
  const known = new Map<NodeId, Standing>(machine.saved.nodes.map((node) => [node, 'member']));
  machine.members.subscribe(() => {
    for (const [node, before] of known) {
      if (pids.get(node) !== findPid(node)) {
        // Leadership ends with its process, and that end has its own message. The last answer may be from the old process.
        pids.set(node, findPid(node));
        if (before === 'leader') known.set(node, 'member');
        continue;
      }
      const standing = findStanding(machine, node) ?? before;
      known.set(node, standing);
      if (standing !== before) onChange({ node, standing, before });
    }
  });
}
