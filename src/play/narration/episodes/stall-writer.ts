import { readTimeoutClause } from '../../../core/kv/attempt-reasons.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { type EventBody, timeOf } from '../../../core/timeline/events/event.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { type Period, type Stall, STALL_US } from '../../../core/timeline/view/stall-record.ts';
import { findLastStall, hasLapsed, isToldStall } from '../../../core/timeline/view/stalls.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { type LastingFault, listFaultsInForce, type TimedWorld } from './faults-in-force.ts';
import { findStallCause, type StallCause } from './stall-causes.ts';
import { takeWhere } from './stretches.ts';

/** A stall that outages do not explain. */
export interface NotedStall extends Stall {
  readonly cause: StallCause | undefined;
  /** Those that were in force at any time of it. */
  readonly faults: readonly LastingFault[];
  /** When the cluster first committed a write in it, if that was a second or more before its end. */
  readonly committedUs: number | undefined;
}

/** A disk write or an attempt counts towards the cause of a stall from this length on. A busy disk has many short writes. */
const LONG_WAIT_US = 250_000;

/** No stall fits between two looks at the view. */
const LOOK_EVERY_US = STALL_US / 2;

/**
 * Takes the stalls from the views, and adds what the events show of their causes. It measures nothing itself, so a stall has the same
 * figures wherever it is told.
 *
 * A live reader has to fold each view that it needs. So this reads one only twice a second, and at each request during a long wait. It
 * chooses those moments from the requests alone, which _Timeline_ and a report both see.
 */
export class StallWriter {
  readonly #config: RunConfig;
  readonly #fromUs: number;
  readonly #ended: NotedStall[] = [];
  readonly #worlds: TimedWorld[];
  readonly #slowWrites = new Map<NodeId, Period[]>();
  readonly #timeouts = new Map<NodeId, Period[]>();
  /** When the last disk write of each node began. */
  readonly #writingSinceUs = new Map<NodeId, number>();
  /** The last attempt at each open write. */
  readonly #attempts = new Map<string, { readonly node: NodeId; readonly atUs: number } | undefined>();
  /** When the first node applied each recent write, and the index of the last. */
  readonly #commitsUs: number[] = [];
  #appliedIndex: number;
  /** How many of the view's stalls had ended at the last look. */
  #endedCount: number;
  #nextLookUs = 0;
  /** A stall as it was at its last outcome. The fold ends it only at the next write, when another node can lead. */
  #paused: NotedStall | undefined;

  constructor(config: RunConfig, before: View, fromUs: number) {
    this.#config = config;
    this.#fromUs = fromUs;
    this.#worlds = [{ fromUs, world: before.world }];
    this.#appliedIndex = before.applied?.last.index ?? 0;
    this.#endedCount = before.stalls.totals.count;
    for (const { id, diskWrite } of Object.values(before.nodes)) {
      if (diskWrite !== undefined) this.#writingSinceUs.set(id, diskWrite.startedUs);
    }
  }

