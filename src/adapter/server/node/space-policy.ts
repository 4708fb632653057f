import type { DiskSpace } from '../../../core/driver/node-driver.ts';
import { defaultRules } from '../../../core/raft/rules.ts';
import { type Configuration, membersOf, type NodeId } from '../../../core/raft/types.ts';
import type { SpaceMonitor } from '../disk/space-monitor.ts';
import type { Transport } from '../peers/transport.ts';
import { isLoopback, parseHostPort } from '../config/addresses.ts';

/** Decides from the free space of all members whether the cluster accepts writes, and whether this node takes snapshots. */
export class SpacePolicy {
  readonly #id: NodeId;
  readonly #space: SpaceMonitor;
  readonly #transport: Transport;
  readonly #configuration: () => Configuration;

  constructor(id: NodeId, space: SpaceMonitor, transport: Transport, configuration: () => Configuration) {
    this.#id = id;
    this.#space = space;
    this.#transport = transport;
    this.#configuration = configuration;
  }

  /** A node stops when its disk is full. So the leader refuses writes while no majority has space for them. */
  isDiskFull(): boolean {
    // Asked for every write.
    if (!this.#space.isDiskLow && !this.#transport.hasLowDisk()) return false;
    const configuration = this.#configuration();
    const members = membersOf(configuration);
    const low = members.filter((id) => (id === this.#id ? this.#space.isDiskLow : this.#transport.hasLowDisk(id)));
    // Such as a node whose disk has filled up already.
    const absent = members.filter((id) => id !== this.#id && this.#transport.findNode(id) === undefined);
    return low.length > 0 && !defaultRules.hasAnsweringMajority(configuration, [...low, ...absent]);
  }

  readDiskSpace(): DiskSpace {
    if (!this.#space.isDiskLow) return 'enough';
    if (this.#space.hasRoomForSnapshot) return 'low';
    // While the others accept writes, a log without snapshots would fill the memory.
    return this.isDiskFull() ? 'full' : 'enough';
  }
}

/** Counts the members on the host of `ownAddresses`, because they may share a disk. */
export function countLocalMembers(
  ownAddresses: readonly string[],
  nodes: readonly { readonly id: NodeId; readonly addresses: readonly string[] }[],
  configuration: Configuration,
): number {
  const ownHosts = ownAddresses.map(hostOf);
  const members = membersOf(configuration);
  const isLocal = (address: string): boolean => ownHosts.includes(hostOf(address));
  return nodes.filter(({ id, addresses }) => members.includes(id) && addresses.some(isLocal)).length;
}

/** All loopback addresses are one host. */
function hostOf(address: string): string {
  const host = parseHostPort(address)?.host ?? address;
  return isLoopback(host) ? 'localhost' : host;
}
