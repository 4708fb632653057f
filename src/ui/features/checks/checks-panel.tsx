import { hasRun } from '../../../cluster/cluster-control.ts';
import { type EventRef, invariantCatalog, type Violation } from '../../../check/invariants/invariant-catalog.ts';
import { describe } from '../../../timeline/describe.ts';
import { countOf, pluralize, secondsOf } from '../../../timeline/words.ts';
import { useActions, usePlayground } from '../../shell/hooks.ts';
import './checks.css';
import type { RunChecker, RunReport } from '../../../check/run-checker.ts';
import { useRunMonitor } from '../../shell/runs/run-monitor.ts';

/** Lists every invariant with its result, and the evidence of a violation. It fills its box. */
export function ChecksPanel() {
  const { run } = useRunMonitor();
  return (
    <section className="panel invariants" aria-label="Invariants">
      {run !== undefined && (
        <>
          <div className="invariants-scroll">
            <Results run={run} />
          </div>
          <CheckedRange run={run} />
        </>
      )}
    </section>
  );
}

function Results({ run }: { readonly run: RunChecker }) {
  const { report } = run;
  const { violation, verdict } = report;
  return (
    <>
      {violation !== undefined && <ViolationEvidence violation={violation} />}
      {verdict.type === 'not-linearizable' && <ClientEvidence report={report} />}
      <ul className="invariant-list" aria-label="Invariants">
        {run.judgesClients && (
          <InvariantRow
            title="Linearizability"
            section="Herlihy and Wing"
            text="One order of the requests explains the answers that all clients got."
            {...clientResult(report)}
          />
        )}
        {run.names.map((name) => {
          const { title, section, text, counts } = invariantCatalog[name];
          const checkCount = run.checkCount(name);
          return (
            <InvariantRow
              key={name}
              title={title}
              section={section}
              text={text}
              result={violation?.invariant === name ? 'violated' : checkCount === 0 ? 'untested' : 'holds'}
              count={checkCount === 0 ? '' : pluralize(checkCount, counts[0], counts[1])}
            />
          );
        })}
      </ul>
      {run.isReal && (
        <p className="note">
          The other invariants need the order of events on different nodes, which the clocks of real nodes do not give.
          Linearizability needs the requests of all clients, and this page sees only its own.
        </p>
      )}
    </>
  );
}

interface InvariantRowProps {
  readonly title: string;
  readonly section: string;
  readonly text: string;
  readonly result: 'holds' | 'untested' | 'violated' | 'unknown';
  /** The events that put the invariant to the test, in words. */
  readonly count: string;
}

function InvariantRow({ title, section, text, result, count }: InvariantRowProps) {
  return (
    <li className="invariant" data-result={result} title={text}>
      <span className="invariant-mark" aria-hidden="true" />
      <span className="invariant-title one-line">
        {title} <span className="invariant-section">{section}</span>
      </span>
      <span className="invariant-count">{count}</span>
      <span className="invariant-result">{result}</span>
      <span className="visually-hidden">. {text}</span>
    </li>
  );
}

function clientResult({ verdict, ended, from }: RunReport): Pick<InvariantRowProps, 'result' | 'count'> {
  const requests = ended === 0 ? '' : pluralize(ended, 'request');
  if (verdict.type === 'not-linearizable') return { result: 'violated', count: requests };
  if (from > 0) return { result: 'unknown', count: 'the first requests were dropped' };
  if (verdict.type === 'unknown') return { result: 'unknown', count: `too many orders for "${verdict.key}"` };
  return { result: ended === 0 ? 'untested' : 'holds', count: requests };
}

/** Names the checked part of the run, which does not depend on the moment that the screen shows. */
function CheckedRange({ run: { report, isBehind } }: { readonly run: RunChecker }) {
  const isRewound = usePlayground(({ cursor }) => cursor !== undefined);
  const sabotages = usePlayground(({ config }) => config.sabotages) ?? [];
  const start = report.from === 0 ? 'the whole run' : `from event ${countOf(report.from)}`;
  const words = [
    `${isBehind ? 'Catching up' : 'Checked'}: ${start} up to ${secondsOf(report.atUs)}`,
    ...(isRewound ? ['the screen shows an earlier moment'] : []),
    ...(sabotages.length > 0 ? [`broken on purpose: ${sabotages.join(', ')}`] : []),
  ].join(' · ');
  return (
    <p className="panel-foot" title={words}>
      {words}
    </p>
  );
}

