import { assumedStart } from '../../timeline/events/assumed-start.ts';
import { majorityOf } from '../../base/majority.ts';
import { configurationOf, type Entry, type NodeId } from '../../raft/types.ts';
import type { Action } from '../../run/action.ts';
import type { AnyMessage, EventBody, TimelineEvent } from '../../timeline/events/event.ts';
import { defaultRunConfig } from '../../run/run.ts';
import type { InvariantName } from '../invariants/invariant-catalog.ts';
import { type NamedNodes, nameNodes, type Trace, TraceError } from './trace.ts';
import { pluralize } from '../../base/text.ts';
import { type AppendEntries, entryOf, isSame, messageOf } from './raft-trace-conversion.ts';
import type { LogChange, SentMessage, TraceLine } from './raft-trace-fields.ts';
import { Moments } from './raft-trace-moments.ts';

/** How long a lost message is drawn, microseconds. */
const LOST_AFTER_US = 5_000;

interface TracedNode {
  readonly id: NodeId;
  isRunning: boolean;
  term: number;
  termSinceUs: number;
  role: NonNullable<TraceLine['role']>;
  vote: NodeId | undefined;
  readonly log: Entry[];
  /**
   * The last entry that a snapshot had replaced when the trace began. In `log` it is only a placeholder, and those before it are missing.
   */
  base: number;
  commit: number;
  diskId: string | undefined;
  writes: number;
  /** Its last message. Only that can show from whom it has a new term. */
  received?: SentLine;
  /** The last AppendEntries that it received from each node, to which it replies. */
  readonly appends: Map<NodeId, AppendEntries>;
}

interface SentLine {
  readonly from: NodeId;
  readonly atUs: number;
  readonly message: AnyMessage;
}

/** Turns the lines of a Raft trace into timeline events: what each node printed, compared with what it had printed before. */
export class TraceInterpreter {
  readonly #lines: readonly TraceLine[];
  readonly #named: NamedNodes;
  readonly #moments: Moments;
  readonly #nodes = new Map<NodeId, TracedNode>();
  readonly #events: TimelineEvent[] = [];
  readonly #sent = new Map<string, SentLine>();
  /** When each message was received, microseconds. */
  readonly #received = new Map<string, number>();
  /** The names of the nodes whose role is unknown at some time. */
  readonly #unlogged = new Set<string>();
  /** The entries that a node has committed, from which a snapshot was made. */
  readonly #committed: Entry[] = [];
  /** The node that was last elected in the highest term. */
  #leader: { readonly id: NodeId; readonly term: number } | undefined;
  #backwards = 0;
  #nowUs = 0;

  /** `lines` are in the order of their times. */
  constructor(lines: readonly TraceLine[]) {
    this.#lines = lines;
    this.#moments = new Moments(lines);
    const mentioned = lines.flatMap(({ node, vote, send }) => [
      node,
      ...(vote ? [vote] : []),
      ...(send ? [send.to] : []),
    ]);
    this.#named = nameNodes(mentioned, lines[0]?.number ?? 1);
    for (const line of lines) {
      if (line.receive !== undefined) this.#received.set(line.receive, line.atUs);
      if (line.role === 'unknown') this.#unlogged.add(line.node);
    }
  }

  trace(): Trace {
    const { names } = this.#named;
    const ids = [...this.#named.ids.values()];
    const configuration = configurationOf(ids);
    for (const id of ids) {
      this.#emit(id, assumedStart(configuration));
    }
    for (const line of this.#lines) {
      this.#nowUs = line.atUs;
      this.#read(line);
    }
    return {
      format: 'a Raft trace',
      hasOpenTimeUnit: true,
      origin: 'program',
      seed: 0,
      config: { ...defaultRunConfig, nodes: Math.max(1, ids.length) },
      events: this.#events,
      names,
      invariants: this.#invariants(),
      isPartial: false,
      ...(this.#backwards > 0 && {
        remark: `${pluralize(this.#backwards, 'message')} arrived before being sent, because the clocks of the nodes differ. They are not drawn.`,
      }),
    };
  }

