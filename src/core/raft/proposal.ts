import type { RaftCore } from './core.ts';
import type { ProposalLimit } from './inputs-and-effects.ts';
import type { Command } from './types.ts';

/** Appends a client's command to the leader's log (§5.3). `leader.ts` sends it, and `commit.ts` commits it. */
export function handleProposal(core: RaftCore, proposalId: number, command: Command): void {
  const { leader, log, role, term, transfer } = core;
  if (!core.leads(true) || transfer !== undefined) {
    const reason = role === 'leader' ? 'transferring' : 'not-leader';
    if (reason === 'transferring') core.tracer?.note('admission', { result: reason });
    core.addEffect({ type: 'proposal-refused', proposalId, reason, leader });
    return;
  }
  // Without a no-op, only a command of this term can commit the entries that fill the limit (§5.4.2). Saved runs without plain
  // replication must keep their refusals.
  const isNeeded = core.config.plainReplication === true && log.lastTerm < term;
  const limit = isNeeded ? undefined : (findReachedLimit(core) ?? findAdaptiveLimit(core));
  if (limit !== undefined) {
    core.tracer?.note('admission', { result: 'busy' });
    core.addEffect({ type: 'proposal-refused', proposalId, reason: 'too-many-pending', leader, limit });
    return;
  }
  const index = log.lastIndex + 1;
  core.append([{ type: 'command', index, term, command }], undefined);
  core.addEffect({ type: 'proposal-accepted', proposalId, index, term });
}

/** A leader that cannot commit must not accept commands without limit, because it may lose them all. */
function findReachedLimit(core: RaftCore): ProposalLimit | undefined {
  const { config, log, commitIndex } = core;
  const { maxUncommittedEntries, maxUncommittedBytes } = config;
  if (log.lastIndex - commitIndex >= maxUncommittedEntries) return { unit: 'entries', max: maxUncommittedEntries };
  if (maxUncommittedBytes === undefined) return undefined;
  // If everything is committed, the leader accepts a command of any size.
  return log.lastIndex > commitIndex && log.bytesBetween(commitIndex, log.lastIndex) >= maxUncommittedBytes
    ? { unit: 'bytes', max: maxUncommittedBytes }
    : undefined;
}

/** With `adaptiveWindows`, a leader accepts at least this many uncommitted bytes. */
const MIN_UNCOMMITTED_BYTES = 524_288;

/**
 * With `adaptiveWindows`, a leader accepts only what it can commit within a few election timeouts. Further commands would wait beyond the
 * deadlines of their clients, and delay all later ones. The size of the command does not count, so that small ones cannot starve large ones.
 */
function findAdaptiveLimit(core: RaftCore): ProposalLimit | undefined {
  const { config, log, commitIndex, nowUs } = core;
  if (config.adaptiveWindows !== true) return undefined;
  const bytes = log.bytesBetween(commitIndex, log.lastIndex);
  if (bytes < MIN_UNCOMMITTED_BYTES) return undefined;
  const max = MIN_UNCOMMITTED_BYTES + 2 * core.commitWindow.sizeBytes(nowUs, config.electionTimeoutMinUs);
  return bytes >= max ? { unit: 'bytes', max } : undefined;
}
