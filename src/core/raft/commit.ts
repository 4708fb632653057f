import type { RaftCore } from './core.ts';
import { isWaitingForLease } from './lease.ts';
import { describeCount, mayHaveReached, quorumIndex } from './quorum.ts';
import type { Peer } from './state.ts';

/** Commits the entries that a quorum holds, if the last of them is of the leader's own term (§5.3, §5.4.2). */
export function advanceCommit(core: RaftCore): void {
  if (isWaitingForLease(core)) return;
  const { commitIndex, log, rules, term, tracer } = core;
  const own = rules.ownMatchIndex(core.durability.durableIndex, log.lastIndex);
  // Most replies do not complete a majority.
  const index = mayHaveReached(core, own, matchIndexOf, commitIndex + 1) ? quorumIndex(core, own, matchIndexOf) : 0;
  const isReplicated = rules.raisesCommitIndex(index, commitIndex);
  if (tracer !== undefined) noteReplicas(core, own, isReplicated ? index : commitIndex + 1, isReplicated);
  if (!isReplicated) return;
  const entryTerm = log.termAt(index) ?? 0;
  const isOwnTerm = rules.canCommit(entryTerm, term);
  tracer?.note('own-term', { entry: { index, term: entryTerm }, term, result: isOwnTerm });
  if (isOwnTerm) core.commitTo(index, 'commit-majority');
}

function noteReplicas(core: RaftCore, own: number, index: number, result: boolean): void {
  const { config, durability, log } = core;
  if (!result && index > log.lastIndex) return;
  const isUnsaved = (core.isIncoming || core.isOutgoing) && durability.durableIndex < index && index <= log.lastIndex;
  const unsaved = isUnsaved ? config.id : undefined;
  core.tracer?.note('replicas', { index, unsaved, result, ...describeCount(core, own, matchIndexOf, index) });
}

const matchIndexOf = ({ matchIndex }: Peer): number => matchIndex;
