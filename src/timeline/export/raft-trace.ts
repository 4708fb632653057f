import type { Entry, NodeId } from '../../raft/types.ts';
import { describeOperation } from '../describe/describe-message.ts';
import type { AnyMessage, EventBody } from '../events/event.ts';
import { operationOf } from '../view/selectors.ts';
import { lastIndexOf, type NodeView, type View } from '../view/view.ts';
import { type Excerpt, isActorExported, type Row } from './excerpt.ts';

/**
 * The trace format of docs/reference/trace-format.md: one line per change of a node's state, and per message between nodes. All changes of the
 * chosen nodes are written, whatever their kind, because a reader adds them up.
 */
export function* writeRaftTrace(excerpt: Excerpt, pieces: Iterable<readonly Row[]>): Generator<string, void, void> {
  const nodes = new Set(excerpt.nodes.filter((node) => isActorExported(excerpt.filter, node)));
  if (excerpt.firstIndex > 0) yield [...nodes].map((node) => openingLines(node, excerpt)).join('');
  for (const rows of pieces) {
    let piece = '';
    for (const row of rows) {
      const { atUs, actor, event } = row.event;
      for (const node of actor === 'cluster' ? nodes : [actor]) {
        if (!nodes.has(node)) continue;
        const changes = { ...changeOf(node, row), ...(node === actor && messageOf(event, nodes, row.isExported)) };
        if (Object.keys(changes).length > 0) {
          piece += `${JSON.stringify({ time: atUs / 1_000, node, ...changes })}\n`;
        }
      }
    }
    yield piece;
  }
}

/** The state of the node before the first event. */
function openingLines(node: NodeId, { before, events }: Excerpt): string {
  const view = before.nodes[node];
  if (view === undefined) return '';
  const { term, votedFor, base, log, commitIndex } = view;
  const line = { time: (events[0]?.atUs ?? before.atUs) / 1_000, node };
  const state = {
    ...line,
    term,
    role: roleOf(view),
    ...(votedFor !== undefined && { vote: votedFor }),
    log: {
      from: base.index + 1,
      ...(base.index > 0 && { previousTerm: base.term }),
      entries: log.toArray().map(entryOf),
    },
    commit: Math.min(commitIndex, lastIndexOf(view)),
  };
  const lines = isRunning(before, node) ? [state] : [state, { ...line, running: false }];
  return lines.map((one) => `${JSON.stringify(one)}\n`).join('');
}

/** The format has no role for a node that asks whether it could be elected. */
function roleOf({ role }: Pick<NodeView, 'role'>): string {
  return role === 'pre-candidate' ? 'follower' : role;
}

/** The changes of the event to the part of the node's state that the format has. */
function changeOf(node: NodeId, { event: { event }, before, after }: Row): object | undefined {
  const [one, other] = [before.nodes[node], after.nodes[node]];
  if (other === undefined) return undefined;
  if (isRunning(before, node) && !isRunning(after, node)) return { running: false };
  const isStart = event.type === 'started';
  // A new term has no vote yet, so a vote for the same node is a new one.
  const isChanged = other.votedFor !== one?.votedFor || other.term !== one?.term;
  const hasNewVote = isChanged && other.votedFor !== undefined;
  return {
    ...(isStart && (after.world.machines[node]?.incarnation ?? 1) > 1 && { running: true }),
    ...(other.term !== one?.term && { term: other.term }),
    ...((one === undefined || roleOf(other) !== roleOf(one)) && { role: roleOf(other) }),
    ...(hasNewVote && { vote: other.votedFor }),
    ...(event.type === 'entries-appended' && event.entries.length > 0 && { log: logFrom(event.entries) }),
    ...(event.type === 'entries-truncated' && { log: { from: event.fromIndex, entries: [] } }),
    ...(other.commitIndex > (one?.commitIndex ?? 0) && { commit: Math.min(other.commitIndex, lastIndexOf(other)) }),
  };
}

function isRunning({ world }: View, node: NodeId): boolean {
  return world.machines[node] !== undefined && world.machines[node].status !== 'down';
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

function messageOf(event: EventBody, nodes: ReadonlySet<NodeId>, isExported: boolean): object | undefined {
  if (!isExported) return undefined;
  if (event.type === 'message-received') return nodes.has(event.from) ? { receive: event.messageId } : undefined;
  if (event.type !== 'message-sent' || !nodes.has(event.to)) return undefined;
  return { send: { id: event.messageId, to: event.to, ...argumentsOf(event.message) } };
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
