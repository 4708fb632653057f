import { memo, useId, useState } from 'react';
import { eventKinds } from '../../../timeline/describe.ts';
import { countOf } from '../../../timeline/words.ts';
import type { EventFilter } from './event-index.ts';

export interface EventFiltersProps {
  readonly filter: EventFilter;
  /** Nodes, clients and `cluster` for the person's actions. */
  readonly actors: readonly string[];
  /** How many heartbeats are folded. Left out: there is no choice to show them. */
  readonly folded?: number;
  readonly setFilter: (filter: EventFilter) => void;
}

export const EventFilters = memo(function EventFilters({ filter, actors, folded, setFilter }: EventFiltersProps) {
  const [open, setOpen] = useState(false);
  const chips = useId();
  const chosen = filter.kinds.size + filter.actors.size;
  return (
    <div className="event-filters" role="group" aria-label="Filter events">
      <div className="event-filter-line">
        <input
          type="search"
          aria-label="Search events"
          placeholder="Search events"
          title="Words in any order, for example: n1 term 3, key x, x=5, overwritten"
          autoComplete="off"
          spellCheck={false}
          value={filter.text}
          onChange={(event) => setFilter({ ...filter, text: event.target.value })}
        />
        {folded !== undefined && (
          <button
            type="button"
            aria-pressed={filter.noise}
            onClick={() => setFilter({ ...filter, noise: !filter.noise })}
            title="Heartbeats, their replies, timers and repeated appends"
          >
            {filter.noise ? 'Fold heartbeats' : `Heartbeats (${countOf(folded)} folded)`}
          </button>
        )}
        <button type="button" aria-expanded={open} aria-controls={chips} onClick={() => setOpen(!open)}>
          {chosen === 0 ? 'Filter' : `Filter (${chosen})`}
        </button>
      </div>
      <div id={chips} hidden={!open}>
        <div className="chips" role="group" aria-label="Kinds">
          {eventKinds.map(({ id, label, meaning }) => (
            <button
              key={id}
              type="button"
              className="chip"
              aria-pressed={filter.kinds.has(id)}
              title={meaning}
              onClick={() => setFilter({ ...filter, kinds: toggled(filter.kinds, id) })}
            >
              {label}
            </button>
          ))}
        </div>
        <div className="chips" role="group" aria-label="Nodes and clients">
          {actors.map((actor) => (
            <button
              key={actor}
              type="button"
              className="chip"
              aria-pressed={filter.actors.has(actor)}
              onClick={() => setFilter({ ...filter, actors: toggled(filter.actors, actor) })}
            >
              {actor === 'cluster' ? 'you' : actor}
            </button>
          ))}
          {chosen > 0 && (
            <button
              type="button"
              className="chip"
              onClick={() => setFilter({ ...filter, kinds: new Set(), actors: new Set() })}
            >
              Show all
            </button>
          )}
        </div>
      </div>
    </div>
  );
});

function toggled<Item>(set: ReadonlySet<Item>, item: Item): ReadonlySet<Item> {
  const next = new Set(set);
  if (!next.delete(item)) next.add(item);
  return next;
}
