import type { Action } from '../../timeline/run/action.ts';
import { changeWaiting, isWaiting, WAITING_OVERFLOW } from '../../timeline/run/waiting.ts';
import type { World } from '../../timeline/run/world.ts';
import type { Envelope } from '../ports.ts';

/** The messages that wait for a person. An engine keeps them outside the nodes, because an inbox ends with its worker. */
export class WaitingMessages {
  #envelopes: Envelope[];

  constructor(envelopes: readonly Envelope[] = []) {
    this.#envelopes = [...envelopes];
  }

  get envelopes(): readonly Envelope[] {
    return this.#envelopes;
  }

  /** A message to a node that is down is lost. */
  add(envelope: Envelope, world: World): void {
    if (world.machines[envelope.to]?.status !== 'down') this.#envelopes.push(envelope);
  }

  /** Applies an action before the actors do. Returns the messages that their receivers get after it. */
  act(atUs: number, action: Action, world: World): readonly Envelope[] {
    if (this.#envelopes.length > WAITING_OVERFLOW) this.#envelopes = [];
    if (this.#envelopes.length === 0) return [];
    const changed = this.#envelopes.flatMap((envelope) => changeWaiting(envelope, action, world, atUs));
    this.#envelopes = changed.filter(isWaiting);
    return changed.filter((envelope) => !isWaiting(envelope));
  }
}
