import type { NodeId } from '../../../../core/raft/types.ts';
import type { Action, DirectedLink } from '../../../../core/timeline/run/action.ts';
import { linksOfKeys } from '../../../../core/timeline/run/links.ts';
import { changeWorld, type World } from '../../../../core/timeline/run/world.ts';
import { createNonce } from '../../../../adapter/protocol/attach-protocol.ts';
import type { NodeConnection } from '../../../../adapter/protocol/node-connection.ts';
import { errorMessage } from '../../../../core/base/errors.ts';
import { HeldCuts } from './held-cuts.ts';
import type { KnownWorld } from './known-world.ts';
import type { NodeCommands } from './node-commands.ts';
import type { NodeConnections } from './node-connections.ts';
import type { RemoteNodesOptions } from './options.ts';
import type { PageContact } from './page-contact.ts';
import { WaitingHeals } from './waiting-heals.ts';
import type { CommandTag } from '../../../../core/timeline/events/command-tag.ts';

/**
 * Keeps the cuts and heals of links in force while their nodes pause, restart or are out of reach.
 *
 * The sender of a link holds its cut. A process that ends forgets it, so the page cuts the link again when the node returns. A node that
 * is only unreachable keeps it, so a heal waits for that node, and the link stays cut in the timeline. Every page sees in the tags of
 * commands what the others have asked for. So no page cuts again what another has healed, or heals what another has cut since.
 * A page that lost all nodes has missed such commands. It sends nothing, and believes the node's report.
 */
export class LinkCuts {
  readonly #heldCuts = new HeldCuts();
  readonly #waitingHeals = new WaitingHeals();
  /** The command that last cut links of each node while that node could not be told. */
  readonly #deferred = new Map<NodeId, CommandTag | undefined>();
  /** The cuts of each returning node that have ended, unless its report has them. */
  readonly #doubted = new Map<NodeId, readonly DirectedLink[]>();
  /** The heals that were sent, and whose commands wait for an answer. */
  readonly #unanswered = new Set<{ readonly node: NodeId; readonly stopWaiting: () => void }>();
  readonly #options: RemoteNodesOptions;
  readonly #known: KnownWorld;
  readonly #connections: NodeConnections;
  readonly #commands: NodeCommands;
  readonly #contact: PageContact;

  constructor(
    options: RemoteNodesOptions,
    known: KnownWorld,
    connections: NodeConnections,
    commands: NodeCommands,
    contact: PageContact,
  ) {
    this.#options = options;
    this.#known = known;
    this.#connections = connections;
    this.#commands = commands;
    this.#contact = contact;
  }

  /** The links as people have asked for them, as if each waiting heal had arrived. */
  withWaitingHeals(world: World): World {
    const links = this.#waitingHeals.list();
    return links.length === 0 ? world : changeWorld(world, { type: 'heal', links }, 0);
  }

  awaitsHeal(node: NodeId): boolean {
    const isSilent = this.#isUnreachable(node) || this.#known.hearing.isLate(node);
    return isSilent && this.#waitingHeals.list().some(({ from }) => from === node);
  }

