import type { Entry, NodeId } from '../../core/raft/types.ts';
import type { AnyMessage, TimelineEvent } from '../../core/timeline/events/event.ts';
import { fold } from '../../core/timeline/view/fold.ts';
import type { NodeView, View } from '../../core/timeline/view/view.ts';
import type { Outcome, Topic } from './question.ts';
import { readNode } from './practice-cluster.ts';

const listTerms = (entries: Iterable<Entry>): readonly number[] => Array.from(entries, ({ term }) => term);

/** Reads the node's reply and new state from the events of a delivery. */
export function readOutcome(topic: Topic, id: NodeId, before: View, events: readonly TimelineEvent[]): Outcome {
  const { term, log, commitIndex } = readNode(fold(before, events), id);
  if (topic === 'commits') return { type: 'commit', commitIndex };
  const [reply] = events.flatMap(({ event }) =>
    event.type === 'message-sent' && 'term' in event.message ? [event.message] : [],
  );
  if (reply?.type === 'request-vote-reply') return { type: 'vote', term, isGranted: reply.granted };
  if (reply?.type === 'append-entries-reply') {
    return { type: 'append', isAccepted: reply.success, logTerms: listTerms(log) };
  }
  throw new Error(`${id} has not replied.`);
}

/** Lists the outcomes to choose from. It applies no rule of Raft and does not know the answer, so the right one cannot stand out. */
export function listOutcomes(topic: Topic, node: NodeView, message: AnyMessage): readonly Outcome[] {
  if (message.type === 'request-vote') {
    const terms = [node.term, message.term === node.term ? node.term + 1 : message.term];
    return terms.flatMap((term) => [true, false].map((isGranted): Outcome => ({ type: 'vote', term, isGranted })));
  }
  if (message.type !== 'append-entries') return listCommits(node.commitIndex, node.log.size);
  const { prevLogIndex, entries, leaderCommit } = message;
  return topic === 'commits'
    ? listCommits(node.commitIndex, Math.max(node.log.size, prevLogIndex + entries.length, leaderCommit))
    : listAppends(listTerms(node.log), prevLogIndex, listTerms(entries));
}

function listCommits(first: number, last: number): readonly Outcome[] {
  return Array.from({ length: last - first + 1 }, (_, step) => ({ type: 'commit', commitIndex: first + step }));
}

/** A refusal, the log that ends with the message, and the first other way to accept that gives another log. */
function listAppends(own: readonly number[], prevLogIndex: number, sent: readonly number[]): readonly Outcome[] {
  const cut = [...own.slice(0, prevLogIndex), ...sent];
  const withTail = [...cut, ...own.slice(cut.length)];
  const atEnd = [...own, ...sent];
  const other = [withTail, atEnd].find(({ length }) => length !== cut.length) ?? own;
  return [
    { type: 'append', isAccepted: false, logTerms: own },
    { type: 'append', isAccepted: true, logTerms: cut },
    { type: 'append', isAccepted: true, logTerms: other },
  ];
}

/** `node` is the state before the message. Different outcomes have different words. */
export function wordOutcome(outcome: Outcome, node: NodeView, sender: NodeId): string {
  switch (outcome.type) {
    case 'vote': {
      const vote = outcome.isGranted ? `vote for ${sender}` : 'refuse';
      return `${outcome.term === node.term ? 'Stay in' : 'Move to'} term ${outcome.term}, and ${vote}`;
    }
    case 'append': {
      const terms = outcome.logTerms.join(', ');
      const verb = terms === listTerms(node.log).join(', ') ? 'stays' : 'becomes';
      return `${outcome.isAccepted ? 'Accept' : 'Refuse'}: the log ${verb} [${terms}]`;
    }
    case 'commit':
      return `commitIndex ${outcome.commitIndex === node.commitIndex ? 'stays' : 'becomes'} ${outcome.commitIndex}`;
  }
}
