import type { NodeAddress, UnsupportedCommands } from '../../adapter/protocol/attach-protocol.ts';
import { parseRaftLine } from '../systems/etcd/raft-line.ts';
import { configurationOf, type NodeId } from '../../core/raft/types.ts';
import type { Action } from '../../core/run/action.ts';
import type { RunConfig } from '../../core/run/run.ts';
import {
  EtcdClient,
  type EtcdClientOptions,
  type EtcdDetails,
  type EtcdMember,
  EtcdError,
  isTemporary,
} from './etcd-client.ts';
import { EtcdLogin, type EtcdUser } from './etcd-login.ts';
import { GivenMembers } from './given-members.ts';
import { type EtcdCluster, EtcdNode } from './etcd-node.ts';
import { MemberIds } from './member-log.ts';
import type { AttachOptions } from '../../adapter/server/api/attached-page.ts';
import { numberOf } from '../../core/run/world.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { byteCount } from '../../core/base/text.ts';
import { PageServer } from './page-server.ts';
import { PendingWrites } from './pending-writes.ts';
import { changeMember, impossibleActions, transferLeadership } from './member-actions.ts';
import { defaultRun } from '../../core/driver/real-node-config.ts';
import { findFreePorts } from '../../adapter/server/net/free-ports.ts';

/** How often the members, their databases and alarms are looked up, milliseconds. */
const REFRESH_MS = 3_000;

export const NOT_OURS = 'Only processes that whitewater cluster has started can be started and stopped from here.';
const READ_ONLY = 'This cluster is watched only. To change it, start whitewater attach with --write.';

export interface WatchedEtcdOptions extends Pick<EtcdClientOptions, 'tls'> {
  /** The user, if the cluster has users with passwords. */
  readonly login?: EtcdUser | undefined;
  /** Addresses of members, at least one. */
  readonly urls: readonly [string, ...string[]];
  readonly canWrite: boolean;
  /** Lines come through {@link WatchedEtcdCluster.addLogLine}. */
  readonly hasLogs?: boolean;
  /** Pages need it. */
  readonly token: string;
  /** The port of the first page. Default: a free one. */
  readonly port: number | undefined;
}

/** An existing cluster of etcd, with a page for each member on this machine. */
export class WatchedEtcdCluster implements EtcdCluster {
  readonly name = 'etcd';
  readonly config: RunConfig = {
    ...defaultRun,
    nodes: 1,
    // The defaults of etcd. It does not tell its settings.
    electionTimeoutMs: { min: 1_000, max: 2_000 },
    heartbeatMs: 100,
    reads: 'read-index',
    client: { attemptTimeoutMs: 1_000, deadlineMs: 8_000, retryDelayMs: 50 },
  };
  readonly unsupported: UnsupportedCommands;
  readonly writes = new PendingWrites();
  readonly ids = new MemberIds();
  readonly #options: WatchedEtcdOptions;
  readonly #members: WatchedMembers;
  readonly #listeners = new Set<() => void>();
  readonly #given: GivenMembers;
  /** Why only the given members are shown. Undefined once a member has listed all. */
  #listProblem: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  private constructor(options: WatchedEtcdOptions) {
    this.#options = options;
    const { urls, tls, canWrite, token, port } = options;
    const login = new EtcdLogin(options.login, () => !this.#isLeaderless);
    this.#given = new GivenMembers({ urls, tls, login });
    const notify = (): void => {
      for (const listener of this.#listeners) listener();
    };
    // The pages learn the facts with the processes, of which there are none.
    const supervision = {
      states: () => [],
      subscribe: (listener: () => void) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
    // A password that is given for TLS must not be sent without it.
    const isSafeUrl = (url: string): boolean =>
      login.user === undefined || urls[0].startsWith('http:') || url.startsWith('https:');
    this.#members = new WatchedMembers({
      cluster: this,
      tls,
      login,
      page: { token, supervision },
      isElsewhere: () => true,
      nameNew: () => `n${this.nodes.length + 1}`,
      urlOf: (member) => this.#given.urlOf(member.ID) ?? member.clientURLs.find(isSafeUrl),
      portOf: async (node) => (port === undefined ? findFreePorts(1) : port + numberOf(node) - 1),
      onChanged: notify,
    });
    const changes = ['transfer', 'change-membership', 'set-load', 'set', 'delete', 'append', 'compare-and-set'];
    this.unsupported = {
      processes: NOT_OURS,
      starts: 'Start the new member yourself, and add it with etcdctl member add.',
      links: 'The links of this cluster cannot be changed from here.',
      others: {
        ...impossibleActions,
        ...(!canWrite && Object.fromEntries(changes.map((name) => [name, READ_ONLY]))),
        log: 'etcd does not tell the entries of its log.',
        keys: 'The keys of this cluster are not copied here. To read one, type get KEY in the client.',
      },
    };
  }

