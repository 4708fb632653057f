import type { NodeId } from '../../../core/raft/types.ts';
import { MachineConnection, type MachineConnectionOptions } from './machine-connection.ts';
import type { Place } from './roster.ts';

interface MachineMeshOptions extends Omit<MachineConnectionOptions, 'address' | 'hostSecret'> {
  /** Undefined for the address of a guest, who could pass a proof of that secret on to the host. */
  readonly hostSecretFor?: (address: string) => string | undefined;
}

/** A connection to each of some machines, at its latest address. */
export class MachineMesh {
  readonly #options: MachineMeshOptions;
  readonly #connections = new Map<string, MachineConnection>();

  constructor(options: MachineMeshOptions) {
    this.#options = options;
  }

  get connections(): readonly MachineConnection[] {
    return [...this.#connections.values()];
  }

  /** Connects to these addresses, and to no others. */
  setAddresses(addresses: readonly string[]): void {
    for (const [address, connection] of this.#connections) {
      if (addresses.includes(address)) continue;
      connection.close();
      this.#connections.delete(address);
    }
    for (const address of addresses) {
      if (!this.#connections.has(address)) {
        const hostSecret = this.#options.hostSecretFor?.(address);
        this.#connections.set(address, new MachineConnection({ ...this.#options, address, hostSecret }));
      }
    }
  }

  /** Undefined while that machine is unreachable. */
  find(machine: Place['id'] | undefined): MachineConnection | undefined {
    const isIt = (id: NodeId | undefined): boolean => id !== undefined && id === machine;
    return this.connections.find(({ state }) => isIt(state?.machine));
  }

  close(): void {
    this.setAddresses([]);
  }
}
