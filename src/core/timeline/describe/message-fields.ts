import { listFew, pluralize } from '../../base/text.ts';
import type { Entry } from '../../raft/types.ts';
import type { MessageView } from '../view/view.ts';

/** A message as the Raft paper writes it. */
export interface PaperMessage {
  readonly rpc: string;
  readonly fields: readonly (readonly [name: string, value: string])[];
}

/** The most entries whose terms are listed. */
const MAX_LISTED_ENTRIES = 3;

/**
 * Returns the fields of Figures 2 and 13, in their order. The paper names the sender in the message, while our links tell it.
 * Undefined for messages that the paper does not have.
 */
export function listPaperFields(message: MessageView['message'], from: string): PaperMessage | undefined {
  switch (message.type) {
    case 'request-vote': {
      const { term, lastLogIndex, lastLogTerm } = message;
      return toPaperMessage('RequestVote', { term, candidateId: from, lastLogIndex, lastLogTerm });
    }
    case 'request-vote-reply':
      return toPaperMessage('RequestVote reply', { term: message.term, voteGranted: message.granted });
    case 'append-entries': {
      const { term, prevLogIndex, prevLogTerm, leaderCommit } = message;
      const entries = listEntries(message.entries);
      return toPaperMessage('AppendEntries', {
        term,
        leaderId: from,
        prevLogIndex,
        prevLogTerm,
        entries,
        leaderCommit,
      });
    }
    case 'append-entries-reply':
      return toPaperMessage('AppendEntries reply', { term: message.term, success: message.success });
    case 'install-snapshot': {
      const { term, lastIndex: lastIncludedIndex, lastTerm: lastIncludedTerm, offset, done } = message;
      const data = pluralize(message.bytes, 'byte');
      return toPaperMessage('InstallSnapshot', {
        term,
        leaderId: from,
        lastIncludedIndex,
        lastIncludedTerm,
        offset,
        data,
        done,
      });
    }
    case 'install-snapshot-reply':
      return toPaperMessage('InstallSnapshot reply', { term: message.term });
    default:
      return undefined;
  }
}

function toPaperMessage(rpc: string, fields: Readonly<Record<string, string | number | boolean>>): PaperMessage {
  return { rpc, fields: Object.entries(fields).map(([name, value]) => [name, String(value)]) };
}

/** `[term 1, term 2]`. */
function listEntries(entries: readonly Entry[]): string {
  const terms = entries.map(({ term }) => `term ${term}`);
  return `[${listFew(terms, MAX_LISTED_ENTRIES).join(', ')}]`;
}
