import type { Recovered } from '../../../core/driver/ports.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { Simulator } from '../../../core/sim/simulator.ts';
import { isByMachine, type TimedAction } from '../../../core/run/action.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { MAX_RUN_US, type Run, RUN_TIME_LIMIT } from '../../../core/run/run.ts';
import { MAX_EVENTS, type Timeline } from '../../../core/timeline/timeline.ts';
import { packLater } from './pack-later.ts';
import { requestsOf } from '../../../core/timeline/request-queries/requests-of.ts';
import { createTimeline } from '../create-timeline.ts';
import { smallestLatencyUs, type World } from '../../../core/run/world.ts';
import type { Resume } from '../workers/worker-engine.ts';
import type { Engine, EventCounter, RestoredRun, SubstituteRun } from './engine.ts';
import type { SavedRun } from './journal.ts';
import { replayInSlices } from './simulated-engine.ts';
import { continueReplay, findSubstitute } from './substitute-run.ts';

const HOUR_US = 3_600_000_000;
/** How far the saved clock may be ahead of the last action and the last write, in virtual microseconds. */
export const MAX_IDLE_US = HOUR_US;

/** After this many events, their rate tells whether a run is long enough for a counter. */
const SAMPLE_EVENTS = 1_000;

export interface RestoreOptions {
  readonly createEngine: (resume: Resume) => Engine;
  /** Gets the share that is done, 0 to 1. */
  readonly onProgress: (share: number) => void;
  /** Left out: a long run takes longer to restore. */
  readonly countEvents?: (run: Run) => EventCounter;
}

/** Restores a cluster on its readable databases. If the replay of its run does not give them, returns a run with the same keys. */
export async function restoreFromDatabases(
  saved: SavedRun,
  databases: ReadonlyMap<NodeId, Recovered>,
  options: RestoreOptions,
): Promise<RestoredRun | SubstituteRun> {
  if (saved.hasNoDatabases === true) return restoreFromRecording(saved, options);
  if (endsByHand(saved.run)) return continueByHand(saved);
  const lastWrites = new Map([...databases].map(([node, { atUs }]) => [node, atUs]));
  const restored = await restoreCluster(saved, lastWrites, options);
  const substitute = await findSubstitute(saved, restored, databases);
  if (substitute === undefined) packLater(restored.timeline);
  else await restored.engine.dispose();
  return substitute ?? restored;
}

function endsByHand({ actions }: Run): boolean {
  return actions.flatMap(({ action }) => (action.type === 'set-by-hand' ? [action.isOn] : [])).at(-1) === true;
}

/** A power failure would spoil the sequence that the person is staging. By hand the moves decide everything, so the run is played again. */
function continueByHand(saved: SavedRun): SubstituteRun {
  const { run, remark } = withPlausibleClock(saved.run, new Map());
  const { seed, config, actions } = run;
  const { recording, atUs: movedUs } = continueReplay(saved, { actions, powerReturn: undefined });
  // In a replay the next move is due at the saved clock, and must not happen yet.
  if (recording.actions.length > actions.length) return { seed, config, recording, atUs: movedUs, remark };
  const atUs = Math.max(recording.untilUs, run.untilUs);
  return { seed, config, recording: { ...recording, untilUs: atUs }, atUs, remark };
}

/** Returns the recording of a run without databases, with a power failure at the moment that it had reached. */
async function restoreFromRecording(saved: SavedRun, options: RestoreOptions): Promise<SubstituteRun> {
  const { seed, config, untilUs } = saved.run;
  const actions = saved.recording?.actions.filter(({ atUs }) => atUs <= untilUs) ?? [];
  const marks = new Map(actions.map(({ mark }, position) => [position, { ...mark, replays: position }]));
  // No disk tells the moment of the last write, but each request has ended by its deadline. Only a load writes on.
  const load = actions.flatMap(({ action }) => (action.type === 'set-load' ? [action.load] : [])).at(-1);
  const endedUs =
    load !== undefined && untilUs <= MAX_RUN_US
      ? untilUs
      : (actions.at(-1)?.atUs ?? 0) + config.client.deadlineMs * 1_000;
  const played = { ...saved, run: { ...saved.run, actions }, marks };
  if (endsByHand(played.run)) return continueByHand(played);
  const restored = await restoreCluster(played, new Map(), options, Math.min(untilUs, endedUs));
  await restored.engine.dispose();
  return { seed, config, ...continueReplay(played, restored), remark: restored.remark };
}

