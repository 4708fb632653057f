import { listed } from '../../base/text.ts';
import { ruleCatalog, type RuleId } from '../../raft/rule-catalog.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Deposal } from '../../timeline/account/election-causes.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import type { LeaderChange } from '../../timeline/view/view.ts';

/** The latest news in plain words, and the exact rules behind it. */
export interface CaptionText {
  readonly text: string;
  readonly why: readonly string[];
  /** Tells whether the text is true at a later moment. Absent if it is only known to be true while it is the latest news. */
  readonly holds?: (later: Situation) => boolean;
  /** The election that the caption is about, which a person can watch again. */
  readonly change?: LeaderChange;
  /** A leader that cannot commit, to which a person can send a write. */
  readonly oldLeader?: NodeId;
  /** A fall of a leader that pre-vote prevents, which a person can try. */
  readonly deposal?: Deposal;
}

/** A sentence about the past stays true. */
export const always = (): boolean => true;

/** A caption, and the virtual moment from which it holds. */
export type News = CaptionText & { readonly atUs: number };

export function cite(...rules: readonly RuleId[]): readonly string[] {
  return rules.map((rule) => `${ruleCatalog[rule].text.slice(0, -1)} (${ruleCatalog[rule].section}).`);
}

/** Lists a few nodes by name, and counts more of them. */
export function nameNodes(ids: readonly NodeId[], maxNames = 4): string {
  return ids.length > maxNames ? `${ids.length} nodes` : listed(ids);
}

/** Chooses the verb for these nodes. */
export function verbFor(ids: readonly NodeId[], one: string, many: string): string {
  return ids.length === 1 ? one : many;
}
