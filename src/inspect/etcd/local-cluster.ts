import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  NO_CUTS_AT_START,
  type NodeAddress,
  type UnsupportedCommands,
} from '../../adapter/protocol/attach-protocol.ts';
import { parseRaftLine } from '../systems/etcd/raft-line.ts';
import type { MembershipChange } from '../../core/raft/membership-change.ts';
import type { NodeId } from '../../core/raft/types.ts';
import {
  type Action,
  type DirectedLink,
  isProcessAction,
  type LinkQuality,
  startsWithCuts,
} from '../../core/run/action.ts';
import type { RunConfig } from '../../core/run/run.ts';
import { nextNode, nodeIds, numberOf } from '../../core/run/world.ts';
import { outgoingLinks } from '../../adapter/server/api/attachable-cluster-node.ts';
import type { AttachOptions } from '../../adapter/server/api/attached-page.ts';
import { readIfPresent } from '../../adapter/server/system/files.ts';
import { EtcdClient } from './etcd-client.ts';
import { type EtcdCluster, EtcdNode } from './etcd-node.ts';
import { MemberDatabase } from './member-database.ts';
import { MemberIds, MemberLog } from './member-log.ts';
import { LinkFaults, PeerProxy } from './peer-proxy.ts';
import { findLeader, NOT_OURS, WatchedMembers } from './watched-cluster.ts';
import { makeFolder, replaceFile } from '../../adapter/server/system/durable-writes.ts';
import { PageServer } from './page-server.ts';
import { PendingWrites } from './pending-writes.ts';
import { unsupportedVerbs } from '../../adapter/server/node/supervised-process.ts';
import { changeMember, impossibleActions, retryWhileEarly, transferLeadership } from './member-actions.ts';
import { defaultRun } from '../../core/driver/real-node-config.ts';
import type { MemberProcesses, MemberProcessOptions } from './member-processes.ts';
import { findFreePorts } from '../../adapter/server/net/free-ports.ts';
import * as v from 'valibot';

const NEVER_BACK = 'etcd never starts a removed member again. Add a new one with that name.';
const NO_TLS = 'The members reach each other through proxies, so that links can be cut. So they use no TLS.';

const CLUSTER_FILE = 'etcd.json';

/** How often membership changes are looked up that others have made, milliseconds. */
const FOLLOW_EVERY_MS = 1_000;

const port = v.pipe(v.number(), v.integer());
/** The ports of a member: for clients, for the proxy before it, and its own for that proxy. */
const memberSchema = v.object({
  node: v.string(),
  client: port,
  proxy: port,
  peer: port,
  /** False before it was added, and after it was removed. */
  isMember: v.boolean(),
});
type SavedMember = v.InferOutput<typeof memberSchema>;
const clusterSchema = v.object({ id: v.optional(v.string()), token: v.string(), port, members: v.array(memberSchema) });
type SavedCluster = v.InferOutput<typeof clusterSchema>;

/** The address for peers: that of the proxy before the member. */
function peerUrlOf({ proxy }: SavedMember): string {
  return `http://127.0.0.1:${proxy}`;
}

function portsFrom(node: NodeId, first: number, isMember: boolean): SavedMember {
  return { node, client: first, proxy: first + 1, peer: first + 2, isMember };
}

export interface LocalEtcdOptions {
  /** The program. */
  readonly etcd: string;
  readonly supervise: (options: MemberProcessOptions) => MemberProcesses;
  readonly folder: string;
  /** The number of members of a new cluster. */
  readonly nodes: number;
  /** The port of the page of n1. The others have the next ones. */
  readonly port: number | undefined;
  readonly defaultPort: number;
  /** etcd draws each election timeout between this and twice as much. */
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly token: string | undefined;
  readonly onEnded: (node: NodeId, how: string) => void;
}