/**
 * Restores a cluster whose page was closed. That was a power failure for all its nodes, and the run records it as one.
 *
 * The timeline is not saved: the simulator replays the run, which gives the same events. Only the moment of the power
 * failure is unknown, and the nodes' disks reveal it, because each write carries its moment. Let T be the latest write
 * on any disk, and L the smallest latency of a link. Workers run in windows of at most L, side by side. So every node
 * had reached T - L, and no node had received anything that was sent after T - L. A node whose last write is at w
 * therefore stopped at or after max(T - L, w), and wrote nothing later. A power failure just after max(T - L, w) gives
 * exactly the disks that are there. The saved clock can only make it later.
 *
 * The blocks of the timeline are not packed yet. Rejects if the run is longer than {@link MAX_RUN_US}.
 */
export async function restoreCluster(
  saved: SavedRun,
  lastWrites: ReadonlyMap<NodeId, number>,
  options: RestoreOptions,
  earliestUs?: number,
): Promise<RestoredRun> {
  const { run, remark } = withPlausibleClock(saved.run, lastWrites, earliestUs);
  const simulator = new Simulator({ seed: run.seed, config: run.config, recordsTurns: true });
  const timeline = createTimeline(run.config);
  // At once, because a long replay drops its first events within moments.
  requestsOf(timeline);
  const running = await replayToPowerFailure(run, lastWrites, simulator, timeline, options);
  const { world, nowUs, clientIncarnation, waiting } = simulator.saveState();
  const begun = new Set([...simulator.disks].filter(([, disk]) => disk.lastWriteUs >= 0).map(([node]) => node));
  const withoutPower = nodesWithoutPower(run);
  const nodes = world.nodes.filter((node) => running.includes(node) || withoutPower.has(node));
  const powerReturn = nodes.length === 0 ? undefined : ({ type: 'power-return', nodes } as const);
  return {
    engine: options.createEngine({ world, nowUs, clientIncarnation, begun, waiting }),
    // With the crashes that simulated disks caused after the last saved action.
    actions: simulator.takePerformed(),
    timeline,
    disks: simulator.disks,
    powerReturn,
    remark,
    compare: (events) => {
      simulator.takeEvents();
      if (powerReturn !== undefined) simulator.act(powerReturn);
      return compareStarts(events, simulator.takeEvents());
    },
  };
}

/**
 * Resolves to the nodes that were running. A timeline takes events much faster if it knows that it will drop them, so a counter runs
 * ahead in a long run. The power fails at the run's clock or later, so the timeline gets all events that the counter counts.
 */
async function replayToPowerFailure(
  run: Run,
  lastWrites: ReadonlyMap<NodeId, number>,
  simulator: Simulator,
  timeline: Timeline,
  { countEvents, onProgress }: RestoreOptions,
): Promise<readonly NodeId[]> {
  let counter: EventCounter | undefined;
  const append = (events: readonly TimelineEvent[]): void => {
    const { length } = timeline;
    if (length > SAMPLE_EVENTS && (length * run.untilUs) / simulator.nowUs > 2 * MAX_EVENTS) {
      counter ??= countEvents?.(run);
    }
    timeline.expectLength(counter?.eventCount ?? 0);
    timeline.append(events, { packs: false });
  };
  const replay = (actions: readonly TimedAction[]): Promise<void> =>
    replayInSlices(simulator, { actions, untilUs: actions.at(-1)?.atUs ?? 0 }, append, onProgress);
  try {
    await replay(run.actions);
    const running = simulator.world.nodes.filter((node) => simulator.world.machines[node]?.status !== 'down');
    await replay(powerFailures(run, simulator.world, running, lastWrites));
    return running;
  } finally {
    counter?.stop();
  }
}

