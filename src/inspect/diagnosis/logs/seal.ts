import type { Fact, SealState } from '../../model/fact.ts';
import type { Spot } from './spots.ts';

/** `possible`: the server can also be new, or about to unseal itself. */
interface Sealed {
  readonly how: 'by-start' | 'by-line' | 'unseal-failed' | 'possible';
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
  #phase: 'started' | 'uninitialized' | 'stopping' | undefined;

  add(spot: Spot, facts: readonly Fact[]): void {
    // The unsealing can be among the lines that are cut out.
    if (spot.line.isAfterGap === true && this.sealed !== undefined) this.sealed = { ...this.sealed, how: 'possible' };
    for (const fact of facts) {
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
      case 'uninitialized':
        this.#phase = state;
        this.#isInitialized &&= state !== 'uninitialized';
        this.sealed = undefined;
        break;
      case 'unsealed':
        this.#phase = undefined;
        this.#isInitialized = true;
        this.sealed = undefined;
        break;
      case 'logged':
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

  /** Undefined unless the log shows that the server is sealed. */
  get proof(): Sealed | undefined {
    return this.sealed?.how === 'possible' ? undefined : this.sealed;
  }
}
