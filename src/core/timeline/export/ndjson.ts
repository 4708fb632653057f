import { assumedStart } from '../events/assumed-start.ts';
import { describeRecordedFailure, type RecordedFailure } from '../describe/recorded-failure.ts';
import { type NodeStateReport, type TimelineEvent, withoutRecord } from '../events/event.ts';
import type { RunConfig } from '../../run/run.ts';
import { describeOldHeartbeats, type Excerpt, type RowPieces } from './excerpt.ts';
import type { Origin } from '../events/origin.ts';
import type { Action } from '../../run/action.ts';
import { linksOfKeys } from '../../run/links.ts';
import { isSameData, nodeIds } from '../../run/world.ts';
import { isAwaited, isAway } from '../view/absence.ts';
import type { NodeView, View } from '../view/view.ts';
import { isWaiting } from '../../run/waiting.ts';

export const TIMELINE_VERSION = 2;

/** The first line of a timeline file. */
export interface TimelineHeader {
  readonly format: 'whitewater-timeline';
  readonly version: typeof TIMELINE_VERSION;
  readonly seed: number;
  readonly config: RunConfig;
  /** The index of the first event that follows, counted from 0 since the run began. */
  readonly firstIndex: number;
  /** How many events before the first one were dropped. */
  readonly dropped: number;
  /** Files of earlier releases lack it. */
  readonly origin?: Origin;
  /** Set if the events come from a file that lacked some. */
  readonly isPartial?: boolean;
  /** Events that tell the state before the first event. Left out if that is the beginning of the run. */
  readonly state?: readonly TimelineEvent[];
  /** The kind of events that are missing between the first and the last. */
  readonly omits?: 'heartbeats' | 'events';
  /** The hue of each term, if the events that follow do not suffice to find it. */
  readonly termHues?: readonly (readonly [term: number, hue: number])[];
  /** The content of the file, in a few sentences. */
  readonly remark?: string;
  /** Set if the timeline ends with a failure of the exam. `remark` then says the same in words. */
  readonly examFailure?: RecordedFailure;
  /** The date and time of the moment 0 in a real cluster, with the offset of its page from UTC. */
  readonly startedAt?: string;
  /** The name of each node's device, in a cluster of `whitewater host`. */
  readonly deviceNames?: Readonly<Record<string, string>>;
  /** The invariants that the events suffice to check. Left out: all. */
  readonly invariants?: readonly string[];
}

/** A header, then one event per line. */
export function* writeNdjson(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  yield `${JSON.stringify(headerOf(excerpt))}\n`;
  for (const rows of pieces) {
    yield Array.from(rows, ({ event, isExported }) => (isExported ? lineOf(event) : '')).join('');
  }
}

export function lineOf(event: TimelineEvent): string {
  return `${JSON.stringify(withoutRecord(event))}\n`;
}

export function headerOf(excerpt: Excerpt): TimelineHeader {
  const { seed, config, firstIndex, dropped, filter, before, events, termHues } = excerpt;
  const { origin, invariants, isPartial = false, examFailure, startedAt, deviceNames } = excerpt.provenance;
  const hasFailure = examFailure !== undefined && (events.at(-1)?.atUs ?? -1) >= examFailure.atUs;
  const remark = describeOldHeartbeats(excerpt);
  const omits = filter.actors !== undefined || filter.kinds !== undefined ? 'events' : 'heartbeats';
  return {
    format: 'whitewater-timeline',
    version: TIMELINE_VERSION,
    seed,
    config,
    firstIndex,
    dropped,
    origin,
    ...(startedAt !== undefined && { startedAt }),
    ...(deviceNames && { deviceNames }),
    ...(isPartial && { isPartial }),
    ...(invariants && { invariants }),
    ...(remark !== undefined && { remark }),
    ...(hasFailure && { remark: describeRecordedFailure(examFailure), examFailure }),
    ...(firstIndex > 0 && { state: openingEvents(before, config, events[0]?.atUs ?? before.atUs) }),
    ...((omits === 'events' || filter.heartbeats !== true) && { omits }),
    ...((omits === 'events' || firstIndex > 0) && { termHues: [...termHues.byTerm] }),
  };
}

/**
 * Events that bring the first view of a run with this configuration to the state of `view`: machines, regions, cut links, waiting messages,
 * and what each node knows. They leave out messages in flight, and the settings of links, disks and clocks.
 */
