import type { NodeId } from '../../raft/types.ts';

/** The broken rule with which a run of the exam ends. The exam sees more than the events, so they alone need not show it. */
export interface RecordedFailure {
  /** The id of the rule, such as `votes-twice`. Files of earlier releases lack it. */
  readonly rule?: string;
  /** The rule, as a sentence. */
  readonly requirement: string;
  /** The place of the rule in the paper. */
  readonly source: string;
  /** What happened, in a sentence or two. */
  readonly what: string;
  readonly node: NodeId;
  readonly atUs: number;
  /** Sentences about how far the recorded events can be trusted. */
  readonly caveat?: string;
}

/** The failure and its rule, for the card of a file and the `remark` of its header. */
export function describeRecordedFailure({ what, requirement, source, caveat }: RecordedFailure): string {
  return `The exam has found: ${what} ${requirement} (${source})${caveat === undefined ? '' : ` ${caveat}`}`;
}
