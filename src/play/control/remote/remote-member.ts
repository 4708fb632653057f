import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { RunConfig } from '../../../core/timeline/run/run.ts';
import { ClusterError } from '../cluster-control.ts';
import type { MemberAnswer } from '../../../../workers/member-protocol.ts';
import type { TabRequest, TabResult } from '../../../adapter/protocol/tab-requests.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { isLinkAction } from '../../../core/driver/fault-layer.ts';
import { describe } from '../../../core/timeline/describe/describe.ts';
import { refusalSentence } from '../../../core/timeline/describe/describe-membership.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { type Action, isProcessAction } from '../../../core/timeline/run/action.ts';
import { linkKey } from '../../../core/timeline/run/links.ts';
import type { Seat } from './hosted-link.ts';
import { NameTakenError } from './name-claim.ts';
import type { ClusterIntroduction, RemoteNodes } from './remote-nodes.ts';

/** Names are drawn from n100 to n999, so that two pages seldom draw the same. */
const MIN_NAME_NUMBER = 100;
const NAME_COUNT = 900;
const MAX_NAME_DRAWS = 5;
/** How long a reloaded page tries to get its old name back, and how often, milliseconds. */
const RECLAIM_TIMEOUT_MS = 5_000;
const RECLAIM_INTERVAL_MS = 250;
/** A node that has failed starts again after this time, which doubles while it keeps failing, milliseconds. */
const MIN_RESTART_MS = 250;
const MAX_RESTART_MS = 30_000;

/** The database of a node that has run before is empty or corrupt. It may have forgotten a vote, so it must never run again. */
export class DataLostError extends ClusterError {}

export interface MemberPorts {
  readonly onSend: (envelope: NodeEnvelope) => void;
  readonly onEvents: (events: readonly TimelineEvent[]) => void;
  readonly onFailure: (message: string) => void;
}

/** A node that runs in a page. */
export interface PageMember {
  readonly node: NodeId;
  receive(envelope: NodeEnvelope): void;
  reportState(): void;
  ask(request: TabRequest): Promise<MemberAnswer>;
  setSlowMotion(isOn: boolean): void;
  /** The node can start again on the same database. */
  stop(): Promise<void>;
}

export interface MemberStart {
  /** The node has run in this browser before. */
  readonly isReturn: boolean;
}

/** Runs nodes in this page. */
export interface MemberFactory {
  /** The node of that cluster that this page ran before it was reloaded. */
  remembered(cluster: string): NodeId | undefined;
  /** Deletes the database of a node that has stopped. */
  forget(node: NodeId, cluster: string): Promise<void>;
  start(node: NodeId, cluster: string, config: RunConfig, ports: MemberPorts, how?: MemberStart): Promise<PageMember>;
}

export interface RemoteMemberOptions {
  readonly nodes: RemoteNodes;
  readonly introduction: ClusterIntroduction;
  readonly factory: MemberFactory;
  readonly isHosted?: boolean;
  readonly onFailure: (message: string) => void;
  /** The node could not start again, and is forgotten. */
  readonly onDataLost?: (node: NodeId) => void;
  /** Returns a number from 0 to below 1. Default: `Math.random`. */
  readonly random?: (() => number) | undefined;
}

/** Starts and stops the node in this page, and connects it to the other nodes. */
export class RemoteMember {
  readonly #options: RemoteMemberOptions;
  /** It stays here while the node is killed. */
  #node: NodeId | undefined;
  /** Undefined while the node is killed. */
  #member: PageMember | undefined;
  /** The current start; it never rejects. */
  #starting: Promise<unknown> | undefined;
  /** The last action; it never rejects. They run one after the other. */
  #acting: Promise<unknown> = Promise.resolve();
  #isPaused = false;
  #isSlowMotion = false;
  #restartTimer: ReturnType<typeof setTimeout> | undefined;
  #restartMs = MIN_RESTART_MS;

  constructor(options: RemoteMemberOptions) {
    this.#options = options;
    options.nodes.onMemberMessage = (envelope) => this.#member?.receive(envelope);
    options.nodes.onStateReportRequest = () => this.#report();
    options.nodes.onTabRequest = (request) => this.#answer(request);
  }

  get node(): NodeId | undefined {
    return this.#node;
  }

  get isStarted(): boolean {
    return (this.#node ?? this.#starting) !== undefined;
  }

  /** All clusters of `whitewater cluster` have the same name, and the log of one would corrupt another. Hosted ones have random names. */
  get #cluster(): string {
    const { nodes, introduction, isHosted } = this.#options;
    return (isHosted === true ? undefined : nodes.clusterId) ?? introduction.cluster;
  }

  /** The node that this page ran before it was reloaded. */
  get remembered(): NodeId | undefined {
    return this.#options.factory.remembered(this.#cluster);
  }

