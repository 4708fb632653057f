import { type ClientReply, type RequestOutcome, isOpeningId } from '../../kv/client-message.ts';
import {
  type ClientReadMode,
  isSentOnce,
  type LogCommand,
  type Operation,
  type OperationResult,
} from '../../kv/command.ts';
import { assertUnreachable } from '../../raft/types.ts';
import type { ActorId, AnyMessage } from '../events/event.ts';
import { isHeartbeat } from '../view/step.ts';
import { nameOf, possessiveOf, type Reader, subjectDoes } from './point-of-view.ts';
import { byteRange, entryRange } from './words.ts';
import { byteCount, countOf, milliseconds, oneLine, shown } from '../../base/text.ts';

/** Describes an operation: `set x to 5`. */
export function describeOperation(operation: Operation): string {
  const key = shown(operation.key);
  const at = `${operation.node === undefined ? '' : ` on ${operation.node}`}${isSentOnce(operation) ? ' once' : ''}`;
  switch (operation.type) {
    case 'get': {
      const { mode, notBefore } = operation;
      const via = mode === undefined ? '' : ` via ${mode}`;
      const bound = notBefore === 'seen' ? "the client's last answer" : `index ${notBefore}`;
      return `get ${key}${via}${at}${notBefore === undefined ? '' : `, not before ${bound}`}`;
    }
    case 'set':
      return `set ${key} to ${shown(operation.value)}${at}`;
    case 'delete':
      return `delete ${key}${at}`;
    case 'append':
      return `append ${shown(operation.value)} to ${key}${at}`;
    case 'compare-and-set': {
      const expected = operation.expected === undefined ? 'is absent' : `holds ${shown(operation.expected)}`;
      return `set ${key} to ${shown(operation.value)} if it ${expected}${at}`;
    }
    default:
      return assertUnreachable(operation);
  }
}

/** Describes the outcome of a request as a clause: `committed at index 7: the key holds 5`. */
export function describeRequestOutcome(outcome: RequestOutcome, operation?: Operation): string {
  if (outcome.type !== 'committed') return `${outcome.type}: ${outcome.reason}`;
  const { index, via, result } = outcome;
  const found = describeResult(result, operation && shown(operation.key));
  return via === undefined
    ? `${operation?.type === 'get' ? 'read' : 'committed'}${atIndex(index)}: ${found}`
    : `read${atIndex(index)}, ${readModes[via]}: ${found}`;
}

/** Empty for index 0, because etcd does not tell at which index it reads. */
export function atIndex(index: number): string {
  return index === 0 ? '' : ` at index ${index}`;
}

/** Describes the result of an operation as a clause about its key. */
export function describeResult(result: OperationResult, key = 'the key'): string {
  switch (result.type) {
    case 'ok':
      return result.value === undefined ? `${key} is absent` : `${key} holds ${shown(result.value)}`;
    case 'mismatch':
      return `nothing written, ${key} ${result.actual === undefined ? 'is absent' : `holds ${shown(result.actual)}`}`;
    case 'refused':
    case 'expired':
      return `nothing written. ${result.message}`;
    default:
      return assertUnreachable(result);
  }
}

type MessageByType = { readonly [Message in AnyMessage as Message['type']]: Message };

/** A clause about a message, and what a longer text adds after a semicolon. */
type MessageWords = string | readonly [summary: string, details: string];