function openingEvents(
  { world, nodes, messages, hasHearing, absence, isTrace }: View,
  config: RunConfig,
  atUs: number,
): readonly TimelineEvent[] {
  const opening: TimelineEvent[] = [];
  const act = (action: Action): void => {
    opening.push({ atUs, actor: 'cluster', event: { type: 'action', action } });
  };
  const configured = new Set(nodeIds(config.nodes));
  for (const node of world.nodes) if (!configured.has(node)) act({ type: 'start-node', node });
  if (isTrace === true) {
    for (const node of Object.values(nodes)) {
      opening.push({ atUs, actor: node.id, event: assumedStart(node.configuration) });
    }
  }
  if (world.byHand === true) act({ type: 'set-by-hand', isOn: true });
  const reports = world.nodes.flatMap((actor): TimelineEvent[] => {
    const node = nodes[actor];
    return node === undefined ? [] : [{ atUs, actor, event: { type: 'state-report', report: reportOf(node) } }];
  });
  // A check holds each message against the disk of its sender. So the reports precede them, and those from a replaced disk are left out.
  // The kills follow, because a message to a stopped node would be lost.
  const waiting = [...messages.values()].filter((one) => isWaiting(one) && nodes[one.from]?.diskId === undefined);
  if (waiting.length > 0) opening.push(...reports);
  for (const { messageId, from, to, message, isHeld } of waiting) {
    const sent = { messageId, to, dueUs: atUs, delivery: 'sent', isDuplicate: false, message, isByHand: true } as const;
    opening.push({ atUs, actor: from, event: { type: 'message-sent', ...sent } });
    if (isHeld === true) act({ type: 'change-message', messageId, from, to, change: { type: 'hold' } });
  }
  const away = world.nodes.filter((node) => isAway(absence) && isAwaited(absence, node));
  for (const node of world.nodes.filter((id) => !away.includes(id))) {
    const { status, isUnreachable, isShutDown, failure: reason = '' } = world.machines[node] ?? {};
    if (isUnreachable === true) act({ type: 'crash', node, reason, isUnreachable });
    else if (status === 'down') act({ type: 'kill', node, ...(isShutDown && { reason: 'removed' }) });
    if (status === 'paused') act({ type: 'pause', node });
  }
  if (!isSameData(world.regions, config.regions)) act({ type: 'set-regions', regions: world.regions });
  const links = linksOfKeys([...world.cuts]);
  if (links.length > 0) act({ type: 'cut', links });
  const losses = Object.values(nodes).flatMap(({ id: actor, lostPeers: lost = [] }): TimelineEvent[] =>
    lost.length === 0 ? [] : [{ atUs, actor, event: { type: 'connections-changed', lost } }],
  );
  const silences = Object.values(nodes).flatMap(({ id: actor, silence }): TimelineEvent[] =>
    hasHearing === true && silence !== undefined
      ? [{ atUs, actor, event: { type: 'stream-changed', state: 'lost' } }]
      : [],
  );
  // They come last, because a report or another action would end the absence.
  const absent = away.map((node): TimelineEvent => {
    const action = { type: 'crash', node, reason: world.machines[node]?.failure ?? '', isUnreachable: true } as const;
    return { atUs, actor: 'cluster', event: { type: 'action', action, isPageAway: true } };
  });
  return [...opening, ...reports, ...losses, ...silences, ...absent];
}

function reportOf(node: NodeView): NodeStateReport {
  const { role, term, votedFor, leader, votes, configuration, diskId, isRemoved, base, log, snapshot, receiving } =
    node;
  const { durableIndex, disk, commitIndex, lastApplied, progress, deadlineUs, transferTo, waitingReads, lease } = node;
  return {
    role,
    term,
    votedFor,
    leader,
    votes,
    configuration,
    ...(diskId !== undefined && { diskId }),
    ...(isRemoved && { isRemoved }),
    base,
    entries: log.toArray(),
    snapshot,
    receiving,
    durableIndex,
    disk: { term: disk.term, votedFor: disk.votedFor },
    commitIndex,
    lastApplied,
    progress,
    deadlineUs,
    transferTo,
    waitingReads,
    lease: {
      heldUntilUs: lease.heldUntilUs,
      promisedUntilUs: lease.promisedUntilUs,
      waitUntilUs: lease.waitUntilUs,
    },
    store: [...node.store.entries()],
    halted: node.halted,
    omitted: { entries: 0, keys: node.omittedKeys },
  };
}
