import { countOf } from '../../../core/base/text.ts';
import { ProgramError } from './protocol.ts';
import { sendsOf, type Step } from './step.ts';

/** The most messages of all nodes within one election timeout. */
const MAX_MESSAGES = 20_000;

/** Counts the messages of a cluster, to stop nodes that answer each other without end. */
export class Traffic {
  readonly #windowUs: number;
  #sinceUs = 0;
  #messages = 0;

  constructor(electionMs: number) {
    this.#windowUs = electionMs * 1_000;
  }

  /** Returns an error if the step sends too many. */
  count(step: Step): ProgramError | undefined {
    if (step.atUs > this.#sinceUs + this.#windowUs) [this.#sinceUs, this.#messages] = [step.atUs, 0];
    const { length } = sendsOf(step);
    this.#messages += length;
    if (length === 0 || this.#messages <= MAX_MESSAGES) return undefined;
    const fault = `sends another one of ${countOf(MAX_MESSAGES)} messages within one election timeout`;
    return new ProgramError('program-floods', fault);
  }
}
