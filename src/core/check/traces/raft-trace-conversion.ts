import type { Entry } from '../../raft/types.ts';
import type { AnyMessage } from '../../timeline/events/event.ts';
import { plainName, type SentMessage } from './raft-trace-fields.ts';

export type AppendEntries = Extract<AnyMessage, { readonly type: 'append-entries' }>;

export function entryOf(
  { term, command }: { readonly term: number; readonly command?: unknown },
  index: number,
): Entry {
  if (command === undefined || command === null) return { type: 'no-op', index, term };
  return { type: 'command', index, term, command: typeof command === 'string' ? command : JSON.stringify(command) };
}

export function isSame(one: Entry, other: Entry | undefined): boolean {
  if (one.term !== other?.term || one.type !== other.type) return false;
  return one.type !== 'command' || other.type !== 'command' || one.command === other.command;
}

/** A message with all arguments of Figure 2 is one of Raft. Of others only the name is known. A reply answers `request`. */
export function messageOf(send: SentMessage, senderTerm: number, request: AppendEntries | undefined): AnyMessage {
  const { type, term = senderTerm, lastLogIndex, lastLogTerm, prevLogIndex, prevLogTerm } = send;
  const { entries, voteGranted, leaderCommit = 0, success } = send;
  const kind = plainName(type)
    .replace(/(?:args|request)$/, '')
    .replace(/response$/, 'reply');
  if (kind === 'requestvote' && lastLogIndex !== undefined && lastLogTerm !== undefined) {
    return { type: 'request-vote', term, lastLogIndex, lastLogTerm };
  }
  if (kind === 'requestvotereply' && voteGranted !== undefined) {
    return { type: 'request-vote-reply', term, granted: voteGranted };
  }
  if (kind === 'appendentries' && entries !== undefined && prevLogIndex !== undefined && prevLogTerm !== undefined) {
    const listed = entries.map((entry, position) => entryOf(entry, prevLogIndex + 1 + position));
    return { type: 'append-entries', term, prevLogIndex, prevLogTerm, entries: listed, leaderCommit };
  }
  if (kind === 'appendentriesreply' && success !== undefined && request !== undefined) {
    const matchIndex = success ? request.prevLogIndex + request.entries.length : 0;
    const conflict = { conflictIndex: 0, conflictTerm: undefined };
    return { type: 'append-entries-reply', term, success, matchIndex, prevLogIndex: request.prevLogIndex, ...conflict };
  }
  return { type: 'named', name: type, term };
}