  /** Nothing can be said about logs if a node prints its commit index, but never its log. */
  #invariants(): readonly InvariantName[] {
    const logs = new Set(this.#lines.flatMap(({ node, log }) => (log === undefined ? [] : [node])));
    const hasLogs = this.#lines.every(({ node, commit = 0 }) => commit === 0 || logs.has(node));
    const ofLogs = ['leader-append-only', 'log-matching', 'leader-completeness', 'state-machine-safety'] as const;
    return ['election-safety', 'one-vote', ...(hasLogs ? ofLogs : []), 'monotonic'];
  }

  #read(printed: TraceLine): void {
    const node = this.#nodeOf(printed.node);
    if (printed.receive !== undefined) this.#receive(node, printed.receive);
    if (printed.running !== undefined) this.#startOrStop(node, printed.running, printed);
    const votee = this.#idOf(printed.vote ?? null);
    const candidate = votee === undefined ? undefined : { id: votee, term: this.#nodes.get(votee)?.term ?? 0 };
    const line = this.#moments.complete(printed, node, candidate);
    if (line.term !== undefined && line.term !== node.term) node.termSinceUs = this.#nowUs;
    // A new leader has the log with which it was elected; a former one may lose entries.
    const becomesLeader = line.role === 'leader' && node.role !== 'leader';
    if (becomesLeader && line.log !== undefined) this.#changeLog(node, line.log, line.number);
    this.#changeRole(node, line);
    if (!becomesLeader && line.log !== undefined) this.#changeLog(node, line.log, line.number);
    const commit = this.#moments.takeCommit(printed, node);
    if (commit !== undefined && commit !== node.commit) this.#commit(node, commit);
    if (line.send !== undefined) this.#send(node, line.send, line.number);
    if (line.note !== undefined) this.#emit(node.id, { type: 'note', text: line.note });
  }

  #startOrStop(node: TracedNode, isRunning: boolean, line: Partial<TraceLine>): void {
    if (!isRunning) {
      if (!node.isRunning) return;
      // A trace does not tell what is on disk, so the whole state counts as durable.
      const { term: last, vote: votedFor, log } = node;
      node.writes += 1;
      const sequence = node.writes;
      this.#emit(node.id, { type: 'disk-write-started', sequence, dueUs: this.#nowUs });
      this.#emit(node.id, { type: 'durable', sequence, term: last, votedFor, durableIndex: log.length });
      this.#act({ type: 'kill', node: node.id });
      node.isRunning = false;
      return;
    }
    if (node.isRunning && this.#isFirstLineOf(node)) return;
    if (node.isRunning) this.#startOrStop(node, false, {});
    this.#act({ type: 'revive', node: node.id });
    // The node starts in the term that it had printed. A lower one then counts as a change, which the checks see.
    const term = line.unsaved === true ? (line.term ?? node.term) : Math.max(node.term, line.term ?? 0);
    node.diskId = line.diskId ?? node.diskId;
    const votedFor = line.vote === undefined ? node.vote : this.#idOf(line.vote);
    Object.assign(node, { isRunning: true, role: 'follower', term, vote: votedFor, commit: 0 });
    const last = node.log.at(-1);
    this.#emit(node.id, {
      type: 'started',
      term,
      votedFor,
      lastIndex: last?.index ?? 0,
      lastTerm: last?.term ?? 0,
      configuration: configurationOf([...this.#named.ids.values()]),
      deadlineUs: this.#nowUs,
      ...(node.diskId !== undefined && { disk: node.diskId }),
    });
  }

