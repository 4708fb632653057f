import type { KvCommand, Operation } from '../../../core/kv/command.ts';
import { isClientActor } from '../../../core/run/client-actor.ts';
import { isLoadClient } from '../../../core/run/load.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { MAX_REQUESTS, type View } from '../../../core/timeline/view/view.ts';

/** The most messages of writes that are remembered until their entries are applied. */
const MAX_SENT = 100_000;

/**
 * Recognises the commands that the page of a real cluster has sent itself.
 *
 * A command has the name of its client, which the page's messages show. The page takes a new name at each reload, and adds to it after a
 * dot for the clients of its load. A request whose message is not among the events is recognised by its operation instead.
 *
 * A stored timeline can lack requests of the page. No other fact tells their writes, so {@link claimMissed} leaves them to be counted.
 */
export class OwnCommands {
  readonly #names = new Set<string>();
  /** The writes without a message so far, by the ids of their requests. */
  readonly #unnamed = new Map<string, Operation>();
  /** The writes whose messages are among the events, and the first sequence number of each client there. */
  readonly #sent = new Set<string>();
  readonly #firstSequences = new Map<string, number>();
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
      if ('operation' in event.message.command) this.#noteSent(event.message.command);
    }
  }

  /** Returns true if the page has sent the command. Call it once for each write. */
  claim(command: KvCommand): boolean {
    return this.#claimRequest(command) || this.#isOwnClient(command.client);
  }

  /** The same for a write that was applied out of the page's sight. It is false if the events have lost the request too. */
  claimMissed(command: KvCommand): boolean {
    if (this.#claimRequest(command)) return true;
    const { client, sequence } = command;
    const isEarlier = this.#beginsWithLoad && sequence < (this.#firstSequences.get(client) ?? Infinity);
    return isEarlier && this.#isOwnClient(client);
  }

  #claimRequest(command: KvCommand): boolean {
    if (this.#sent.delete(nameOf(command))) return true;
    const unnamed = [...this.#unnamed].find(([, own]) => isSameWrite(own, command.operation));
    return unnamed !== undefined && this.#unnamed.delete(unnamed[0]);
  }

  #isOwnClient(client: string): boolean {
    const [name = '', part = ''] = client.split('.');
    return this.#names.has(name) || (this.#beginsWithLoad && this.#names.size === 0 && isLoadClient(part));
  }

  #noteSent(command: KvCommand): void {
    if (!this.#firstSequences.has(command.client)) this.#firstSequences.set(command.client, command.sequence);
    if (command.operation.type === 'get') return;
    this.#sent.add(nameOf(command));
    if (this.#sent.size > MAX_SENT) this.#sent.delete(this.#sent.values().next().value ?? '');
  }

  #expect(requestId: string, operation: Operation): void {
    if (operation.type === 'get') return;
    this.#unnamed.set(requestId, operation);
    const [oldest] = this.#unnamed.keys();
    if (oldest !== undefined && this.#unnamed.size > MAX_REQUESTS) this.#unnamed.delete(oldest);
  }
}

const nameOf = ({ client, session, sequence }: KvCommand): string => `${client} ${session} ${sequence}`;

export function isSameWrite(one: Operation, other: Operation): boolean {
  const valueOf = (operation: Operation): string | undefined => ('value' in operation ? operation.value : undefined);
  return one.type === other.type && one.key === other.key && valueOf(one) === valueOf(other);
}
