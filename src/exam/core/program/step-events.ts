import { majorityOf } from '../../../core/base/majority.ts';
import { configurationOf, type Entry, type NodeId } from '../../../core/raft/types.ts';
import type { EventBody } from '../../../core/timeline/events/event.ts';
import { endOf, entryAt, firstState, holds, type Log, type NodeState } from './node-state.ts';
import { commandIn } from './rpc.ts';
import { commandOfSnapshot, parseWrite } from './service-data.ts';
import { rpcIn, type Step } from './step.ts';

type Keys = readonly (readonly [key: string, value: string])[];

/** The keys of each snapshot, by its data, which names only the last write. The nodes of a cluster share it. */
export type SnapshotKeys = Map<string, Keys>;

/** Turns the steps of one node into the events of a timeline, across its restarts. */
export class StepEvents {
  readonly #nodes: readonly NodeId[];
  #emit: (event: EventBody) => void = () => undefined;
  /** The state at its last save. */
  saved: NodeState = firstState;
  /** The log and the commit index as the events so far have them. */
  #log: Log = firstState.log;
  #commit = 0;
  #leader: NodeId | undefined;
  #votes = new Set<NodeId>();
  #writes = 0;
  /** The keys of the node's service. */
  #store = new Map<string, string>();
  readonly #snapshots: SnapshotKeys | undefined;

  /** Without `snapshots`, a restored store has only the key of the last write. */
  constructor(nodes: readonly NodeId[], snapshots?: SnapshotKeys) {
    this.#snapshots = snapshots;
    this.#nodes = nodes;
  }

  /** Emits all events of a step but those of its messages and its timer. */
  describe(step: Step, emit: (event: EventBody) => void): void {
    this.#emit = emit;
    if (step.input.type === 'start') this.#start(step);
    if (step.input.type === 'snapshot') this.#snapshots?.set(step.input.data, [...this.#store]);
    const { term, vote } = step.after;
    this.#changeRole(step, step.input.type === 'start' ? { ...step.before, term, vote } : step.before);
    this.#changeLog(step);
    if (!step.isCutShort && step.outputs.some(({ type }) => type === 'save')) this.#save(step);
  }