/** The name of each type of message, with its article, and a function that describes one on its link. */
const messages: {
  readonly [Type in keyof MessageByType]: Noun & {
    readonly describe: (message: MessageByType[Type], from: ActorId, to: ActorId, reader: Reader) => MessageWords;
  };
} = {
  'request-vote': {
    article: 'a',
    name: 'vote request',
    describe: (message, from, to) => {
      const transfer = message.transfer === true ? ' (leadership transfer)' : '';
      return [`${from} requests ${to}'s vote for term ${message.term}${transfer}`, describeLogEnd(message)];
    },
  },
  'request-vote-reply': {
    article: 'a',
    name: 'vote reply',
    describe: ({ granted, term, leaseRemainingUs }, from, to) => {
      if (!granted) return [`${from} refuses ${to} its vote`, `${from} is in term ${term}`];
      const vote = `${from} gives ${to} its vote in term ${term}`;
      if (leaseRemainingUs === undefined) return vote;
      return leaseRemainingUs === 0
        ? [vote, 'it knows of no lease']
        : [vote, `the previous leader may hold a lease for ${milliseconds(leaseRemainingUs)}`];
    },
  },
  'pre-vote': {
    article: 'a',
    name: 'pre-vote request',
    describe: (message, from, to) => [
      `${from} requests ${to}'s pre-vote for term ${message.term}`,
      describeLogEnd(message),
    ],
  },
  'pre-vote-reply': {
    article: 'a',
    name: 'pre-vote reply',
    describe: ({ granted, forTerm, term }, from, to) =>
      granted
        ? `${from} gives ${to} its pre-vote for term ${forTerm}`
        : [`${from} refuses ${to} its pre-vote`, `${from} is in term ${term}`],
  },
  'timeout-now': {
    name: 'TimeoutNow',
    describe: ({ term }, from, to) => `${from} tells ${to} to start an election now (TimeoutNow, term ${term})`,
  },
  'append-entries': {
    name: 'entries or a heartbeat',
    describe: ({ entries, prevLogIndex, prevLogTerm, term, leaderCommit, round, leaseUs }, from, to) => {
      const lease = leaseUs === undefined ? '' : `, lease ${milliseconds(leaseUs)}`;
      const state = `term ${term}, commit index ${leaderCommit}${round === undefined ? '' : `, round ${round}${lease}`}`;
      if (entries.length === 0) return [`${from} sends ${to} a heartbeat`, state];
      const place =
        prevLogIndex === 0 ? 'at the start of the log' : `after index ${prevLogIndex} of term ${prevLogTerm}`;
      return [`${from} sends ${to} ${entryRange(prevLogIndex + 1, prevLogIndex + entries.length)} ${place}`, state];
    },
  },
  'append-entries-reply': {
    article: 'an',
    name: 'append reply',
    describe: (message, from, to) => {
      const { success, matchIndex, prevLogIndex, conflictIndex, conflictTerm, term } = message;
      if (success) {
        return `${from} acknowledges ${to}'s ${isHeartbeat(message) ? 'heartbeat' : 'entries'}: matches up to index ${matchIndex}`;
      }
      if (conflictIndex === 0) return [`${from} rejects ${to}'s entries`, `${from} is in term ${term}`];
      const conflict =
        conflictTerm === undefined
          ? `its log ends before index ${conflictIndex}`
          : `its entry there has term ${conflictTerm}, which starts at index ${conflictIndex}`;
      return `${from} rejects ${to}'s entries after index ${prevLogIndex}: ${conflict}`;
    },
  },
  'install-snapshot': {
    article: 'a',
    name: 'snapshot chunk',
    describe: ({ lastIndex, totalBytes, offset, bytes, term }, from, to) => {
      const chunk = bytes === totalBytes ? 'all' : byteRange(offset, bytes);
      return [
        `${from} sends ${to} ${chunk} of its snapshot up to index ${lastIndex} (${byteCount(totalBytes)})`,
        `term ${term}`,
      ];
    },
  },
  'install-snapshot-reply': {
    article: 'a',
    name: 'snapshot reply',
    describe: ({ lastIndex, matchIndex, nextOffset }, from, to) =>
      `${from} tells ${to} that it has ${matchIndex > 0 ? 'all' : byteCount(nextOffset)} of the snapshot up to index ${lastIndex}`,
  },
  'read-index': {
    article: 'a',
    name: 'read index request',
    describe: ({ term }, from, to) => [`${from} asks ${to} for a read index`, `term ${term}`],
  },
  'read-index-reply': {
    article: 'a',
    name: 'read index reply',
    describe: ({ index, term }, from, to) =>
      index === undefined
        ? [`${from} has no read index for ${to}`, `${from} is in term ${term}`]
        : `${from} gives ${to} read index ${index}`,
  },
  named: {
    article: 'a',
    name: 'message',
    describe: ({ name, term }, from, to) =>
      `${from} sends ${to} ${oneLine(name)}${term === undefined ? '' : `; term ${term}`}`,
  },
  'client-read': {
    article: 'a',
    name: 'client read',
    describe: ({ key, mode, notBefore }, from, to, reader) => {
      const bound = notBefore === 0 ? '' : `, not before index ${notBefore}`;
      return `${subjectDoes(from, 'ask', reader)} ${to} to read ${shown(key)} ${readModes[mode]}${bound}`;
    },
  },
  'client-request': {
    article: 'a',
    name: 'client request',
    describe: ({ command, forwardedFor }, from, to, reader) =>
      forwardedFor === undefined
        ? `${subjectDoes(from, 'ask', reader)} ${to} to ${describeCommand(command, reader)}`
        : `${from} forwards ${possessiveOf(forwardedFor, reader)} request to ${to}: ${describeCommand(command, reader)}`,
  },
  'client-reply': {
    article: 'a',
    name: 'client reply',
    describe: ({ requestId, outcome, forwardedFor, answeredBy }, from, to, reader) => {
      const recipient = forwardedFor === undefined ? nameOf(to, reader) : `${to} for ${nameOf(forwardedFor, reader)}`;
      const source = answeredBy === undefined ? '' : ` with ${answeredBy}'s reply`;
      return `${from} answers ${recipient}${source}: ${describeReply(outcome, isOpeningId(requestId))}`;
    },
  },
};

