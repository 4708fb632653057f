import type { RaftCore } from './core.ts';
import { isWaitingForLease } from './lease.ts';
import { mayHaveReached, quorumIndex } from './quorum.ts';
import type { Peer } from './state.ts';

/** Commits the entries that a quorum holds, if the last of them is of the leader's own term (§5.3, §5.4.2). */
export function advanceCommit(core: RaftCore): void {
  if (isWaitingForLease(core)) return;
  const own = core.rules.ownMatchIndex(core.durability.durableIndex, core.log.lastIndex);
  // Most replies do not complete a majority.
  if (!mayHaveReached(core, own, matchIndexOf, core.commitIndex + 1)) return;
  const index = quorumIndex(core, own, matchIndexOf);
  if (
    core.rules.raisesCommitIndex(index, core.commitIndex) &&
    core.rules.canCommit(core.log.termAt(index) ?? 0, core.term)
  ) {
    core.commitTo(index, 'commit-majority');
  }
}

const matchIndexOf = ({ matchIndex }: Peer): number => matchIndex;
