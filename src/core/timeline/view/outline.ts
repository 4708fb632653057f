import { firstWhere } from '../../base/first-where.ts';
import type { NodeId, Role } from '../../raft/types.ts';
import { type Action, isByMachine } from '../../run/action.ts';
import type { ActionEvent, TimelineEvent } from '../events/event.ts';
import type { RunConfig } from '../../run/run.ts';
import { type Absence, type AbsencePart, findAbsencePart, followAbsence, isAwaited, isAway } from './absence.ts';
import { findSilence } from './outside-faults.ts';
import type { Mutable, View } from './view.ts';
import {
  changeWorld,
  initialWorld,
  type Machine,
  regainsContact,
  withoutMachine,
  type World,
} from '../../run/world.ts';
import { actionTraits, canBeginWhole, findDataLoss, findFault } from '../../run/action-traits.ts';
import { continuesMove, waitOfMove } from '../../run/waiting.ts';
import { type CommandTag, RecentCommands } from '../events/command-tag.ts';

/** The role of a node from `fromUs` to `toUs`, which is Infinity for the present role. A node that is down is a follower. */
export interface NodeSpan {
  readonly fromUs: number;
  readonly toUs: number;
  readonly role: Role;
  readonly term: number;
  readonly status: Machine['status'] | 'halted';
  /** The status is `down` only because the page does not hear this real node. It may be running. */
  readonly isUnreachable?: true | undefined;
  /** The page does not hear it only because the page was away. */
  readonly isAwaited?: true | undefined;
}

/** The page makes these events in the name of a node, so they are no sign of life. */
const pageEvents: ReadonlySet<string> = new Set(['node-left', 'stream-changed']);

export function nameStatus(span: NodeSpan): string {
  if (span.isAwaited === true) return 'out of sight';
  return span.isUnreachable === true ? 'unreachable' : span.status;
}

/** A node that led a term. Two can overlap: a leader that is cut off does not know of the next one. */
export interface LeaderSpan {
  readonly fromUs: number;
  readonly toUs: number;
  readonly node: NodeId;
  readonly term: number;
  /** The index of the event that made it the leader. */
  readonly index: number;
}

/** The nodes and the cut links of a stretch of time; see `sidesOf`. */
export interface NetworkSpan {
  readonly fromUs: number;
  readonly toUs: number;
  readonly nodes: readonly NodeId[];
  readonly cuts: ReadonlySet<string>;
}

/** Something that happened at one moment, and the index of its event. */
export interface OutlineMark {
  readonly atUs: number;
  readonly index: number;
}

export interface ActionMark extends OutlineMark {
  /** The own time of a late event. See `timeOf`. */
  readonly happenedUs?: number;
  readonly action: Action;
  readonly isFault: boolean;
  /** Nobody revived the node: the page hears it again. */
  readonly isContact?: true;
  readonly isByHand?: true;
  /** The page found a real cluster in this state. */
  readonly isInitial?: true;
  /** The page was away from here on, which is no action. */
  readonly isPageAway?: true;
  readonly command?: CommandTag;
  /** An earlier mark has another part of the same action. */
  readonly isLaterPart?: true;
  /** The size of the cluster at that moment. */
  readonly nodes: number;
  /** The world before an action that can be the first of several; see `joinActions`. */
  readonly before?: World;
}

/** A moment at which a person acted by hand. The deliveries of one _Deliver all_ share their number. */
export interface MoveMark extends OutlineMark {
  /** Undefined: the clock runs again from here. */
  readonly number: number | undefined;
  /** The moment in spaced time; see spacing.ts. */
  readonly spacedUs: number;
  /** The time that the move lets pass. */
  readonly waitUs: number;
}

/** The length of a move in spaced time. */
export const COLUMN_US = 100_000;

export interface ViolationMark extends OutlineMark {
  /** The name of the property that does not hold, such as `Election Safety`. */
  readonly property: string;
  /** One sentence that says what is wrong. */
  readonly description: string;
}

/** How many entries were committed in each stretch of time since the start of the run. */
export interface CommitCounts {
  readonly stretchUs: number;
  readonly counts: readonly number[];
}

/** The most spans of all nodes, of leaders, and of the network, and the most actions. */
export const MAX_OUTLINE_SPANS = 40_000;
export const MAX_STRETCHES = 8_192;

/**
 * The history of a whole run in a few facts: who led, which term and role each node had, what was done to the cluster, and how
 * much was committed. It grows with elections and faults, not with events, so it stays complete when a timeline drops its oldest
 * events. Beyond its bounds short spans are merged.
 */
