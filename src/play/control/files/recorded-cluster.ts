import type { InvariantName } from '../../../core/check/invariants/invariant-catalog.ts';
import { remarkOf } from '../../../core/check/left-out-lines.ts';
import type { Trace } from '../../../core/check/traces/trace.ts';
import { describeRecordedFailure } from '../../../core/timeline/describe/recorded-failure.ts';
import { type TimelineEvent, withoutRecord } from '../../../core/timeline/events/event.ts';
import type { Run } from '../../../core/run/run.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { World } from '../../../core/run/world.ts';
import type { ClockStatus } from '../clock-status.ts';
import type { ClusterControl } from '../cluster-control.ts';
import { ClusterError, READ_ONLY } from '../cluster-error.ts';
import type { ClusterStatus } from '../status-types.ts';
import type { ClusterUpdate } from '../cluster-update.ts';
import { requireSpeed } from '../clock-speed.ts';
import { statusOf } from '../cluster-status.ts';
import { RequestIds, UndoStack } from '../run/action-log.ts';
import { ClusterBase } from '../run/cluster-base.ts';

type FileFacts = Omit<Trace, 'events'>;

const AT_ITS_END = 'The file ends here. Go to an earlier moment to play it.';

/** The events of an opened file as a cluster that cannot be changed. It has no nodes, only its timeline. */
export class RecordedCluster extends ClusterBase implements ClusterControl {
  protected readonly undoStack = new UndoStack();
  protected readonly requestIds = new RequestIds();
  readonly #name: string;
  readonly #trace: FileFacts;
  readonly #timeline: Timeline;
  #speed = 1;

  constructor(name: string, trace: FileFacts, timeline: Timeline) {
    super();
    this.#name = name;
    this.#trace = trace;
    this.#timeline = timeline;
  }

  async status(): Promise<ClusterStatus> {
    const { seed, config } = this.#trace;
    return statusOf(this.#timeline, this.clockStatus, seed, config);
  }

  async events(): Promise<readonly TimelineEvent[]> {
    return this.#timeline.slice().map(withoutRecord);
  }

  async run(): Promise<Run> {
    throw new ClusterError('A file of events has no run that could be replayed. Save its timeline instead.');
  }

  async speed(timesRealTime: number): Promise<void> {
    requireSpeed(timesRealTime);
    this.#speed = timesRealTime;
    this.emitClock();
  }

  /** Nothing runs, so there is nothing to pause. */
  async pause(): Promise<void> {}

  async play(): Promise<void> {
    throw new ClusterError(AT_ITS_END);
  }

  async step(): Promise<readonly TimelineEvent[]> {
    throw new ClusterError(AT_ITS_END);
  }

  async advanceTo(): Promise<void> {
    throw new ClusterError(AT_ITS_END);
  }

  async deliverAll(): Promise<number> {
    throw new ClusterError(READ_ONLY);
  }

  async setBreakpoints(): Promise<void> {
    throw new ClusterError(READ_ONLY);
  }

  async reset(): Promise<void> {
    throw new ClusterError(READ_ONLY);
  }

  async load(): Promise<void> {
    throw new ClusterError(READ_ONLY);
  }

  async dispose(): Promise<void> {
    this.close();
  }

  protected exclusive<Value>(): Promise<Value> {
    return Promise.reject(new ClusterError(READ_ONLY));
  }

  protected catchUp(): View {
    return this.#timeline.view;
  }

  protected perform(): Promise<never> {
    return this.exclusive();
  }

  protected goBackBefore(): Promise<void> {
    return this.exclusive();
  }

  protected get world(): World {
    return this.#timeline.view.world;
  }

  protected get started(): ClusterUpdate {
    const { seed, config } = this.#trace;
    return { type: 'started', seed, config, timeline: this.#timeline, clock: this.clockStatus };
  }

  protected get clockStatus(): ClockStatus {
    const { format, hasOpenTimeUnit, origin, names, isPartial, remark, examFailure, deviceNames, startedAt } =
      this.#trace;
    const invariants: readonly InvariantName[] = this.#trace.invariants;
    return {
      nowUs: this.#timeline.view.atUs,
      playing: false,
      speed: this.#speed,
      pace: 1,
      replay: undefined,
      busy: undefined,
      file: {
        name: this.#name,
        format,
        origin,
        names,
        invariants,
        isPartial,
        ...(hasOpenTimeUnit && { hasOpenTimeUnit }),
        ...remarkOf(examFailure && describeRecordedFailure(examFailure), remark),
        ...(examFailure && { examFailure }),
        ...(deviceNames && { deviceNames }),
        ...(startedAt !== undefined && { startedAt }),
      },
    };
  }
}
