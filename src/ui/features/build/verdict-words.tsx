import { capitalize } from '../../../core/base/text.ts';
import { examRules, type ResultKind } from '../../../exam/core/rules/exam-rules.ts';
import { hasPaperRule } from '../../../exam/core/rules/paper-rules.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { Source } from './source.tsx';
import type { BuildVerdict } from './verdict.ts';

const meanings: Readonly<Record<ResultKind, string>> = {
  unsafe: 'A committed write can be lost or changed.',
  stuck: 'A node or the cluster stops working.',
  warning: 'A departure from the paper that did no harm in these runs.',
};

interface VerdictWordsProps {
  readonly verdict: BuildVerdict;
  /** False beside an editor, which marks the line. */
  readonly showsPlace: boolean;
  /** Shows the broken rule among the others. */
  readonly onCite: () => void;
}

export function VerdictWords({ verdict, showsPlace, onCite }: VerdictWordsProps) {
  const { title, text, source, remark, rule, place, stack } = verdict;
  const kind = rule && examRules[rule].kind;
  return (
    <div className="verdict-words" role="status" data-mark={verdict.kind}>
      <h2 data-long={title.length > 56 ? '' : undefined}>
        {/* The title of a running exam counts the scenarios. */}
        {verdict.kind === 'waiting' ? title : <Translatable>{title}</Translatable>}
      </h2>
      <p>
        {kind && (
          <Translatable as="strong" className="verdict-kind" title={meanings[kind]}>
            {capitalize(kind)}
          </Translatable>
        )}
        {kind && ' '}
        <Translatable>{text}</Translatable>{' '}
        {hasPaperRule(rule) ? (
          <button type="button" className="build-source" onClick={onCite}>
            {source}
          </button>
        ) : (
          <Source source={source} />
        )}
      </p>
      {stack && <pre className="verdict-stack">{stack.map((call) => `in ${call}`).join('\n')}</pre>}
      <Translatable as="p" className="note">
        {showsPlace && place !== undefined && (
          <>
            At <code>{place}</code>.{' '}
          </>
        )}
        {remark}
      </Translatable>
    </div>
  );
}
