import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { listed } from '../../base/text.ts';
import { scopeOf } from '../../server/net/address-scope.ts';

export interface Network {
  readonly name: string;
  readonly host: string;
}

export function listNetworks(): readonly Network[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ family, internal }) => family === 'IPv4' && !internal)
      .map(({ address }) => ({ name, host: address })),
  );
}

/** The usual names of bridges for containers and virtual machines, and of VPNs. The people in the room are not there. */
const VIRTUAL = /^(?:docker|br-|virbr|vmnet|vboxnet|vEthernet|lxc|lxd|cni|podman|bridge|tun|tap|utun|wg|tailscale|zt)/i;

/** Chooses the network in which other machines most likely are. `note` names the choice if there were several. */
export function chooseNetwork(
  networks: readonly Network[],
): { readonly host: string; readonly note?: string } | { readonly error: string } {
  const rank = ({ name, host }: Network): number =>
    2 * Number(VIRTUAL.test(name)) + Number(scopeOf(host) === 'link-local');
  const [chosen] = networks
    .filter(({ host }) => scopeOf(host) !== 'public')
    .sort((one, other) => rank(one) - rank(other));
  if (chosen === undefined) {
    const [first] = networks;
    return {
      error:
        first === undefined
          ? 'This machine is not in a network. Connect it, or try it alone with --address 127.0.0.1.'
          : describePublic(first.host),
    };
  }
  const others = networks.filter((network) => network !== chosen).map(({ host, name }) => `${host} (${name})`);
  if (others.length === 0) return { host: chosen.host };
  return {
    host: chosen.host,
    note: `Using ${chosen.host} (${chosen.name}). This machine also has ${listed(others)}; choose with --address.`,
  };
}

export function describePublic(host: string): string {
  return `This machine’s address ${host} is public, so the whole internet may reach it; to use it anyway, add --address ${host}.`;
}

/** The address from which this machine would reach another one. Undefined if there is no route. Nothing is sent. */
export async function findSourceAddress(host: string): Promise<string | undefined> {
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  try {
    socket.connect(9, host);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