/** A cluster of etcd on this machine: its processes, the proxies between them, and a page for each member. */
export class LocalEtcdCluster implements EtcdCluster {
  readonly name = 'etcd';
  readonly id: string;
  readonly config: RunConfig;
  readonly unsupported: UnsupportedCommands = { others: { ...impossibleActions, ...unsupportedVerbs(), tls: NO_TLS } };
  readonly writes = new PendingWrites();
  readonly ids = new MemberIds();
  readonly #options: LocalEtcdOptions;
  readonly #saved: SavedCluster;
  readonly #faults = new LinkFaults();
  readonly #supervisor: MemberProcesses;
  readonly #pages = new Map<NodeId, PageServer>();
  readonly #nodes = new Map<NodeId, EtcdNode>();
  readonly #proxies = new Map<NodeId, PeerProxy>();
  /** Nodes that the cluster has removed. */
  readonly #removed = new Set<NodeId>();
  /** Members that were added beside this program, for example with etcdctl, and their names by their addresses for peers. */
  readonly #others: WatchedMembers;
  readonly #otherNames = new Map<string, NodeId>();
  #followTimer: NodeJS.Timeout | undefined;
  #lastSave: Promise<void> = Promise.resolve();
  /** Pages that want to know when processes or nodes change. */
  readonly #listeners = new Set<() => void>();
  readonly #supervision: AttachOptions['supervision'] = {
    states: () => this.#supervisor.states(),
    subscribe: (listener) => {
      this.#listeners.add(listener);
      return () => this.#listeners.delete(listener);
    },
  };
  /** The unfinished last line of each member's output. */
  readonly #rests = new Map<NodeId, string>();

  private constructor(options: LocalEtcdOptions, saved: SavedCluster) {
    this.#options = options;
    this.id = saved.id ?? crypto.randomUUID();
    this.#saved = { ...saved, id: this.id };
    const { electionTimeoutMs: min } = options;
    this.config = {
      ...defaultRun,
      nodes: saved.members.length,
      electionTimeoutMs: { min, max: min * 2 },
      heartbeatMs: options.heartbeatMs,
      reads: 'read-index',
      // etcd tells only after 7 s that it could not finish a write.
      client: { attemptTimeoutMs: 400, deadlineMs: 8_000, retryDelayMs: 50 },
    };
    this.#supervisor = options.supervise({
      argsOf: (node, joins) => this.#argsOf(node, joins),
      program: {
        path: options.etcd,
        // Variables such as ETCD_NAME are options of etcd.
        env: Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD_'))),
        urlIn: (node, output) => (/\bnewRaft /.test(output) ? this.pageUrl(node) : undefined),
      },
      onOutput: (node, text) => this.#takeOutput(node, text),
      onEnded: options.onEnded,
    });
    this.#supervisor.subscribe(() => this.#followProcesses());
    this.#others = new WatchedMembers({
      cluster: this,
      tls: undefined,
      page: { token: saved.token, supervision: this.#supervision },
      isElsewhere: (node) => !this.#nodes.has(node),
      nameNew: ({ peerURLs: [url = ''] }) => this.#nodeAt(url),
      urlOf: ({ clientURLs: [url] }) => url,
      portOf: () => findFreePorts(1),
      onChanged: () => this.#notify(),
    });
  }

  /** Starts a cluster, new or from its folder. Rejects with the reason if a process does not start. */
  static async start(options: LocalEtcdOptions): Promise<LocalEtcdCluster> {
    await makeFolder(options.folder);
    const saved = await readCluster(options);
    const cluster = new LocalEtcdCluster(options, saved);
    try {
      for (const member of saved.members) await cluster.#openNode(member);
      // New members store their ports, so those are saved first. An earlier cluster keeps its token and port if the start is refused.
      if (saved.id === undefined) await cluster.#save();
      await Promise.all(saved.members.map(({ node }) => cluster.#supervisor.launch(node)));
      if (saved.id !== undefined) await cluster.#save();
      cluster.#followTimer = setInterval(() => void cluster.#followMembers(), FOLLOW_EVERY_MS);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get token(): string {
    return this.#saved.token;
  }

  get nodes(): readonly EtcdNode[] {
    return [...this.#nodes.values(), ...this.#others.nodes];
  }

  /** For etcdctl. */
  get endpoints(): readonly string[] {
    return this.#saved.members.map(({ client }) => `127.0.0.1:${client}`);
  }

  pageUrl(node: NodeId): string {
    return `http://127.0.0.1:${this.#saved.port + numberOf(node) - 1}`;
  }

  peers(): readonly NodeAddress[] {
    const running = this.#supervisor.states().filter(({ status }) => status !== 'down');
    const own = this.#saved.members.map(({ node, client }): NodeAddress => {
      // A removed member that cannot hear of it runs on.
      const isRemoved = this.#removed.has(node) && !running.some((one) => one.node === node);
      return {
        id: node,
        facts: [`etcd for clients at 127.0.0.1:${client}`, ...(isRemoved ? ['removed from the cluster'] : [])],
        addresses: [this.pageUrl(node).slice('http://'.length)],
        ...(isRemoved && { isRemoved }),
      };
    });
    return [...own, ...this.#others.peers()];
  }

  async stop(): Promise<void> {
    clearInterval(this.#followTimer);
    this.#others.close();
    for (const page of this.#pages.values()) page.close();
    await this.#supervisor.stop();
    for (const node of this.#nodes.values()) node.close();
    for (const proxy of this.#proxies.values()) proxy.close();
    await this.#lastSave.catch(() => undefined);
  }

  // --- Processes -----------------------------------------------------------------------------------------------------

  #argsOf(node: NodeId, joins: boolean): readonly string[] {
    const { members } = this.#saved;
    const member = this.#member(node);
    const { client, peer } = member;
    const { electionTimeoutMs, heartbeatMs, folder } = this.#options;
    const clients = `http://127.0.0.1:${client}`;
    // A new member starts only if it knows all others.
    const cluster = [
      ...members.flatMap((one) => (one.isMember ? `${one.node}=${peerUrlOf(one)}` : [])),
      ...this.#others.listed.flatMap(({ ID, peerURLs }) => peerURLs.map((url) => `${ID}=${url}`)),
    ];
    return [
      `--name=${node}`,
      `--data-dir=${join(folder, node)}`,
      '--logger=zap',
      '--log-outputs=stderr',
      `--listen-client-urls=${clients}`,
      `--advertise-client-urls=${clients}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=${peerUrlOf(member)}`,
      `--initial-cluster=${cluster.join(',')}`,
      `--initial-cluster-state=${joins ? 'existing' : 'new'}`,
      `--election-timeout=${electionTimeoutMs}`,
      `--heartbeat-interval=${heartbeatMs}`,
      '--pre-vote',
    ];
  }

  #takeOutput(node: NodeId, output: string): void {
    const lines = ((this.#rests.get(node) ?? '') + output).split('\n');
    this.#rests.set(node, lines.pop() ?? '');
    for (const text of lines) {
      const line = parseRaftLine(text);
      if (line?.type === 'started') this.ids.set(line.member, node);
      if (line !== undefined) this.#nodes.get(node)?.addLogLine(line);
    }
  }

  /** Pages are connected to the members that run. */
  #followProcesses(): void {
    for (const { node, status } of this.#supervisor.states()) {
      const [page, watched] = [this.#pages.get(node), this.#nodes.get(node)];
      const isWatched = status === 'up' && this.#rests.has(node);
      if (isWatched) void watched?.watch();
      else watched?.rest();
      if (isWatched) page?.open();
      else if (status === 'down') page?.shut();
      // A busy page would take the time at which it hears of the end for that of the end.
      if (status === 'down' && this.#rests.delete(node)) {
        for (const other of this.nodes) if (other.id !== node) other.reportAction({ type: 'kill', node });
      }
    }
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }

  async #openNode(member: SavedMember): Promise<void> {
    const { node, client, proxy, peer } = member;
    const { token, port: first } = this.#saved;
    const folder = join(this.#options.folder, node, 'member');
    const database = new MemberDatabase(join(folder, 'snap', 'db'));
    const log = new MemberLog(join(folder, 'wal'), this.ids, (url) => this.#nodeAt(url));
    const watched = new EtcdNode(node, this, new EtcdClient({ urls: [`http://127.0.0.1:${client}`] }), {
      log,
      database,
    });
    this.#nodes.set(node, watched);
    watched.subscribe((events) => {
      // At once, because pages expect the address of a new member.
      if (events.some(({ event }) => event.type === 'configuration-changed')) void this.#followMembers();
    });
    const nodeOf = (id: string): NodeId | undefined => this.ids.nodeOf(id);
    const faults = this.#faults;
    this.#proxies.set(node, await PeerProxy.listen({ node, port: proxy, memberPort: peer, nodeOf, faults }));
    const pagePort = first + numberOf(node) - 1;
    this.#pages.set(node, await PageServer.listen(pagePort, watched, { token, supervision: this.#supervision }));
  }

  /** Members that were added beside this program get the next free names. */
  #nodeAt(peerUrl: string): NodeId {
    const own = this.#saved.members.find((one) => peerUrl === peerUrlOf(one));
    const known = own?.node ?? this.#otherNames.get(peerUrl);
    if (known !== undefined) return known;
    const node = nextNode({ nodes: [...this.#nodes.keys(), ...this.#otherNames.values()] });
    this.#otherNames.set(peerUrl, node);
    return node;
  }

  #member(node: NodeId): SavedMember {
    const found = this.#saved.members.find((one) => one.node === node);
    if (found === undefined) throw new Error(`There is no node ${node}.`);
    return found;
  }

  /** One after the other, because all use the same temporary file. */
  #save(): Promise<void> {
    const save = (): Promise<void> =>
      replaceFile(join(this.#options.folder, CLUSTER_FILE), `${JSON.stringify(this.#saved)}\n`);
    this.#lastSave = this.#lastSave.then(save, save);
    return this.#lastSave;
  }

  // --- Actions -------------------------------------------------------------------------------------------------------

  linkActions(node: EtcdNode): readonly Action[] {
    const links = outgoingLinks(node);
    const cuts = links.filter(({ from, to }) => this.#faults.isCut(from, to));
    const slow = links.flatMap((link): readonly Action[] => {
      const latency = this.#faults.delayOf(link.from, link.to);
      return latency === undefined ? [] : [{ type: 'set-links', links: [link], quality: { latency } }];
    });
    return [...(cuts.length > 0 ? [{ type: 'cut', links: cuts } as const] : []), ...slow];
  }

  async execute(action: Action, through: EtcdNode): Promise<void> {
    if (isProcessAction(action)) {
      if (!this.#nodes.has(action.node)) throw new Error(NOT_OURS);
      if (action.type === 'revive' && this.#removed.has(action.node)) throw new Error(NEVER_BACK);
      return this.#supervisor.control(action.type, action.node);
    }
    const own = outgoingLinks(through);
    switch (action.type) {
      case 'start-node':
        if (startsWithCuts(action)) throw new Error(NO_CUTS_AT_START);
        return this.#prepareNode(action.node);
      case 'cut':
      case 'heal':
        if (action.type === 'cut') this.#checkLinks(action.links);
        for (const { from, to } of action.links ?? own) this.#faults.setCut(from, to, action.type === 'cut');
        return;
      case 'set-links':
        this.#checkQuality(action.quality);
        this.#checkLinks(action.links ?? own);
        for (const { from, to } of action.links ?? own) {
          if (action.quality.latency !== undefined) this.#faults.setDelay(from, to, action.quality.latency);
        }
        return;
      case 'transfer':
        return transferLeadership(action.to, through.client, this.ids);
      case 'change-membership':
        return this.#changeMembers(action.change, through);
      default:
        throw new Error(impossibleActions[action.type] ?? `The action ${action.type} is not possible with etcd.`);
    }
  }

  #checkQuality(quality: Partial<LinkQuality>): void {
    const reason = Object.keys(quality).flatMap((name) => impossibleActions[name] ?? [])[0];
    if (reason !== undefined) throw new Error(reason);
  }

  /** The proxies before the members of this program cut and slow down links. Other members have none. */
  #checkLinks(links: readonly DirectedLink[]): void {
    const others = this.#others.peers().flatMap(({ id, isRemoved }) => (isRemoved === true ? [] : [id]));
    const other = others.find((node) => links.some(({ from, to }) => from === node || to === node));
    if (other === undefined) return;
    throw new Error(`The links of ${other} cannot be changed from here, because another program has started it.`);
  }

  async #changeMembers(change: MembershipChange, { client }: EtcdNode): Promise<void> {
    const isAddition = change.type === 'add-learner' || change.type === 'add-voter';
    const isNew = isAddition && this.#saved.members.some((one) => one.node === change.node && !one.isMember);
    if (isNew) await this.#addLearner(change.node, client);
    // A learner gets its vote once it has caught up.
    if (!isNew || change.type === 'add-voter') await changeMember(change, client, this.ids);
    if (change.type === 'remove' && this.#nodes.has(change.node)) await this.#noteRemoval(change.node);
  }

  /** The process of a removed member ends without a signal. */
  async #noteRemoval(node: NodeId): Promise<void> {
    this.#removed.add(node);
    this.#member(node).isMember = false;
    await this.#save();
    this.#notify();
  }

  /** Follows membership changes that were made beside this program, for example with etcdctl. */
  async #followMembers(): Promise<void> {
    const leader = findLeader(this.nodes);
    if (leader === undefined) return;
    // Members that are being added meanwhile are not in the list yet.
    const known = this.#saved.members.filter(({ isMember }) => isMember);
    const listed = await leader.client.members().catch(() => undefined);
    if (listed === undefined) return;
    for (const { node } of known) {
      const id = this.ids.idOf(node);
      if (id !== undefined && !listed.some(({ ID }) => ID === id)) await this.#noteRemoval(node);
    }
    if (listed.length > known.length || this.#others.nodes.length > 0) await this.#others.update(listed);
  }

  /** Opens the page of a new node. Its process can start only when the cluster has added it. */
  async #prepareNode(node: NodeId): Promise<void> {
    const isTaken = this.peers().some(({ id, isRemoved }) => id === node && isRemoved !== true);
    if (isTaken) throw new Error(`The cluster has a node ${node} already.`);
    await this.#forgetRemoved(node);
    const member = portsFrom(node, await findFreePorts(3), false);
    this.#saved.members.push(member);
    await this.#openNode(member);
    this.#pages.get(node)?.open();
    this.#notify();
  }

  /** Makes room for a new member with the name of a removed one. etcd would not start from the data of that. */
  async #forgetRemoved(node: NodeId): Promise<void> {
    this.#supervisor.forget(node);
    this.#others.forget(node);
    this.#pages.get(node)?.close();
    this.#nodes.get(node)?.close();
    this.#proxies.get(node)?.close();
    this.#saved.members = this.#saved.members.filter((one) => one.node !== node);
    this.#removed.delete(node);
    await rm(join(this.#options.folder, node), { recursive: true, force: true });
  }

  async #addLearner(node: NodeId, client: EtcdClient): Promise<void> {
    if (this.#removed.has(node)) await this.#prepareNode(node);
    const member = this.#member(node);
    const { ID } = await retryWhileEarly(() => client.addLearner(peerUrlOf(member)));
    this.ids.set(ID, node);
    member.isMember = true;
    await this.#save();
    await this.#supervisor.launch(node, true);
  }
}

async function readCluster(options: LocalEtcdOptions): Promise<SavedCluster> {
  const { folder, nodes, port: givenPort, defaultPort } = options;
  const text = await readIfPresent(join(folder, CLUSTER_FILE));
  const { token } = options;
  if (text !== undefined) {
    const saved = v.parse(clusterSchema, JSON.parse(text));
    const members = saved.members.filter(({ isMember }) => isMember);
    return { ...saved, token: token ?? saved.token, port: givenPort ?? saved.port, members };
  }
  const first = await findFreePorts(nodes * 3);
  const members = nodeIds(nodes).map((node, at) => portsFrom(node, first + at * 3, true));
  return { token: token ?? randomBytes(24).toString('base64url'), port: givenPort ?? defaultPort, members };
}
