import { createStore } from 'zustand';
import type { Playground, PlaygroundActions } from './store.ts';

interface Attention {
  /** The id of the message whose way the stage draws. */
  readonly pointed?: string | undefined;
  /** The receiver to whose messages the list goes next. */
  readonly wanted?: string | undefined;
  /** True while the stage has only counts, because the messages do not fit. */
  readonly needsList?: boolean;
}

/** Connects the stage and the list of messages. */
export const attentionStore = createStore<Attention>()(() => ({}));

export function pointAt(messageId: string | undefined): void {
  attentionStore.setState({ pointed: messageId });
}

export function showMessagesTo(receiver: string, actions: Pick<PlaygroundActions, 'show'>): void {
  attentionStore.setState({ wanted: receiver });
  actions.show('messages');
}

/** True by hand, and while a message is held on the running clock. */
export function showsWaiting({ view }: Playground): boolean {
  return (
    view.world.byHand === true || view.messages.some(({ isHeld, delivery }) => isHeld === true && delivery === 'sent')
  );
}