  /** Rejects if no member answers, or if the cluster refuses the user. */
  static async open(options: WatchedEtcdOptions): Promise<WatchedEtcdCluster> {
    const cluster = new WatchedEtcdCluster(options);
    try {
      await cluster.#refresh();
      cluster.#timer = setInterval(() => void cluster.#refresh().catch(() => undefined), REFRESH_MS);
      return cluster;
    } catch (error) {
      cluster.close();
      throw error;
    }
  }

  get hasLogs(): boolean {
    return this.#options.hasLogs === true;
  }

  get nodes(): readonly EtcdNode[] {
    return this.#members.nodes;
  }

  pageUrl(node: NodeId): string {
    return `http://127.0.0.1:${this.#members.portOf(node)}`;
  }

  peers(): readonly NodeAddress[] {
    const more = this.#listProblem === undefined ? [] : [this.#listProblem];
    return this.#members.peers().map((peer) => ({ ...peer, facts: [...(peer.facts ?? []), ...more] }));
  }

  /** Takes a line that any member has logged. */
  addLogLine(text: string): void {
    const line = parseRaftLine(text);
    const node = line && this.ids.nodeOf(line.member);
    if (line !== undefined) this.nodes.find(({ id }) => id === node)?.addLogLine(line);
  }

  async execute(action: Action, { client }: EtcdNode): Promise<void> {
    if (!this.#options.canWrite) throw new Error(READ_ONLY);
    if (action.type === 'transfer') await transferLeadership(action.to, client, this.ids);
    else if (action.type === 'change-membership') await changeMember(action.change, client, this.ids);
    else throw new Error(impossibleActions[action.type] ?? NOT_OURS);
  }

  linkActions(): readonly Action[] {
    return [];
  }

  close(): void {
    clearInterval(this.#timer);
    this.#given.close();
    this.#members.close();
  }

  get #isLeaderless(): boolean {
    const answering = this.nodes.filter(({ latencyMs }) => latencyMs !== undefined);
    return answering.length === 0 ? this.#given.isLeaderless : answering.every(({ state }) => !state.knowsLeader);
  }

  async #refresh(): Promise<void> {
    await this.#given.identify();
    await this.#members.update(await this.#listMembers());
  }

  async #listMembers(): Promise<readonly EtcdMember[]> {
    try {
      const members = await (findLeader(this.nodes)?.client.members() ?? this.#given.listAll());
      this.#listProblem = undefined;
      return members;
    } catch (error) {
      const isStart = this.nodes.length === 0;
      // Without a majority, newer versions do not list the members.
      if (!isStart && this.#listProblem === undefined) return this.#members.listed;
      const { identified } = this.#given;
      const awaitsLogin = this.#options.login !== undefined && this.#isLeaderless;
      if (isStart && (identified.length === 0 || !(isTemporary(error) || awaitsLogin))) throw error;
      this.#listProblem = `Only the members in --etcd are shown: ${errorMessage(error)}`;
      return identified;
    }
  }
}

interface WatchedMember {
  readonly node: EtcdNode;
  readonly page: PageServer;
  readonly port: number;
  /** The address at which its client finds it. Empty until the member has started. */
  readonly urls: string[];
  member: EtcdMember;
  /** The refusal, if the member does not tell them. */
  details: EtcdDetails | EtcdError | undefined;
  /** The cluster has removed it, and it has ended. */
  isRemoved: boolean;
}

export interface WatchedMembersOptions extends Pick<EtcdClientOptions, 'tls' | 'login'> {
  readonly cluster: EtcdCluster;
  readonly page: Omit<AttachOptions, 'node'>;
  /** Returns false for members that the cluster itself runs. */
  readonly isElsewhere: (node: NodeId) => boolean;
  /** Names a member with an unknown ID. */
  readonly nameNew: (member: EtcdMember) => NodeId;
  /** The address of a member for clients. Undefined until it has started. */
  readonly urlOf: (member: EtcdMember) => string | undefined;
  /** The port for the page of a member. */
  readonly portOf: (node: NodeId) => Promise<number>;
  /** Called when a member is new, has ended, or has other facts. */
  readonly onChanged: () => void;
}

/** Finds the member that knows the latest members of the cluster. */
export function findLeader(nodes: readonly EtcdNode[]): EtcdNode | undefined {
  return nodes.find(({ state, latencyMs }) => state.role === 'leader' && !state.isNewLeader && latencyMs !== undefined);
}

/** Members of etcd that other programs have started, each with a page on this machine. */
export class WatchedMembers {
  readonly #options: WatchedMembersOptions;
  readonly #members = new Map<NodeId, WatchedMember>();
  #isUpdating = false;

  constructor(options: WatchedMembersOptions) {
    this.#options = options;
  }

