import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { listed } from '../../core/base/text.ts';
import { scopeOf } from '../protocol/hosted/address-scope.ts';

export interface Network {
  readonly name: string;
  readonly host: string;
  readonly mac?: string;
}

export function listNetworks(): readonly Network[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ family, internal }) => family === 'IPv4' && !internal)
      .map(({ address, mac }) => ({ name, host: address, mac })),
  );
}

/** The usual names of adapters for containers, virtual machines and VPNs on Linux and macOS. */
const VIRTUAL_PREFIX =
  /^(?:docker|br-|virbr|vme?net|vboxnet|vnic|[vf]eth|lxc|lxd|incus|cni|flannel|podman|bridge|tun|tap|utun|ipsec|cscotun|wg|zt)/i;
/** Windows names such an adapter after its product. */
const VIRTUAL_PRODUCT =
  /VirtualBox|VMware|Hyper-V|VPN|WireGuard|Tailscale|ZeroTier|Hamachi|NordLynx|Mullvad|WARP|Loopback/i;
/** Or it calls it "Ethernet 2". These are the host's adapters of VirtualBox and VMware, and those of AnyConnect and GlobalProtect. */
const VIRTUAL_MAC = /^(?:0a:00:27|00:50:56:c0|00:05:9a:3c|02:50:41)/i;
/** The default host-only network of VirtualBox. A real network can have these addresses too. */
const HOST_ONLY = '192.168.56.';

/** The people in the room are not in the network of such an adapter. */
function isVirtual({ name, host, mac = '' }: Network): boolean {
  return VIRTUAL_PREFIX.test(name) || VIRTUAL_PRODUCT.test(name) || VIRTUAL_MAC.test(mac) || host === `${HOST_ONLY}1`;
}

/**
 * Chooses the network in which other machines most likely are. A virtual adapter counts only if there is no other, even one with a public
 * address. `note` names the choice if it is in doubt.
 */
export function chooseNetwork(
  networks: readonly Network[],
): { readonly host: string; readonly note?: string } | { readonly error: string } {
  const real = networks.filter((network) => !isVirtual(network));
  const rank = ({ host }: Network): number =>
    ({ private: Number(host.startsWith(HOST_ONLY)), 'link-local': 2, loopback: 3, public: 4 })[scopeOf(host)];
  const [chosen] = (real.length > 0 ? real : networks).toSorted((one, other) => rank(one) - rank(other));
  if (chosen === undefined) {
    return { error: 'This machine is not in a network. Connect it, or try it alone with --address 127.0.0.1.' };
  }
  if (scopeOf(chosen.host) === 'public') return { error: describePublic(chosen.host) };
  const others = networks.filter((network) => network !== chosen).map(({ host, name }) => `${host} (${name})`);
  const doubts = [
    ...(real.length === 0 ? ['It looks like a virtual adapter, which other machines may not reach.'] : []),
    ...(others.length > 0 ? [`This machine also has ${listed(others)}; choose with --address.`] : []),
  ];
  if (doubts.length === 0) return { host: chosen.host };
  return { host: chosen.host, note: `Using ${chosen.host} (${chosen.name}). ${doubts.join(' ')}` };
}

/** The network to which a machine may move without asking: a private one, on the adapter that it had at first, or else on a real one. */
export function chooseNextNetwork(networks: readonly Network[], firstAdapter: string | undefined): Network | undefined {
  const local = networks.filter(({ host }) => scopeOf(host) === 'private');
  return local.find(({ name }) => name === firstAdapter) ?? local.find((network) => !isVirtual(network));
}

export function describePublic(host: string): string {
  return `This machine’s address ${host} is public, so the whole internet may reach it; to use it anyway, add --address ${host}.`;
}

/** The address from which this machine would reach another one. Undefined if there is no route. Nothing is sent. */
export async function findSourceAddress(host: string): Promise<string | undefined> {
  await using socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  try {
    socket.connect(9, host);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  }
}
