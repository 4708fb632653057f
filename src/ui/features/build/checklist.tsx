import { ChevronRight, CircleCheck, CircleDashed, CircleMinus, CircleX, type LucideIcon } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { Check } from '../../../exam/core/checks.ts';
import type { Outcome } from '../../../exam/core/exam.ts';
import { type Stage, stages } from '../../../exam/core/subject.ts';
import type { BuildSession } from './build-session.ts';
import type { ExamState } from './exam-state.ts';
import { hintOf } from './verdict.ts';

type Mark = Outcome['type'] | 'waiting';

const marks: Readonly<Record<Mark, { readonly Icon: LucideIcon; readonly label: string }>> = {
  passed: { Icon: CircleCheck, label: 'Passed' },
  failed: { Icon: CircleX, label: 'Failed' },
  'not-reached': { Icon: CircleMinus, label: 'Not reached' },
  'not-begun': { Icon: CircleDashed, label: 'Not begun' },
  waiting: { Icon: CircleDashed, label: 'Not run' },
};

/** The outcome of earlier code stands in, drawn pale, until the exam has got that far. */
function markOf({ outcomes, earlier, running, isEnded }: ExamState, { id, stage }: Check): Mark {
  const isReached = isEnded || (stage === 'random' && running?.id === id);
  return (outcomes.get(id) ?? (isReached ? undefined : earlier.get(id)))?.type ?? 'waiting';
}

/** Scrolls the list alone, because the page must stay where a person types. */
function revealCurrent(list: HTMLElement): void {
  const row = list.querySelector('[aria-current=true]')?.getBoundingClientRect();
  const top = list.querySelector('header')?.getBoundingClientRect().bottom ?? 0;
  const bottom = Math.min(innerHeight, list.getBoundingClientRect().bottom);
  if (row !== undefined && (row.top < top || row.bottom > bottom)) list.scrollBy(0, row.top - (top + bottom) / 2);
}

interface ChecklistProps {
  readonly session: BuildSession;
  readonly name: string;
  readonly remark: ReactNode;
}

/** The stages and their checks. A check opens its hint and its run. */
export function Checklist({ session, name, remark }: ChecklistProps) {
  const exam = useStore(session.store, (state) => state.exam);
  const pictured = useStore(
    session.store,
    ({ verdict, picked }) => picked ?? (verdict.kind === 'failed' ? verdict.pictured : undefined),
  );
  const opened = useStore(session.store, (state) => state.opened);
  const [toggled, setToggled] = useState<Partial<Record<Stage, boolean>>>({});
  const list = useRef<HTMLElement>(null);
  useEffect(() => {
    if (pictured !== undefined && list.current !== null) revealCurrent(list.current);
  }, [pictured]);
  const { checks } = exam;
  const first = (mark: Mark): Check | undefined => checks.find((check) => markOf(exam, check) === mark);
  const present = (checks.find(({ id }) => id === pictured) ?? first('failed') ?? first('not-begun') ?? checks[0])
    ?.stage;
  return (
    <nav ref={list} className="checklist" aria-label="Exam" aria-busy={!exam.isEnded}>
      <header>
        <h2 className="one-line" title={name}>
          {name}
        </h2>
        <p className="note">{remark}</p>
        <div className="checklist-bar" aria-hidden="true">
          {checks.map((check) => (
            <span
              key={check.id}
              data-mark={markOf(exam, check)}
              data-earlier={exam.outcomes.has(check.id) ? undefined : ''}
            />
          ))}
        </div>
      </header>
      {[...new Set(checks.map(({ stage }) => stage))].map((stage) => {
        const own = checks.filter((check) => check.stage === stage);
        const isOpen = toggled[stage] ?? (stage === present || own.some(({ id }) => id === opened));
        return (
          <section key={stage}>
            <h3>
              <button type="button" aria-expanded={isOpen} onClick={() => setToggled({ ...toggled, [stage]: !isOpen })}>
                <ChevronRight size={16} aria-hidden="true" />
                <span>{stages[stage].title}</span> <StageCount exam={exam} checks={own} />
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
                        aria-current={check.id === pictured}
                        aria-expanded={check.id === opened}
                        onClick={() => session.pick(check.id)}
                      >
                        <Icon size={17} role="img" aria-label={`${label}:`} />
                        <span>{check.title}</span>
                        <small>{check.scenario?.section.replace('Figure', 'Fig.')}</small>
                      </button>
                      {check.id === opened && <p className="note">{hintOf(check).text}</p>}
                    </li>
                  );
                })}
              </ul>
            )}
          </section>
        );
      })}
    </nav>
  );
}

function StageCount({ exam, checks }: { readonly exam: ExamState; readonly checks: readonly Check[] }) {
  const count = (mark: Mark): number => checks.filter((check) => markOf(exam, check) === mark).length;
  const isRandom = checks[0]?.stage === 'random';
  const run = isRandom ? exam.running?.run : undefined;
  if (run !== undefined) return <small>run {run}</small>;
  if (count('not-begun') === checks.length) return <small>not begun</small>;
  const random = count('failed') > 0 ? 'failed' : count('passed') > 0 ? 'passed' : exam.isEnded ? 'not run' : 'waiting';
  return (
    <small data-broken={count('failed') > 0 ? '' : undefined}>
      {isRandom ? random : `${count('passed')} of ${checks.length}`}
    </small>
  );
}
