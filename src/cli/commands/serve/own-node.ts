import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { formatHostPort, isLoopback } from '../../../adapter/server/config/addresses.ts';
import type { ClusterConfig } from '../../../adapter/server/config/cluster-config.ts';

/** A name that takes longer counts as unknown, milliseconds. */
const MAX_LOOKUP_MS = 5_000;

/** What this machine knows about addresses. */
export interface Machine {
  readonly listAddresses: () => readonly string[];
  /** The IP addresses of a name. None if it is unknown. */
  readonly resolve: (name: string) => Promise<readonly string[]>;
}

const thisMachine: Machine = {
  listAddresses: () => Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
  resolve: async (name) => {
    const found = lookup(name, { all: true }).catch(() => []);
    return (await Promise.race([found, sleep(MAX_LOOKUP_MS, [], { ref: false })])).map(({ address }) => address);
  },
};

/** Finds the one node that has an address of this machine. `path` is the file of `nodes`, for the error. */
export async function findOwnNode(
  { nodes }: Pick<ClusterConfig, 'nodes'>,
  path: string,
  machine = thisMachine,
): Promise<{ readonly id: NodeId } | { readonly error: string }> {
  const own = new Set(machine.listAddresses());
  const isOwn = async (host: string): Promise<boolean> =>
    (isIP(host) === 0 ? await machine.resolve(host) : [host]).some((one) => own.has(one) || isLoopback(one));
  const all = await Promise.all(
    [...nodes].map(async ([id, { addresses, listenAddresses }]) => {
      // Behind NAT, only `listen` is an address of the machine. Loopback there says nothing, because every machine has it.
      const places = [...addresses, ...listenAddresses.filter(({ host }) => !isLoopback(host))];
      const answers = await Promise.all([...new Set(places.map(({ host }) => host))].map(isOwn));
      return { id, label: `${id} (${formatHostPort(addresses[0])})`, isHere: answers.includes(true) };
    }),
  );
  const here = all.filter(({ isHere }) => isHere);
  if (here.length === 1 && here[0] !== undefined) return { id: here[0].id };
  const labels = listed((here.length === 0 ? all : here).map(({ label }) => label));
  return here.length === 0
    ? {
        error: `No node of ${path} has an address of this machine, so correct the file or choose with --id among ${labels}.`,
      }
    : { error: `${labels} have addresses of this machine, so choose one with --id.` };
}

/**
 * Debian and Ubuntu resolve the name of a machine to 127.0.1.1 on that machine. A node that listens at its name then starts without an
 * error, but its peers cannot reach it. Returns a warning in that case.
 */
export async function checkListenName(
  { nodes }: Pick<ClusterConfig, 'nodes'>,
  id: NodeId,
  machine = thisMachine,
): Promise<string | undefined> {
  const [{ host, port } = { host: '', port: 0 }, ...more] = nodes.get(id)?.listenAddresses ?? [];
  const hasRemotePeer = nodes.values().some(({ addresses: [peer] }) => peer.host !== host && !isLoopback(peer.host));
  if (!hasRemotePeer || more.length > 0 || isIP(host) !== 0 || isLoopback(host)) return undefined;
  const [address] = await machine.resolve(host);
  if (address === undefined || !isLoopback(address)) return undefined;
  const fix = `${id}: { address: ${host}:${port}, listen: 0.0.0.0:${port} }`;
  return `${host} resolves to ${address} on this machine, so other machines cannot reach ${id}. Use its IP address, or write ${fix}.`;
}
