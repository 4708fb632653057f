import type { InvariantName } from '../../core/check/invariants/invariant-catalog.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { Action, TimedAction } from '../../core/run/action.ts';
import type { Breakpoint } from './breakpoint.ts';
import type { RecordedFailure } from '../../core/timeline/describe/recorded-failure.ts';
import type { Origin } from '../../core/timeline/events/origin.ts';
import type { Slowdown } from './run/slowdown.ts';
import type { RealTime } from './real-status.ts';

export interface ClockStatus {
  readonly nowUs: number;
  readonly playing: boolean;
  /** The requested virtual time per real time, 0.001 to 20. At Auto it is the usual speed, between two slowdowns. */
  readonly speed: number;
  readonly isAuto?: boolean;
  /** Set while Auto runs slower than `speed`. */
  readonly slowdown?: Slowdown | undefined;
  /** The share of the requested speed that the machine reaches, 0 to 1. */
  readonly pace: number;
  /** Set while a loaded run is being replayed. It ends at `untilUs` virtual microseconds. */
  readonly replay: { readonly untilUs: number; readonly actionsLeft: number } | undefined;
  /** The reason why the cluster is busy, as a short phrase for people. Code reads {@link task} instead. */
  readonly busy: string | undefined;
  /** The present task of the cluster. It is set exactly while {@link busy} is. */
  readonly task?: ClockTask | undefined;
  readonly progress?: BusyProgress | undefined;
  /** Set while the cluster does not have its saved run. Its seed, config, timeline and time are placeholders then. */
  readonly missingRun?: MissingRun | undefined;
  /** Set between the deliveries of {@link ClusterControl.deliverAll}. */
  readonly isDeliveringAll?: boolean;
  /** The action that {@link ClusterControl.undo} would undo. */
  readonly undoable?: Action | undefined;
  /** The moment to which undo goes back, if that action has no inverse. */
  readonly undoBackToUs?: number | undefined;
  /** On a real cluster: the actions that undo performs. */
  readonly inverse?: readonly Action[] | undefined;
  /** The action that {@link ClusterControl.takeBack} would take back, and the one that {@link ClusterControl.redo} would restore. */
  readonly lastAction?: Action | undefined;
  readonly redoable?: Action | undefined;
  /** All actions of the command, if `undoable`, `lastAction` or `redoable` is the first of several. */
  readonly undoableGroup?: readonly TimedAction[] | undefined;
  readonly lastGroup?: readonly TimedAction[] | undefined;
  readonly redoableGroup?: readonly TimedAction[] | undefined;
  readonly breakpoints?: readonly Breakpoint[];
  /** Set for an opened file, which is read-only. Its time has stopped at its last event. */
  readonly file?: OpenedFile;
  /** Set for a real cluster. Its time cannot be stopped: play, pause and speed affect only the view. */
  readonly real?: RealTime;
  /** Set while the nodes run a person's program. Its run plays the same only with that program, so it is never stored. */
  readonly program?: ShownProgram;
}

/** `going-to-moment` rebuilds a recorded run up to a moment, for a branch, a link, Undo or Redo. `going-back` does so for the command `undo`. */
export type ClockTask = 'starting' | 'restoring' | 'fast-forwarding' | 'going-to-moment' | 'going-back';

/** `awaited`: the run is on its way. `failed`: it arrives only after a reload, because a part of the page did not load. */
export type MissingRun = 'awaited' | 'failed';

export interface ShownProgram {
  readonly name: string;
  /** The invariants that its events suffice to check. */
  readonly invariants: readonly InvariantName[];
}

/** A file of events that is shown in place of a cluster. */
export interface OpenedFile {
  readonly name: string;
  /** Continues "This is …": `a ShiViz log`. */
  readonly format: string;
  /** The file does not name the unit of its times, so a person can choose it. */
  readonly hasOpenTimeUnit?: true;
  readonly origin: Origin;
  /** When the timeline of a real cluster began; see `start-date.ts`. */
  readonly startedAt?: string;
  /** The names that the file gives to the nodes, if they are others. */
  readonly names: Readonly<Record<NodeId, string>>;
  /** The invariants that its events suffice to check. */
  readonly invariants: readonly InvariantName[];
  /** Some state before the first event is unknown. */
  readonly isPartial: boolean;
  /** Sentences for the reader: the failure of an exam, and what the file leaves out. */
  readonly remark?: string;
  /** Set if the file ends with a failure of the exam. */
  readonly examFailure?: RecordedFailure;
  /** The name of each node's device, in a cluster of `whitewater host`. */
  readonly deviceNames?: Readonly<Record<string, string>>;
}

/** True if the cluster plays a run of our own nodes, which can be saved, linked and replayed anywhere. */
export function hasRun(clock: ClockStatus): boolean {
  return isSimulated(clock) && clock.program === undefined;
}

/** True if the cluster runs in virtual time, so that it can continue with a change from any of its moments. */
export function isSimulated({ real, file }: ClockStatus): boolean {
  return real === undefined && file === undefined;
}

/** `share` is 0 to 1. If `canStop` is true, pausing ends the work where it is. */
export interface BusyProgress {
  readonly share: number;
  readonly canStop: boolean;
}

/** The longest additional wait for the errors of real nodes' clocks. */
export const MAX_DOUBT_US = 250_000;
