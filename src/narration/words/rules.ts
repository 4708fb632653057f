import { ruleCatalog, type RuleId } from '../../raft/rule-catalog.ts';
import type { Situation } from '../../timeline/account/situation.ts';

/** Returns the rules as sentences, each with its section. */
export function cite(_run: Pick<Situation, 'config' | 'origin' | 'view'>, ...rules: readonly RuleId[]): readonly string[] {
  return rules.map((rule) => `${ruleCatalog[rule].text.slice(0, -1)} (${ruleCatalog[rule].section}).`);
}
