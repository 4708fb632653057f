/** A running node. */
export interface HostedNode {
  readonly write: (line: string) => void;
  readonly setPaused: (isPaused: boolean) => void;
  /** Its listener hears nothing afterwards. */
  readonly kill: () => void;
}

export interface NodeListener {
  readonly onOutput: (line: string) => void;
  readonly onPrint: (line: string) => void;
  /** The node has ended by itself. `fault` continues "it …". */
  readonly onEnd: (fault: string) => void;
}

/** The clock and the processes of an exam in real time. */
export interface Host {
  /** The number of clusters that may run at once. */
  readonly maxClusters: number;
  readonly canPause: boolean;
  readonly nowMs: () => number;
  /** Returns a function that cancels the timer. */
  readonly setTimer: (afterMs: number, onEnd: () => void) => () => void;
  /** All starts with the same `disk` belong to one node of one cluster. */
  readonly start: (disk: string, listener: NodeListener) => HostedNode;
}