  listCutsFrom(node: NodeId): readonly DirectedLink[] {
    return linksOfKeys([...(this.#known.world?.cuts ?? [])]).filter(({ from }) => from === node);
  }

  /** Takes a change of the links of a node that is down or unreachable. */
  defer(node: NodeId, action: Action, command?: CommandTag): void {
    if (action.type === 'cut') {
      this.#deferred.set(node, command);
      this.#waitingHeals.drop(action.links);
    }
    if (action.type === 'heal' && this.#isUnreachable(node)) {
      this.#waitingHeals.add(action.links ?? [], this.#options.nowUs());
    } else this.#known.record(action, undefined, command);
  }

  /**
   * Sends a heal. Resolves when its node has answered, or when the page no longer waits for that node's stream: the page learns only
   * some seconds later whether the node has gone. Rejects if the node refuses the heal before that. A later refusal is a problem.
   */
  sendHeal(node: NodeId, links: readonly DirectedLink[], send: () => Promise<void>): Promise<void> {
    const delivery = this.#deliverHeal(node, links, send);
    const silence = new Promise<void>((resolve) => {
      const stopWaiting = (): void => {
        resolve();
        delivery.catch((error: unknown) => this.#options.onProblem(errorMessage(error)));
      };
      const heal = { node, stopWaiting };
      const forget = (): boolean => this.#unanswered.delete(heal);
      this.#unanswered.add(heal);
      delivery.then(forget, forget);
    });
    return Promise.race([delivery, silence]);
  }

  /** Call while the page goes on without the events of that node. */
  noteLate(node: NodeId): void {
    for (const heal of this.#unanswered) {
      if (heal.node !== node) continue;
      this.#unanswered.delete(heal);
      heal.stopWaiting();
    }
  }

  /** Keeps the heal until its node has answered. If the connection is lost first, the heal waits for that node. */
  async #deliverHeal(node: NodeId, links: readonly DirectedLink[], send: () => Promise<void>): Promise<void> {
    this.#waitingHeals.add(links, this.#options.nowUs());
    try {
      await send();
      this.#waitingHeals.drop(links);
    } catch (error) {
      const isProcess = this.#connections.has(node);
      if (isProcess && !this.#connections.isConnected(node)) return;
      // A tab that does not answer can have gone too.
      if (isProcess) this.#waitingHeals.drop(links);
      throw error;
    }
  }

  /** A page does not know the cuts of a node that it has never reached. A heal of both directions is for those too. */
  keepOppositeHeals(heal: Extract<Action, { readonly type: 'heal' }>, healed: readonly DirectedLink[]): void {
    const opposite = reverse(healed).filter(({ from }) => this.#isUnreachable(from));
    const unasked = heal.links === undefined ? [] : without(opposite, heal.links);
    this.#waitingHeals.add(without(opposite, unasked), this.#options.nowUs());
  }

  #isUnreachable(node: NodeId): boolean {
    return this.#known.world?.machines[node]?.isUnreachable === true;
  }

  /** Cuts or heals links of a paused node, which cannot answer. It gets a heal at once, and a cut when it resumes. */
  changePausedLinks(node: NodeId, type: 'cut' | 'heal', links: readonly DirectedLink[], command?: CommandTag): void {
    this.defer(node, { type, links }, command);
    if (type === 'cut') return this.#heldCuts.add(links);
    this.#heldCuts.drop(links);
    this.#deliverHeal(node, links, () => this.#commands.execute(node, { type, links }, command)).catch(() => undefined);
  }

  /** Call when a paused node resumes, or just before. */
  sendHeldCuts(node: NodeId): void {
    const links = this.#heldCuts.takeFrom(node);
    // If the connection ends first, the next one restores them.
    if (links.length === 0) return;
    this.#commands.execute(node, { type: 'cut', links }, this.#deferred.get(node)).catch(() => undefined);
  }

  /** Call when a node has accepted a connection. The report of its cuts follows, and then {@link endReport}. */
  restore(node: NodeId, { lostUs }: NodeConnection): void {
    this.#heldCuts.takeFrom(node);
    const hasKeptWatch = [...this.#connections.byNode].some(
      ([id, other]) => id !== node && other.isReady && other.attachedUs < lostUs,
    );
    const { cuts, heals } = this.#planReturn(node);
    const sent = hasKeptWatch ? [...cuts, ...heals] : heals;
    this.#doubted.set(node, without(this.listCutsFrom(node), sent));
    void this.#send(node, node, hasKeptWatch ? cuts : [], heals).catch((error: unknown) =>
      this.#options.onProblem(errorMessage(error)),
    );
  }

  /** The same for a node in another tab, whose new page has forgotten its cuts. Undefined if there is nothing to send. */
  restoreTab(node: NodeId, relay: NodeId): Promise<unknown> | undefined {
    const { cuts, heals } = this.#planReturn(node);
    return cuts.length + heals.length === 0 ? undefined : this.#send(node, relay, cuts, heals).catch(() => undefined);
  }

  /** Returns the cuts that no person has asked to heal, and the heals that this page can still send. */
  #planReturn(node: NodeId): Record<'cuts' | 'heals', readonly DirectedLink[]> {
    const known = this.listCutsFrom(node);
    const waiting = this.#waitingHeals.takeFrom(node);
    const own = waiting.flatMap(({ link, askedUs }) => (askedUs === undefined ? [] : [{ link, askedUs }]));
    const heals = own.filter(({ askedUs }) => !this.#contact.hasLostAllSince(askedUs)).map(({ link }) => link);
    if (heals.length < own.length) {
      this.#options.onProblem(
        `The heal was not sent to ${node}, because this page lost all nodes meanwhile and cannot know of a newer cut. If its links are still cut, heal them again.`,
      );
    }
    return {
      cuts: without(
        known,
        waiting.map(({ link }) => link),
      ),
      heals,
    };
  }

  #send(
    node: NodeId,
    through: NodeId,
    cuts: readonly DirectedLink[],
    heals: readonly DirectedLink[],
  ): Promise<unknown> {
    const heal: Action = { type: 'heal', links: heals };
    return Promise.all([
      cuts.length > 0 && this.#commands.execute(through, { type: 'cut', links: cuts }, this.#deferred.get(node)),
      // A command of its own, because the episode of the person's heal has ended without this node.
      heals.length > 0 &&
        this.#deliverHeal(node, heals, () =>
          this.#commands.execute(through, heal, { id: createNonce(), action: heal }),
        ),
    ]);
  }

