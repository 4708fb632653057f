import { EventEmitter } from 'node:events';
import type { WebSocket } from 'ws';

/** A WebSocket with JSON frames and no network. The test plays the other end. */
export class FakeSocket extends EventEmitter {
  readonly OPEN = 1;
  readonly sent: Readonly<Record<string, unknown>>[] = [];
  readyState = 1;
  bufferedAmount = 0;

  get isOpen(): boolean {
    return this.readyState === this.OPEN;
  }

  asWebSocket(): WebSocket {
    return this as unknown as WebSocket;
  }

  /** Pads the frame with spaces to `bytes`. */
  receive(frame: object, bytes = 0): void {
    this.emit('message', Buffer.from(JSON.stringify(frame).padEnd(bytes)), false);
  }

  addEventListener(type: string, listener: (event: { readonly data: unknown }) => void): void {
    this.on(type, (data?: Buffer) => listener({ data: data?.toString() }));
  }

  send(data: Buffer | string): void {
    this.sent.push(JSON.parse(data.toString()) as Record<string, unknown>);
  }

  pause(): void {
    // Frames arrive only when the test says so.
  }

  close(): void {
    if (!this.isOpen) return;
    this.readyState = 3;
    this.emit('close');
  }

  terminate(): void {
    this.close();
  }
}
