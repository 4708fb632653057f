import { useStore } from 'zustand';
import { capitalize, pluralize } from '../../../core/base/text.ts';
import { groupByCause } from '../../../exam/core/report/causes.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import type { BuildSession } from './build-session.ts';
import { aimedAt } from './exam-state.ts';
import { marks } from './marks.ts';

interface CauseListProps {
  readonly session: BuildSession;
  /** The check that the verdict is about. */
  readonly current: string | undefined;
}

/** One entry for each cause of failures or warnings, the worst first. */
export function CauseList({ session, current }: CauseListProps) {
  const exam = useStore(session.store, (state) => state.exam);
  // Causes of earlier code stand in, so that the list does not jump with each key.
  const outcomes = exam.isEnded ? exam.outcomes : new Map([...exam.earlier, ...exam.outcomes]);
  const causes = groupByCause(outcomes);
  if (causes.length === 0) return null;
  return (
    <ul className="cause-list" aria-label="Causes">
      {causes.map(({ kind, id, outcome, otherIds }) => {
        const ids = [id, ...otherIds];
        const shown = ids.find((one) => one === current) ?? aimedAt({ ...exam, outcomes }, id);
        const { Icon } = marks[outcome.type];
        return (
          <li key={id} data-mark={outcome.type} data-earlier={exam.outcomes.has(shown) ? undefined : ''}>
            <button type="button" aria-current={shown === current} onClick={() => session.pickCause(shown)}>
              <Icon size={17} aria-hidden="true" />
              <span>
                <Translatable as="b">{exam.checks.find((check) => check.id === shown)?.title}</Translatable>{' '}
                <Translatable className="note">
                  {capitalize(kind)}
                  {otherIds.length > 0 && `, in ${pluralize(ids.length, 'check')}`}
                </Translatable>
              </span>
            </button>
          </li>
        );
      })}
    </ul>
  );
}
