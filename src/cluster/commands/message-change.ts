import { listed } from '../../base/text.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Action, MessageChange } from '../../timeline/run/action.ts';
import type { View } from '../../timeline/view/view.ts';

/** A line such as `drop append-entries 1>2`. It is no command record, because its meaning depends on the messages in flight. */
export interface MessageLine {
  readonly messageType: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly change: MessageChange;
}

export const messageLineHelp = [
  {
    name: 'drop',
    usage: 'drop MESSAGE NODE>NODE',
    example: 'drop append-entries 1>2',
    summary: 'drop the oldest such message in flight',
  },
  {
    name: 'delay',
    usage: 'delay MESSAGE NODE>NODE by MS',
    example: 'delay append-entries 1>2 by 40',
    summary: 'delay the oldest such message in flight',
  },
  {
    name: 'duplicate',
    usage: 'duplicate MESSAGE NODE>NODE by MS',
    example: 'duplicate append-entries 1>2 by 40',
    summary: 'deliver the oldest such message in flight a second time',
  },
] as const;

/** Returns undefined for any other line, and `incomplete` if the duration is missing. */
export function parseMessageLine(line: string): MessageLine | 'incomplete' | undefined {
  const [, type, messageType = '', sender, receiver, by] =
    /^(drop|delay|duplicate) +([a-z-]+) +n?(\d+) *> *n?(\d+)(?: +by +(\d+))?$/.exec(line) ?? [];
  if (type === undefined) return undefined;
  if (type !== 'drop' && by === undefined) return 'incomplete';
  const change: MessageChange =
    type === 'drop' ? { type } : { type: type === 'delay' ? type : 'duplicate', byMs: Number(by) };
  return { messageType, from: `n${sender}`, to: `n${receiver}`, change };
}

function listInFlight({ from, to }: MessageLine, { messages }: Pick<View, 'messages'>) {
  return messages.toList().filter((one) => one.from === from && one.to === to && one.delivery === 'sent');
}

/** Returns the action on the oldest such message, or undefined if none is in flight. */
export function findMessageAction(line: MessageLine, view: Pick<View, 'messages'>): Action | undefined {
  const { messageType, from, to, change } = line;
  const found = listInFlight(line, view).find(({ message }) => message.type === messageType);
  return found && { type: 'change-message', messageId: found.messageId, from, to, change };
}

export function describeMissingMessage(line: MessageLine, view: Pick<View, 'messages'>): string {
  const others = [...new Set(listInFlight(line, view).map(({ message }) => message.type))];
  const hint = others.length === 0 ? 'Pause, and step until one is.' : `That link carries ${listed(others)}.`;
  return `No ${line.messageType} from ${line.from} to ${line.to} is in flight. ${hint}`;
}
