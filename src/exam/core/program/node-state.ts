import { isRecord } from '../../../core/base/guards.ts';
import type { Entry, LogPlace, NodeId } from '../../../core/raft/types.ts';
import type { Dialect } from './dialect.ts';
import { ProgramError, quoted } from './protocol.ts';
import { indexOf, logStart, placeOf, readEntries, wholeOf } from './rpc.ts';

/** The state of Figure 2 that can be drawn. */
export interface NodeState {
  readonly term: number;
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly vote: NodeId | undefined;
  readonly commit: number;
  readonly log: Log;
}

export interface Log {
  /** The last entry that a snapshot replaces. */
  readonly base: LogPlace;
  readonly entries: readonly Entry[];
}

export const firstState: NodeState = {
  term: 0,
  role: 'follower',
  vote: undefined,
  commit: 0,
  log: { base: logStart, entries: [] },
};

export function endOf({ base, entries }: Log): LogPlace {
  return entries.at(-1) ?? base;
}

export function entryAt({ base, entries }: Log, index: number): Entry | undefined {
  return entries[index - base.index - 1];
}

export function termAt(log: Log, index: number): number | undefined {
  return index === log.base.index ? log.base.term : entryAt(log, index)?.term;
}

/** Returns true if the log has the entry, or if its snapshot covers that index. */
export function holds(log: Log, { index, term }: LogPlace): boolean {
  return index < log.base.index || termAt(log, index) === term;
}

/**
 * Reads the `state` of an answer. `maySnapshot`: the node has got a snapshot. Its log then counts only if it also reports where that
 * begins.
 */
export function readState(state: unknown, dialect: Dialect, maySnapshot: boolean): Partial<NodeState> {
  const fields = dialect.fieldsOf(state);
  const [term, commit] = [wholeOf(fields.term), indexOf(fields.commit, dialect.shifts.log)];
  const [role, vote] = [roleOf(fields.role), voteOf(fields.vote)];
  const base = baseOf(fields.snapshot, dialect);
  const hasLog = dialect.layout.isOpaque !== true && fields.log !== undefined && (base !== undefined || !maySnapshot);
  return {
    ...(term !== undefined && { term }),
    ...(isRecord(state) && state['leads'] === true && { role: 'leader' }),
    ...(role !== undefined && { role }),
    ...vote,
    ...(commit !== undefined && { commit }),
    ...(hasLog && { log: logOf(fields.log, base ?? logStart, dialect) }),
  };
}

/** The parts of a state that are only drawn. */
export type DrawnState = Partial<Pick<NodeState, 'vote' | 'commit' | 'log'>>;

/** Reads the `drawn` of a state. It is a guess, so nonsense in it is no fault of the node. */
export function readDrawn(drawn: unknown, dialect: Dialect): DrawnState {
  try {
    const { term: _term, role: _role, log, ...rest } = readState(drawn, dialect, true);
    // A drawn log begins after the service's index of the snapshot.
    return log === undefined || dialect.layout.hidesNoOps === true ? rest : { ...rest, log };
  } catch (error) {
    if (error instanceof ProgramError) return {};
    throw error;
  }
}

/** Says which parts of a reported state the exam does not understand. It infers them as if they were missing. */
export function describeUnread(states: readonly unknown[], dialect: Dialect): readonly string[] {
  const all = states.map((state) => dialect.fieldsOf(state));
  const role = all.find((fields) => fields.role !== undefined && roleOf(fields.role) === undefined)?.role;
  const vote = all.find((fields) => fields.vote !== undefined && voteOf(fields.vote) === undefined)?.vote;
  return [
    ...(role === undefined
      ? []
      : [`The role is inferred from the messages, because ${quoted(role)} is not follower, candidate or leader.`]),
    ...(vote === undefined
      ? []
      : [`The vote is inferred from the messages, because ${quoted(vote)} is not the name of a node.`]),
  ];
}

function roleOf(value: unknown): NodeState['role'] | undefined {
  const role = typeof value === 'string' ? value.toLowerCase() : '';
  if (role === 'follower' || role === 'candidate' || role === 'leader') return role;
  return /^pre.?candidate$/.test(role) ? 'follower' : undefined;
}

function voteOf(value: unknown): Pick<NodeState, 'vote'> | undefined {
  if (value === null || value === '' || value === -1) return { vote: undefined };
  return typeof value === 'string' && /^n[1-9]$/.test(value) ? { vote: value } : undefined;
}

/** Undefined if the snapshot is missing, or does not say where it ends. */
function baseOf(snapshot: unknown, dialect: Dialect): LogPlace | undefined {
  if (snapshot === null) return logStart;
  const { index, term, lastIncludedIndex = index, lastIncludedTerm = term } = dialect.fieldsOf(snapshot);
  return placeOf(lastIncludedIndex, lastIncludedTerm, dialect.shifts.log);
}

function logOf(list: unknown, base: LogPlace, dialect: Dialect): Log {
  const entries = readEntries(list, base.index + 1, dialect);
  // No leader has term 0, so such an entry is a placeholder.
  const skipped = base.index > 0 ? 0 : Number(entries[0]?.term === 0) + (dialect.shifts.shared ?? 0);
  return { base, entries: skipped === 0 ? entries : readEntries(list, 1 - skipped, dialect) };
}
