/** Says whether an operation that failed may have been executed. */
export type RaftStoreOutcome =
  /** It was not executed. */
  | 'not-executed'
  /** There was no definite answer. It may have been executed. */
  | 'unknown'
  /** The store or the leader refused it. Nothing was changed. */
  | 'refused';

/** The reason of a {@link RaftStoreError}. */
export type RaftStoreErrorCode =
  /** An option of {@link RaftStore.start} or {@link RaftClient.connect} is invalid. */
  | 'WHITEWATER_INVALID_OPTION'
  /** The data folder or an address of the node cannot be used, or Node.js is too old. */
  | 'WHITEWATER_START_FAILED'
  /** An argument is invalid, or a key or value is too long. */
  | 'WHITEWATER_INVALID_ARGUMENT'
  /** The nodes refuse the token or the certificate of a {@link RaftClient}. */
  | 'WHITEWATER_UNAUTHORIZED'
  /** The store or the client was closed. */
  | 'WHITEWATER_CLOSED'
  /** The node stopped itself, for example because its disk failed. */
  | 'WHITEWATER_STOPPED'
  /** The store has reached its quota, or no majority of the nodes has space on its disks. Reads and deletes still work. */
  | 'WHITEWATER_NO_SPACE'
  /** No node accepted the operation before its deadline, or too many operations wait. */
  | 'WHITEWATER_UNAVAILABLE'
  /** There was no definite answer before the deadline. */
  | 'WHITEWATER_TIMEOUT'
  /** The store or the leader refused the operation. */
  | 'WHITEWATER_REFUSED';

/** An operation, the start of a store or the connection of a client failed. */
export class RaftStoreError extends Error {
  /** Always `RaftStoreError`. */
  override readonly name = 'RaftStoreError';
  /** Why it failed. Compare this and not the message, whose wording can change. */
  readonly code: RaftStoreErrorCode;
  /** Whether the operation may have been executed. Repeat an append only if this is not `unknown`. */
  readonly outcome: RaftStoreOutcome;
  /**
   * True if this {@link RaftClient} cannot recover, because another cluster has taken all addresses that it knows. Close it and connect
   * again. False means only that this is not known.
   */
  readonly mustReconnect: boolean;

  /** Creates an error, for example in a mock of the store. Throws a `TypeError` if `code` is not a {@link RaftStoreErrorCode}. */
  constructor(
    code: RaftStoreErrorCode,
    message: string,
    options?: { readonly cause?: unknown; readonly mustReconnect?: boolean },
  ) {
    super(message, options);
    if (!Object.hasOwn(outcomes, code)) {
      throw new TypeError(
        `The first argument of RaftStoreError must be a code such as WHITEWATER_TIMEOUT, but is ${code}.`,
      );
    }
    this.code = code;
    this.outcome = outcomes[code];
    this.mustReconnect = options?.mustReconnect ?? false;
  }
}

const outcomes: Readonly<Record<RaftStoreErrorCode, RaftStoreOutcome>> = {
  WHITEWATER_INVALID_OPTION: 'not-executed',
  WHITEWATER_START_FAILED: 'not-executed',
  WHITEWATER_INVALID_ARGUMENT: 'refused',
  WHITEWATER_UNAUTHORIZED: 'not-executed',
  WHITEWATER_CLOSED: 'not-executed',
  WHITEWATER_STOPPED: 'not-executed',
  WHITEWATER_NO_SPACE: 'not-executed',
  WHITEWATER_UNAVAILABLE: 'not-executed',
  WHITEWATER_TIMEOUT: 'unknown',
  WHITEWATER_REFUSED: 'refused',
};

/** @internal */
export function invalidOption(message: string): RaftStoreError {
  return new RaftStoreError('WHITEWATER_INVALID_OPTION', message);
}

/** @internal */
export function invalidArgument(message: string): RaftStoreError {
  return new RaftStoreError('WHITEWATER_INVALID_ARGUMENT', message);
}
