import type { HostEvent } from '../events/event.ts';
import type { RequestLife } from './request-life.ts';

/** The part of the index that notes when a refusal reaches its client, which then no longer waits for that node. */
export class RefusalTracker {
  /** The refusals of open requests, by the ids of their messages. */
  readonly #sent = new Map<string, RequestLife>();

  follow(messageId: string, life: RequestLife): void {
    this.#sent.set(messageId, life);
  }

  receive(
    { messageId, from }: Extract<HostEvent, { readonly type: 'message-received' }>,
    position: number,
    atUs: number,
  ): void {
    if (this.#sent.size === 0) return;
    const attempt = this.#sent.get(messageId)?.attempts.at(-1);
    this.#sent.delete(messageId);
    if (attempt?.node === from) attempt.refusal ??= { position, atUs };
  }

  forget(life: RequestLife): void {
    for (const [messageId, owner] of this.#sent) if (owner === life) this.#sent.delete(messageId);
  }
}
