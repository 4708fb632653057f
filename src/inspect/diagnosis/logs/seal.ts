import type { Fact, SealState } from '../../model/fact.ts';
import type { Spot } from './spots.ts';

/** `possible`: the server can also be new, or about to unseal itself. */
interface Sealed {
  readonly how: 'by-start' | 'by-line' | 'unseal-failed' | 'possible';
  readonly spot: Spot;
}

/** `isSure`: the line says so itself. */
interface Uninitialized {
  readonly isSure: boolean;
  readonly spot: Spot;
}

const ofRunningRaft = new Set<Fact['type']>(['campaigns', 'leads', 'learns-leader', 'reaches', 'catching-up']);

/**
 * Follows the seal of a server of Vault. It starts sealed, and no line says so. So the proof has three parts: it has started, it logs
 * at a level that would show an unsealing, and an earlier lifetime shows that it was initialized.
 */
export class Seal {
  sealed: Sealed | undefined;
  #isInitialized = false;
  #uninitialized: Uninitialized | undefined;
  /** In this lifetime, it has tried to join, was initialized, or has run Raft. */
  #hasGoneFurther = false;
  #phase: 'started' | 'uninitialized' | 'stopping' | undefined;

  add(spot: Spot, facts: readonly Fact[]): void {
    if (spot.line.isAfterGap === true) {
      // The unsealing, the joining or the initialization can be among the lines that are cut out.
      this.sealed &&= { ...this.sealed, how: 'possible' };
      this.#uninitialized = undefined;
    }
    for (const fact of facts) {
      if (fact.type === 'joining') this.#hasGoneFurther = true;
      if (fact.type === 'seal') this.#change(fact.state, spot);
      else if (fact.type === 'fatal') this.#change('stopping', spot);
      else if (fact.type === 'joining' && this.sealed?.how !== 'unseal-failed') this.sealed = undefined;
      else if (ofRunningRaft.has(fact.type) && this.#phase !== 'stopping') this.#change('unsealed', spot);
      else if (fact.type === 'starts' && fact.isBeforeRaft !== true) this.#change('unsealed', spot);
    }
  }

  #change(state: SealState, spot: Spot): void {
    switch (state) {
      case 'started':
        this.#phase = state;
        // The banner and the log are separate streams, so the banner can come last.
        if (this.sealed?.how !== 'by-start') this.sealed = undefined;
        break;
      case 'stopping':
        this.#phase = state;
        this.sealed = undefined;
        break;
      case 'uninitialized':
      case 'no-stored-keys':
        this.#phase = 'uninitialized';
        this.#isInitialized = false;
        this.sealed = undefined;
        this.#noteUninitialized({ isSure: state === 'uninitialized', spot });
        break;
      case 'initializing':
        this.#hasGoneFurther = true;
        break;
      case 'unsealed':
        this.#hasGoneFurther = true;
        this.#phase = undefined;
        this.#isInitialized = true;
        this.sealed = undefined;
        break;
      case 'logged':
        // Unlike the banner, this line comes before the other lines of its lifetime.
        this.#uninitialized = undefined;
        this.#hasGoneFurther = false;
        if (this.#phase === 'started') this.sealed = { how: this.#isInitialized ? 'by-start' : 'possible', spot };
        break;
      case 'unsealing':
        if (this.sealed?.how === 'by-start') this.sealed = { how: 'possible', spot };
        break;
      case 'sealed':
      case 'unseal-failed':
        if (this.#phase === 'uninitialized') break;
        this.#isInitialized = true;
        if (this.#phase !== 'stopping') this.sealed = { how: state === 'sealed' ? 'by-line' : state, spot };
        break;
    }
  }

  #noteUninitialized(found: Uninitialized): void {
    if (found.isSure || this.#uninitialized?.isSure !== true) this.#uninitialized = found;
  }

  /** Undefined unless the server waits to be initialized. One that joins logs the same lines until it has the data of its cluster. */
  get uninitialized(): Uninitialized | undefined {
    return this.#hasGoneFurther || this.sealed !== undefined ? undefined : this.#uninitialized;
  }

  /** Undefined unless the log shows that the server is sealed. */
  get proof(): Sealed | undefined {
    return this.sealed?.how === 'possible' ? undefined : this.sealed;
  }
}
