import { execFileSync } from 'node:child_process';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { codeOf } from '../../../../src/adapter/server/system/system-errors.ts';

/** An unused MAC address. */
const UNUSED_MAC = '02:00:00:00:00:ff';

function runIp(...args: readonly string[]): string {
  return execFileSync('ip', args, { stdio: 'pipe', encoding: 'utf8' });
}

/** Why this machine cannot create network namespaces; undefined if it can. */
export function whyNoNamespaces(): string | undefined {
  const name = `ww-try-${process.pid}`;
  try {
    runIp('netns', 'add', name);
    try {
      runIp('-n', name, 'link', 'add', 'w', 'type', 'bridge');
    } finally {
      runIp('netns', 'delete', name);
    }
    return undefined;
  } catch (error) {
    return String(error).split('\n')[0];
  }
}

/**
 * A network namespace for each node, with a virtual cable to a switch in each network. The switches have a namespace of their own,
 * separate from the machine's network.
 */
export class NetworkNamespaces {
  readonly #ids: readonly NodeId[];
  readonly #networks: readonly number[];
  readonly #prefix = `ww${process.pid}`;
  readonly #moved = new Map<NodeId, string>();

  constructor(ids: readonly NodeId[], networks = 1) {
    this.#ids = ids;
    this.#networks = Array.from({ length: networks }, (_, network) => network);
    runIp('netns', 'add', this.#hubName);
    for (const network of this.#networks) {
      for (const [at] of ids.entries()) {
        this.#inHub('link', 'add', `s${network}-${at}`, 'type', 'bridge');
        this.#inHub('link', 'set', `s${network}-${at}`, 'up');
      }
    }
    for (const id of ids) this.#plugIn(id);
  }

  addressOf(id: NodeId, network = 0): string {
    return (network === 0 ? this.#moved.get(id) : undefined) ?? `10.77.${network}.${id.slice(1)}`;
  }

  /** One address in each network. */
  addressesOf(id: NodeId): readonly string[] {
    return this.#networks.map((network) => this.addressOf(id, network));
  }

  /** The command prefix that runs a process in the node's namespace. */
  prefixOf(id: NodeId): readonly [string, ...string[]] {
    return ['ip', 'netns', 'exec', this.#nameOf(id)];
  }

  /** The ids of the processes that were started in the node's namespace, and of their children. */
  listProcesses(id: NodeId): readonly number[] {
    return (runIp('netns', 'pids', this.#nameOf(id)).match(/\d+/g) ?? []).map(Number);
  }

  /** Sends the signal to all processes in the node's namespace, except `spared`. */
  signal(id: NodeId, signal: NodeJS.Signals, spared?: number): void {
    for (const pid of this.listProcesses(id).filter((one) => one !== spared)) {
      try {
        process.kill(pid, signal);
      } catch (error) {
        if (codeOf(error) !== 'ESRCH') throw error;
      }
    }
  }

  /** Replaces the node's address in the first network with the one that ends in `lastByte`. */
  move(id: NodeId, lastByte: number): void {
    runIp('-n', this.#nameOf(id), 'address', 'delete', `${this.addressOf(id)}/24`, 'dev', 'eth0');
    this.#moved.set(id, `10.77.0.${lastByte}`);
    runIp('-n', this.#nameOf(id), 'address', 'add', `${this.addressOf(id)}/24`, 'dev', 'eth0');
  }

  /** Lets only nodes of the same group reach each other over that network. */
  split(groups: readonly (readonly NodeId[])[], network = 0): void {
    for (const [at, group] of groups.entries()) {
      for (const id of group) this.#inHub('link', 'set', `to-${id}-${network}`, 'master', `s${network}-${at}`);
    }
  }

  /** Cuts these nodes off from each other, but not from the others. It ends an earlier isolation. */
  isolate(ids: readonly NodeId[]): void {
    for (const id of this.#ids) {
      this.#inHub('link', 'set', `to-${id}-0`, 'type', 'bridge_slave', 'isolated', ids.includes(id) ? 'on' : 'off');
    }
  }

  /** Drops all packets in that network silently. */
  cut(network: number): void {
    this.split(
      this.#ids.map((id) => [id]),
      network,
    );
  }

  /** Silently drops all packets from `from` to `to`. The other direction stays open. */
  loseOneWay(from: NodeId, to: NodeId): void {
    const device = ['dev', 'eth0', 'nud', 'permanent'];
    runIp('-n', this.#nameOf(from), 'neigh', 'replace', this.addressOf(to), 'lladdr', UNUSED_MAC, ...device);
  }

  /** Restores all connections. */
  heal(): void {
    for (const network of this.#networks) this.split([this.#ids], network);
    for (const id of this.#ids) {
      runIp('-n', this.#nameOf(id), 'neigh', 'flush', 'all', 'nud', 'permanent');
    }
  }

  end(): void {
    for (const id of this.#ids) runIp('netns', 'delete', this.#nameOf(id));
    runIp('netns', 'delete', this.#hubName);
  }

  get #hubName(): string {
    return `${this.#prefix}-hub`;
  }

  #nameOf(id: NodeId): string {
    return `${this.#prefix}-${id}`;
  }

  #inHub(...args: readonly string[]): void {
    runIp('-n', this.#hubName, ...args);
  }

  #plugIn(id: NodeId): void {
    const name = this.#nameOf(id);
    runIp('netns', 'add', name);
    runIp('-n', name, 'link', 'set', 'lo', 'up');
    for (const network of this.#networks) {
      const [port, card] = [`to-${id}-${network}`, `eth${network}`];
      this.#inHub('link', 'add', port, 'type', 'veth', 'peer', 'name', card, 'netns', name);
      this.#inHub('link', 'set', port, 'master', `s${network}-0`);
      this.#inHub('link', 'set', port, 'up');
      runIp('-n', name, 'address', 'add', `${this.addressOf(id, network)}/24`, 'dev', card);
      // A link-local address would appear a second or two later, and Chromium ends all requests when the network changes.
      runIp('-n', name, 'link', 'set', card, 'addrgenmode', 'none');
      runIp('-n', name, 'link', 'set', card, 'up');
    }
  }
}
