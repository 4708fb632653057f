import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import type { ClientReply } from '../../../core/kv/client-message.ts';
import { parseCommand } from '../../../core/kv/parse-command.ts';
import type { ReadonlyLog } from '../../../core/raft/log.ts';

/** The names of the nodes' own clients start with this. Clients over HTTP cannot use it, because their names have no spaces. */
export const OWN_CLIENT_PREFIX = 'node ';

/** The own clients of nodes do not read the value that they have written. In a reply, it would take a third of the leader's bandwidth. */
export function omitUnusedValue(envelope: NodeEnvelope, log: Pick<ReadonlyLog, 'entryAt'>): NodeEnvelope {
  const { message } = envelope;
  if (message.type !== 'client-reply' || message.outcome.type !== 'applied') return envelope;
  const { outcome } = message;
  const entry = outcome.result.type === 'ok' ? log.entryAt(outcome.index) : undefined;
  const command = entry?.type === 'command' ? parseCommand(entry.command) : undefined;
  const isWritten = command?.operation.type === 'set' || command?.operation.type === 'compare-and-set';
  if (!isWritten || !command.client.startsWith(OWN_CLIENT_PREFIX)) return envelope;
  return { ...envelope, message: { ...message, outcome: withoutValue(outcome) } };
}

/** Leaves out the value of a command that has succeeded. */
export function withoutValue(outcome: ClientReply['outcome']): ClientReply['outcome'] {
  if (outcome.type !== 'applied' || outcome.result.type !== 'ok') return outcome;
  return { type: 'applied', index: outcome.index, result: { type: 'ok', value: undefined } };
}