export class Outline {
  readonly #spans = new Map<NodeId, Mutable<NodeSpan>[]>();
  #spanCount = 0;
  readonly #latePlacesUs = new Set<number>();
  #leaders: Mutable<LeaderSpan>[] = [];
  readonly #openLeaders = new Map<NodeId, Mutable<LeaderSpan>>();
  /** The spans that were ended because their leaders fell silent. */
  readonly #silentLeaders = new Map<NodeId, Mutable<LeaderSpan>>();
  #networks: Mutable<NetworkSpan>[];
  #actions: ActionMark[] = [];
  #absences: Mutable<Span>[] = [];
  #absence: Absence | undefined;
  readonly #commands = new RecentCommands<true>();
  readonly #moves: MoveMark[] = [];
  readonly #config: RunConfig;
  readonly #violations: ViolationMark[] = [];
  #commits: { stretchUs: number; counts: number[] } = { stretchUs: 1_000, counts: [] };
  #committed = 0;
  #knowsRoles = false;
  #firstLie = Infinity;
  #firstUnmodelled = Infinity;
  #world: World;

  /** With `before`, it knows only the time after that view. */
  constructor(config: RunConfig, before?: View) {
    this.#config = config;
    this.#world = before?.world ?? initialWorld(config);
    this.#followAbsence(before?.absence, before?.atUs ?? 0);
    const { nodes, cuts } = this.#world;
    this.#networks = [{ fromUs: 0, toUs: Infinity, nodes, cuts }];
    for (const node of nodes) {
      const { role = 'follower', term = 0 } = before?.nodes[node] ?? {};
      const status = before?.world.machines[node]?.status ?? 'up';
      this.#change(node, before?.atUs ?? 0, { role, term, status });
    }
    // At the start of a run they are only assumed.
    this.#knowsRoles = Object.values(before?.nodes ?? {}).some(({ term }) => term > 0);
  }

  /** False for a trace that has messages, but nothing about roles and terms. */
  get knowsRoles(): boolean {
    return this.#knowsRoles;
  }

  /** All nodes that the run ever had, with their spans in order. */
  get nodes(): ReadonlyMap<NodeId, readonly NodeSpan[]> {
    return this.#spans;
  }

  /** In the order of their elections. */
  get leaders(): readonly LeaderSpan[] {
    return this.#leaders;
  }

  get networks(): readonly NetworkSpan[] {
    return this.#networks;
  }

  /** The times in which the page of a real cluster was away. */
  get absences(): readonly Span[] {
    return this.#absences;
  }

  /** The actions of a person, a script or the fuzzer, without requests. */
  get actions(): readonly ActionMark[] {
    return this.#actions;
  }

  get moves(): readonly MoveMark[] {
    return this.#moves;
  }

  get violations(): readonly ViolationMark[] {
    return this.#violations;
  }

  /** The index of the first action after which a disk can lack what it has acknowledged. Infinity if all disks are honest. */
  get firstLie(): number {
    return this.#firstLie;
  }

  /** The index of the first action whose effects the account does not model, or Infinity. */
  get firstUnmodelled(): number {
    return this.#firstUnmodelled;
  }

  get commits(): CommitCounts {
    return this.#commits;
  }

  /** Each event counts once. The page adds a violation when its checks find one. */
  addViolation(violation: ViolationMark): void {
    if (
      this.#violations.length < MAX_OUTLINE_SPANS &&
      !this.#violations.some(({ index }) => index === violation.index)
    ) {
      this.#violations.push(violation);
    }
  }

  /** Returns false if a late event has begun a span at that moment. The moment is then only its place, and no sentence may state it. */
  isOwnTime(atUs: number): boolean {
    return !this.#latePlacesUs.has(atUs);
  }

