import type { NodeId } from '../../../../core/raft/types.ts';
import type { Action, DirectedLink } from '../../../../core/run/action.ts';
import { linkKey, linksAmong, linksOfKeys } from '../../../../core/run/links.ts';
import { changeWorld, type World } from '../../../../core/run/world.ts';
import { type CommandTag, RecentCommands } from '../../../../core/timeline/events/command-tag.ts';
import type { OpenReason } from '../../../../core/timeline/events/event.ts';
import type { KnownWorld } from './known-world.ts';
import type { PageContact } from './page-contact.ts';
import { type KnownLink, planReturn } from './plan-return.ts';

export type CutOrHeal = Extract<Action, { readonly type: 'cut' | 'heal' }>;

export interface LinkChanges {
  readonly cuts: readonly DirectedLink[];
  readonly heals: readonly DirectedLink[];
}

/**
 * The page's knowledge of the cuts of a real cluster. It sends nothing: `CutSender` does.
 *
 * The sender of a link holds its cut. For each link, the page keeps what that node has last reported, and the last wish of a person
 * that the node has not confirmed. A command of another page counts like one of this page, from the first report that has its tag.
 *
 * The timeline shows what the nodes report. A node that is down, paused or away is silent, so the page records its part: a cut at once,
 * and a heal if the node cannot hold that cut. Each method leaves the timeline in that state, so they can be called in any order.
 */
export class LinkCuts {
  readonly #links = new Map<string, KnownLink>();
  /** The nodes that have reported their cuts to this page. */
  readonly #heard = new Set<NodeId>();
  /** For the key of a link that is shown as cut: what the page has last seen that can have ended the cut since its node reported it. */
  readonly #endings = new Map<string, 'heal' | 'restart'>();
  /** The actions of each command that are noted already, as JSON. Each node reports its part, and a late part must not undo a newer command. */
  readonly #noted = new RecentCommands<readonly string[] | 'own'>();
  readonly #known: KnownWorld;
  readonly #contact: PageContact;
  readonly #nowUs: () => number;

  constructor(known: KnownWorld, contact: PageContact, nowUs: () => number) {
    this.#known = known;
    this.#contact = contact;
    this.#nowUs = nowUs;
    known.onStop = () => this.settle();
  }

  /** Takes the cuts of a stored recording. They are shown until their senders report, and never sent, because anyone can have healed them. */
  resume(cuts: ReadonlySet<string>, heldUs: number): void {
    for (const link of linksOfKeys([...cuts])) this.#set(link, { heldUs, isOutdated: true });
  }

  /** The links as people have asked for them, as if each waiting heal had arrived. */
  withWaitingHeals(world: World): World {
    const links = this.#list().filter((link) => this.#get(link).wish?.type === 'heal');
    return links.length === 0 ? world : changeWorld(world, { type: 'heal', links }, 0);
  }

  /** The heals that a node has not confirmed, while it is silent and can hold their cuts. `isOwn`: this page will send it. */
  listWaitingHeals(node: NodeId): readonly { readonly to: NodeId; readonly isOwn: boolean }[] {
    if (!this.#isSilent(node) || this.#hasEnded(node)) return [];
    return this.#list(node).flatMap((link) => {
      const { wish } = this.#get(link);
      if (wish?.type !== 'heal' || wish.page === 'none' || !this.#canHold(link)) return [];
      return wish.askedUs < this.#contact.findWatchStartUs() ? [] : { to: link.to, isOwn: wish.page === 'this' };
    });
  }

  /** Takes a command of this page. Returns the changes that the senders of its links need, whether or not they run. */
  ask(command: CommandTag): LinkChanges {
    this.noteOwn(command);
    return this.#noteCommand(command, 'this');
  }

  /** The reports of a command of this page tell it no new wish. */
  noteOwn(command: CommandTag): void {
    this.#noted.set(command, 'own');
  }

  /** Call when a paused node will read this heal before it sends again. The timeline need not wait for it. */
  noteQueued(links: readonly DirectedLink[], command: CommandTag): void {
    for (const link of links) this.#set(link, { heldUs: undefined });
    this.settle(command);
  }

