import { ArrowRight, Check, Minus, Unlink, X } from 'lucide-react';
import type { ReactNode } from 'react';
import type { DecisionWords } from '../../../play/narration/words/decision-words.ts';
import type { SabotageName } from '../../../core/raft/rules.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './decision-steps.css';

const icons = { passed: Check, failed: X, noted: Minus, broken: Unlink };

interface DecisionStepsProps {
  readonly words: Pick<DecisionWords, 'checks' | 'effects' | 'gap'>;
  /** Left out where a person cannot leave for another run. */
  readonly onShowHarm?: ((rule: SabotageName) => void) | undefined;
}

/** The checks of a decision in their order, and then its effects. */
export function DecisionSteps({ words: { checks, effects, gap }, onShowHarm }: DecisionStepsProps): ReactNode {
  return (
    <>
      {gap !== undefined && (
        <Translatable as="p" className="note">
          {gap}
        </Translatable>
      )}
      <ol className="decision-steps">
        {checks.map(({ heading, mark, text, section, isDeciding, broken, sabotage }, place) => {
          const Icon = icons[mark];
          return (
            <li key={`${String(place)} ${text}`} data-mark={mark}>
              {heading !== undefined && (
                <Translatable as="p" className="note decision-input">
                  {heading}
                </Translatable>
              )}
              <Icon size={16} role="img" aria-label={mark} />
              <div>
                <span className="decision-section">
                  <ExplainedText text={section} />
                </span>
                <Translatable as={isDeciding ? 'strong' : 'span'}>{text}</Translatable>{' '}
                {broken !== undefined && (
                  <Translatable as="p" className="decision-broken">
                    {broken}
                  </Translatable>
                )}
                {sabotage !== undefined && onShowHarm !== undefined && (
                  <Button look="link" onClick={() => onShowHarm(sabotage)}>
                    What goes wrong without this rule?
                  </Button>
                )}
              </div>
            </li>
          );
        })}
        {effects.map((text, place) => (
          <li key={`${String(place)} ${text}`}>
            <ArrowRight size={16} role="img" aria-label="then" />
            <div>
              <Translatable>{text}</Translatable>
            </div>
          </li>
        ))}
      </ol>
    </>
  );
}
