import { networkInterfaces } from 'node:os';
import { errorMessage } from '../../core/base/errors.ts';
import { chooseNextNetwork, listNetworks, type Network } from './own-address.ts';

const CHECK_MS = 1_000;
/** After a move, the other machines have so many checks to answer. It counts no time, because the machine may sleep meanwhile. */
const CHECKS_UNTIL_ALONE = 8;

/** What has happened to the address `host` of a machine. `alone`: since its move there, it has reached no other machine. */
export type AddressNews = { readonly host: string } & (
  | { readonly type: 'address-gone'; readonly isFixed: boolean; readonly others: readonly Network[] }
  | { readonly type: 'address-back' | 'alone' }
  | { readonly type: 'move-failed'; readonly reason: string }
);

export interface WatchedMachine {
  /** The person has chosen the address, so the machine never takes another one. */
  readonly isFixed: boolean;
  readonly getHost: () => string;
  /** True if the cluster has other machines, and none of them answers. */
  readonly isAlone: () => boolean;
  readonly move: (host: string) => Promise<void>;
  readonly onNews: (news: AddressNews) => void;
}

/**
 * Moves a machine whose address is gone. No socket reports that: a port stays open at an address that nobody reaches, while new connections
 * go out from the new one. So the node would vote unseen.
 *
 * A pulled cable can move a machine into the network of its Wi-Fi, where the others are not. So it returns to its first adapter when that
 * has an address again, unless it has found the others meanwhile.
 */
export class AddressWatch {
  readonly #machine: WatchedMachine;
  /** Undefined if the system does not list the address, such as 127.0.0.2. */
  #firstAdapter: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isMoving = false;
  /** The target of a move that has failed. The parent may be there already, without its nodes. */
  #failedHost: string | undefined;
  /** The trouble that was told last, while it lasts. */
  #trouble: string | undefined;
  /** Undefined unless it has been alone since a move. */
  #lonelyChecks: number | undefined;

  constructor(machine: WatchedMachine) {
    this.#machine = machine;
  }

  start(): void {
    this.#timer = setInterval(() => this.#check(), CHECK_MS);
    this.#check();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const { isFixed, getHost, isAlone, onNews } = this.#machine;
    const host = getHost();
    const found = this.#isMoving ? undefined : findAdapter(host);
    if (found === undefined) return;
    const { adapter, networks } = found;
    this.#firstAdapter ??= adapter;
    if (isFixed && this.#firstAdapter === undefined) return;
    const next = isFixed ? undefined : chooseNextNetwork(networks, this.#firstAdapter);
    const canReturn = adapter !== this.#firstAdapter && next?.name === this.#firstAdapter && isAlone();
    if (next !== undefined && (adapter === undefined || canReturn)) return void this.#move(next.host);
    if (adapter === undefined) return this.#tellOnce({ type: 'address-gone', host, isFixed, others: networks });
    if (host === this.#failedHost) return void this.#move(host);
    if (this.#trouble !== undefined) onNews({ type: 'address-back', host });
    this.#trouble = undefined;
    this.#lonelyChecks = this.#lonelyChecks !== undefined && isAlone() ? this.#lonelyChecks + 1 : undefined;
    if (this.#lonelyChecks === CHECKS_UNTIL_ALONE) onNews({ type: 'alone', host });
  }

  async #move(host: string): Promise<void> {
    this.#isMoving = true;
    try {
      await this.#machine.move(host);
      this.#trouble = undefined;
      this.#failedHost = undefined;
      this.#lonelyChecks = 0;
    } catch (error) {
      this.#failedHost = host;
      this.#tellOnce({ type: 'move-failed', host, reason: errorMessage(error) });
    } finally {
      this.#isMoving = false;
    }
  }

  #tellOnce(news: AddressNews): void {
    const trouble = JSON.stringify(news);
    if (trouble !== this.#trouble) this.#machine.onNews(news);
    this.#trouble = trouble;
  }
}

/** Undefined if the system refuses to list its adapters. It never lists one without a link. */
function findAdapter(
  host: string,
): { readonly adapter: string | undefined; readonly networks: readonly Network[] } | undefined {
  try {
    const [adapter] =
      Object.entries(networkInterfaces()).find(([, all]) => all?.some(({ address }) => address === host)) ?? [];
    return { adapter, networks: listNetworks() };
  } catch {
    return undefined;
  }
}
