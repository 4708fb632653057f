import { Play, ShieldX } from 'lucide-react';
import { timeOf } from '../../../core/timeline/events/event.ts';
import type { ReactNode } from 'react';
import { type EventRef, invariantCatalog, type Violation } from '../../../core/check/invariants/invariant-catalog.ts';
import { withMissedWrite } from '../../../core/check/linearizability/missed-write-words.ts';
import type { RunReport } from '../../../core/check/run-checker.ts';
import { hasRun, isSimulated } from '../../../play/control/clock-status.ts';
import type { RecordedFailure } from '../../../core/timeline/describe/recorded-failure.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { describeOnScreen, OWN_CLIENT } from '../../../play/narration/names/event-words.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { listed, secondsOf } from '../../../core/base/text.ts';
import './violation-evidence.css';

/** Shows the promise of an invariant, and the events, nodes and entries that contradict it. */
export function ViolationEvidence({ violation }: { readonly violation: Violation }) {
  const { title, text } = invariantCatalog[violation.invariant];
  const hues = usePlayground(({ liveTimeline }) => liveTimeline.view.termHues);
  const { nodes, entries, section } = violation;
  return (
    <Evidence title={title} description={violation.description} events={violation.events}>
      <p className="violation-parts">
        <span className="note">{`On ${listed(nodes)}`}</span>
        {[...new Map(entries.map(({ index, term }) => [`entry ${index} of term ${term}`, term]))].map(
          ([name, term]) => (
            <span key={name} className="violation-entry" style={{ color: termColor(term, hues) }}>
              {name}
            </span>
          ),
        )}
      </p>
      <Translatable as="p" className="note">
        <ExplainedText text={`The rule (${section}): ${text}`} />
      </Translatable>
    </Evidence>
  );
}

/** Lists the violations after the first one, and offers to continue a run that has stopped. */
export function LaterViolations({ violations }: { readonly violations: readonly Violation[] }) {
  const { playback } = useActions();
  const canContinue = usePlayground(
    ({ clock, playback: past }) => isSimulated(clock) && !(past?.isPlaying ?? clock.playing),
  );
  return (
    <>
      {violations.length > 0 && (
        <section className="violation" aria-label="Later violations">
          <Translatable as="h3">Later violations</Translatable>
          <ol className="violation-events later-violations">
            {violations.map(({ invariant, description, events }) => {
              const last = events.at(-1);
              return (
                last && (
                  <li key={`${invariant} ${last.index}`}>
                    <EventButton {...last}>
                      <strong>{invariantCatalog[invariant].title}.</strong> {description}
                    </EventButton>
                  </li>
                )
              );
            })}
          </ol>
        </section>
      )}
      {canContinue && (
        <Button className="continue-run" icon={Play} onClick={() => playback.play()}>
          Continue past the violation
        </Button>
      )}
    </>
  );
}

/** The rule that the exam has found broken. It sees more than the events, so no invariant needs to show it. */
export function ExamEvidence({ failure }: { readonly failure: RecordedFailure }) {
  return (
    <Evidence title="A rule of the exam" description={failure.what} events={[]}>
      <Translatable as="p" className="note">
        <ExplainedText text={`The rule (${failure.source}): ${failure.requirement}`} />
      </Translatable>
    </Evidence>
  );
}

/** The request whose answer no order explains, if there is one. */
export function ClientEvidence({ report: { verdict, culprit, missedWrite } }: { readonly report: RunReport }) {
  const timeline = usePlayground((playground) => playground.timeline);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  if (verdict.type !== 'not-linearizable') return null;
  const events = (culprit === undefined ? [] : [culprit.invokedAt, culprit.returnedAt]).flatMap((index) => {
    const event = timeline.at(index);
    return event === undefined ? [] : [{ index, event }];
  });
  const owner = culprit?.client === OWN_CLIENT && !isFile ? 'yours' : culprit?.client;
  return (
    <Evidence
      title="Linearizability"
      description={
        <>
          No order of the operations on <code>{verdict.key}</code> explains the answers that its clients got
          {withMissedWrite(owner === undefined ? '.' : `: this request of ${owner} fits into none.`, missedWrite)}
        </>
      }
      events={events}
    />
  );
}

interface EvidenceProps {
  readonly title: string;
  readonly description: ReactNode;
  /** In the order of time. The last one is the violation. */
  readonly events: readonly EventRef[];
  readonly children?: ReactNode;
}

function Evidence({ title, description, events, children }: EvidenceProps) {
  return (
    <section className="violation" aria-label={`Violated: ${title}`}>
      <h3>
        <ShieldX size={18} aria-hidden="true" />
        <Translatable>{`Violated: ${title}`}</Translatable>
      </h3>
      <Translatable as="p">{description}</Translatable>
      <ol className="violation-events" aria-label="Evidence">
        {events.map((event) => (
          <li key={event.index}>
            <EventButton {...event} />
          </li>
        ))}
      </ol>
      {children}
    </section>
  );
}

/** An event; a click shows the cluster just after it. */
function EventButton({ index, event, children }: EventRef & { readonly children?: ReactNode }) {
  const actions = useActions();
  const isShown = usePlayground(({ cursor, timeline }) => (cursor ?? timeline.length - 1) === index);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  // The simulator plays a dropped stretch of a run again.
  const isDropped = usePlayground(
    ({ clock, liveTimeline }) => !hasRun(clock) && index < liveTimeline.archive.start.index,
  );
  return (
    <button
      type="button"
      className="moment"
      aria-current={isShown ? 'step' : undefined}
      disabled={isDropped}
      title={isDropped ? 'The timeline no longer holds this event.' : 'Show the cluster just after this event'}
      onClick={() => actions.rewind(index)}
    >
      <span className="moment-time">{`${secondsOf(timeOf(event))} s`}</span>
      <span className="moment-dot" />
      <Translatable>{children ?? describeOnScreen(event, { isFile }).text}</Translatable>
    </button>
  );
}
