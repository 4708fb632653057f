import { bareAddress } from '../../facts/members.ts';
import type { Fact } from '../../model/fact.ts';
import type { Spot } from './spots.ts';

interface LoggedUrl {
  readonly url: string;
  readonly spot: Spot;
}

/**
 * Follows the peer URL that a server advertises, and those in its member list. Each start logs the advertised one first. It then replays
 * the changes of the list, so only the last URL of a member counts.
 */
export class PeerUrls {
  #advertised: { readonly urls: readonly string[]; readonly spot: Spot; hasStarted: boolean } | undefined;
  readonly #listed = new Map<string | undefined, LoggedUrl>();
  #id: string | undefined;

  add(spot: Spot, facts: readonly Fact[]): void {
    for (const fact of facts) {
      if (fact.type === 'self') this.#id = fact.id ?? this.#id;
      else if (fact.type === 'advertises') {
        this.#advertised = { urls: fact.urls, spot, hasStarted: false };
        this.#listed.clear();
      } else if (fact.type === 'starts' && fact.isBeforeRaft !== true && this.#advertised !== undefined) {
        // An excerpt can lack the first lines of a later start.
        if (this.#advertised.hasStarted) this.forgetAdvertised();
        else this.#advertised.hasStarted = true;
      } else if (fact.type === 'peer' && fact.id !== undefined && fact.address !== undefined) {
        this.#listed.set(fact.id, { url: fact.address, spot });
      }
    }
  }

  forgetAdvertised(): void {
    this.#advertised = undefined;
  }

  /** Returns the server's own two URLs of its last start, if they have the same host and port. */
  findOwn(): { readonly advertised: LoggedUrl; readonly listed: LoggedUrl } | undefined {
    const listed = this.#listed.get(this.#id);
    if (listed === undefined || this.#advertised === undefined) return undefined;
    const { urls, spot } = this.#advertised;
    const url = urls.find((one) => bareAddress(one) === bareAddress(listed.url));
    return url === undefined ? undefined : { advertised: { url, spot }, listed };
  }
}
