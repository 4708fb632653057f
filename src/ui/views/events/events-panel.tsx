import { useMemo, useState } from 'react';
import { usePlayground } from '../../shell/hooks.ts';
import { EventFilters } from './event-filters.tsx';
import { everything } from './event-index.ts';
import { EventList, useEventIndex } from './event-list.tsx';
import './events.css';

export function EventsPanel() {
  const [filter, setFilter] = useState(everything);
  const nodes = usePlayground((playground) => playground.view.world.nodes);
  const client = usePlayground((playground) => playground.view.requests.last()?.client);
  const actors = useMemo(() => [...nodes, client ?? 'c1', 'cluster'], [nodes, client]);
  const index = useEventIndex(filter);
  return (
    <section className="panel timeline" aria-label="Timeline">
      <EventFilters filter={filter} actors={actors} folded={index.folded} setFilter={setFilter} />
      <EventList index={index} />
    </section>
  );
}