  /** Call when a node has reported all its cuts. */
  endReport(node: NodeId): void {
    const links = this.#doubted.get(node) ?? [];
    this.#doubted.delete(node);
    if (links.length > 0) this.#known.record({ type: 'heal', links });
  }

  /** Takes a cut or a heal that a node has reported. `before` is the world without it. */
  noteReported(action: Extract<Action, { readonly type: 'cut' | 'heal' }>, before: World, command?: CommandTag): void {
    const links = action.links ?? [];
    if (action.type === 'cut') {
      for (const [node, doubted] of this.#doubted) this.#doubted.set(node, without(doubted, links));
    }
    const { world } = this.#known;
    if (world === undefined || world === before) return;
    const opposite = reverse(links);
    if (action.type === 'heal') {
      this.#waitingHeals.drop(links);
      // Another page cannot heal a cut that only this page knows, so that ends with the cut in the opposite direction.
      const held = this.#heldCuts.drop(opposite);
      if (held.length > 0) this.#known.record({ type: 'heal', links: held }, undefined, command);
    } else if (command === undefined) this.#waitingHeals.drop(opposite);
    if (command !== undefined) this.#followCommand(command.action, world);
  }

  /** Notes what a command of any page means for the links of unreachable nodes, which report nothing. */
  #followCommand(action: Action, world: World): void {
    const wanted = this.withWaitingHeals(world);
    const { cuts } = changeWorld(wanted, action, 0);
    this.#waitingHeals.drop(linksOfKeys([...cuts]));
    const healed = linksOfKeys([...wanted.cuts].filter((key) => !cuts.has(key)));
    this.#waitingHeals.add(
      healed.filter(({ from }) => this.#isUnreachable(from)),
      undefined,
    );
  }
}

function without(links: readonly DirectedLink[], others: readonly DirectedLink[]): readonly DirectedLink[] {
  return links.filter((link) => !others.some(({ from, to }) => from === link.from && to === link.to));
}

function reverse(links: readonly DirectedLink[]): readonly DirectedLink[] {
  return links.map(({ from, to }) => ({ from: to, to: from }));
}
