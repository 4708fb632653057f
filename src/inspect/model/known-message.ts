import type { Advice } from './guide.ts';

/** A part of the stored state of a server, which a restart does not change. */
export type Stored = 'data' | 'identity' | 'founding';

/** A warning, error or panic of a system. Its texts are whole sentences, and hold nothing from the line. */
export interface KnownMessage {
  readonly id: string;
  /** The line holds one of these, and matches `pattern`. Of several rows that fit, the first one counts. */
  readonly words: readonly string[];
  readonly pattern?: RegExp;
  readonly meaning: string;
  readonly steps: Advice;
  /** Replaces both if the line is repeated for minutes under one leader. It is then a cause. */
  readonly ifLasting?: { readonly meaning: string; readonly steps: Advice };
  /** It is only a symptom while the log shows that trouble. `meaning` then replaces one that the line no longer proves. */
  readonly canFollowFrom?: { readonly trouble: 'proxy' | 'gossip-key'; readonly meaning?: string };
  /** It says that the gossip keys of two agents differ. Raft does not use them, so the faults of Raft come first. */
  readonly isOfGossipKey?: boolean;
  /** A series of fewer lines than this is harmless. */
  readonly minCount?: number;
  /** What not to do. */
  readonly avoid?: string;
  /** The process ends, or does not start. */
  readonly isFatal?: boolean;
  /** The data of the server that wrote it is damaged or incomplete, so no recovery may start from it. */
  readonly isDataDamaged?: boolean;
  /** That damage is in the log, so a database beside it can still be restored. */
  readonly isOnlyLogDamaged?: boolean;
  /** A restart ends a message, unless it is about something stored. `isDataDamaged` implies `data`. */
  readonly about?: Stored;
  /** It tells why there is no leader, so it is over once there is one. */
  readonly endsWithLeader?: boolean;
  /** Returns true if the line says that only one side of a connection uses TLS, and that connection can be between members. */
  readonly isOfPeerScheme?: (line: string) => boolean;
  /** It is about the server's own entry in its member list, so the finding also quotes that list and the server's address. */
  readonly isOfOwnEntry?: boolean;
  /** It is logged once, and lasts until the message with this ID. */
  readonly lastsUntil?: string;
  /** It only ends another message, so no answer shows it. */
  readonly isHidden?: boolean;
  /** A `cause` can be the likely cause of an answer. A `symptom` follows from something else. `noise` is harmless. */
  readonly weight: 'cause' | 'symptom' | 'noise';
  /** Other programs write such lines, too, so they do not tell the system. */
  readonly isGeneric?: boolean;
}
