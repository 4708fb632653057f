import type { NodeEnvelope } from '../../host/node-event-loop.ts';
import { membersOf, type NodeId } from '../../raft/types.ts';
import { presentConfiguration } from '../../timeline/view/membership.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import { leaderOf } from '../../timeline/view/selectors.ts';
import { lastIndexOf, type View } from '../../timeline/view/view.ts';
import { ClusterError } from '../cluster-control.ts';
import { type ClusterIntroduction, NameTakenError, type RemoteNodes } from './remote-nodes.ts';
import type { MemberPorts } from './tab-member.ts';

/** How long the cluster may take to remove a member, and how often to check, milliseconds. */
const REMOVAL_TIMEOUT_MS = 8_000;
const POLL_MS = 50;
/** Names are drawn from n100 to n999, so that two pages seldom draw the same. */
const MIN_NAME_NUMBER = 100;
const NAME_COUNT = 900;
const MAX_NAME_DRAWS = 5;
/** How long a reloaded page tries to get its old name back, and how often, milliseconds. */
const RECLAIM_TIMEOUT_MS = 5_000;
const RECLAIM_INTERVAL_MS = 250;

/** A node that runs in a page. */
export interface PageMember {
  readonly node: NodeId;
  receive(envelope: NodeEnvelope): void;
  reportState(): void;
  /** The node can start again on the same database. */
  stop(): Promise<void>;
  /** Stops the node and deletes its database. */
  forget(): Promise<void>;
}

/** Runs nodes in this page. */
export interface MemberFactory {
  /** The node of that cluster that this page ran before it was reloaded. */
  remembered(cluster: string): NodeId | undefined;
  start(node: NodeId, cluster: string, config: RunConfig, ports: MemberPorts): Promise<PageMember>;
}

export interface RemoteMemberOptions {
  readonly nodes: RemoteNodes;
  readonly introduction: ClusterIntroduction;
  readonly factory: MemberFactory;
  readonly onFailure: (message: string) => void;
  /** Returns a number from 0 to below 1. Default: `Math.random`. */
  readonly random?: (() => number) | undefined;
}

/** Starts and stops the node in this page, and connects it to the other nodes. */
export class RemoteMember {
  readonly #options: RemoteMemberOptions;
  #member: PageMember | undefined;
  /** The current start; it never rejects. */
  #starting: Promise<unknown> | undefined;

  constructor(options: RemoteMemberOptions) {
    this.#options = options;
    options.nodes.onMemberMessage = (envelope) => this.#member?.receive(envelope);
    options.nodes.onStateReportRequest = () => this.#member?.reportState();
  }

  get node(): NodeId | undefined {
    return this.#member?.node;
  }

  /** All clusters of `whitewater cluster` have the same name, and the log of one would corrupt another. */
  get #cluster(): string {
    const { nodes, introduction } = this.#options;
    return nodes.clusterId ?? introduction.cluster;
  }

  /** The node that this page ran before it was reloaded. */
  get remembered(): NodeId | undefined {
    return this.#options.factory.remembered(this.#cluster);
  }

  /** Starts the remembered node, or a new one. The leader still has to add it to the cluster. */
  async start(remembered?: NodeId): Promise<NodeId> {
    if (this.#member !== undefined || this.#starting !== undefined) {
      throw new ClusterError('This page is a member already.');
    }
    const starting = this.#start(remembered);
    this.#starting = starting
      .catch(() => undefined)
      .finally(() => {
        this.#starting = undefined;
      });
    return starting;
  }

  async #start(remembered: NodeId | undefined): Promise<NodeId> {
    const { nodes, introduction, factory, onFailure } = this.#options;
    try {
      const node = remembered === undefined ? await this.#claimNewName() : await this.#reclaimName(remembered);
      this.#member = await factory.start(node, this.#cluster, introduction.config, {
        onSend: (envelope) => nodes.sendFromMember(envelope),
        onEvents: (events) => nodes.addMemberEvents(node, events),
        onFailure: (message) => {
          onFailure(message);
          nodes.recordAction({ type: 'crash', node, reason: message });
        },
      });
      return node;
    } catch (error) {
      nodes.part();
      throw error;
    }
  }

  /** Waits until the removal of the member is committed, then forgets the node. */
  async end(view: () => View): Promise<void> {
    const node = this.#member?.node;
    if (node === undefined) throw new ClusterError('This page is not a member.');
    const untilMs = performance.now() + REMOVAL_TIMEOUT_MS;
    while (!isRemoved(view(), node)) {
      if (performance.now() > untilMs) {
        throw new ClusterError(`The removal of ${node} is not committed yet. Try again when a majority is up.`);
      }
      await wait(POLL_MS);
    }
    await this.forget();
  }

  /** Stops the node and deletes its data. */
  async forget(): Promise<void> {
    const { nodes } = this.#options;
    const member = this.#member;
    this.#member = undefined;
    await member?.forget();
    nodes.part();
    // Nodes that still count it as a member see it as down.
    if (member !== undefined) nodes.recordAction({ type: 'kill', node: member.node });
  }

  /** Stops the node. It can start again. */
  async stop(): Promise<void> {
    // Otherwise the new node would continue without its page.
    await this.#starting;
    await this.#member?.stop();
    this.#member = undefined;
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

function wait(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** Returns true if a leader has committed a configuration without the node. */
function isRemoved(view: View, node: NodeId): boolean {
  const leader = leaderOf(view);
  const state = leader === undefined ? undefined : view.nodes[leader];
  if (state === undefined || leader === node) return false;
  return !membersOf(presentConfiguration(view)).includes(node) && state.commitIndex === lastIndexOf(state);
}
