import { ChevronDown, ChevronRight } from 'lucide-react';
import { timeOf } from '../../../core/timeline/events/event.ts';
import { useState } from 'react';
import type { EventTrace } from '../../../core/timeline/causes/causes.ts';
import { kindOf } from '../../../core/timeline/describe/describe.ts';
import { leaderChangeAt } from '../../../core/timeline/view/view.ts';
import { usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { WhatIfOffer } from '../actions/branch-items.tsx';
import { CarriedChanges } from '../carried-changes.tsx';
import { OutageCostButton } from '../events/outage-cost-button.tsx';
import { describeOnScreen } from '../../../play/narration/names/event-words.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import { explainReason } from '../events/explain-event.tsx';
import { WatchAgain } from '../events/leader-change.tsx';
import { useRunDiagram } from './run-diagram.ts';
import { windowAround } from './time-window.ts';
import { durationOf, pluralize } from '../../../core/base/text.ts';
import { EventDecisionLink } from '../decision/decision-link.tsx';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';
import { Translatable } from '../../widgets/translatable.tsx';

interface SelectedEventProps {
  readonly trace: EventTrace;
  readonly onSelect: (index: number) => void;
}

/** The selected event with its reason, what could have happened in its place, and the steps that led to it. */
export function SelectedEvent({ trace, onSelect }: SelectedEventProps) {
  const timeline = usePlayground((playground) => playground.timeline);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const origin = usePlayground((playground) => contextOf(playground).origin);
  const event = timeline.at(trace.index);
  if (event === undefined) return null;
  const description = describeOnScreen(event, { isFile, isReal });
  const change = leaderChangeAt(timeline.view, event);
  return (
    <div className="diagram-selected">
      <div role="status">
        <Translatable as="h2">{description.text}</Translatable>
        {event.event.type === 'message-sent' && <CarriedChanges message={event.event.message} className="lead" />}
        <Translatable as="p" className="lead">
          <ExplainedText text={explainReason(timeline, trace.index, origin, description)} />
        </Translatable>
      </div>
      <div className="diagram-offers">
        <EventDecisionLink index={trace.index} />
        <WhatIfOffer index={trace.index} />
        {change !== undefined && <WatchAgain change={change} />}
        {change !== undefined && <OutageCostButton change={change} />}
      </div>
      <Causes trace={trace} onSelect={onSelect} />
    </div>
  );
}

/** Types of events that show how one step led to the next, but not why. */
const transport: ReadonlySet<string> = new Set(['message', 'disk', 'timer']);

function Causes({ trace: { index: selected, causes, consequences }, onSelect }: SelectedEventProps) {
  const timeline = usePlayground((playground) => playground.timeline);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const { timeWindow } = useRunDiagram();
  const [isOpen, setOpen] = useState(false);
  const effect = timeline.at(selected);
  const atUs = effect === undefined ? 0 : timeOf(effect);
  const steps = causes.flatMap((index) => {
    const cause = timeline.at(index);
    return cause === undefined || transport.has(kindOf(cause.event)) ? [] : [{ index, cause }];
  });
  const spaced = (us: number): number => toSpaced(spacingOf(timeline), us);
  const moments = [causes[0], selected, consequences.at(-1)].flatMap((index) => timeline.at(index ?? -1)?.atUs ?? []);
  return (
    <>
      <div className="diagram-counts">
        <Button
          look="quiet"
          icon={isOpen ? ChevronDown : ChevronRight}
          aria-expanded={isOpen}
          disabled={steps.length === 0}
          onClick={() => setOpen(!isOpen)}
        >
          {`${causes.length === 0 ? '' : `${pluralize(causes.length, 'cause')}, `}${pluralize(consequences.length, 'effect')}`}
        </Button>
        <Button
          look="link"
          onClick={() => timeWindow.setState(windowAround(moments.map(spaced), spaced(timeline.view.atUs)))}
        >
          Zoom to them
        </Button>
      </div>
      {isOpen && (
        <ol className="diagram-causes">
          {steps.map(({ index, cause }) => (
            <li key={index}>
              <Button look="quiet" onClick={() => onSelect(index)}>
                <span className="note">{`${durationOf(Math.max(0, atUs - timeOf(cause)))} earlier`}</span>
                <span>{describeOnScreen(cause, { isFile, isReal }).text}</span>
              </Button>
            </li>
          ))}
        </ol>
      )}
    </>
  );
}
