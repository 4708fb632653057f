import { splitGraphemes } from '../../../core/base/graphemes.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { ClientReply } from '../../../core/kv/client-message.ts';
import { chipLabel, personalOperation } from '../../../play/narration/names/followed-writes.ts';
import type { Entry } from '../../../core/raft/types.ts';
import type { AnyMessage } from '../../../core/timeline/events/event.ts';
import type { MessageView } from '../../../core/timeline/view/view.ts';
import type { Emphasis } from '../../state/emphasis.ts';
import { shapeOf } from '../stage/message-mark.ts';
import { labelRequest } from '../stage/request-label.ts';
import { measureWidth } from '../../widgets/text-width.ts';

/** The words on the chip of a waiting message. */
export interface ChipFace {
  readonly sender: string;
  readonly content: string;
  /** Undefined for messages of clients. */
  readonly term: number | undefined;
  readonly isReply: boolean;
}

export function nameActor(actor: string): string {
  return actor === 'c1' ? 'you' : actor;
}

/** `change` names the change of members that is the only entry of the message. */
export function faceOf(
  { from, message }: Pick<MessageView, 'from' | 'message'>,
  labels?: Emphasis['labels'],
  change?: string,
): ChipFace {
  const { term, hollow } = shapeOf(message);
  return { sender: nameActor(from), content: shorten(change ?? nameContent(message, labels)), term, isReply: hollow };
}

/** The name of a message for a screen reader. */
export function nameWaiting(sent: MessageView, change?: string): string {
  const { sender, content, term } = faceOf(sent);
  const notes = [term !== undefined && `term ${term}`, sent.change === 'duplicate' && 'copy', sent.isHeld && 'held'];
  return [`${sender} to ${nameActor(sent.to)}: ${change ?? content}`, ...notes].filter(Boolean).join(', ');
}

const answers: Readonly<Record<ClientReply['outcome']['type'], string>> = {
  applied: 'Answer',
  read: 'Answer',
  behind: 'Log is behind',
  'not-leader': 'Not the leader',
  busy: 'Busy',
  full: 'Full',
  transferring: 'Try again',
  'leadership-lost': 'Lost the lead',
};

function nameContent(message: AnyMessage, labels: Emphasis['labels'] | undefined): string {
  switch (message.type) {
    case 'request-vote':
      return 'Vote for me';
    case 'request-vote-reply':
      return `Vote: ${message.granted ? 'yes' : 'no'}`;
    case 'pre-vote':
      return 'Pre-vote?';
    case 'pre-vote-reply':
      return `Pre-vote: ${message.granted ? 'yes' : 'no'}`;
    case 'timeout-now':
      return 'Take over';
    case 'append-entries':
      return nameEntries(message.entries, labels);
    case 'append-entries-reply':
      return message.success ? `OK up to ${message.matchIndex}` : 'Rejected';
    case 'install-snapshot':
      return 'Snapshot';
    case 'install-snapshot-reply':
      return 'Snapshot reply';
    case 'read-index':
      return 'Read index?';
    case 'read-index-reply':
      return message.index === undefined ? 'No read index' : `Read index ${message.index}`;
    case 'named':
      return message.name;
    case 'client-read':
      return nameRequest({ type: 'get', key: message.key });
    case 'client-request':
      return 'operation' in message.command ? nameRequest(message.command.operation, labels) : 'Open session';
    case 'client-reply':
      return answers[message.outcome.type];
  }
}

function nameEntries(entries: readonly Entry[], labels: Emphasis['labels'] | undefined): string {
  const [first] = entries;
  if (first === undefined) return 'Heartbeat';
  if (entries.length > 1) return `Entries ${first.index}–${first.index + entries.length - 1}`;
  if (first.type === 'no-op') return 'Append no-op';
  const operation = personalOperation(first);
  if (operation === undefined) return `Entry ${first.index}`;
  const label = nameRequest(operation, labels);
  return measureWords(`Append ${label}`) > MAX_CONTENT_WIDTH ? label : `Append ${label}`;
}

const MAX_CONTENT_WIDTH = 108;

/** A waiting chip has more room than one in flight. */
function nameRequest(operation: Operation, labels?: Emphasis['labels']): string {
  const whole = chipLabel(operation, labels);
  return measureWords(whole) <= MAX_CONTENT_WIDTH ? whole : labelRequest(operation, labels);
}

function shorten(text: string): string {
  if (measureWords(text) <= MAX_CONTENT_WIDTH) return text;
  const letters = splitGraphemes(text).slice(0, MAX_CONTENT_WIDTH);
  while (measureWords(`${letters.join('')}…`) > MAX_CONTENT_WIDTH) letters.pop();
  return `${letters.join('')}…`;
}

function measureWords(text: string): number {
  return measureWidth(text, 'sans', 14);
}

/** The width of the end of a chip that has the term. */
export function measureTerm(term: number | undefined): number {
  return term === undefined ? 0 : 16 + Math.ceil(measureWidth(String(term), 'sans', 12));
}

export function measureFace({ sender, content, term }: ChipFace): number {
  return Math.ceil(measureWords(sender + content)) + 20 + measureTerm(term);
}