  see(row: Row): void {
    const { atUs, actor, event } = row.event;
    switch (event.type) {
      case 'action':
        if (event.action.type === 'request') return;
        this.#worlds.push({ fromUs: atUs, world: row.after.world });
        return this.#look(row.after);
      case 'disk-write-started':
        this.#writingSinceUs.set(actor, atUs);
        return;
      case 'durable':
        addLongWait(this.#slowWrites, actor, this.#writingSinceUs.get(actor) ?? atUs, atUs);
        this.#writingSinceUs.delete(actor);
        return;
      case 'applied':
        if (event.change === undefined || event.entry.index <= this.#appliedIndex) return;
        this.#appliedIndex = event.entry.index;
        if (this.#attempts.size > 0) this.#commitsUs.push(timeOf(row.event));
        return;
      case 'request-attempted':
        return this.#noteAttempt(row, event);
      case 'request-submitted':
        if (event.operation.type !== 'get') this.#attempts.set(event.requestId, undefined);
        break;
      case 'request-ended':
        this.#attempts.delete(event.requestId);
        break;
      default:
        return;
    }
    if (atUs >= this.#nextLookUs) this.#look(row.after);
  }

  /** The stalls up to that view, which must be the one after the last event seen. Oldest first. */
  list(view: View): readonly NotedStall[] {
    const last = findLastStall(view, view.atUs);
    return [...this.#ended, ...this.#explainAll([...this.#listNew(view), ...(last ? [last] : [])], view)];
  }

  /** Removes the stalls that had ended before that moment. */
  forgetBefore(atUs: number): void {
    takeWhere(this.#ended, ({ toUs }) => toUs < atUs);
  }

  #noteAttempt({ event: timed }: Row, event: Extract<EventBody, { readonly type: 'request-attempted' }>): void {
    if (!this.#attempts.has(event.requestId)) return;
    const last = this.#attempts.get(event.requestId);
    this.#attempts.set(event.requestId, { node: event.node, atUs: timed.atUs });
    if (last !== undefined && (timed.lastAttempt?.cause ?? readTimeoutClause(event.reason)) === 'no-answer') {
      addLongWait(this.#timeouts, last.node, last.atUs, timed.atUs);
    }
  }

  #look(view: View): void {
    const { atUs, stalls } = view;
    this.#ended.push(...this.#explainAll(this.#listNew(view), view));
    this.#endedCount = stalls.totals.count;
    const { wait } = stalls;
    const last = wait?.isWaiting === false ? findLastStall(view, atUs) : undefined;
    [this.#paused] = last === undefined ? [] : this.#explainAll([last], view);
    const neededFromUs = wait === undefined || hasLapsed(wait, atUs) ? atUs : wait.fromUs;
    this.#nextLookUs = neededFromUs + LOOK_EVERY_US;
    while ((this.#worlds[1]?.fromUs ?? Infinity) <= neededFromUs) this.#worlds.shift();
    takeWhere(this.#commitsUs, (commitUs) => commitUs <= neededFromUs);
    for (const periods of [...this.#slowWrites.values(), ...this.#timeouts.values()]) {
      while ((periods[0]?.toUs ?? Infinity) <= neededFromUs) periods.shift();
    }
  }

  #listNew({ stalls: { ended, totals } }: View): readonly Stall[] {
    return ended.slice(Math.max(0, ended.length - (totals.count - this.#endedCount)));
  }

  #explainAll(stalls: readonly Stall[], view: View): readonly NotedStall[] {
    return stalls.filter((one) => isToldStall(one) && one.toUs > this.#fromUs).map((one) => this.#explain(one, view));
  }

  #explain(stall: Stall, view: View): NotedStall {
    const { fromUs, toUs } = stall;
    if (this.#paused?.fromUs === fromUs && this.#paused.toUs === toUs && stall.isOngoing !== true) return this.#paused;
    // Several actions at one moment leave only the world of the last.
    const during = this.#worlds.flatMap((one, place, all) => {
      const startUs = Math.max(one.fromUs, fromUs);
      return startUs < Math.min(all[place + 1]?.fromUs ?? Infinity, toUs) ? { ...one, fromUs: startUs } : [];
    });
    const slowWrites = new Map(
      Object.values(view.nodes).map(({ id, diskWrite }) => [
        id,
        [...(this.#slowWrites.get(id) ?? []), ...(diskWrite ? [{ fromUs: diskWrite.startedUs, toUs: Infinity }] : [])],
      ]),
    );
    const worlds = during.map(({ world }) => world);
    return {
      ...stall,
      cause: findStallCause(stall, { view, worlds, slowWrites, timeouts: this.#timeouts }),
      faults: listFaultsInForce(during, this.#config),
      committedUs: this.#commitsUs.find((commitUs) => commitUs > fromUs && commitUs <= toUs - STALL_US),
    };
  }
}

/** Joins it to the node's last wait if they overlap, because a load has hundreds of attempts at a time. */
function addLongWait(byNode: Map<NodeId, Period[]>, node: NodeId, fromUs: number, toUs: number): void {
  if (toUs - fromUs < LONG_WAIT_US) return;
  const periods = byNode.get(node) ?? [];
  const joined = (periods.at(-1)?.toUs ?? -1) >= fromUs ? periods.pop() : undefined;
  periods.push({ fromUs: Math.min(fromUs, joined?.fromUs ?? fromUs), toUs });
  byNode.set(node, periods);
}
