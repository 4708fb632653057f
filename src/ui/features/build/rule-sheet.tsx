import { isBrokenBy, type PaperRule, paperRules } from '../../../exam/core/rules/paper-rules.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { Source } from './source.tsx';
import type { BuildVerdict } from './verdict.ts';

/** The rules of the paper. The one that the verdict names is marked. */
export function RuleSheet({ verdict }: { readonly verdict: BuildVerdict }) {
  const draw = (rule: PaperRule) => (
    <Translatable key={rule[0]} as="li" aria-current={isBrokenBy(rule, verdict.rule)}>
      {[...rule[0].split('`').entries()].map(([place, part]) =>
        place % 2 === 0 ? part : <code key={place}>{part}</code>,
      )}
    </Translatable>
  );
  return (
    <div className="rule-sheet" data-mark={verdict.kind}>
      {paperRules.map(({ title, rules, remarks }) => (
        <section key={title}>
          <Translatable as="h3">{title}</Translatable>
          {rules.length > 0 && <ol>{rules.map(draw)}</ol>}
          {remarks && <ul>{remarks.map(draw)}</ul>}
        </section>
      ))}
      <Translatable as="p" className="note">
        After <Source source="Figure 2" /> and <Source source="Figure 13" /> of the paper.
      </Translatable>
    </div>
  );
}
