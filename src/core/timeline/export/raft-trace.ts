import type { Entry, NodeId } from '../../raft/types.ts';
import { describeOperation } from '../describe/describe-message.ts';
import type { AnyMessage, EventBody } from '../events/event.ts';
import { operationOf } from '../view/selectors.ts';
import { lastIndexOf, type NodeView, type View } from '../view/view.ts';
import { type Excerpt, findCopies, isActorExported, type Row, type RowPieces } from './excerpt.ts';

/**
 * The trace format of docs/reference/trace-format.md: one line per change of a node's state, and per message between nodes. All changes of the
 * chosen nodes are written, whatever their kind, because a reader adds them up.
 */
export function* writeRaftTrace(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  const { before, events, filter, firstIndex } = excerpt;
  const chosen = excerpt.nodes.filter((node) => isActorExported(filter, node));
  const nodes = new Map(chosen.map((node) => [node, new PrintedNode(node, excerpt)]));
  const copies = findCopies(excerpt);
  const sends = new Map<string, number>();
  const lineOf = (atUs: number, node: NodeId, changes: object): string =>
    Object.keys(changes).length === 0 ? '' : `${JSON.stringify({ time: atUs / 1_000, node, ...changes })}\n`;
  if (firstIndex > 0) {
    const atUs = events[0]?.atUs ?? before.atUs;
    yield [...nodes].flatMap(([id, node]) => node.open(before).map((changes) => lineOf(atUs, id, changes))).join('');
  }
  for (const rows of pieces) {
    let piece = '';
    for (const row of rows) {
      const { atUs, actor, event } = row.event;
      if (actor === 'cluster') for (const [id, node] of nodes) piece += lineOf(atUs, id, node.stop(row));
      const node = nodes.get(actor);
      if (node === undefined) continue;
      piece += lineOf(atUs, actor, { ...node.change(row), ...messageOf(event, nodes, row.isExported, sends) });
      if (event.type !== 'message-sent') continue;
      for (const messageId of copies.get(row.index) ?? []) {
        piece += lineOf(atUs, actor, messageOf({ ...event, messageId }, nodes, row.isExported, sends) ?? {});
      }
    }
    yield piece;
  }
}

type PrintedState = Pick<NodeView, 'term' | 'votedFor' | 'commitIndex' | 'diskId'> & { readonly role: string };

/**
 * What a reader knows of a node from the lines so far. The next line is the difference to that, and not to the view before its
 * event, because a stop changes the view too: the node loses all that is not on its disk.
 */
class PrintedNode {
  readonly #id: NodeId;
  readonly #excerpt: Excerpt;
  #state: PrintedState | undefined;
  #isStopped = false;

  constructor(id: NodeId, excerpt: Excerpt) {
    this.#id = id;
    this.#excerpt = excerpt;
  }