  /** Call when a node has made that change, has refused it, or does not need it. */
  dropWishes({ type, links = [] }: CutOrHeal, command?: CommandTag): void {
    for (const link of links.filter((one) => this.#get(one).wish?.type === type)) {
      if (type === 'heal') this.#endings.set(linkKey(link.from, link.to), 'heal');
      this.#set(link, { wish: undefined });
    }
    this.settle(command);
  }

  /**
   * The command that has asked for all new cuts in a report without a tag, if one has. Any page can send cuts to a node that it reaches
   * late. It sends no tag then, because a page that first saw the command now would take it for the newest.
   */
  findCommandOf(action: Action): CommandTag | undefined {
    if (action.type !== 'cut') return undefined;
    const added = action.links.filter(({ from, to }) => this.#known.world?.cuts.has(linkKey(from, to)) === false);
    const [asker, ...others] = new Set(added.map((link) => this.#findAsker(link)));
    return others.length === 0 ? asker : undefined;
  }

  /** Takes a cut or a heal that a node has reported. If the timeline lacks that heal, this records the links that were shown as cut. */
  noteReported(action: CutOrHeal, command?: CommandTag): void {
    for (const link of action.links ?? []) {
      this.#heard.add(link.from);
      this.#set(link, { heldUs: action.type === 'cut' ? this.#nowUs() : undefined, isOutdated: false });
      if (action.type === 'cut') this.#endings.delete(linkKey(link.from, link.to));
    }
    if (command !== undefined) this.#follow(command);
    this.dropWishes(action, command);
    if (action.type === 'cut') return;
    // A wish for a cut keeps a link shown as cut only while its node is silent.
    const isShown = ({ from, to }: DirectedLink): boolean => this.#known.world?.cuts.has(linkKey(from, to)) === true;
    this.#recordOpenLinks((action.links ?? []).filter((link) => isShown(link) && !this.#isSilent(link.from)));
  }

  /** Call when the node in this page stops. It has held its cuts until now, also while the page was out of touch. */
  noteHeldUntilNow(node: NodeId): void {
    for (const link of this.#list(node)) {
      if (this.#get(link).heldUs !== undefined) this.#set(link, { heldUs: this.#nowUs() });
    }
  }

  /** Call when the page may have missed a heal for that node, although it has heard another one. Default: for all silent nodes. */
  outdateCuts(node?: NodeId): void {
    for (const link of this.#list(node)) {
      if (node !== undefined || this.#isSilent(link.from)) this.#set(link, { isOutdated: true });
    }
  }

  /** Call when a node has left the cluster. A new one can get its name. */
  forget(node: NodeId): void {
    this.#heard.delete(node);
    for (const { from, to } of this.#list()) if (from === node || to === node) this.#links.delete(linkKey(from, to));
  }

  /**
   * Call when a node has returned. Returns what it gets, and takes its report for all other links. `reportUs` is the start of the report
   * in which it has named all its cuts. It is undefined if that report is still to come.
   * `hasDroppedHeal`: the node may hold a cut whose heal this page no longer sends.
   */
  handleReturn(node: NodeId, reportUs: number | undefined): LinkChanges & { readonly hasDroppedHeal: boolean } {
    const watchStartUs = this.#contact.findWatchStartUs();
    const [cuts, heals]: [DirectedLink[], DirectedLink[]] = [[], []];
    let hasDroppedHeal = false;
    for (const link of this.#list(node)) {
      const known = this.#get(link);
      const isHeld = reportUs !== undefined && (known.heldUs ?? -Infinity) >= reportUs;
      const heldUs = isHeld || reportUs === undefined ? known.heldUs : undefined;
      const plan = planReturn(known, isHeld, watchStartUs);
      let { wish } = known;
      if (wish?.type === 'heal' && !isHeld) this.#endings.set(linkKey(link.from, link.to), 'heal');
      if (plan === 'cut') wish ??= { type: 'cut', askedUs: this.#nowUs() };
      else if (plan === undefined && wish?.type === 'heal') {
        hasDroppedHeal ||= wish.page === 'this' && heldUs !== undefined;
        // The page must not bring that cut back when the node restarts.
        wish = heldUs !== undefined && wish.askedUs >= watchStartUs ? { ...wish, page: 'none' } : undefined;
      } else if (plan === undefined) wish = undefined;
      if (plan !== undefined) (plan === 'cut' ? cuts : heals).push(link);
      this.#set(link, { heldUs, wish });
    }
    if (reportUs !== undefined) this.#heard.add(node);
    this.settle();
    return { cuts, heals, hasDroppedHeal };
  }

  /** Call when a node resumes. Returns the cuts that it gets. A heal that has waited in its socket can still end a cut that it holds. */
  handleResume(node: NodeId): readonly DirectedLink[] {
    const wished = this.#list(node).filter((link) => this.#get(link).wish?.type === 'cut');
    const cuts = wished.filter((link) => planReturn(this.#get(link), false, this.#contact.findWatchStartUs()));
    for (const link of wished) if (!cuts.includes(link)) this.#set(link, { wish: undefined });
    this.settle();
    return cuts;
  }

  #follow(command: CommandTag): void {
    const noted = this.#noted.get(command) ?? [];
    const action = JSON.stringify(command.action);
    if (noted === 'own' || noted.includes(action)) return;
    this.#noted.set(command, [...noted, action]);
    this.#noteCommand(command, 'other');
  }

  #noteCommand(command: CommandTag, page: 'this' | 'other'): LinkChanges {
    const { world } = this.#known;
    const [cuts, heals]: [DirectedLink[], DirectedLink[]] = [[], []];
    if (world === undefined) return { cuts, heals };
    const askedUs = this.#nowUs();
    const asked = listAskedChanges(world, command.action);
    const isShown = ({ from, to }: DirectedLink): boolean => world.cuts.has(linkKey(from, to));
    for (const link of asked.cuts) {
      const isNew = !isShown(link) || this.#get(link).wish?.type === 'heal';
      if (isNew) cuts.push(link);
      if (isNew || this.#isSilent(link.from)) {
        this.#set(link, { wish: { type: 'cut', askedUs, command }, isOutdated: false });
      }
    }
    for (const link of asked.heals) {
      const { wish } = this.#get(link);
      // A node that is away can hold a cut of which this page knows only the opposite direction.
      const mayBeCut = this.#isSilent(link.from) && isShown({ from: link.to, to: link.from });
      if (!isShown(link) && wish?.type !== 'cut' && !mayBeCut) continue;
      heals.push(link);
      const isOwn = wish?.type === 'heal' && wish.page === 'this';
      this.#set(link, { wish: { type: 'heal', askedUs, page: isOwn ? 'this' : page } });
    }
    this.settle(command);
    return { cuts, heals };
  }

  /** Records the part of the silent nodes in the timeline. `command` is the one that asked for the heals. */
  settle(command?: CommandTag): void {
    const shown = this.#known.world?.cuts ?? new Set();
    const cut = this.#list().filter(
      (link) =>
        this.#get(link).wish?.type === 'cut' && this.#isSilent(link.from) && !shown.has(linkKey(link.from, link.to)),
    );
    const open = linksOfKeys([...shown]).filter((link) => {
      const { heldUs, wish } = this.#get(link);
      return wish === undefined ? heldUs === undefined : wish.type === 'heal' && !this.#canHold(link);
    });
    const healed = open.filter(
      (link) => this.#get(link).wish?.type === 'heal' || this.#endings.get(linkKey(link.from, link.to)) === 'heal',
    );
    for (const link of open) this.#set(link, { heldUs: undefined });
    for (const asker of new Set(cut.map((link) => this.#findAsker(link)))) {
      const links = cut.filter((link) => this.#findAsker(link) === asker);
      this.#known.record({ type: 'cut', links }, undefined, asker);
    }
    if (healed.length > 0) this.#known.record({ type: 'heal', links: healed }, undefined, command);
    this.#recordOpenLinks(open.filter((link) => !healed.includes(link)));
    this.#updateEndings();
  }

  /** Records links that have opened without a heal of which the page has heard, with an event for each sender and reason. */
  #recordOpenLinks(links: readonly DirectedLink[]): void {
    // The node in this page counts as down until it has started.
    const reasonOf = ({ from, to }: DirectedLink): OpenReason =>
      this.#endings.get(linkKey(from, to)) === 'restart' && !this.#hasEnded(from) ? 'restart' : 'unknown';
    for (const node of new Set(links.map(({ from }) => from))) {
      for (const reason of ['restart', 'unknown'] as const) {
        const own = links.filter((link) => link.from === node && reasonOf(link) === reason);
        if (own.length > 0) this.#known.recordOpenLinks(own, reason);
      }
    }
  }

  #updateEndings(): void {
    const shown = this.#known.world?.cuts ?? new Set();
    for (const key of this.#endings.keys()) if (!shown.has(key)) this.#endings.delete(key);
    for (const { from, to } of linksOfKeys([...shown])) {
      if (this.#hasEnded(from)) this.#endings.set(linkKey(from, to), 'restart');
    }
  }

  #findAsker(link: DirectedLink): CommandTag | undefined {
    const { wish } = this.#get(link);
    return wish?.type === 'cut' ? wish.command : undefined;
  }

  /** A node holds the cuts of its last report, or any if the page has never heard it. */
  #canHold(link: DirectedLink): boolean {
    return !this.#hasEnded(link.from) && (this.#get(link).heldUs !== undefined || !this.#heard.has(link.from));
  }

  #isSilent(node: NodeId): boolean {
    return this.#known.world?.machines[node]?.status !== 'up' || this.#known.hearing.isLate(node);
  }

  #hasEnded(node: NodeId): boolean {
    const machine = this.#known.world?.machines[node];
    return machine?.status === 'down' && machine.isUnreachable !== true;
  }

  #list(sender?: NodeId): readonly DirectedLink[] {
    return linksOfKeys([...this.#links.keys()]).filter(({ from }) => from === (sender ?? from));
  }

  #get({ from, to }: DirectedLink): KnownLink {
    return this.#links.get(linkKey(from, to)) ?? {};
  }

  #set(link: DirectedLink, change: KnownLink): void {
    const known = { ...this.#get(link), ...change };
    const key = linkKey(link.from, link.to);
    if ((known.heldUs ?? known.wish) === undefined) this.#links.delete(key);
    else this.#links.set(key, known);
  }
}

/** The links that an action cuts and those that it heals, whatever their state. A split does both. */
function listAskedChanges(world: World, action: Action): LinkChanges {
  const all = [...new Set([...linksAmong(world.nodes).map(({ from, to }) => linkKey(from, to)), ...world.cuts])];
  const cutsAfter = (cuts: readonly string[]): ReadonlySet<string> =>
    changeWorld({ ...world, cuts: new Set(cuts) }, action, 0).cuts;
  const [cut, kept] = [cutsAfter([]), cutsAfter(all)];
  return {
    cuts: linksOfKeys(all.filter((key) => cut.has(key))),
    heals: linksOfKeys(all.filter((key) => !kept.has(key))),
  };
}
