import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { MAX_PAGES, MAX_UNATTACHED_BYTES } from '../config/limits.ts';

/** Ends a WebSocket that sends too much before it has proved the secret. Returns the function that lifts the limit. */
export function limitStrangerBytes(opened: WebSocket, socket: Duplex): () => void {
  let allowedBytes = MAX_UNATTACHED_BYTES;
  socket.on('data', (chunk: Buffer) => {
    allowedBytes -= chunk.length;
    if (allowedBytes < 0) opened.terminate();
  });
  return () => {
    allowedBytes = Infinity;
  };
}

/** Limits the number of WebSockets that have not proved the secret yet, because any stranger can open one. */
export class StrangerSockets {
  /** The oldest first. */
  readonly #addresses = new Map<WebSocket, string | undefined>();

  add(opened: WebSocket, address: string | undefined): void {
    if (this.#addresses.size >= MAX_PAGES) this.#dropOne();
    this.#addresses.set(opened, address);
    opened.on('close', () => this.delete(opened));
  }

  delete(opened: WebSocket): void {
    this.#addresses.delete(opened);
  }

  /** Drops the oldest one of the address with the most, so that a stranger cannot keep distant pages from attaching. */
  #dropOne(): void {
    const counts = new Map<string | undefined, number>();
    for (const address of this.#addresses.values()) counts.set(address, (counts.get(address) ?? 0) + 1);
    const most = Math.max(...counts.values());
    for (const [opened, address] of this.#addresses) {
      if (counts.get(address) !== most) continue;
      this.delete(opened);
      return opened.terminate();
    }
  }
}
