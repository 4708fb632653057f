import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { stringify } from 'yaml';
import type { NodeId } from '../../core/raft/types.ts';
import { leasesToSee } from '../../core/run/run.ts';
import { nodeIds, numberOf } from '../../core/run/world.ts';
import { parseConfig } from '../server/config/read-config.ts';
import { findListenProblem } from '../server/net/listen-errors.ts';
import { readIfPresent } from '../server/system/files.ts';
import { describeFolderError } from '../server/system/system-errors.ts';
import { describeLockHolder, findLockHolder } from '../server/system/locks.ts';
import { restrictDataFolder } from '../server/system/permissions.ts';
import { makeFolder, replaceFile } from '../server/system/durable-writes.ts';
import { MAX_PORT } from '../server/config/addresses.ts';
import { defaultRun } from '../../core/driver/real-node-config.ts';
import { DEFAULT_PORT, MAX_LOCAL_NODES } from './local-defaults.ts';

/** The first line of a cluster.yml that `whitewater cluster` may overwrite. */
const CONFIG_HEADER = '# Written by whitewater cluster, each time that it starts.\n';
const CONFIG_FILE = 'cluster.yml';
const PROCESSES_FILE = 'processes.json';
/** The files beside the folders of the nodes. */
export const CLUSTER_FILES: readonly string[] = [CONFIG_FILE, PROCESSES_FILE];

/** The name of all clusters that `whitewater cluster` runs. */
export const LOCAL_CLUSTER = 'local';

const DEFAULT_NODES = 3;
const HOST = '127.0.0.1';

/** The options of `whitewater cluster` that go into cluster.yml. */
export interface ClusterSettings {
  /** The port of n1. The other nodes have the next ones. */
  readonly port: number;
  readonly faults: boolean;
  readonly electionTimeout: { readonly min: number; readonly max: number } | undefined;
  readonly leases?: boolean | undefined;
  readonly leaseMs?: number | undefined;
}

interface SavedCluster {
  /** The members with which the cluster was created. */
  readonly first: readonly NodeId[];
  /** All nodes in cluster.yml. */
  readonly nodes: readonly NodeId[];
  /** The nodes to start. */
  readonly running: readonly NodeId[];
  readonly secrets: Secrets;
  /** The port of n1 in cluster.yml. Undefined for a new cluster. */
  readonly port?: number | undefined;
}

/** The secrets in cluster.yml, so that restarts and open pages can connect again. */
interface Secrets {
  readonly token: string;
  readonly peerSecret: string;
}

/**
 * The data folder of `whitewater cluster`. It contains cluster.yml, which each start writes again, a folder per node, and
 * processes.json with the nodes to start next time: all members, including nodes that were added.
 */
export class ClusterFolder {
  readonly path: string;
  /** The members with which the cluster was created. */
  readonly first: readonly NodeId[];
  readonly #secrets: Secrets;
  readonly #settings: ClusterSettings;
  readonly #nodes: Set<NodeId>;
  readonly #running: Set<NodeId>;
  #members: ReadonlySet<NodeId>;
  /** The log index of the configuration in `#members`. */
  #membersIndex = -1;
  #lastWrite: Promise<void> = Promise.resolve();

  private constructor(path: string, settings: ClusterSettings, { first, nodes, running, secrets }: SavedCluster) {
    this.path = path;
    this.first = first;
    this.#secrets = secrets;
    this.#settings = settings;
    this.#nodes = new Set(nodes);
    this.#running = new Set(running);
    this.#members = new Set(running);
  }

  /**
   * Opens or creates the folder. `count` is the number of nodes, undefined for the default or the existing number. Without a port,
   * the nodes keep their addresses.
   */
  static async open(
    path: string,
    count: number | undefined,
    { port: givenPort, ...others }: Omit<ClusterSettings, 'port'> & { readonly port: number | undefined },
  ): Promise<{ readonly folder: ClusterFolder } | { readonly error: string }> {
    try {
      await makeFolder(path);
      const saved = await readCluster(path, count ?? DEFAULT_NODES);
      if ('error' in saved) return saved;
      if (count !== undefined && count !== saved.first.length) {
        const problem = `The cluster in ${path} was created with ${saved.first.length} nodes.`;
        return { error: `${problem} Omit --nodes, and add nodes with whitewater member add.` };
      }
      const settings = { ...others, port: givenPort ?? saved.port ?? DEFAULT_PORT };
      const lastPort = Math.max(...saved.nodes.map((node) => portOf(node, settings.port)));
      if (lastPort > MAX_PORT) return { error: `The last node would need port ${lastPort}. Choose a lower --port.` };
      for (const node of saved.running) {
        const holder = await findLockHolder(join(path, node, 'disk', 'LOCK'));
        if (holder !== undefined) return { error: describeLockHolder(`The data of ${node} in ${path}`, holder) };
      }
      // A refused start must not store its port or new secrets.
      for (const node of saved.running) {
        const problem = await findListenProblem(node, { host: HOST, port: portOf(node, settings.port) });
        if (problem !== undefined) return { error: problem };
      }
      const folder = new ClusterFolder(path, settings, saved);
      await folder.#write();
      await restrictDataFolder(path, CLUSTER_FILES);
      return { folder };
    } catch (error) {
      return { error: describeFolderError(path, error) };
    }
  }

  /** Writes the files with which `whitewater cluster` starts the data of one node. */
  static async write(path: string, node: NodeId): Promise<void> {
    const settings = { port: DEFAULT_PORT, faults: false, electionTimeout: undefined };
    await new ClusterFolder(path, settings, {
      first: [node],
      nodes: [node],
      running: [node],
      secrets: newSecrets(),
    }).#write();
  }

