import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { parseConfig } from '../../../../src/adapter/server/config/read-config.ts';
import { NodeServer } from '../../../../src/adapter/server/node-server.ts';
import { eventually } from '../../../support/eventually.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import type { TlsCredentials } from '../../../../src/adapter/server/config/tls-files.ts';

/** A node in this process with its HTTP API. */
export interface RunningServer {
  readonly server: NodeServer;
  readonly port: number;
  readonly url: string;
  /** The log output so far. */
  readonly logged: () => string;
  readonly close: () => Promise<void>;
}

/** Starts a cluster of one node and waits until it leads. `more` has further lines of cluster.yml. `tls` is written to files, which that names. */
export async function startServer(more = '', tls?: TlsCredentials): Promise<RunningServer> {
  const [node] = await startServers(1, more, tls);
  if (node === undefined) throw new Error('There is no node.');
  await eventually('the node leads', () => (node.server.node.status().role === 'leader' ? true : undefined));
  return node;
}

/** Returns the line of cluster.yml that names the files. */
export async function writeTlsFiles(folder: string, tls: TlsCredentials): Promise<string> {
  for (const name of ['cert', 'key', 'ca'] as const) await writeFile(join(folder, name), tls[name]);
  return `tls: ${JSON.stringify({ cert: join(folder, 'cert'), key: join(folder, 'key'), ca: join(folder, 'ca') })}\n`;
}

/** The election timeouts and the heartbeat of a cluster, milliseconds. */
interface Timing {
  readonly min: number;
  readonly max: number;
  readonly heartbeat: number;
}

/** A single node elects itself at once. */
const quick: Timing = { min: 20, max: 40, heartbeat: 5 };
/** Timeouts that expire soon after a node has stopped. */
const normal: Timing = { min: 800, max: 1_200, heartbeat: 80 };
/** Timeouts that do not expire on a busy machine. The test starts the election. */
export const patient: Timing = { min: 20_000, max: 30_000, heartbeat: 80 };

/** Starts a cluster of `count` nodes: n1, n2 and so on. The caller closes each of them. */
export async function startServers(
  count: number,
  more: string | ((node: string) => string) = '',
  tls?: TlsCredentials,
  { min, max, heartbeat }: Timing = count === 1 ? quick : normal,
): Promise<readonly RunningServer[]> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-http-'));
  const first = await reservePorts(count);
  const nodes = Array.from({ length: count }, (_, at) => ({ id: `n${at + 1}`, port: first + at }));
  const addresses = nodes.map(({ id, port }) => `${id}: "127.0.0.1:${port}"`).join(', ');
  const timeouts = `electionTimeoutMs: { min: ${min}, max: ${max} }\nheartbeatMs: ${heartbeat}`;
  const tlsLine = tls === undefined ? '' : await writeTlsFiles(folder, tls);
  let running = count;
  return Promise.all(
    nodes.map(async ({ id, port }) => {
      const text = `nodes: { ${addresses} }\n${timeouts}\ndata: data\n${tlsLine}${typeof more === 'string' ? more : more(id)}`;
      const read = parseConfig(text, join(folder, 'cluster.yml'), {});
      if ('error' in read) throw new Error(read.error);
      const { config } = read;
      let log = '';
      const logger = pino({ level: 'trace' }, { write: (line: string) => void (log += line) });
      const server = await NodeServer.start({
        config,
        id,
        joins: false,
        version: '1.2.3',
        supervision: undefined,
        logger,
      });
      return {
        server,
        port,
        url: `${server.config.tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`,
        logged: () => log,
        close: async () => {
          await server.close();
          running -= 1;
          if (running === 0) await rm(folder, { recursive: true });
        },
      };
    }),
  );
}