/** Drops a saved clock that is far ahead of all actions and writes, because replaying up to it could take for ever. */
function withPlausibleClock(
  run: Run,
  lastWrites: ReadonlyMap<NodeId, number>,
  earliestUs = run.actions.at(-1)?.atUs ?? 0,
): { readonly run: Run; readonly remark: string | undefined } {
  const lastUs = Math.max(earliestUs, ...lastWrites.values());
  if (lastUs > MAX_RUN_US) {
    throw new Error(`it is longer than ${RUN_TIME_LIMIT}.`);
  }
  if (run.untilUs <= Math.min(lastUs + MAX_IDLE_US, MAX_RUN_US)) return { run, remark: undefined };
  const idle = hours(run.untilUs - lastUs);
  const remark = `The saved clock was ${idle} virtual hours ahead of the last action and the last write, so it was ignored.`;
  return { run: { ...run, untilUs: earliestUs }, remark };
}

function hours(us: number): number {
  return Math.round(us / HOUR_US);
}

/** Nodes that had lost their power when the page was closed: an earlier page was about to start them again. */
function nodesWithoutPower({ actions }: Run): ReadonlySet<NodeId> {
  const nodes = new Set<NodeId>();
  for (const { action } of actions.toReversed()) {
    // A disk may have failed its node between two power failures.
    if (action.type === 'crash') continue;
    if (action.type !== 'power-failure' || !isByMachine(action)) break;
    for (const node of action.nodes) nodes.add(node);
  }
  return nodes;
}

/** The power failure of each node, in order of time. The clients fail with the last of them. */
function powerFailures(
  run: Run,
  world: World,
  running: readonly NodeId[],
  lastWrites: ReadonlyMap<NodeId, number>,
): TimedAction[] {
  const earliestUs = Math.max(run.untilUs, Math.max(-1, ...lastWrites.values()) - smallestLatencyUs(world) + 1);
  const nodesByMoment = new Map<number, NodeId[]>();
  for (const node of running) {
    const atUs = Math.min(MAX_RUN_US, Math.max(earliestUs, (lastWrites.get(node) ?? -1) + 1));
    nodesByMoment.set(atUs, [...(nodesByMoment.get(atUs) ?? []), node]);
  }
  const failures = [...nodesByMoment].sort(([one], [other]) => one - other);
  if (failures.length === 0) failures.push([earliestUs, []]);
  return failures.map(([atUs, nodes], position) => ({
    atUs,
    action: { type: 'power-failure', nodes, clients: position === failures.length - 1 },
  }));
}

/** Describes the nodes that did not start as in the simulator, because their databases hold something else. */
function compareStarts(events: readonly TimelineEvent[], simulated: readonly TimelineEvent[]): string | undefined {
  const expected = startsOf(simulated);
  const different = [...startsOf(events)].filter(([node, start]) => expected.get(node) !== start).map(([node]) => node);
  if (different.length === 0) return undefined;
  return `The database of ${different.join(', ')} does not hold what the run says. A replay will differ from here on.`;
}

function startsOf(events: readonly TimelineEvent[]): ReadonlyMap<NodeId, string> {
  const starts = new Map<NodeId, string>();
  for (const { actor, event } of events) {
    // `store-restored` holds the content of the snapshot.
    if (event.type !== 'started' && event.type !== 'store-restored') continue;
    starts.set(actor, `${starts.get(actor) ?? ''}${JSON.stringify(event)}`);
  }
  return starts;
}
