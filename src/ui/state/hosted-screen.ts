import { createStore } from 'zustand/vanilla';

interface HostedScreen {
  /** The invitation covers the side panels. */
  readonly isInviting: boolean;
  /** The last invitation that has opened by itself. */
  readonly offered?: string;
  readonly isStartingOver: boolean;
}

/** What the parts of a hosted cluster share. It outlasts the change to a new cluster, and a file that is shown beside it. */
export const hostedScreen = createStore<HostedScreen>(() => ({ isInviting: false, isStartingOver: false }));
