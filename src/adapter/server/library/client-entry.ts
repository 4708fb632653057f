// The exports of `whitewater/client`, which loads no server.
export { RaftClient, type RaftClientOptions } from './raft-client.ts';
export { RaftStoreError, type RaftStoreErrorCode, type RaftStoreOutcome } from './store-error.ts';
export type { ReadMode } from './store-methods.ts';
