import { ChevronRight } from 'lucide-react';
import { useState } from 'react';
import { useStore } from 'zustand';
import type { Check } from '../../../exam/core/checks.ts';
import type { Status } from '../../../exam/core/report/conclusion.ts';
import { type Stage, stages } from '../../../exam/core/subject.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import type { BuildSession } from './build-session.ts';
import { type ExamState, runCountOf } from './exam-state.ts';
import { markOf, marks } from './marks.ts';
import { describeRuns, hintOf } from './verdict.ts';

interface ChecklistProps {
  readonly session: BuildSession;
  /** The check that the verdict is about. */
  readonly current: string | undefined;
}

/** The stages and their checks. A check opens its hint and its run. */
export function Checklist({ session, current }: ChecklistProps) {
  const exam = useStore(session.store, (state) => state.exam);
  const opened = useStore(session.store, (state) => state.opened);
  const [toggled, setToggled] = useState<Partial<Record<Stage, boolean>>>({});
  const { checks } = exam;
  const first = (mark: Status): Check | undefined => checks.find((check) => markOf(exam, check) === mark);
  // One cause can fail many checks. The list of causes stands for them, so the stages stay folded. Notes need the room, too.
  const present = first('failed') || exam.notes.length > 0 ? undefined : (first('not-begun') ?? checks[0])?.stage;
  return (
    <>
      {[...new Set(checks.map(({ stage }) => stage))].map((stage) => {
        const own = checks.filter((check) => check.stage === stage);
        const isOpen = toggled[stage] ?? (stage === present || own.some(({ id }) => id === opened));
        return (
          <section key={stage}>
            <h3>
              <button type="button" aria-expanded={isOpen} onClick={() => setToggled({ ...toggled, [stage]: !isOpen })}>
                <ChevronRight size={16} aria-hidden="true" />
                <Translatable>{stages[stage].title}</Translatable> <StageCount exam={exam} checks={own} />
              </button>
            </h3>
            {isOpen && (
              <ul>
                {own.map((check) => {
                  const mark = markOf(exam, check);
                  const { Icon, label } = marks[mark];
                  return (
                    <li key={check.id} data-mark={mark} data-earlier={exam.outcomes.has(check.id) ? undefined : ''}>
                      <button
                        type="button"
                        aria-current={check.id === current}
                        aria-expanded={check.id === opened}
                        onClick={() => session.pick(check.id)}
                      >
                        <Icon size={17} role="img" aria-label={`${label}:`} />
                        <Translatable>
                          {check.title}
                          {mark === 'not-applicable' && <small aria-hidden="true">{label}</small>}
                        </Translatable>
                        <small>{check.scenario?.section.replace('Figure', 'Fig.')}</small>
                      </button>
                      {check.id === opened && (
                        <Translatable as="p" className="note">
                          {hintOf(check).text}
                        </Translatable>
                      )}
                    </li>
                  );
                })}
              </ul>
            )}
          </section>
        );
      })}
    </>
  );
}

function StageCount({ exam, checks }: { readonly exam: ExamState; readonly checks: readonly Check[] }) {
  const count = (mark: Status): number => checks.filter((check) => markOf(exam, check) === mark).length;
  const isRandom = checks[0]?.stage === 'random';
  const run = isRandom ? exam.running?.run : undefined;
  const { plannedRuns } = runCountOf(exam);
  if (run !== undefined) {
    return <small>{plannedRuns === undefined ? `run ${run}` : `${run - 1} of ${plannedRuns}`}</small>;
  }
  const applicable = checks.length - count('not-applicable');
  if (applicable === 0) return <small>does not apply</small>;
  if (count('not-begun') === applicable) return <small>not begun</small>;
  if (count('not-judged') === applicable) return <small>not judged</small>;
  if (exam.isEnded && count('waiting') === checks.length) return <small>not run</small>;
  const passed = count('passed') + count('warned');
  const runs = describeRuns(exam.outcomes.get('random-faults')) ?? 'passed';
  const random = count('failed') > 0 ? 'failed' : passed > 0 ? runs : exam.isEnded ? 'not run' : 'waiting';
  return (
    <small data-broken={count('failed') > 0 ? '' : undefined}>{isRandom ? random : `${passed} of ${applicable}`}</small>
  );
}