  /** The token in cluster.yml. */
  get token(): string {
    return this.#secrets.token;
  }

  /** The port of n1. */
  get port(): number {
    return this.#settings.port;
  }

  get configPath(): string {
    return join(this.path, CONFIG_FILE);
  }

  /** The nodes to start. */
  get running(): readonly NodeId[] {
    return [...this.#running];
  }

  /**
   * Whether a member that was added later has a folder. Then the cluster exists, and first members without their disks must not create
   * another one. Their own folders do not tell, because each start creates them.
   */
  get hasGrown(): boolean {
    return this.running.some((node) => !this.first.includes(node) && existsSync(join(this.path, node)));
  }

  /** Adds a node to cluster.yml. Rejects if there are too many nodes, or if the folder is not writable. */
  async addNode(node: NodeId): Promise<void> {
    const port = portOf(node, this.#settings.port);
    // An invalid port in cluster.yml would keep every node from starting.
    if (port > MAX_PORT) throw new Error(`${node} would need port ${port}, which does not exist.`);
    if (!this.#nodes.has(node) && this.#nodes.size >= MAX_LOCAL_NODES) {
      throw new Error(`whitewater cluster runs at most ${MAX_LOCAL_NODES} nodes.`);
    }
    this.#nodes.add(node);
    await this.#write();
  }

  /** Saves the members of the configuration at that log index. Removed members are not started next time. */
  async updateMembers(index: number, members: readonly NodeId[]): Promise<void> {
    if (index <= this.#membersIndex) return;
    this.#membersIndex = index;
    const before = this.running.join();
    for (const node of this.#members) if (!members.includes(node)) this.#running.delete(node);
    for (const node of members) if (this.#nodes.has(node)) this.#running.add(node);
    this.#members = new Set(members);
    if (this.running.join() !== before) await this.#write();
  }

  /** Writes one after the other, so that the last state wins. */
  #write(): Promise<void> {
    const written = this.#lastWrite.then(async () => {
      await replaceFile(this.configPath, `${CONFIG_HEADER}${this.#formatConfig()}`);
      await replaceFile(join(this.path, PROCESSES_FILE), `${JSON.stringify({ running: this.running })}\n`);
    });
    this.#lastWrite = written.catch(() => undefined);
    return written;
  }

  #formatConfig(): string {
    const { port, faults, electionTimeout, leases, leaseMs } = this.#settings;
    return stringify({
      cluster: LOCAL_CLUSTER,
      nodes: Object.fromEntries([...this.#nodes].map((node) => [node, `${HOST}:${portOf(node, port)}`])),
      members: this.first,
      // The folder itself, so that it can be moved.
      data: '.',
      ...this.#secrets,
      faults,
      ...(electionTimeout && {
        electionTimeoutMs: electionTimeout,
        heartbeatMs: heartbeatMsFor(electionTimeout),
      }),
      // A lease that ends before an election timeout delays no new leader.
      ...(leases === true && {
        leases: { ...leasesToSee, ...(electionTimeout && { durationMs: Math.ceil((electionTimeout.min * 2) / 3) }) },
      }),
      ...(leaseMs !== undefined && { leases: { ...leasesToSee, durationMs: leaseMs } }),
    });
  }
}

export function heartbeatMsFor(electionTimeout: ClusterSettings['electionTimeout']): number {
  return electionTimeout === undefined ? defaultRun.heartbeatMs : Math.max(1, Math.floor(electionTimeout.min / 5));
}

function portOf(node: NodeId, firstPort: number): number {
  return firstPort + numberOf(node) - 1;
}

/** Reads the cluster in a folder. If there is none, returns a new one with `count` nodes. */
async function readCluster(path: string, count: number): Promise<SavedCluster | { readonly error: string }> {
  const configPath = join(path, CONFIG_FILE);
  const text = await readIfPresent(configPath);
  if (text === undefined) {
    const first = nodeIds(count);
    return { first, nodes: first, running: first, secrets: newSecrets() };
  }
  if (!text.startsWith(CONFIG_HEADER)) {
    return { error: `${configPath} was not written by whitewater cluster. Choose another folder.` };
  }
  const read = parseConfig(text, configPath, {});
  if ('error' in read) return read;
  // A cluster.yml that commit a315414 wrote has no secrets.
  const fresh = newSecrets();
  const { members: first, nodes: known, token = fresh.token, peerSecret = fresh.peerSecret } = read.config;
  const secrets = { token, peerSecret };
  const nodes = [...known.keys()];
  const [port] = [...known].map(([node, { addresses }]) => addresses[0].port - portOf(node, 0));
  const processesPath = join(path, PROCESSES_FILE);
  const processes = await readIfPresent(processesPath);
  if (processes === undefined) return { first, nodes, running: nodes, secrets, port };
  const running = parseProcesses(processes)?.filter((node) => known.has(node));
  if (running !== undefined) return { first, nodes, running, secrets, port };
  return { error: `${processesPath} is damaged. Delete it to start all nodes in cluster.yml.` };
}

function newSecrets(): Secrets {
  return { token: randomBytes(24).toString('hex'), peerSecret: randomBytes(24).toString('hex') };
}

const processesSchema = v.object({ running: v.array(v.string()) });

function parseProcesses(text: string): readonly NodeId[] | undefined {
  try {
    return v.parse(processesSchema, JSON.parse(text)).running;
  } catch {
    return undefined;
  }
}
