// A browser stores recordings by origin, and the network can give the host another address each week. So the host also serves its page
// at 127.0.0.1. The port is part of the origin too, so it is kept in the data folder, outside the folder of any one cluster.
import { join } from 'node:path';
import * as v from 'valibot';
import { LOCAL_PAGE_HOST } from '../protocol/hosted/address-scope.ts';
import { formatHostPort, MAX_PORT } from '../server/config/addresses.ts';
import { replaceFile } from '../server/system/durable-writes.ts';
import { readIfPresent } from '../server/system/files.ts';
import { DEFAULT_PORT, MAX_LOCAL_NODES } from '../supervisor/local-defaults.ts';
import { MachineStartError } from './machine-folder.ts';
import { type MachineServer, MAX_PORT_TRIES } from './machine-server.ts';
import { LOCAL_PORT_OFFSET } from './node-ports.ts';

const PORT_FILE = 'local-port';

const portSchema = v.pipe(v.string(), v.trim(), v.digits(), v.toNumber(), v.minValue(1), v.maxValue(MAX_PORT));

/** Where the host serves its own page. Both addresses are `host:port`. */
export interface LocalPage {
  readonly address: string;
  /** The remembered address. It differs from `address` if its port is busy at this start. */
  readonly usualAddress: string;
}

/** Opens the remembered port, or the next free one. Only a first start chooses the port to remember. */
export async function openLocalPort(server: MachineServer, data: string): Promise<LocalPage> {
  const path = join(data, PORT_FILE);
  // A damaged file counts as missing, because the same rule then finds the same port again.
  const parsed = v.safeParse(portSchema, await readIfPresent(path));
  const remembered = parsed.success ? parsed.output : undefined;
  const first = remembered ?? server.address.port + LOCAL_PORT_OFFSET;
  for (const port of listCandidates(first)) {
    if (!(await server.listenLocally(port))) continue;
    if (remembered === undefined) await replaceFile(path, `${port}\n`);
    return { address: formatLocal(port), usualAddress: formatLocal(remembered ?? port) };
  }
  const problem = `No port from ${formatLocal(first)} on can be opened for your own page.`;
  throw new MachineStartError('invalid', `${problem} Free one, or write another port into ${path}.`);
}

/** Browsers load no page from these ports: see "port blocking" in the Fetch standard. */
const blockedPorts: ReadonlySet<number> = new Set([
  1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10_080,
]);

/** `whitewater cluster` and the client commands expect nodes at their default ports, so those are left out too. */
export function listCandidates(first: number): readonly number[] {
  return Array.from({ length: MAX_PORT_TRIES }, (_, at) => first + at)
    .map((port) => (port > MAX_PORT ? port - 2 * LOCAL_PORT_OFFSET : port))
    .filter((port) => !blockedPorts.has(port))
    .filter((port) => port < DEFAULT_PORT || port >= DEFAULT_PORT + MAX_LOCAL_NODES);
}

function formatLocal(port: number): string {
  return formatHostPort({ host: LOCAL_PAGE_HOST, port });
}
