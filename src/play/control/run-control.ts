import type { ClusterControl } from './cluster-control.ts';

/** A cluster without the methods that act on it or replace its run: its state, its clock, and its run as a whole. */
export type RunControl = Pick<
  ClusterControl,
  | 'status'
  | 'events'
  | 'run'
  | 'wholeRun'
  | 'subscribe'
  | 'dispose'
  | 'play'
  | 'pause'
  | 'pauseAt'
  | 'speed'
  | 'pacer'
  | 'recordsRefusals'
  | 'step'
  | 'advanceTo'
  | 'setBreakpoints'
  | 'endReplay'
  | 'takeBack'
>;

/** The screen gets it only from the saved runs, which first save the present run. */
export type ReplacingControl = RunControl & Pick<ClusterControl, 'reset' | 'load'>;
