import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, NotApplicable } from '../director.ts';
import { applies, elect, exchange, need, until, writeMany } from './moves.ts';

// The moves with which a script is played after compaction.

/** More than one, so that an index that lacks the offset of the snapshot is not just off by one. */
const COMPACTED_ENTRIES = 3;

/** n1 leads. Each node has a snapshot that ends in the term of n1, and no entry after it. */
export function compactAll(director: Director): void {
  const { nodes, subject, play } = director;
  elect(director, 'n1');
  writeMany(director, 'n1', COMPACTED_ENTRIES);
  applyLastWrite(director, nodes);
  const storageOf = (node: NodeId): string =>
    JSON.stringify([play.machineOf(node).disk, subject.reportsLog && director.stateOf(node).log.base]);
  const before = nodes.map(storageOf);
  const unchanged = (): readonly NodeId[] => nodes.filter((node, place) => storageOf(node) === before[place]);
  takeSnapshots(director, nodes);
  // Without a disk and a reported log nothing shows a snapshot. The survey has then seen a leader send one.
  if (unchanged().length > 0 && (subject.has.crashes || subject.reportsLog)) {
    const haveAll = director.waitFor(() => unchanged().length === 0, 5 * subject.electionMs);
    need(!unchanged().includes('n1'), 'n1 took no snapshot');
    if (!haveAll) throw new NotApplicable('a follower takes no snapshot of its own');
  }
  director.runClocks('n1');
}

/** After {@link compactAll}, the leader and its follower empty their logs once more. In the plain scenario it does nothing. */
export function compactAgain(director: Director, leader: NodeId, follower: NodeId): void {
  if (!director.run.actions.some(({ action }) => action.type === 'snapshot')) return;
  applyLastWrite(director, [leader, follower]);
  takeSnapshots(director, [leader, follower]);
  director.runClocks(leader);
}

/** Runs the clocks of the nodes, because some programs apply entries from a timer. */
function applyLastWrite(director: Director, nodes: readonly NodeId[]): void {
  const { steps } = director.play;
  const command = steps.flatMap(({ input }) => (input.type === 'propose' ? [input.command] : [])).at(-1);
  director.runClocks(...nodes);
  for (const node of nodes) {
    const appliesIt = applies(node, command);
    if (!steps.some(appliesIt)) until(director, appliesIt, `${node} did not apply a write`);
  }
}

function takeSnapshots(director: Director, nodes: readonly NodeId[]): void {
  for (const node of nodes) director.act({ type: 'snapshot', node });
  exchange(director);
}
