import { expect, it } from 'vitest';
import type { MessageView } from '../../../../src/core/timeline/view/view.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { messageActions } from '../../../../src/ui/views/actions/message-actions.ts';

function listPossible(dueUs: number, allowsByHand: boolean): readonly string[] {
  const sent: MessageView = {
    messageId: 'm',
    from: 'n1',
    to: 'n2',
    sentUs: 0,
    dueUs,
    delivery: 'sent',
    lostUs: undefined,
    message: { type: 'named', name: 'Ping', term: 1 },
  };
  const { view } = new Timeline(defaultRunConfig);
  const challenge = { yaml: '', labels: {}, findAttempt: () => undefined, allowsByHand, undo: async () => undefined };
  return messageActions(
    { view: { ...view, messages: view.messages.set('m', sent) }, shownUs: 0, clock: {}, challenge },
    sent,
  ).flatMap(({ label, reason }) => (reason === undefined ? label : []));
}

it('offers fixed delays only where a message in flight cannot be held', () => {
  expect(listPossible(1_000, true)).toEqual(['Drop', 'Hold', 'Duplicate']);
  expect(listPossible(1_000, false)).toEqual(['Drop', 'Delay by 100 ms', 'Delay by 1,000 ms', 'Duplicate']);
});

it('offers to deliver a message that waits', () => {
  expect(listPossible(Infinity, true)).toEqual(['Deliver', 'Drop', 'Hold', 'Duplicate']);
});