function ViolationEvidence({ violation }: { readonly violation: Violation }) {
  const { title, text } = invariantCatalog[violation.invariant];
  const sabotages = usePlayground(({ config }) => config.sabotages) ?? [];
  const { nodes, entries } = violation;
  return (
    <section className="violation" aria-label={`Violated: ${title}`}>
      <h3>
        Violated: {title} <span className="invariant-section">{violation.section}</span>
      </h3>
      <p>{violation.description}</p>
      <p className="note">{text}</p>
      <EventList events={violation.events} />
      <p className="note">
        {nodes.length === 1 ? 'Node' : 'Nodes'}: {nodes.join(', ')}
        {entries.length > 0 && ` · Entries: ${entries.map(({ index, term }) => `${index} of term ${term}`).join(', ')}`}
        {sabotages.length > 0 && ` · This run is broken on purpose: ${sabotages.join(', ')}`}
      </p>
    </section>
  );
}

function ClientEvidence({ report: { verdict, culprit } }: { readonly report: RunReport }) {
  const timeline = usePlayground((playground) => playground.timeline);
  if (verdict.type !== 'not-linearizable') return null;
  const events = (culprit === undefined ? [] : [culprit.invokedAt, culprit.returnedAt]).flatMap((index) => {
    const event = timeline.at(index);
    return event === undefined ? [] : [{ index, event }];
  });
  return (
    <section className="violation" aria-label="Violated: Linearizability">
      <h3>Violated: Linearizability</h3>
      <p>
        No order of the operations on <code>{verdict.key}</code> explains the answers that its clients got
        {culprit === undefined ? '.' : `: this request of ${culprit.client} fits into none.`}
      </p>
      <EventList events={events} />
    </section>
  );
}

function EventList({ events }: { readonly events: readonly EventRef[] }) {
  return (
    <ol className="violation-events" aria-label="Evidence">
      {events.map((event) => (
        <li key={event.index}>
          <EventButton {...event} />
        </li>
      ))}
    </ol>
  );
}

/** An event; a click shows the cluster just after it. */
function EventButton({ index, event }: EventRef) {
  const actions = useActions();
  const isShown = usePlayground(({ cursor, timeline }) => (cursor ?? timeline.length - 1) === index);
  // The simulator plays a dropped stretch of a run again.
  const isDropped = usePlayground(({ clock, liveTimeline }) => !hasRun(clock) && index < liveTimeline.first);
  return (
    <button
      type="button"
      className="moment"
      aria-current={isShown ? 'step' : undefined}
      disabled={isDropped}
      title={isDropped ? 'The timeline no longer holds this event.' : 'Show the cluster just after this event'}
      onClick={() => actions.rewind(index)}
    >
      <span className="moment-time">{secondsOf(event.atUs)}</span>
      <span>{describe(event).text}</span>
    </button>
  );
}

/** Checks the run while it is mounted, whichever panel is open. It tells screen readers of a violation, once. */
export function InvariantWatcher() {
  const { report: { violation, verdict } = {} } = useRunMonitor().run ?? {};
  return (
    <p className="visually-hidden" role="alert">
      {violation !== undefined
        ? `Violated: ${invariantCatalog[violation.invariant].title}. ${violation.description}`
        : verdict?.type === 'not-linearizable' && 'The history of the clients is not linearizable.'}
    </p>
  );
}

/** Marks the tab of the invariants after a violation. */
export function ViolationMark() {
  if (!useRunMonitor().hasViolation) return null;
  return (
    <span className="tab-mark" title="Violation found">
      <span className="visually-hidden"> (violation found)</span>
    </span>
  );
}
