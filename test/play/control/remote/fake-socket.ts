import type { PageSocket } from '../../../../src/adapter/protocol/page-socket.ts';

type MessageListener = (event: { readonly data: unknown }) => void;

/** A WebSocket whose other end is the test. */
export class FakeSocket implements PageSocket {
  readonly readyState = 1;
  readonly #listeners: { readonly type: string; readonly listener: MessageListener }[] = [];

  addEventListener(type: string, listener: MessageListener): void {
    this.#listeners.push({ type, listener });
  }

  emit(type: string, data?: unknown): void {
    for (const one of this.#listeners) if (one.type === type) one.listener({ data });
  }

  readonly sent: string[] = [];

  send(text: string): void {
    this.sent.push(text);
  }

  close(): void {
    this.emit('close');
  }
}