  get nodes(): readonly EtcdNode[] {
    return [...this.#members.values()].map(({ node }) => node);
  }

  /** The members that the cluster listed last. */
  get listed(): readonly EtcdMember[] {
    return [...this.#members.values()].flatMap(({ member, isRemoved }) => (isRemoved ? [] : [member]));
  }

  portOf(node: NodeId): number | undefined {
    return this.#members.get(node)?.port;
  }

  peers(): readonly NodeAddress[] {
    return [...this.#members].map(([id, watched]) => ({
      id,
      addresses: [`127.0.0.1:${watched.port}`],
      facts: factsOf(watched),
      isStartedElsewhere: true,
      ...(watched.isRemoved && { isRemoved: true }),
    }));
  }

  /** Takes all members that the cluster lists now. Watches those that are new, and no longer those that were removed and have ended. */
  async update(listed: readonly EtcdMember[]): Promise<void> {
    if (this.#isUpdating) return;
    this.#isUpdating = true;
    try {
      await this.#update(listed);
    } finally {
      this.#isUpdating = false;
    }
  }

  async #update(listed: readonly EtcdMember[]): Promise<void> {
    const { cluster, isElsewhere, nameNew, urlOf, onChanged } = this.#options;
    const { ids } = cluster;
    for (const member of listed.toSorted(compareNames)) {
      const node = ids.nodeOf(member.ID) ?? nameNew(member);
      ids.set(member.ID, node);
      if (isElsewhere(node) && !this.#members.has(node)) await this.#add(node, member);
    }
    const present = [...this.#members].flatMap(([node, watched]) => {
      const member = listed.find(({ ID }) => ids.nodeOf(ID) === node);
      // A removed member that cannot hear of it runs on.
      watched.isRemoved = member === undefined && watched.node.latencyMs === undefined;
      if (watched.isRemoved) watched.node.rest();
      if (member === undefined) return [];
      watched.member = member;
      const url = urlOf(member);
      watched.urls.splice(0, Infinity, ...(url === undefined ? [] : [url]));
      return [watched];
    });
    // The addresses come before the first events that name a new member.
    onChanged();
    const nodesWhere = (isLearner: boolean): readonly NodeId[] =>
      listed.flatMap((member) => (member.isLearner === isLearner ? (ids.nodeOf(member.ID) ?? []) : [])).sort();
    const configuration = { ...configurationOf(nodesWhere(false)), learners: nodesWhere(true) };
    for (const { node } of present) node.state.setConfiguration(configuration);
    await Promise.all(
      present.map(async (watched) => {
        await watched.node.watch();
        const answers = watched.node.latencyMs !== undefined;
        watched.details = answers ? await watched.node.client.details().catch(keepRefusal) : undefined;
      }),
    );
    onChanged();
  }

  /** Pages are connected to the members that answer. */
  #followReachability(id: NodeId): void {
    const watched = this.#members.get(id);
    if (watched === undefined) return;
    const { node, page } = watched;
    if (node.latencyMs !== undefined) return page.open();
    page.shut();
    for (const other of this.#options.cluster.nodes) if (other !== node) other.handleLossOf(id);
  }

  /** Closes the page of a removed member, so that another one can get its name. */
  forget(node: NodeId): void {
    const watched = this.#members.get(node);
    watched?.node.close();
    watched?.page.close();
    this.#members.delete(node);
  }

  close(): void {
    for (const node of this.#members.keys()) this.forget(node);
  }

  async #add(id: NodeId, member: EtcdMember): Promise<void> {
    const { cluster, tls, login, portOf, page: access } = this.#options;
    const urls: string[] = [];
    const node = new EtcdNode(id, cluster, new EtcdClient({ urls, tls, login }), {
      onReachability: () => this.#followReachability(id),
    });
    const port = await portOf(id);
    const page = await PageServer.listen(port, node, access);
    this.#members.set(id, { node, page, port, urls, member, details: undefined, isRemoved: false });
  }
}

function keepRefusal(error: unknown): EtcdError | undefined {
  return error instanceof EtcdError ? error : undefined;
}

/** Members without a name have not started yet. They come last. */
function compareNames({ name: one }: EtcdMember, { name: other }: EtcdMember): number {
  return Number(one === '') - Number(other === '') || one.localeCompare(other, 'en', { numeric: true });
}

function factsOf({ node, member, details, isRemoved }: WatchedMember): readonly string[] {
  const { name, clientURLs, peerURLs } = member;
  const title = name === '' ? `new member at ${peerURLs[0]}` : `${name} at ${clientURLs[0] ?? 'no address'}`;
  if (isRemoved) return [title, 'removed from the cluster'];
  if (name === '') return [title, 'not started yet'];
  if (details === undefined) return [title];
  if (details instanceof EtcdError) return [title, `Version, size and alarms are unknown: ${details.message}`];
  const { version, dbSize, dbSizeInUse, alarms } = details;
  return [
    title,
    `etcd ${version}, database ${byteCount(dbSize)}, ${byteCount(dbSizeInUse)} in use`,
    ...(node.latencyMs === undefined ? [] : [`answers in ${node.latencyMs.toFixed(1)} ms`]),
    ...alarms.flatMap(({ member: id, alarm }) => (id === member.ID ? [`Alarm: ${alarm}`] : [])),
  ];
}
