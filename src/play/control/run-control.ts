import type { ClusterControl } from './cluster-control.ts';

/** A cluster without the methods that act on it: its state, its clock, and its run as a whole. */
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
  | 'reset'
  | 'load'
  | 'endReplay'
  | 'takeBack'
>;