  /** The lines with the state before the first event. */
  open(view: View): readonly object[] {
    const node = view.nodes[this.#id];
    if (node === undefined) return [];
    const state = { ...this.#print(node), log: wholeLog(node) };
    this.#isStopped = !isRunning(view, this.#id);
    return this.#isStopped ? [state, { running: false }] : [state];
  }

  stop({ before, after, index }: Row): object {
    if (!isRunning(before, this.#id) || isRunning(after, this.#id) || this.#isOnlyUnreachable(index)) return {};
    this.#isStopped = true;
    return { running: false };
  }

  change({ event: { event }, after }: Row): object {
    const node = after.nodes[this.#id];
    if (node === undefined) return {};
    if (event.type === 'started' || event.type === 'state-report') {
      const hasGoneBack = node.term < (this.#state?.term ?? 0) || commitOf(node) < (this.#state?.commitIndex ?? 0);
      const keepsLeading = node.role === 'leader' && this.#state?.role === 'leader' && node.term === this.#state.term;
      const isRestart =
        this.#isStopped || (hasGoneBack && !keepsLeading) || (event.type === 'started' && this.#state !== undefined);
      if (isRestart) return this.#restart(node);
      return { ...this.#print(node), ...(lastIndexOf(node) > 0 && { log: wholeLog(node) }) };
    }
    if (this.#isStopped || !isRunning(after, this.#id)) return {};
    return {
      ...this.#print(node),
      ...(event.type === 'entries-appended' && event.entries.length > 0 && { log: logFrom(event.entries) }),
      ...(event.type === 'entries-truncated' && { log: { from: event.fromIndex, entries: [] } }),
      ...(event.type === 'snapshot-installed' && { log: wholeLog(node) }),
    };
  }

  #restart(node: NodeView): object {
    const { term = 0, diskId } = this.#state ?? {};
    this.#state = undefined;
    this.#isStopped = false;
    return {
      running: true,
      ...(node.diskId !== diskId && { diskId: node.diskId ?? 'first' }),
      ...(node.term < term && { unsaved: true }),
      vote: null,
      ...this.#print(node),
      log: wholeLog(node),
    };
  }

  /** The term, role, vote and commit index, where they differ from the printed ones. */
  #print(node: NodeView): object {
    const { term, votedFor, diskId } = node;
    const [role, commitIndex, printed] = [roleOf(node), commitOf(node), this.#state];
    this.#state = { term, votedFor, diskId, role, commitIndex: Math.max(commitIndex, printed?.commitIndex ?? 0) };
    // A new term has no vote yet, so a vote for the same node is a new one.
    const hasNewVote = votedFor !== undefined && (votedFor !== printed?.votedFor || term !== printed.term);
    return {
      ...(term !== printed?.term && { term }),
      ...(role !== printed?.role && { role }),
      ...(hasNewVote && { vote: votedFor }),
      ...(commitIndex > (printed?.commitIndex ?? 0) && { commit: commitIndex }),
    };
  }

  /** A page takes a real node for stopped while it cannot reach it. If that node still leads its term afterwards, it has not stopped. */
  #isOnlyUnreachable(index: number): boolean {
    const { events, firstIndex, provenance } = this.#excerpt;
    if (provenance.origin !== 'real' || this.#state?.role !== 'leader') return false;
    const next = events.slice(index - firstIndex).find(({ actor }) => actor === this.#id)?.event;
    return next?.type === 'state-report' && next.report.role === 'leader' && next.report.term === this.#state.term;
  }
}

/** The format has no role for a node that asks whether it could be elected. */
function roleOf({ role }: Pick<NodeView, 'role'>): string {
  return role === 'pre-candidate' ? 'follower' : role;
}

function commitOf(node: NodeView): number {
  return Math.min(node.commitIndex, lastIndexOf(node));
}

function isRunning({ world }: View, node: NodeId): boolean {
  return world.machines[node] !== undefined && world.machines[node].status !== 'down';
}

function wholeLog({ base, log }: NodeView): object {
  const entries = log.toArray().map(entryOf);
  return { from: base.index + 1, ...(base.index > 0 && { previousTerm: base.term }), entries };
}

function logFrom(entries: readonly Entry[]): object {
  return { from: entries[0]?.index ?? 1, entries: entries.map(entryOf) };
}

function entryOf(entry: Entry): object {
  if (entry.type === 'no-op') return { term: entry.term };
  if (entry.type === 'configuration') return { term: entry.term, command: entry.configuration };
  const operation = operationOf(entry);
  return { term: entry.term, command: operation === undefined ? entry.command : describeOperation(operation) };
}

/** `sends` counts the uses of each id. A trace needs unique ones, but the repeated pre-votes of an etcd for one term share theirs. */
function messageOf(
  event: EventBody,
  nodes: ReadonlyMap<NodeId, unknown>,
  isExported: boolean,
  sends: Map<string, number>,
): object | undefined {
  if (!isExported) return undefined;
  if (event.type === 'message-received' && nodes.has(event.from)) return { receive: numberId(event.messageId, sends) };
  if (event.type !== 'message-sent' || !nodes.has(event.to)) return undefined;
  sends.set(event.messageId, (sends.get(event.messageId) ?? 0) + 1);
  return { send: { id: numberId(event.messageId, sends), to: event.to, ...argumentsOf(event.message) } };
}

function numberId(messageId: string, sends: ReadonlyMap<string, number>): string {
  const count = sends.get(messageId) ?? 1;
  return count === 1 ? messageId : `${messageId} #${count}`;
}

/** The arguments and results of Figure 2. */
function argumentsOf(message: AnyMessage): object {
  switch (message.type) {
    case 'request-vote': {
      const { term, lastLogIndex, lastLogTerm } = message;
      return { type: 'RequestVote', term, lastLogIndex, lastLogTerm };
    }
    case 'request-vote-reply':
      return { type: 'RequestVoteReply', term: message.term, voteGranted: message.granted };
    case 'append-entries': {
      const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      return { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, entries: entries.map(entryOf), leaderCommit };
    }
    case 'append-entries-reply':
      return { type: 'AppendEntriesReply', term: message.term, success: message.success };
    case 'named':
      return { type: message.name, ...(message.term !== undefined && { term: message.term }) };
    default:
      return { type: message.type, ...('term' in message && { term: message.term }) };
  }
}