  #start({ after: { term, vote, log }, atUs }: Step): void {
    const { base } = log;
    const isSameBase = base.index === this.saved.log.base.index;
    this.#log = { base, entries: isSameBase ? log.entries.slice(0, commonLength(this.saved.log, log)) : [] };
    this.#commit = base.index;
    this.#leader = undefined;
    this.#writes = 0;
    this.#store.clear();
    const { index: lastIndex, term: lastTerm } = endOf(this.#log);
    const snapshot = base.index > 0 ? { base, snapshot: { ...base, bytes: 0 } } : {};
    const configuration = configurationOf(this.#nodes);
    this.#emit({
      type: 'started',
      term,
      votedFor: vote,
      lastIndex,
      lastTerm,
      configuration,
      deadlineUs: atUs,
      ...snapshot,
    });
  }

  #changeRole(step: Step, before: NodeState): void {
    const { node, input, after } = step;
    const { term, role, vote } = after;
    const { index: lastIndex, term: lastTerm } = endOf(this.#log);
    const from = input.type === 'message' ? input.from : node;
    const isNewTerm = term !== before.term;
    const isNewRole = isNewTerm || role !== before.role;
    if (isNewTerm) this.#leader = undefined;
    if (role === 'candidate' && isNewRole && term >= before.term) {
      this.#votes = new Set([node]);
      this.#emit({
        type: 'became-candidate',
        term,
        lastLogIndex: lastIndex,
        lastLogTerm: lastTerm,
        rule: 'election-timeout',
      });
    } else if (term > before.term) this.#emit({ type: 'term-advanced', term, from, rule: 'higher-term' });
    if (role === 'follower' && (before.role !== 'follower' || term < before.term)) {
      this.#emit({
        type: 'became-follower',
        term,
        leader: undefined,
        rule: isNewTerm ? 'higher-term' : 'leader-of-term',
      });
    }
    const rpc = rpcIn(step);
    if (vote !== undefined && vote !== node && (isNewTerm || vote !== before.vote)) {
      const last = rpc?.kind === 'vote' ? rpc.last : undefined;
      const logs = {
        candidateLog: { lastIndex: last?.index ?? 0, lastTerm: last?.term ?? 0 },
        ownLog: { lastIndex, lastTerm },
      };
      this.#emit({
        type: 'vote-cast',
        candidate: vote,
        term,
        granted: true,
        votedFor: vote,
        ...logs,
        rule: 'vote-free',
      });
    }
    const askedTerm = step.input.type === 'message' ? step.input.requestTerm : undefined;
    if (rpc?.kind === 'vote-reply' && (askedTerm ?? rpc.term) === term && before.role === 'candidate' && !isNewTerm) {
      if (rpc.isGranted) this.#votes.add(from);
      const tally = { votes: this.#votes.size, needed: majorityOf(this.#nodes.length) };
      this.#emit({ type: 'vote-counted', from, granted: rpc.isGranted, ...tally, rule: 'vote-tally' });
    }
    if (role === 'leader' && isNewRole) {
      this.#emit({
        type: 'became-leader',
        term,
        lastIndex,
        peers: this.#nodes.filter((id) => id !== node),
        rule: 'majority',
      });
    }
    const isFromLeader = (rpc?.kind === 'append' || rpc?.kind === 'snapshot') && rpc.term === term;
    if (isFromLeader && role === 'follower' && this.#leader !== from) {
      this.#leader = from;
      this.#emit({ type: 'leader-known', leader: from, term });
    }
  }

  #changeLog(step: Step): void {
    const { node, after, outputs } = step;
    const { base, entries } = after.log;
    if (base.index !== this.#log.base.index) this.#changeBase(step);
    const kept = commonLength(this.#log, after.log);
    const source = after.role === 'leader' ? undefined : this.#leader;
    if (kept < this.#log.entries.length) {
      const range = { fromIndex: base.index + kept + 1, lastIndex: endOf(this.#log).index };
      this.#emit({ type: 'entries-truncated', ...range, by: source ?? node, rule: 'overwrite-conflict' });
    }
    if (kept < entries.length) this.#emit({ type: 'entries-appended', entries: entries.slice(kept), from: source });
    this.#log = after.log;
    this.#advanceCommit(step, Math.min(after.commit, endOf(after.log).index));
    for (const output of outputs) {
      if (output.type === 'compact') this.#snapshots?.set(output.data, [...this.#store]);
      if (output.type === 'restore') this.#restore(output.index, typeof output.data === 'string' ? output.data : '');
      const written = output.type === 'apply' ? parseWrite(output.command) : undefined;
      if (written !== undefined) this.#store.set(written.key, written.value);
      const entry = output.type === 'apply' ? entryAt(after.log, output.index) : undefined;
      if (entry === undefined) continue;
      this.#emit({
        type: 'applied',
        entry,
        result: undefined,
        change: parseWrite(commandIn(entry)),
        isDuplicate: false,
        ...(isReplacedUnseen(step, entry) && { isUnsure: true }),
      });
    }
  }

  #restore(index: number, data: string): void {
    const last = parseWrite(commandOfSnapshot(data));
    const entries: Keys = this.#snapshots?.get(data) ?? (last ? [[last.key, last.value]] : []);
    this.#store = new Map(entries);
    this.#emit({ type: 'store-restored', index, entries });
  }

  #changeBase(step: Step): void {
    const { input, after, node } = step;
    const { base } = after.log;
    const keepsLog = base.index > this.#log.base.index && holds(this.#log, base);
    if (keepsLog) this.#advanceCommit(step, base.index);
    if (keepsLog && rpcIn(step)?.kind !== 'snapshot') {
      this.#emit({ type: 'snapshot-taken', ...base, bytes: 0, rule: 'snapshot' });
    } else {
      const from = input.type === 'message' ? input.from : node;
      const rule = keepsLog ? 'snapshot-keeps-log' : 'snapshot-replaces-log';
      this.#emit({ type: 'snapshot-installed', from, ...base, bytes: 0, keepsLog, rule });
    }
    if (keepsLog) this.#emit({ type: 'log-compacted', ...base, rule: 'snapshot' });
    else this.#commit = base.index;
    this.#log = { base, entries: keepsLog ? this.#log.entries.slice(base.index - this.#log.base.index) : [] };
  }

  /** By the letter of Figure 2, a late AppendEntries can lower commitIndex. That does no harm, so it is not shown. */
  #advanceCommit({ after }: Step, commitIndex: number): void {
    if (commitIndex <= this.#commit) return;
    const rule = after.role === 'leader' ? 'commit-majority' : 'commit-from-leader';
    this.#emit({ type: 'commit-advanced', commitIndex, from: this.#commit, rule });
    this.#commit = commitIndex;
  }

  /** The exam cannot read the program's disk, so the picture shows the whole state as saved. */
  #save({ after, atUs }: Step): void {
    this.saved = after;
    this.#writes += 1;
    const sequence = this.#writes;
    this.#emit({ type: 'disk-write-started', sequence, dueUs: atUs });
    this.#emit({
      type: 'durable',
      sequence,
      term: after.term,
      votedFor: after.vote,
      durableIndex: endOf(after.log).index,
    });
  }
}

/** A step that is cut short keeps the log from before it. The node may have replaced this entry, and applied the new one. */
function isReplacedUnseen(step: Step, { index, term }: Entry): boolean {
  const rpc = step.isCutShort ? rpcIn(step) : undefined;
  return rpc?.kind === 'append' && rpc.entries.some((sent) => sent.index === index && sent.term !== term);
}

/** The number of first entries in which two logs with the same base agree. */
function commonLength(one: Log, other: Log): number {
  const isSame = (entry: Entry, place: number): boolean =>
    entry.term === other.entries[place]?.term && commandIn(entry) === commandIn(other.entries[place]);
  const different = one.entries.findIndex((entry, place) => !isSame(entry, place));
  return different === -1 ? one.entries.length : different;
}
