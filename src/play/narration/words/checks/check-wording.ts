import type { CheckKind, Comparison } from '../../../../core/raft/check.ts';
import type { Voice } from '../voice.ts';

/** The sign beside a check. `noted` means that the check chooses between two ways, and neither is a failure. */
export type Mark = 'passed' | 'failed' | 'noted';

/**
 * The phrases for one kind of check, which is a comparison that a node makes before it decides. `wordCheck` joins them.
 *
 * - An intact rule gives `fact` and `consequence`: "It has voted for n2 in term 3" and ", and may repeat that vote".
 * - If a sabotage has changed the result, `fact` stands alone. Then `action` names both results: "The broken rule makes it treat
 *   the message as current. Raft demands that it reject the message."
 */
export interface CheckWording<Kind extends CheckKind> {
  /** The source of the rule, such as "§5.2" or {@link OWN_RULE}. */
  readonly section: string | ((values: Comparison<Kind>) => string);
  /** States the compared values, without a full stop. It must stay true whatever a broken rule concludes from them. */
  readonly fact: (values: Comparison<Kind>, voice: Voice) => string;
  /** What the intact rule concludes. It continues `fact`, so it begins with its own punctuation. */
  readonly consequence?: (values: Comparison<Kind>, voice: Voice) => string | undefined;
  /** By default, the check has passed if its result is `true`, and has failed otherwise. */
  readonly mark?: (values: Comparison<Kind>) => Mark;
  /** What a node does with that result, such as "reject the message". Only a rule that a sabotage can break needs it. */
  readonly action?: (result: Comparison<Kind>['result'], values: Comparison<Kind>) => string;
}

export type CheckWordings<Kinds extends CheckKind> = { readonly [Kind in Kinds]: CheckWording<Kind> };

/** The `section` of a rule that neither the paper nor the thesis has. */
export const OWN_RULE = 'our own rule';
/** Begins the `section` of a rule that we have changed. */
export const VARIANT_OF = 'variant of';

export const failedIf = (hasFailed: boolean): Mark => (hasFailed ? 'failed' : 'passed');
export const noted = (): Mark => 'noted';
