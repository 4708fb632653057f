import type { ServerResponse } from 'node:http';
import { MAX_UNREAD_RESPONSE_BYTES } from '../config/limits.ts';

/** All connections together have few enough small responses. */
export const MIN_COUNTED_BYTES = 4_096;

/** Limits the memory of responses that clients do not read. If they exceed the limit, the oldest ones are ended. */
export class UnreadResponses {
  readonly #bytes = new Map<ServerResponse, number>();
  #total = 0;

  add(response: ServerResponse, bytes: number): void {
    if (bytes < MIN_COUNTED_BYTES) return;
    this.#bytes.set(response, bytes);
    this.#total += bytes;
    response.on('close', () => this.#remove(response));
    for (const oldest of this.#bytes.keys()) {
      if (this.#total <= MAX_UNREAD_RESPONSE_BYTES || oldest === response) return;
      this.#remove(oldest);
      oldest.destroy();
    }
  }

  #remove(response: ServerResponse): void {
    this.#total -= this.#bytes.get(response) ?? 0;
    this.#bytes.delete(response);
  }
}