  /** Takes the next event of the timeline and its index. */
  add(timed: TimelineEvent, index: number): void {
    if (this.#silentLeaders.size > 0 && !pageEvents.has(timed.event.type)) this.#resumeLeader(timed.actor);
    const part = findAbsencePart(timed.event, this.#absence);
    this.#followAbsence(followAbsence(this.#absence, timed), timed.atUs);
    if (timed.leaderContact !== undefined && part === undefined) this.#endSilentLeader(timed);
    const countBefore = this.#spanCount;
    this.#read(timed, index, part);
    if (timed.happenedUs === undefined || this.#spanCount === countBefore) return;
    const [oldestUs = 0] = this.#latePlacesUs.add(timed.atUs);
    if (this.#latePlacesUs.size > MAX_OUTLINE_SPANS) this.#latePlacesUs.delete(oldestUs);
  }

  #followAbsence(absence: Absence | undefined, atUs: number): void {
    const wasAway = isAway(this.#absence);
    this.#absence = absence;
    if (wasAway === isAway(absence)) return;
    const last = this.#absences.at(-1);
    if (wasAway && last !== undefined) last.toUs = atUs;
    else this.#absences.push({ fromUs: atUs, toUs: Infinity });
    if (this.#absences.length > MAX_OUTLINE_SPANS) this.#absences = dropShortest(this.#absences);
  }

  /** The page notices a silence only when others campaign, or when it gives up the node. The span ends at the leader's last event. */
  #endSilentLeader(timed: TimelineEvent): void {
    const { event, leaderContact } = timed;
    const action = event.type === 'action' ? event.action : undefined;
    const isGivenUp =
      action?.type === 'crash' && action.isUnreachable === true && action.node === leaderContact?.leader;
    const silence = isGivenUp ? leaderContact : findSilence(this.#world, timed);
    if (silence === undefined) return;
    const { leader, heardUs } = silence;
    const [led, last] = [this.#openLeaders.get(leader), this.#spans.get(leader)?.at(-1)];
    if (led === undefined || last?.status !== 'up' || heardUs <= last.fromUs || heardUs > timed.atUs) return;
    this.#change(leader, heardUs, { status: 'down', role: 'follower', isUnreachable: true });
    this.#silentLeaders.set(leader, led);
  }

  /** A stream that goes on has lost no event, so its node has led until this one. */
  #resumeLeader(node: NodeId): void {
    const led = this.#silentLeaders.get(node);
    const spans = this.#spans.get(node) ?? [];
    const before = spans.at(-2);
    if (led === undefined || before === undefined) return;
    this.#silentLeaders.delete(node);
    spans.pop();
    this.#spanCount -= 1;
    before.toUs = Infinity;
    led.toUs = Infinity;
    this.#openLeaders.set(node, led);
  }

  #read({ atUs, happenedUs, actor, event }: TimelineEvent, index: number, part: AbsencePart | undefined): void {
    switch (event.type) {
      case 'action':
        if (event.action.type !== 'request') this.#act(event, atUs, index, happenedUs, part);
        this.#move(event.action, atUs, index);
        return;
      case 'started':
        this.#change(actor, atUs, { role: 'follower', term: event.term, status: 'up' });
        return;
      case 'state-report': {
        const { role, term, halted, commitIndex } = event.report;
        this.#committed = Math.max(this.#committed, commitIndex);
        this.#change(actor, atUs, { role, term, status: halted === undefined ? 'up' : 'halted' }, index);
        return;
      }
      case 'became-pre-candidate':
        this.#change(actor, atUs, { role: 'pre-candidate', term: event.term });
        return;
      case 'became-candidate':
        this.#change(actor, atUs, { role: 'candidate', term: event.term });
        return;
      // It steps down at this moment, and never leads the new term.
      case 'term-advanced':
      case 'became-follower':
        this.#change(actor, atUs, { role: 'follower', term: event.term });
        return;
      case 'became-leader':
        this.#change(actor, atUs, { role: 'leader', term: event.term }, index);
        return;
      // Term 0 has no hue.
      case 'role-unknown':
        this.#change(actor, atUs, { role: 'follower', term: 0 });
        return;
      case 'halted':
        this.#change(actor, atUs, { status: 'halted' });
        return;
      case 'commit-advanced':
        this.#commit(atUs, event.commitIndex - Math.max(this.#committed, event.from));
        this.#committed = Math.max(this.#committed, event.commitIndex);
        return;
      case 'stream-changed':
        if (event.state !== 'lost' || this.#world.machines[actor]?.status !== 'up') return;
        this.#change(actor, atUs, { status: 'down', role: 'follower', isUnreachable: true });
        return;
      case 'node-left':
        this.#end(actor, atUs);
        this.#changeWorld(withoutMachine(this.#world, actor), atUs);
        return;
      default:
    }
  }

  #act(
    { action, isInitial, openReason, command }: ActionEvent,
    atUs: number,
    index: number,
    happenedUs: number | undefined,
    part: AbsencePart | undefined,
  ): void {
    if (openReason !== undefined) return this.#changeWorld(changeWorld(this.#world, action, atUs), atUs);
    const isFault = part === undefined && findFault(action, this.#world) !== undefined;
    const isContact = regainsContact(action, this.#world);
    this.#actions.push({
      atUs,
      index,
      action,
      nodes: this.#world.nodes.length,
      isFault,
      ...(happenedUs !== undefined && { happenedUs }),
      ...(isContact && { isContact }),
      ...(this.#world.byHand && { isByHand: true }),
      ...(isInitial && { isInitial }),
      ...(part === 'start' && { isPageAway: true }),
      ...(part === 'later' && { isLaterPart: true }),
      ...(canBeginWhole(action) && { before: this.#world }),
      ...(command && { command }),
      ...(command && this.#commands.get(command) && { isLaterPart: true }),
    });
    if (command !== undefined) this.#commands.set(command, true);
    if (!actionTraits[action.type].isModelled) this.#firstUnmodelled = Math.min(this.#firstUnmodelled, index);
    if (findDataLoss(action) === 'silent') this.#firstLie = Math.min(this.#firstLie, index);
    if (this.#actions.length > MAX_OUTLINE_SPANS) this.#actions = this.#actions.slice(MAX_OUTLINE_SPANS / 2);
    this.#changeWorld(changeWorld(this.#world, action, atUs), atUs);
    // An awaited node that the page tries in vain keeps its status.
    if (action.type === 'crash' && this.#spans.get(action.node)?.at(-1)?.isAwaited === true) {
      this.#change(action.node, atUs, {});
    }
  }

  #move(action: Action, atUs: number, index: number): void {
    const last = this.#moves.at(-1);
    const [wasByHand, isByHand] = [last?.number !== undefined, this.#world.byHand === true];
    const isSameMoment = last?.atUs === atUs;
    if (wasByHand === isByHand && (!isByHand || isSameMoment || isByMachine(action))) return;
    const number = isByHand ? (last?.number ?? -1) + (continuesMove(action) ? 0 : 1) : undefined;
    const spacedUs = (last?.spacedUs ?? 0) + (wasByHand && !isSameMoment ? COLUMN_US : atUs - (last?.atUs ?? 0));
    if (isSameMoment) this.#moves.pop();
    this.#moves.push({ atUs, index, number, spacedUs, waitUs: waitOfMove(action, this.#world, this.#config) });
  }

  #changeWorld(world: World, atUs: number): void {
    const before = this.#world;
    if (world === before) return;
    this.#world = world;
    const { nodes, cuts, machines } = world;
    for (const node of nodes) {
      const status = machines[node]?.status ?? 'down';
      const isUnreachable = machines[node]?.isUnreachable;
      const old = before.machines[node];
      if (machines[node] === old || (status === old?.status && isUnreachable === old.isUnreachable)) continue;
      if (status === 'paused') this.#resumeLeader(node);
      this.#silentLeaders.delete(node);
      this.#change(node, atUs, status === 'down' ? { status, role: 'follower', isUnreachable } : { status });
    }
    if (nodes === before.nodes && cuts === before.cuts) return;
    const last = this.#networks.at(-1);
    if (last !== undefined) last.toUs = atUs;
    this.#networks.push({ fromUs: atUs, toUs: Infinity, nodes, cuts });
    if (this.#networks.length > MAX_OUTLINE_SPANS) this.#networks = dropShortest(this.#networks);
  }

  /** Starts a new span of the node if the change makes a difference. */
  #change(node: NodeId, atUs: number, change: Partial<NodeSpan>, index = 0): void {
    this.#knowsRoles = true;
    const spans = this.#spans.get(node) ?? [];
    if (spans.length === 0) this.#spans.set(node, spans);
    const last = spans.at(-1);
    const before = last ?? { role: 'follower', term: 0, status: 'up' };
    const { role, term, status } = { ...before, ...change };
    const isOpen = last?.toUs === Infinity;
    const isUnreachable = (change.status === undefined ? last : change)?.isUnreachable;
    const awaited = isAwaited(this.#absence, node) ? isUnreachable : undefined;
    const hasSameStatus = last?.status === status && last.isUnreachable === isUnreachable && last.isAwaited === awaited;
    if (isOpen && last.role === role && last.term === term && hasSameStatus) return;
    const led = isOpen && last.role === 'leader';
    if (led && (role !== 'leader' || last.term !== term)) this.#endLeader(node, atUs);
    if (role === 'leader' && !(led && last.term === term)) this.#startLeader(node, term, atUs, index);
    if (isOpen && last.fromUs === atUs) {
      Object.assign(last, { role, term, status }, last.isUnreachable === isUnreachable ? {} : { isUnreachable });
      if (last.isAwaited !== awaited) last.isAwaited = awaited;
      return;
    }
    if (isOpen) last.toUs = atUs;
    spans.push({
      fromUs: atUs,
      toUs: Infinity,
      role,
      term,
      status,
      ...(isUnreachable && { isUnreachable }),
      ...(awaited && { isAwaited: awaited }),
    });
    this.#spanCount += 1;
    if (this.#spanCount > MAX_OUTLINE_SPANS) this.#mergeSpans();
  }

  #end(node: NodeId, atUs: number): void {
    this.#silentLeaders.delete(node);
    this.#endLeader(node, atUs);
    const last = this.#spans.get(node)?.at(-1);
    if (last !== undefined) last.toUs = Math.min(last.toUs, atUs);
  }

  #startLeader(node: NodeId, term: number, fromUs: number, index: number): void {
    const span = { fromUs, toUs: Infinity, node, term, index };
    this.#leaders.push(span);
    this.#openLeaders.set(node, span);
    if (this.#leaders.length > MAX_OUTLINE_SPANS) this.#leaders = dropShortest(this.#leaders);
  }

  #endLeader(node: NodeId, atUs: number): void {
    const span = this.#openLeaders.get(node);
    if (span !== undefined) span.toUs = atUs;
    this.#openLeaders.delete(node);
  }

  #mergeSpans(): void {
    this.#spanCount = 0;
    for (const [node, spans] of this.#spans) {
      const merged = mergeSpans(spans);
      this.#spans.set(node, merged);
      this.#spanCount += merged.length;
    }
  }

  #commit(atUs: number, entries: number): void {
    if (entries <= 0) return;
    while (Math.floor(atUs / this.#commits.stretchUs) >= MAX_STRETCHES) {
      const { stretchUs, counts } = this.#commits;
      const pairs = Array.from({ length: Math.ceil(counts.length / 2) }, (_, position) => 2 * position);
      this.#commits = {
        stretchUs: 2 * stretchUs,
        counts: pairs.map((position) => (counts[position] ?? 0) + (counts[position + 1] ?? 0)),
      };
    }
    const { stretchUs, counts } = this.#commits;
    const stretch = Math.floor(atUs / stretchUs);
    while (counts.length <= stretch) counts.push(0);
    counts[stretch] = (counts[stretch] ?? 0) + entries;
  }
}

interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The position of the first span that ends after that moment. */
export function spanIndexAt(spans: readonly Span[], atUs: number): number {
  return firstWhere(spans.length, (place) => (spans[place]?.toUs ?? Infinity) > atUs);
}

/** The span that contains the moment. */
export function spanAt<Found extends Span>(spans: readonly Found[], atUs: number): Found | undefined {
  const span = spans[spanIndexAt(spans, atUs)];
  return span !== undefined && span.fromUs <= atUs ? span : undefined;
}

/** Open spans count as the longest. */
const lengthOf = ({ fromUs, toUs }: Span): number => Math.min(toUs, Number.MAX_SAFE_INTEGER) - fromUs;

/** Drops the shorter half. */
function dropShortest<Kept extends Span>(spans: readonly Kept[]): Kept[] {
  const ranked = spans.toSorted((one, other) => lengthOf(one) - lengthOf(other));
  const dropped = new Set(ranked.slice(0, Math.floor(spans.length / 2)));
  return spans.filter((span) => !dropped.has(span));
}

/** Merges neighbours into groups of at least twice the median length. A group is what its longest span is, in the last term. */
function mergeSpans(spans: readonly Mutable<NodeSpan>[]): Mutable<NodeSpan>[] {
  const lengths = spans.map(lengthOf).sort((one, other) => one - other);
  const leastUs = 2 * (lengths[Math.floor(lengths.length / 2)] ?? 0);
  const merged: Mutable<NodeSpan>[] = [];
  let longestUs = 0;
  for (const span of spans) {
    const group = merged.at(-1);
    if (group === undefined || lengthOf(group) >= leastUs || lengthOf(span) >= leastUs) {
      merged.push(span);
      longestUs = lengthOf(span);
      continue;
    }
    if (lengthOf(span) > longestUs) {
      longestUs = lengthOf(span);
      Object.assign(group, {
        role: span.role,
        status: span.status,
        isUnreachable: span.isUnreachable,
        isAwaited: span.isAwaited,
      });
    }
    Object.assign(group, { toUs: span.toUs, term: span.term });
  }
  return merged;
}
