import { ChevronLeft, ChevronRight } from 'lucide-react';
import { useMemo } from 'react';
import { usePlayground } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import type { EventFilter, EventIndex } from '../events/event-index.ts';
import { EventFilters } from '../events/event-filters.tsx';
import { countOf } from '../../../core/base/text.ts';

export interface Search {
  readonly filter: EventFilter;
  readonly setFilter: (filter: EventFilter) => void;
  /** Undefined while the filter is empty. */
  readonly found: EventIndex | undefined;
}

/** The fields of a search, and buttons to go from one found event to the next. */
export function DiagramSearch(props: Search & { readonly onSelect: (index: number) => void }) {
  const { filter, setFilter, found, onSelect } = props;
  const nodes = usePlayground(({ view }) => view.world.nodes);
  const cursor = usePlayground((playground) => playground.cursor) ?? Infinity;
  const actors = useMemo(() => [...nodes, 'c1', 'cluster'], [nodes]);
  const row = found?.rowOf(cursor) ?? -1;
  const steps = [
    { label: 'Previous found event', icon: ChevronLeft, index: found?.at(found.at(row) === cursor ? row - 1 : row) },
    { label: 'Next found event', icon: ChevronRight, index: found?.at(row + 1) },
  ];
  return (
    <div className="diagram-search">
      <h2>Search the diagram</h2>
      <EventFilters filter={filter} actors={actors} setFilter={setFilter} />
      <div className="diagram-found">
        <span className="note" role="status">
          {found === undefined ? 'The diagram marks the events that match.' : `${countOf(found.count)} found`}
        </span>
        {steps.map(({ label, icon, index }) => (
          <IconButton
            key={label}
            icon={icon}
            label={label}
            disabled={index === undefined}
            onClick={() => index !== undefined && onSelect(index)}
          />
        ))}
      </div>
    </div>
  );
}
