import { matchesToken } from '../server/config/token.ts';
import { createSecret } from './machine-folder.ts';

/** Long enough for a browser that first asks for a profile. */
export const CODE_LIFE_MS = 120_000;

/**
 * Codes that a page exchanges for the secret of the host, once. A browser gets its address as an argument, which other users can read,
 * and shows it on the screen. A file with the secret would not do, because browsers in a sandbox cannot read it.
 */
export class HostCodes {
  readonly #unused = new Set<string>();

  create(): string {
    const code = createSecret();
    this.#unused.add(code);
    setTimeout(() => this.#unused.delete(code), CODE_LIFE_MS).unref();
    return code;
  }

  /** Throws unless the code is valid. */
  redeem(given: string): void {
    const code = [...this.#unused].find((one) => matchesToken(given, one));
    if (code === undefined) throw new Error('The code is used, expired or wrong.');
    this.#unused.delete(code);
  }
}
