import type { Message } from './envelope.ts';

interface Batch<Note> {
  readonly requests: Note[];
  answered: number;
}

/**
 * Finds the requests that a reply of one node can answer. Many nodes leave out `in_reply_to`, and threads can answer in any order. So the
 * request is certain only if there is no other one.
 */
export class OpenRequests<Note> {
  /** By sender, kind and id: the requests since the last moment at which all were answered. */
  readonly #batches = new Map<string, Batch<Note>>();

  add({ from, rpc, body }: Message, note: Note): void {
    for (const id of new Set([undefined, body['msg_id'] ?? undefined])) {
      const key = JSON.stringify([from, `${rpc.kind}-reply`, id]);
      const batch = this.#batches.get(key) ?? { requests: [], answered: 0 };
      batch.requests.push(note);
      this.#batches.set(key, batch);
    }
  }

  /** Returns the possible requests, and the one that a node would answer which keeps their order. */
  answer({ to, rpc, body }: Pick<Message, 'to' | 'rpc' | 'body'>): {
    readonly possible: readonly Note[];
    readonly likely: Note | undefined;
  } {
    const keyOf = (id: unknown): string => JSON.stringify([to, rpc.kind, id]);
    const [named, unnamed] = [keyOf(body['in_reply_to']), keyOf(undefined)];
    const batch = this.#batches.get(named) ?? this.#batches.get(unnamed);
    const found = { possible: batch?.requests ?? [], likely: batch?.requests[batch.answered] };
    for (const key of new Set([named, unnamed])) {
      const one = this.#batches.get(key);
      if (one === undefined) continue;
      one.answered += 1;
      if (one.answered >= one.requests.length) this.#batches.delete(key);
    }
    return found;
  }
}
