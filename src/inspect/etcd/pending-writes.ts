import type { ClientReply } from '../../core/kv/client-message.ts';

/** The most commands whose outcome is remembered. */
const MAX_WRITES = 10_000;

/** The commands of clients that were sent to etcd, so that none is sent twice. */
export class PendingWrites {
  readonly #outcomes = new Map<string, Promise<ClientReply['outcome'] | undefined>>();

  run(
    name: string,
    send: () => Promise<ClientReply['outcome'] | undefined>,
  ): Promise<ClientReply['outcome'] | undefined> {
    const known = this.#outcomes.get(name);
    if (known !== undefined) return known;
    const outcome = send();
    this.#outcomes.set(name, outcome);
    void outcome.then((ended) => {
      // It was not executed, so the next attempt sends it.
      if (ended?.type === 'not-leader' || ended?.type === 'busy') this.#outcomes.delete(name);
    });
    const [oldest] = this.#outcomes.keys();
    if (this.#outcomes.size > MAX_WRITES && oldest !== undefined) this.#outcomes.delete(oldest);
    return outcome;
  }
}