  #isFirstLineOf(node: TracedNode): boolean {
    return node.term === 0 && node.log.length === 0 && node.vote === undefined;
  }

  #changeRole(node: TracedNode, line: TraceLine): void {
    const { term = node.term } = line;
    const role = line.role ?? node.role;
    const vote = line.vote === undefined ? undefined : this.#idOf(line.vote);
    const last = node.log.at(-1);
    const [lastLogIndex, lastLogTerm] = [last?.index ?? 0, last?.term ?? 0];
    const isNewTerm = term !== node.term;
    // A term that falls needs an event, or no check sees it.
    const claimedRole = term < node.term ? role : line.role;
    // A candidate or leader that hears of a higher term can print that before it steps down.
    const isCandidacy = claimedRole === 'candidate' || (node.role === 'candidate' && vote === node.id);
    if (isCandidacy && (isNewTerm || node.role !== 'candidate')) {
      this.#emit(node.id, { type: 'became-candidate', term, lastLogIndex, lastLogTerm, rule: 'election-timeout' });
      Object.assign(node, { term, role, vote: node.id });
    } else if (isNewTerm && term > node.term) {
      const from = findSender(node.received, term);
      this.#emit(node.id, { type: 'term-advanced', term, from, rule: 'higher-term' });
      Object.assign(node, { term, vote: undefined });
    }
    if (vote !== undefined && vote !== node.vote) this.#vote(node, vote);
    if (claimedRole === 'leader' && (isNewTerm || node.role !== 'leader')) this.#elect(node, term);
    else if (role === 'follower' && (node.role !== 'follower' || term < node.term)) {
      this.#emit(node.id, { type: 'became-follower', term, leader: undefined, rule: 'higher-term' });
    } else if (role === 'unknown' && node.role !== 'unknown') this.#emit(node.id, { type: 'role-unknown' });
    Object.assign(node, { role, term });
  }

  #vote(node: TracedNode, candidate: NodeId): void {
    const logEnd = ({ log }: Pick<TracedNode, 'log'>): { readonly lastIndex: number; readonly lastTerm: number } => ({
      lastIndex: log.at(-1)?.index ?? 0,
      lastTerm: log.at(-1)?.term ?? 0,
    });
    this.#emit(node.id, {
      type: 'vote-cast',
      candidate,
      term: node.term,
      granted: true,
      votedFor: candidate,
      candidateLog: logEnd(this.#nodes.get(candidate) ?? { log: [] }),
      ownLog: logEnd(node),
      rule: 'vote-free',
    });
    node.vote = candidate;
  }

  #elect(node: TracedNode, term: number): void {
    const peers = [...this.#named.ids.values()].filter((id) => id !== node.id);
    const needed = majorityOf(peers.length + 1);
    let votes = 1;
    for (const voter of this.#nodes.values()) {
      if (voter === node || voter.vote !== node.id || voter.term !== term) continue;
      votes += 1;
      this.#emit(node.id, { type: 'vote-counted', from: voter.id, granted: true, votes, needed, rule: 'vote-tally' });
    }
    this.#emit(node.id, { type: 'became-leader', term, lastIndex: node.log.length, peers, rule: 'majority' });
    if (term >= (this.#leader?.term ?? 0)) this.#leader = { id: node.id, term };
  }

  /** From index `from` on, the log now has these entries and no others. */
  #changeLog(node: TracedNode, { from, previousTerm, entries }: LogChange, line: number): void {
    const leader = this.#leader?.id;
    const source = leader === node.id || node.role === 'leader' ? undefined : leader;
    const { log } = node;
    const last = log[from - 2];
    const hasOtherPast = previousTerm !== undefined && last !== undefined && last.term !== previousTerm;
    if (previousTerm !== undefined && (hasOtherPast || from > log.length + 1)) {
      this.#truncate(node, this.#countCommitted(node, from - 2), source);
    }
    if (from > log.length + 1) {
      // A snapshot has brought the entries between.
      if (this.#committed.length < from - 1 && previousTerm !== undefined) {
        this.#startAfter(node, from - 1, previousTerm);
      } else if (this.#committed.length < from - 1) {
        const name = this.#named.names[node.id] ?? node.id;
        const gap = `so entries from index ${from} on leave a gap`;
        throw new TraceError(line, `: the log of ${name} ends at index ${log.length}, ${gap}.`);
      }
      this.#append(node, this.#committed.slice(log.length, from - 1), source);
    }
    const next = entries.map((entry, position) => entryOf(entry, from + position));
    const changed = next.findIndex((entry) => !isSame(entry, log[entry.index - 1]));
    const kept = from - 1 + (changed === -1 ? next.length : changed);
    this.#truncate(node, kept, source);
    this.#append(node, next.slice(kept + 1 - from), source);
  }

  /** How many of the node's first entries, `limit` at most, are committed ones. A snapshot replaces the others. */
  #countCommitted({ log, base, commit }: TracedNode, limit: number): number {
    let count = Math.max(base, commit);
    for (const entry of this.#committed.slice(count, limit)) {
      if (!isSame(entry, log[count])) break;
      count += 1;
    }
    return count;
  }

  #truncate({ id, log }: TracedNode, kept: number, source: NodeId | undefined): void {
    if (kept >= log.length) return;
    const range = { fromIndex: kept + 1, lastIndex: log.length };
    this.#emit(id, { type: 'entries-truncated', ...range, by: source ?? id, rule: 'overwrite-conflict' });
    log.length = kept;
  }

  /** The log begins after a snapshot, whose entries no node has printed. */
  #startAfter(node: TracedNode, index: number, term: number): void {
    this.#emit(node.id, { type: 'log-compacted', index, term, rule: 'snapshot' });
    // The places before stay empty, because there can be billions.
    node.log.length = index - 1;
    node.log.push({ type: 'no-op', index, term });
    node.base = index;
  }

  #append(node: TracedNode, entries: readonly Entry[], from: NodeId | undefined): void {
    if (entries.length === 0) return;
    this.#emit(node.id, { type: 'entries-appended', entries, from });
    for (const entry of entries) node.log.push(entry);
  }

  #commit(node: TracedNode, commitIndex: number): void {
    const rule = node.role === 'leader' ? 'commit-majority' : 'commit-from-leader';
    this.#emit(node.id, { type: 'commit-advanced', commitIndex, from: node.commit, rule });
    node.commit = commitIndex;
    if (node.base > this.#committed.length) return;
    for (const entry of node.log.slice(this.#committed.length, commitIndex)) this.#committed.push(entry);
  }

  #send(node: TracedNode, send: SentMessage, line: number): void {
    const to = this.#idOf(send.to) ?? node.id;
    if (this.#sent.has(send.id)) {
      throw new TraceError(line, `: send.id is "${send.id}", which names a message above it already.`);
    }
    const message = messageOf(send, node.term, node.appends.get(to));
    this.#sent.set(send.id, { from: node.id, atUs: this.#nowUs, message });
    const receivedUs = this.#received.get(send.id);
    if (receivedUs !== undefined && receivedUs < this.#nowUs) {
      this.#backwards += 1;
      return;
    }
    // Without the receipts of a node, the trace says nothing about when its messages arrive, or whether they do.
    const isUntold = this.#received.size === 0 || (receivedUs === undefined && this.#unlogged.has(send.to));
    const dueUs = isUntold ? this.#nowUs : (receivedUs ?? this.#nowUs + LOST_AFTER_US);
    const delivery = receivedUs === undefined && !isUntold ? 'lost' : 'sent';
    const flight = { messageId: send.id, to, dueUs, delivery, isDuplicate: false, message } as const;
    this.#emit(node.id, { type: 'message-sent', ...flight });
    if (isUntold) {
      this.#emit(to, { type: 'message-received', messageId: send.id, from: node.id, messageType: message.type });
    }
  }

  #receive(node: TracedNode, messageId: string): void {
    const sent = this.#sent.get(messageId);
    if (sent === undefined) return;
    node.received = sent;
    const { from, message } = sent;
    if (message.type === 'append-entries') node.appends.set(from, message);
    this.#emit(node.id, { type: 'message-received', messageId, from, messageType: message.type });
  }

  #idOf(name: string | null): NodeId | undefined {
    return name === null ? undefined : this.#named.ids.get(name);
  }

  #nodeOf(name: string): TracedNode {
    const id = this.#idOf(name) ?? name;
    const known = this.#nodes.get(id);
    if (known !== undefined) return known;
    const empty = {
      isRunning: true,
      term: 0,
      termSinceUs: -Infinity,
      role: 'follower',
      vote: undefined,
      base: 0,
      commit: 0,
      diskId: undefined,
      writes: 0,
    } as const;
    const node: TracedNode = { id, ...empty, log: [], appends: new Map() };
    this.#nodes.set(id, node);
    return node;
  }

  #act(action: Action): void {
    this.#emit('cluster', { type: 'action', action });
  }

  #emit(actor: string, event: EventBody): void {
    this.#events.push({ atUs: this.#nowUs, actor, event });
  }
}

function findSender(received: SentLine | undefined, term: number): NodeId | undefined {
  return received !== undefined && 'term' in received.message && received.message.term === term
    ? received.from
    : undefined;
}
