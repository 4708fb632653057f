import { ProgramError, type ProgramInput, StandInError } from '../program/protocol.ts';
import type { GoNode, GoStep } from './go-node.ts';

/** The most inputs of one start that are kept, and the most that are played again. Later steps have no places. */
const MAX_INPUTS = 20_000;

/** Without encoded bytes and long numbers. They can be readings of the clock, which differ by microseconds in the twin. */
const comparableEffects = ({ effects }: GoStep): string =>
  effects.join().replaceAll(/"(?:gob|state)":"[^"]*"|\d{12,}/g, '');

/**
 * Finds the places in the code for the steps of one start of a node.
 *
 * A look at its own stack changes a Go program: it moves the next garbage collection, and draws from the generator that `select` uses.
 * So a twin of the node takes the look. Its places count only if it has the same effects. A twin that differs is replaced.
 */
export class GoLocator {
  readonly #createNode: () => GoNode;
  readonly #inputs: ProgramInput[] = [];
  #twin: GoNode | undefined;
  /** How many inputs the twin has had. */
  #taken = 0;
  #replayed = 0;

  constructor(createNode: () => GoNode) {
    this.#createNode = createNode;
  }

  record(input: ProgramInput): void {
    if (this.#inputs.length < MAX_INPUTS) this.#inputs.push(input);
  }

  /** Adds places to the step for the last recorded input. */
  locate(step: GoStep): GoStep {
    for (let tries = 0; tries < 2 && Math.max(this.#inputs.length, this.#replayed) < MAX_INPUTS; tries += 1) {
      const twin = this.#catchUp();
      if (twin !== undefined && comparableEffects(twin) === comparableEffects(step)) {
        return { ...step, places: twin.places, at: twin.at };
      }
      this.#replayed += this.#inputs.length;
      [this.#twin, this.#taken] = [undefined, 0];
    }
    return step;
  }

  #catchUp(): GoStep | undefined {
    this.#twin ??= this.#createNode();
    const twin = this.#twin;
    const inputs = this.#inputs.slice(this.#taken);
    this.#taken = this.#inputs.length;
    try {
      return inputs.map((input) => twin.step(input, input === inputs.at(-1))).at(-1);
    } catch (error) {
      if (error instanceof ProgramError || error instanceof StandInError) return undefined;
      throw error;
    }
  }
}
