import type { KvCommand, Operation } from '../../../core/kv/command.ts';
import { isClientActor } from '../../../core/run/client-actor.ts';
import { isLoadClient } from '../../../core/run/load.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { MAX_REQUESTS, type View } from '../../../core/timeline/view/view.ts';

/**
 * Recognises the commands that the page of a real cluster has sent itself.
 *
 * A command has the name of its client, which the page's messages show. The page takes a new name at each reload, and adds to it after a
 * dot for the clients of its load. A request whose message is not among the events is recognised by its operation instead.
 */
export class OwnCommands {
  readonly #names = new Set<string>();
  /** The writes without a message so far, by the ids of their requests. */
  readonly #unnamed = new Map<string, Operation>();
  /** A view does not list the open requests of a load. */
  readonly #beginsWithLoad: boolean;

  /** `applied` is the last index that was applied before the first event. */
  constructor({ requests, world }: View, applied: number) {
    this.#beginsWithLoad = world.load !== undefined;
    for (const { requestId, operation, outcome } of requests) {
      const isOver = outcome?.type === 'failed' || (outcome?.type === 'committed' && outcome.index <= applied);
      if (!isOver) this.#expect(requestId, operation);
    }
  }

  see({ actor, event }: TimelineEvent): void {
    // A node forwards the requests of all clients.
    if (!isClientActor(actor)) return;
    if (event.type === 'request-submitted') this.#expect(event.requestId, event.operation);
    else if (event.type === 'request-ended' && event.outcome.type === 'failed') this.#unnamed.delete(event.requestId);
    else if (event.type === 'message-sent' && event.message.type === 'client-request') {
      this.#names.add(event.message.command.client.split('.')[0] ?? '');
      this.#unnamed.delete(event.message.requestId);
    }
  }

  /** Returns true if the page has sent the command. Call it once for each write. */
  claim({ client, operation }: KvCommand): boolean {
    const [name = '', part = ''] = client.split('.');
    const unnamed = [...this.#unnamed].find(([, own]) => isSameWrite(own, operation));
    if (unnamed !== undefined) return this.#unnamed.delete(unnamed[0]);
    return this.#names.has(name) || (this.#beginsWithLoad && this.#names.size === 0 && isLoadClient(part));
  }

  #expect(requestId: string, operation: Operation): void {
    if (operation.type === 'get') return;
    this.#unnamed.set(requestId, operation);
    const [oldest] = this.#unnamed.keys();
    if (oldest !== undefined && this.#unnamed.size > MAX_REQUESTS) this.#unnamed.delete(oldest);
  }
}

export function isSameWrite(one: Operation, other: Operation): boolean {
  const valueOf = (operation: Operation): string | undefined => ('value' in operation ? operation.value : undefined);
  return one.type === other.type && one.key === other.key && valueOf(one) === valueOf(other);
}