/** Describes a message on its link in one sentence without its full stop. */
export function describeMessage(message: AnyMessage, from: ActorId, to: ActorId, reader?: Reader): string {
  const words = describeTyped(message.type, message, from, to, reader);
  return typeof words === 'string' ? words : words.join('; ');
}

/** As {@link describeMessage}, without the details of a Raft message, such as the sender's term. */
export function summarizeMessage(message: AnyMessage, from: ActorId, to: ActorId): string {
  const words = describeTyped(message.type, message, from, to, undefined);
  return typeof words === 'string' ? words : words[0];
}

function describeTyped<Type extends keyof MessageByType>(
  type: Type,
  message: MessageByType[Type],
  from: ActorId,
  to: ActorId,
  reader: Reader,
): MessageWords {
  return messages[type].describe(message, from, to, reader);
}

/** Names a message, with its article: `a heartbeat`. */
export function nameMessage(message: AnyMessage): string {
  return withArticle(nounOf(message));
}

interface Noun {
  readonly article?: 'a' | 'an';
  readonly name: string;
}

/** The name of a message apart from its article, which a possessive replaces. */
export function nounOf(message: AnyMessage): Noun {
  if (isHeartbeat(message)) {
    return { article: 'a', name: message.type === 'append-entries' ? 'heartbeat' : 'heartbeat reply' };
  }
  if (message.type === 'named') return { name: oneLine(message.name) };
  if (message.type !== 'append-entries') return messages[message.type];
  return { name: entryRange(message.prevLogIndex + 1, message.prevLogIndex + message.entries.length) };
}

function withArticle({ article, name }: Noun): string {
  return article === undefined ? name : `${article} ${name}`;
}

export function nameMessageType(type: AnyMessage['type']): string {
  return withArticle(messages[type]);
}

function describeLogEnd(log: { readonly lastLogIndex: number; readonly lastLogTerm: number }): string {
  return log.lastLogIndex === 0
    ? 'its log is empty'
    : `its log ends at index ${log.lastLogIndex}, term ${log.lastLogTerm}`;
}

function describeCommand(command: LogCommand, reader: Reader): string {
  return 'operation' in command
    ? describeOperation(command.operation)
    : `open a session for ${nameOf(command.client, reader)}`;
}

function describeReply(outcome: ClientReply['outcome'], isOpening: boolean): string {
  switch (outcome.type) {
    case 'applied':
      return `applied${atIndex(outcome.index)}; ${isOpening && outcome.result.type === 'ok' ? 'the session is open' : describeResult(outcome.result)}`;
    case 'read':
      return `read${atIndex(outcome.index)}, ${readModes[outcome.via]}; ${describeResult(outcome.result)}`;
    case 'behind':
      return `it has applied only up to index ${outcome.index}`;
    case 'not-leader':
      return outcome.leader === undefined
        ? 'it is not the leader and knows none'
        : `it is not the leader, ${outcome.leader} is`;
    case 'busy': {
      const { limit } = outcome;
      return `it is busy${limit === undefined ? '' : `: at most ${countOf(limit.max)} ${limit.unit} may be uncommitted`}`;
    }
    case 'full':
      if (outcome.maxKeys !== undefined) return `the store has reached its limit of ${outcome.maxKeys} keys`;
      return outcome.quotaBytes === undefined
        ? 'disks are nearly full'
        : `the store has reached its quota of ${countOf(outcome.quotaBytes)} bytes`;
    case 'transferring':
      return 'it is transferring leadership';
    case 'leadership-lost': {
      const successor = outcome.leader === undefined ? '' : ` to ${outcome.leader}`;
      return `it lost leadership${successor}; the request may still be committed`;
    }
    default:
      return assertUnreachable(outcome);
  }
}

/** How a read is answered, as it continues "it was read". */
const readModes: Readonly<Record<ClientReadMode, string>> = {
  log: 'through the log',
  'read-index': 'by the leader, confirmed by a majority',
  lease: "under the leader's lease",
  follower: "by a follower at the leader's read index",
  stale: "from one node's store, possibly out of date",
};