  /** Starts the remembered node, or a new one. The leader still has to add it to the cluster. */
  start(remembered?: NodeId): Promise<NodeId> {
    const claim = (): Promise<NodeId> =>
      remembered === undefined ? this.#claimNewName() : this.#reclaimName(remembered);
    return this.#start(claim);
  }

  /** Starts a node of a hosted cluster. Rejects with a {@link NameTakenError} while another tab runs it. */
  takeSeat({ node, key }: Seat, isReturn: boolean): Promise<NodeId> {
    const { nodes } = this.#options;
    const claim = (): Promise<NodeId> => nodes.join(node, key).then(() => node);
    return this.#start(claim, { isReturn });
  }

  setSlowMotion(isOn: boolean): void {
    this.#isSlowMotion = isOn;
    this.#member?.setSlowMotion(isOn);
  }

  /** Carries out an action on the node in this page, or on its links. Rejects with a {@link ClusterError}. */
  async act(action: Action): Promise<void> {
    const result = await this.#answer({ type: 'action', action });
    if (result.type === 'refused') throw new ClusterError(result.reason);
  }

  #start(claim: () => Promise<NodeId>, how?: MemberStart): Promise<NodeId> {
    if (this.isStarted) return Promise.reject(new ClusterError('This page is a member already.'));
    const start = async (): Promise<NodeId> => {
      try {
        const node = await claim();
        await this.#run(node, how);
        this.#node = node;
        return node;
      } catch (error) {
        this.#options.nodes.part();
        throw error;
      } finally {
        this.#starting = undefined;
      }
    };
    const starting = start();
    this.#starting = starting.catch(() => undefined);
    return starting;
  }

  async #run(node: NodeId, how: MemberStart | undefined): Promise<void> {
    const { nodes, introduction, factory } = this.#options;
    const startedMs = performance.now();
    let member: PageMember | undefined;
    let hasReported = false;
    const ports: MemberPorts = {
      onSend: (envelope) => nodes.sendFromMember(envelope),
      onEvents: (events) => {
        if (!hasReported && nodes.world?.machines[node]?.status === 'down') this.#record({ type: 'revive', node });
        hasReported = true;
        nodes.addMemberEvents(node, events);
      },
      onFailure: (message) => {
        nodes.recordAction({ type: 'crash', node, reason: message });
        if (member === undefined || member !== this.#member) return;
        if (performance.now() - startedMs > MAX_RESTART_MS) this.#restartMs = MIN_RESTART_MS;
        this.#handleFailure(member, message);
      },
    };
    try {
      member = await factory.start(node, this.#cluster, introduction.config, ports, how);
    } catch (error) {
      if (error instanceof DataLostError) this.discard(node);
      throw error;
    }
    clearTimeout(this.#restartTimer);
    this.#member = member;
    this.#isPaused = false;
    member.setSlowMotion(this.#isSlowMotion);
    for (const action of this.#listCuts(node)) await member.ask({ type: 'action', action });
  }

  /** Phones close the databases of tabs in the background. A new worker opens a new connection. */
  #handleFailure(member: PageMember, message: string): void {
    this.#member = undefined;
    this.#options.nodes.announce({ type: 'kill', node: member.node });
    this.#acting = Promise.allSettled([this.#acting, member.stop()]);
    this.#scheduleRestart(member.node, message);
  }

  #scheduleRestart(node: NodeId, failure: string): void {
    // It is reported once, and only if the first restart has not helped.
    if (this.#restartMs === 2 * MIN_RESTART_MS) this.#options.onFailure(failure);
    const restart = async (): Promise<void> => {
      const result = await this.#answer({ type: 'action', action: { type: 'revive', node } });
      const isDown = this.#node === node && this.#member === undefined;
      if (result.type === 'refused' && isDown) this.#scheduleRestart(node, result.reason);
    };
    clearTimeout(this.#restartTimer);
    this.#restartTimer = setTimeout(() => void restart(), this.#restartMs);
    this.#restartMs = Math.min(MAX_RESTART_MS, 2 * this.#restartMs);
  }

  async #runAgain(node: NodeId): Promise<void> {
    try {
      await this.#run(node, { isReturn: true });
    } catch (error) {
      if (!(error instanceof DataLostError)) throw error;
      clearTimeout(this.#restartTimer);
      this.#node = undefined;
      this.#options.nodes.part();
      this.#options.onDataLost?.(node);
      throw new ClusterError(`The browser has lost the data of ${node}, so its tab joins as a new node.`);
    }
  }

  /** Another page has attached, or has missed events. */
  #report(): void {
    const [node, { nodes }] = [this.#node, this.#options];
    this.#member?.reportState();
    if (node === undefined) return;
    if (this.#member === undefined) nodes.announce({ type: 'kill', node });
    else if (this.#isPaused) nodes.announce({ type: 'pause', node });
    const open = (nodes.world?.nodes ?? []).filter(
      (to) => to !== node && nodes.world?.cuts.has(linkKey(node, to)) === false,
    );
    if (open.length > 0) nodes.announce({ type: 'heal', links: open.map((to) => ({ from: node, to })) });
    for (const action of this.#listCuts(node)) nodes.announce(action);
  }

  #listCuts(node: NodeId): readonly Action[] {
    const links = this.#options.nodes.listCutsFrom(node);
    return links.length === 0 ? [] : [{ type: 'cut', links }];
  }

  #answer(request: TabRequest): Promise<TabResult> {
    const answered = this.#acting
      .then(() => this.#carryOut(request))
      .catch((error: unknown) => refuse(errorMessage(error)));
    this.#acting = answered;
    return answered;
  }

  async #carryOut(request: TabRequest): Promise<TabResult> {
    const [node, member] = [this.#node, this.#member];
    if (node === undefined) return refuse('The tab runs no node.');
    const action = request.type === 'action' ? request.action : undefined;
    const isStart = action?.type === 'revive' || action?.type === 'restart';
    if (action?.type === 'revive' && member !== undefined) return refuse(`${node} runs already.`);
    if (member !== undefined && (isStart || action?.type === 'kill')) {
      this.#member = undefined;
      await member.stop();
      this.#record({ type: 'kill', node });
    } else if (!isStart) return this.#askNode(node, request);
    if (isStart) await this.#runAgain(node);
    return { type: 'done' };
  }

  async #askNode(node: NodeId, request: TabRequest): Promise<TabResult> {
    const action = request.type === 'action' ? request.action : undefined;
    const isOfLinks = action !== undefined && isLinkAction(action);
    if (this.#member === undefined && !isOfLinks) return refuse(`${node} does not run.`);
    if (this.#isPaused && !isOfLinks && action?.type !== 'resume') return refuse(`${node} is paused.`);
    const answer = await this.#member?.ask(request);
    if (answer?.type === 'membership-refused') return { ...refuse(refusalSentence(answer, node)), code: answer.reason };
    if (answer?.type === 'transfer-refused') {
      return {
        ...refuse(`${describe({ atUs: 0, actor: node, event: { ...answer, rule: 'transfer' } }).text}.`),
        code: answer.reason,
      };
    }
    if (action?.type === 'pause' || action?.type === 'resume') this.#isPaused = action.type === 'pause';
    if (action !== undefined && (isOfLinks || isProcessAction(action))) this.#record(action);
    return answer ?? { type: 'done' };
  }

  #record(action: Action): void {
    this.#options.nodes.recordAction(action);
    this.#options.nodes.announce(action);
  }

  /** Stops the node and deletes its data. */
  async forget(): Promise<void> {
    const { nodes, factory } = this.#options;
    const node = this.#node;
    await this.stop();
    if (node !== undefined) await factory.forget(node, this.#cluster);
    nodes.part();
    // Nodes that still count it as a member see it as down.
    if (node !== undefined) nodes.recordAction({ type: 'kill', node });
  }

  /** Deletes the data of a node that this page does not run. A failure does no harm, because no node has that name again. */
  discard(node: NodeId): void {
    this.#options.factory.forget(node, this.#cluster).catch(() => undefined);
  }

  /** Stops the node. It can start again. */
  async stop(): Promise<void> {
    // Otherwise the new node would continue without its page.
    await Promise.all([this.#starting, this.#acting]);
    clearTimeout(this.#restartTimer);
    const member = this.#member;
    this.#member = undefined;
    this.#node = undefined;
    await member?.stop();
  }

  /** If two pages draw the same name at the same moment, at least one of them draws again. */
  async #claimNewName(): Promise<NodeId> {
    const { nodes, random = Math.random } = this.#options;
    for (let draws = 1; ; draws += 1) {
      const name = `n${MIN_NAME_NUMBER + Math.floor(random() * NAME_COUNT)}`;
      if (nodes.world?.machines[name] !== undefined) continue;
      try {
        await nodes.join(name);
        return name;
      } catch (error) {
        if (!(error instanceof NameTakenError) || draws === MAX_NAME_DRAWS) throw error;
      }
    }
  }

  /** Retries, because nodes may not have noticed yet that the old page is gone. */
  async #reclaimName(name: NodeId): Promise<NodeId> {
    const untilMs = performance.now() + RECLAIM_TIMEOUT_MS;
    for (;;) {
      try {
        await this.#options.nodes.join(name);
        return name;
      } catch (error) {
        if (!(error instanceof NameTakenError) || performance.now() > untilMs) throw error;
      }
      await wait(RECLAIM_INTERVAL_MS);
    }
  }
}

function refuse(reason: string): Extract<TabResult, { readonly type: 'refused' }> {
  return { type: 'refused', reason };
}

function wait(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
