import type { NodeId } from '../../../core/raft/types.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import { isCommitted } from './log-details.tsx';
import { absenceOf, isSilent, type StoreRows } from './store-comparison.ts';
import { listed, pluralize } from '../../../core/base/text.ts';

/** Says in one line whether the nodes agree on their keys. */
export function summarizeStores(
  { keys, isPartial, reference, differing }: StoreRows,
  view: View,
  unreachable: readonly NodeId[] = [],
): string {
  const absent = view.world.nodes.filter((id) => absenceOf(view, id) !== undefined);
  const untold = view.world.nodes.filter((id) => isSilent(view, id) && !absent.includes(id));
  const paused = view.world.nodes.filter((id) => view.world.machines[id]?.status === 'paused' && !isSilent(view, id));
  const say = (nodes: readonly NodeId[], state: string): string =>
    nodes.length === 0 ? '' : ` ${nameNodes(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${state}.`;
  const also = [
    ...(['down', 'removed'] as const).map((absence) =>
      say(
        absent.filter((id) => absenceOf(view, id) === absence && !unreachable.includes(id)),
        absence,
      ),
    ),
    say(unreachable, 'unreachable'),
    say(paused, 'paused'),
    untold.length === 0 ? '' : ` The keys of ${listed(untold)} are unknown.`,
  ].join('');
  const compared = view.world.nodes.length - absent.length - untold.length;
  if (reference === undefined) {
    const isAllDown = view.world.nodes.every((id) => view.world.machines[id]?.status === 'down');
    return isAllDown && unreachable.length === 0
      ? 'All nodes are down. Their keys return with them.'
      : `No keys are known.${also}`;
  }
  if (differing.length === 0) {
    if (isPartial) return `This page has loaded ${pluralize(keys.length, 'key')}. The nodes may have more.${also}`;
    if (keys.length === 0) return `${describeEmptiness(view)}${also}`;
    // A paused node still has its keys, but it does not run.
    const nodes =
      paused.length === 0 ? 'running nodes' : compared < view.world.nodes.length ? 'remaining nodes' : 'nodes';
    return compared === 1
      ? `${pluralize(keys.length, 'key')}.${also}`
      : `${compared === 2 ? 'Both' : `All ${compared}`} ${nodes} agree on ${pluralize(keys.length, 'key')}.${also}`;
  }
  const counts = [...new Set(differing.map(({ keys: count }) => count))].sort((one, other) => one - other);
  const clauses = counts.map((count, place) => {
    const nodes = differing.filter((one) => one.keys === count).map(({ node }) => node);
    const verb = place > 0 ? '' : ` ${nodes.length === 1 ? 'differs' : 'differ'} from ${reference}`;
    return `${nameNodes(nodes)}${verb} in ${isPartial ? 'at least ' : ''}${pluralize(count, 'key')}`;
  });
  return `${clauses.join('; ')}.${also}`;
}

const MAX_NAMED_NODES = 4;

function nameNodes(nodes: readonly NodeId[]): string {
  return nodes.length > MAX_NAMED_NODES ? `${nodes.length} nodes` : listed(nodes);
}

function describeEmptiness(view: View): string {
  // The leader of a program need not commit a no-op, so its first write can be the first entry.
  const isFirstWrite = view.committed.length === 0 && view.leadership.state === 'leader';
  if (!isFirstWrite && awaitsLeader(view)) {
    return 'The keys return when a new leader commits (§5.4.2). Until then no node knows how much of its log is committed.';
  }
  const unapplied = findUnapplied(view);
  return unapplied === undefined
    ? 'No keys. Committed writes appear here.'
    : `Entry ${unapplied} is committed, but no running node has applied it.`;
}

/** The index of a committed command, or of the end of a snapshot, that no running node has applied. */
function findUnapplied(view: View): number | undefined {
  const nodes = nodesOf(view);
  const running = nodes.filter(({ id }) => view.world.machines[id]?.status !== 'down');
  const applied = Math.max(0, ...running.map(({ lastApplied }) => lastApplied));
  for (const { base, log } of nodes) {
    if (base.index > applied) return base.index;
    const entry = log.skip(applied - base.index).find(({ type }) => type === 'command');
    if (entry !== undefined && isCommitted(entry, 0, view.committed)) return entry.index;
  }
  return undefined;
}

/** After a restart of all nodes, their logs have commands, but no node knows a commit index. */
function awaitsLeader({ nodes, world }: View): boolean {
  const running = world.nodes.flatMap((id) => (world.machines[id]?.status === 'down' ? [] : (nodes[id] ?? [])));
  return (
    running.every(({ commitIndex }) => commitIndex === 0) &&
    running.some(({ log }) => log.some(({ type }) => type === 'command'))
  );
}
