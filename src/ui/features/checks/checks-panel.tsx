import {
  Check,
  ChevronDown,
  CircleDashed,
  CircleQuestionMark,
  Dices,
  type LucideIcon,
  ShieldCheck,
  ShieldQuestionMark,
  Unlink,
  X,
} from 'lucide-react';
import { memo } from 'react';
import { invariantCatalog, type InvariantName } from '../../../core/check/invariants/invariant-catalog.ts';
import { tellSkips } from '../../../core/check/invariants/skip-words.ts';
import type { RunChecker, RunReport } from '../../../core/check/run-checker.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { ClientEvidence, ExamEvidence, LaterViolations, ViolationEvidence } from './violation-evidence.tsx';
import { countOf, pluralize, secondsOf } from '../../../core/base/text.ts';
import { useRunMonitor } from '../../state/runs/use-run-monitor.ts';
import { tellStaleReads } from './stale-read-words.ts';
import { ruleTitles } from './rule-titles.ts';
import './checks.css';

/** Lists every check with its result, and the evidence of a violation. It fills its box. */
export function ChecksPanel() {
  const actions = useActions();
  const { run, hasViolation } = useRunMonitor();
  const isProgram = usePlayground(({ clock }) => clock.program !== undefined);
  return (
    <section className="panel checks" aria-label="Checks">
      {/* With a key, so that a violation appears at the top of a list that was scrolled. */}
      <div key={String(hasViolation)} className="checks-scroll">
        {run !== undefined && <Results run={run} hasViolation={hasViolation} />}
      </div>
      {!isProgram && (
        <div className="checks-tools">
          <Button icon={Unlink} onClick={() => actions.show('break-rules')}>
            Break a rule…
          </Button>
          <Button icon={Dices} onClick={() => actions.show('fuzz')}>
            Fuzz for bugs…
          </Button>
        </div>
      )}
    </section>
  );
}

function Results({ run, hasViolation }: { readonly run: RunChecker; readonly hasViolation: boolean }) {
  const { report } = run;
  const { violation } = report;
  const skipping = run.names.filter((name) => run.skipsOf(name).length > 0).map((name) => invariantCatalog[name].title);
  const Shield = skipping.length === 0 ? ShieldCheck : ShieldQuestionMark;
  return (
    <>
      {run.examFailure !== undefined && <ExamEvidence failure={run.examFailure} />}
      {violation !== undefined && <ViolationEvidence violation={violation} />}
      <ClientEvidence report={report} />
      {hasViolation && <LaterViolations violations={run.violations.slice(1)} />}
      <div className="checks-summary">
        {!hasViolation && (
          <h3>
            <Shield size={18} aria-hidden="true" />
            <Translatable>
              {skipping.length === 0 ? 'No violation so far' : 'No violation found, but checks were skipped'}
            </Translatable>
          </h3>
        )}
        <CheckedRange run={run} skipping={skipping} />
      </div>
      <ul className="invariant-list" aria-label="Invariants">
        {run.judgesClients && (
          <CheckRow
            title="Linearizability"
            section="Herlihy and Wing"
            text={`One order of the requests explains the answers that all clients got${report.staleReads.count > 0 ? ', apart from stale reads' : ''}.`}
            remark={tellStaleReads(report.staleReads)}
            {...clientResult(report)}
          />
        )}
        {run.names.map((name) => {
          const { title, section, text } = invariantCatalog[name];
          const checkCount = run.checkCount(name);
          return (
            <CheckRow
              key={name}
              title={title}
              section={section}
              text={text}
              result={invariantResult(run, name)}
              remark={tellSkips(run.skipsOf(name)) || undefined}
              count={checkCount === 0 ? '' : pluralize(checkCount, 'check')}
            />
          );
        })}
      </ul>
      {run.isReal && (
        <Translatable as="p" className="note">
          The other invariants need the order of events on different nodes, which the clocks of real nodes do not give.
          Linearizability needs the requests of all clients, and this page sees only its own.
        </Translatable>
      )}
    </>
  );
}

