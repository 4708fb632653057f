import type { Entry, NodeId } from '../../raft/types.ts';
import { entryOf, isSame } from './raft-trace-conversion.ts';
import type { LogChange, TraceLine } from './raft-trace-fields.ts';

/** Lines of a node that are closer than this belong to one moment. */
const MOMENT_US = 1_000;
/** The parts of an election step can be further apart, because a disk write can lie between them. Election timeouts are much longer. */
const ELECTION_STEP_US = 10_000;
/** The most changes after a line that are searched, so that time grows in step with the trace. */
const MAX_AHEAD = 16;

interface NodeState {
  readonly id: NodeId;
  readonly term: number;
  readonly termSinceUs: number;
  readonly role: NonNullable<TraceLine['role']>;
  readonly vote: NodeId | undefined;
  readonly log: readonly Entry[];
}

/** The node that a line votes for. */
interface Candidate {
  readonly id: NodeId;
  readonly term: number;
}

/** A line that changes the state of a node. */
interface Change {
  readonly line: TraceLine;
  /** How many messages the node has received up to here. */
  readonly receipts: number;
  commit: number | undefined;
  next: Change | undefined;
}

/**
 * A program can print the parts of one step on separate lines, in any order. The state between them never existed for other
 * nodes. A line is therefore joined with later lines of its moment, but only if it makes no sense without them.
 */
export class Moments {
  readonly #changes = new Map<TraceLine, Change>();

  constructor(lines: readonly TraceLine[]) {
    const last = new Map<string, Change>();
    const receipts = new Map<string, number>();
    for (const line of lines) {
      const { node, term, role, vote, log, commit } = line;
      if (line.receive !== undefined) receipts.set(node, (receipts.get(node) ?? 0) + 1);
      if (line.running !== undefined) last.delete(node);
      if ((term ?? role ?? vote ?? log ?? commit) === undefined) continue;
      const change: Change = { line, receipts: receipts.get(node) ?? 0, commit, next: undefined };
      const before = last.get(node);
      if (before !== undefined) before.next = change;
      last.set(node, change);
      this.#changes.set(line, change);
    }
  }

  /** Returns the line with the term, role and log that belong to it. The lines that have them then change nothing. */
  complete(line: TraceLine, node: NodeState, candidate: Candidate | undefined): TraceLine {
    const step = this.#after(line, ELECTION_STEP_US).map((change) => change.line);
    if (step.length === 0) return line;
    const moment = step.filter(({ atUs }) => atUs - line.atUs < MOMENT_US);
    const term = laterTerm(line, node, candidate, step) ?? line.term;
    const role = laterRole({ ...line, term }, node, candidate, step) ?? line.role;
    if (role !== 'leader' || node.role === 'leader' || line.log !== undefined) {
      return term === line.term && role === line.role ? line : { ...line, term, role };
    }
    // A leader appends only entries of its own term, so it had older ones when it was elected.
    const log = moment.find((later) => later.log !== undefined)?.log;
    const changed = log?.entries[firstChange(node.log, log) - log.from];
    return { ...line, term, role, log: changed !== undefined && changed.term < (term ?? node.term) ? log : undefined };
  }

  /** Returns the commit index that holds from this line on. An index waits for a later line that brings its entries. */
  takeCommit(line: TraceLine, { log }: NodeState): number | undefined {
    const commit = this.#changes.get(line)?.commit;
    if (commit === undefined) return undefined;
    const next = this.#after(line, MOMENT_US).find((change) => (change.line.log ?? change.commit) !== undefined);
    if (next === undefined || (next.commit ?? commit) < commit) return commit;
    const isEarly = commit > log.length || (next.line.log !== undefined && firstChange(log, next.line.log) <= commit);
    if (!isEarly) return commit;
    next.commit ??= commit;
    return undefined;
  }

  /** The next changes of the same node. A message that arrives at a later time starts another step. */
  #after(line: TraceLine, withinUs: number): readonly Change[] {
    const own = this.#changes.get(line);
    const changes: Change[] = [];
    for (let change = own?.next; change !== undefined && changes.length < MAX_AHEAD; change = change.next) {
      const laterUs = change.line.atUs - line.atUs;
      if (laterUs >= withinUs || (laterUs > 0 && change.receipts !== own?.receipts)) break;
      changes.push(change);
    }
    return changes;
  }
}

/** The new term of a candidacy, a vote or an election that was printed before it. */
function laterTerm(
  line: TraceLine,
  node: NodeState,
  candidate: Candidate | undefined,
  step: readonly TraceLine[],
): number | undefined {
  const next = step.find(({ term }) => term !== undefined);
  if (next?.term === undefined || next.term <= node.term || (line.term ?? node.term) !== node.term) return undefined;
  const { term } = next;
  const role = step.find((later) => later.role !== undefined)?.role;
  if (line.role === 'candidate' && node.role !== 'candidate') {
    return (next.role ?? 'candidate') === 'candidate' ? term : undefined;
  }
  if (line.term !== undefined) return undefined;
  const isSameMoment = next.atUs - line.atUs < MOMENT_US;
  if (line.role === 'leader') return node.role === 'follower' && isSameMoment && role === undefined ? term : undefined;
  // If the new term has a vote of its own, this one belongs to the old term.
  if (candidate === undefined || step.some(({ vote }) => typeof vote === 'string')) return undefined;
  if (candidate.id === node.id) {
    return role !== 'follower' && line.atUs - node.termSinceUs >= ELECTION_STEP_US ? term : undefined;
  }
  if (role === 'candidate') return undefined;
  const isImpossible = node.term === 0 || (node.vote !== undefined && candidate.term !== node.term);
  return candidate.term === term || (isSameMoment && isImpossible) ? term : undefined;
}

/** The candidacy that explains a new term, or the step down that explains why a leader loses entries. */
function laterRole(
  line: TraceLine,
  node: NodeState,
  candidate: Candidate | undefined,
  step: readonly TraceLine[],
): TraceLine['role'] {
  if ((line.role ?? node.role) !== node.role) return undefined;
  const place = step.findIndex(({ role }) => role !== undefined);
  const next = step[place];
  if (next === undefined) return undefined;
  const { term = node.term, log } = line;
  if (next.role === 'candidate' && node.role !== 'candidate' && term > node.term) {
    const isSameStep = step
      .slice(0, place + 1)
      .every((later) => (later.term ?? term) === term && (later.vote ?? line.node) === line.node);
    return isSameStep && (candidate?.id ?? node.id) === node.id ? 'candidate' : undefined;
  }
  const isStepDown = next.role === 'follower' && node.role === 'leader' && next.atUs - line.atUs < MOMENT_US;
  return isStepDown && log !== undefined && firstChange(node.log, log) <= node.log.length ? 'follower' : undefined;
}

/** The first index at which the change replaces, deletes or adds an entry; the index after its end if there is none. */
function firstChange(log: readonly Entry[], { from, entries }: LogChange): number {
  const place = entries.findIndex((entry, at) => !isSame(entryOf(entry, from + at), log[from + at - 1]));
  return from + (place === -1 ? entries.length : place);
}
