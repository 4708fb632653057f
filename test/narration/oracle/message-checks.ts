import { isDeepStrictEqual as isEqual } from 'node:util';
import type { MessageFact, ToldMessage } from '../../../src/narration/facts/fact.ts';
import { isLinkCut, nameCopy } from '../../../src/timeline/run/links.ts';
import type { Checks } from './check.ts';
import type { Recording, Step } from './recording.ts';

export const messageChecks: Checks<MessageFact['type']> = {
  arrival: {
    evidence: ['message-received'],
    judge: (fact, { recording, step }) => ({
      message: isTold(fact, recording, step) && fact.change !== undefined,
      received: recording.receipts.get(fact.messageId) === step,
      receiverTerm: fact.receiverTerm === step.before.nodes.get(fact.to)?.term,
    }),
    listDue: (recording) => [...listChanges(recording).keys()].flatMap((id) => recording.receipts.get(id) ?? []),
  },
  'message-loss': {
    evidence: ['action'],
    judge: ({ messages }, { recording, step }) => ({
      messages: messages.every((one) => isTold(one, recording, step)),
      lost: messages.every(({ messageId }) => !recording.receipts.has(messageId)),
      cause: messages.every(({ from, to, cause }) => {
        const host = step.after.nodes.get(to)?.host;
        return cause === 'cut'
          ? isLinkCut(step.after.world, from, to)
          : host === undefined || host !== step.before.nodes.get(to)?.host;
      }),
    }),
  },
};

function isTold({ messageId, from, to, message, change }: ToldMessage, recording: Recording, step: Step): boolean {
  const packet = recording.findPacket(messageId);
  return isEqual(
    [from, to, message, change],
    [packet?.from, packet?.to, packet?.message, listChanges(recording, step).get(messageId)],
  );
}

/** The last change of each message, by its id. */
function listChanges({ steps, receipts }: Recording, until?: Step): ReadonlyMap<string, string> {
  const changes = new Map<string, string>();
  for (const { action, atUs, number } of steps.slice(0, until?.number)) {
    if (action?.type !== 'change-message' || action.change.type === 'drop') continue;
    const { messageId, change } = action;
    if ((receipts.get(messageId)?.number ?? Infinity) < number) continue;
    changes.set(change.type === 'duplicate' ? nameCopy(messageId, change, atUs) : messageId, change.type);
  }
  return changes;
}