interface CheckRowProps {
  readonly title: string;
  readonly section: string;
  readonly text: string;
  readonly result: 'holds' | 'untested' | 'incomplete' | 'violated' | 'unknown';
  /** How often it was put to the test, in words. One vote or command is checked on several nodes and at several moments. */
  readonly count: string;
  /** The part of the run that the check leaves out. */
  readonly remark?: string | undefined;
}

const marks: Readonly<Record<CheckRowProps['result'], LucideIcon>> = {
  holds: Check,
  untested: CircleDashed,
  incomplete: CircleQuestionMark,
  violated: X,
  unknown: CircleQuestionMark,
};

/** One check, which unfolds to what it promises. */
const CheckRow = memo(function CheckRow({ title, section, text, result, count, remark }: CheckRowProps) {
  const Mark = marks[result];
  return (
    <li className="invariant" data-result={result}>
      <details>
        <summary title={text}>
          <Mark size={16} strokeWidth={result === 'holds' || result === 'violated' ? 2.75 : 2} aria-hidden="true" />
          <Translatable className="invariant-title">{title}</Translatable>{' '}
          <span className="invariant-count">
            {result === 'holds' ? count : [result, count].filter((part) => part !== '').join(': ')}
            {result === 'holds' && <span className="visually-hidden">, holds</span>}
          </span>
          <ChevronDown size={16} aria-hidden="true" />
        </summary>
        <Translatable as="p">
          <ExplainedText text={`${text.replace(/\.$/, '')} (${section}).`} />
        </Translatable>
      </details>
      {remark !== undefined && <p>{remark}</p>}
    </li>
  );
});

function invariantResult(run: RunChecker, name: InvariantName): CheckRowProps['result'] {
  if (run.violations.some(({ invariant }) => invariant === name)) return 'violated';
  if (run.skipsOf(name).length > 0) return 'incomplete';
  return run.checkCount(name) === 0 ? 'untested' : 'holds';
}

function clientResult({ verdict, ended, unwatched, from }: RunReport): Pick<CheckRowProps, 'result' | 'count'> {
  const requests = ended === 0 ? '' : pluralize(ended, 'request');
  if (verdict.type === 'not-linearizable') return { result: 'violated', count: requests };
  if (from > 0) return { result: 'unknown', count: 'the first requests were dropped' };
  if (verdict.type === 'unknown') return { result: 'unknown', count: `too many orders for "${verdict.key}"` };
  if (unwatched > 0) return { result: 'incomplete', count: `${pluralize(unwatched, 'request')} left out` };
  return { result: ended === 0 ? 'untested' : 'holds', count: requests };
}

interface CheckedRangeProps {
  readonly run: RunChecker;
  /** The titles of the invariants that skipped a comparison. Their rows can be out of sight. */
  readonly skipping: readonly string[];
}

/** Names the checked part of the run, which does not depend on the moment that the screen shows. */
function CheckedRange({ run: { report, isBehind }, skipping }: CheckedRangeProps) {
  const isRewound = usePlayground(({ cursor }) => cursor !== undefined);
  const sabotages = usePlayground(({ config }) => config.sabotages) ?? [];
  const start = report.from === 0 ? 'the whole run' : `from event ${countOf(report.from)}`;
  const named = skipping.length === 1 ? `“${skipping[0]}”` : `${skipping.length} invariants`;
  const exception = skipping.length === 0 ? '' : `, with gaps in ${named}`;
  return (
    <p className="note checked-range">
      {`${isBehind ? 'Catching up:' : 'Checked'} ${start} up to ${secondsOf(report.atUs)} s${exception}.`}
      {isRewound && <Translatable> The screen shows an earlier moment.</Translatable>}
      {sabotages.length > 0 && (
        <Translatable>{` Broken on purpose: ${sabotages.map((name) => ruleTitles[name]).join('; ')}.`}</Translatable>
      )}
    </p>
  );
}
