import { ArrowLeft, Download } from 'lucide-react';
import { memo, useEffect, useMemo, useRef, useState } from 'react';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { EventFilters } from './event-filters.tsx';
import { type EventFilter, everything, foldsDetails } from './event-index.ts';
import { EventList } from './event-list.tsx';
import { OWN_CLIENT } from '../../../play/narration/names/event-words.ts';
import { SelectedEvent } from './selected-event.tsx';
import { type EventRange, useEventIndex } from './use-event-index.ts';
import { countOf } from '../../../core/base/text.ts';
import './events.css';

interface EventsPanelProps {
  /** Left out: all events. */
  readonly range?: EventRange | undefined;
  /** The way back to the episodes, whose tab has its own export. */
  readonly back?: { readonly title: string; readonly onClick: () => void };
}

/** Lists the events with their reasons. It opens on elections, faults, requests and commits. */
export function EventsPanel({ range, back }: EventsPanelProps) {
  const [filter, setFilter] = useState<EventFilter>({ ...everything, details: false });
  const nodes = usePlayground((playground) => playground.view.world.nodes);
  const client = usePlayground((playground) => playground.view.requests.last()?.client ?? OWN_CLIENT);
  const actors = useMemo(() => [...new Set([...nodes, OWN_CLIENT, client, 'cluster'])], [nodes, client]);
  const index = useEventIndex(filter, range);
  return (
    <section className="panel events-panel" aria-label="Events">
      <div className="events-layout">
        <div className="events-tools">
          {back && <BackButton {...back} />}
          <EventFilters filter={filter} actors={actors} setFilter={setFilter} />
          {back === undefined && <ExportButton />}
        </div>
        <EventList index={index} />
        <SelectedEvent index={index} />
        <div className="events-folds" role="group" aria-label="Show more events">
          <Checkbox
            checked={!foldsDetails(filter)}
            disabled={!foldsDetails({ ...filter, details: false })}
            title="Messages, disk writes and the bookkeeping of each node. A search and a filter by kind always include them."
            onChange={(details) => setFilter({ ...filter, details })}
          >
            Details {foldsDetails(filter) && <Folded count={index.foldedDetails} />}
          </Checkbox>
          <Checkbox
            checked={filter.noise}
            title="Heartbeats, their replies, timers and repeated appends"
            onChange={(noise) => setFilter({ ...filter, noise })}
          >
            Heartbeats {!filter.noise && <Folded count={index.folded} />}
          </Checkbox>
        </div>
      </div>
    </section>
  );
}

/** It takes the focus, because the button that opened the list is gone. */
function BackButton({ title, onClick }: NonNullable<EventsPanelProps['back']>) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => button.current?.focus({ preventScroll: true }), []);
  return (
    <Button
      ref={button}
      className="events-back"
      look="quiet"
      icon={ArrowLeft}
      title="Back to the episodes"
      onClick={onClick}
    >
      {title}
    </Button>
  );
}

const ExportButton = memo(function ExportButton() {
  const actions = useActions();
  return (
    <Button className="events-export" look="quiet" icon={Download} onClick={() => actions.show('export-events')}>
      Export
    </Button>
  );
});

function Folded({ count }: { readonly count: number }) {
  return (
    <span className="note">
      {countOf(count)}
      <span className="events-fold-word"> folded</span>
    </span>
  );
}
