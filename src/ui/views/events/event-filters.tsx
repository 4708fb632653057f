import { ListFilter, Search } from 'lucide-react';
import { Popover } from 'radix-ui';
import { memo } from 'react';
import { eventKinds } from '../../../core/timeline/describe/describe.ts';
import { usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import type { EventFilter } from './event-index.ts';
import { OWN_CLIENT } from '../../../play/narration/names/event-words.ts';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import './event-filters.css';

interface EventFiltersProps {
  readonly filter: EventFilter;
  /** Nodes, clients and `cluster` for the person's actions. */
  readonly actors: readonly string[];
  readonly setFilter: (filter: EventFilter) => void;
}

/** The search for events, and a button that filters them by kind and by actor. */
export const EventFilters = memo(function EventFilters({ filter, actors, setFilter }: EventFiltersProps) {
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const nameOf = (actor: string): string => (!isFile && (actor === 'cluster' || actor === OWN_CLIENT) ? 'You' : actor);
  const chosen = filter.kinds.size + new Set([...filter.actors].map(nameOf)).size;
  return (
    <div className="event-filters" role="group" aria-label="Filter events">
      <label className="event-search">
        <Search size={16} aria-hidden="true" />
        <input
          type="search"
          className="field-input"
          aria-label="Search events"
          placeholder="Search events"
          title="Words in any order, for example: n1 term 3, key x, x=5, overwritten"
          autoComplete="off"
          spellCheck={false}
          value={filter.text}
          onChange={(event) => setFilter({ ...filter, text: event.target.value })}
        />
      </label>
      <Popover.Root>
        <Popover.Trigger asChild>
          <Button look={chosen === 0 ? 'quiet' : undefined} icon={ListFilter}>
            {chosen === 0 ? 'Filter' : `Filter (${chosen})`}
          </Button>
        </Popover.Trigger>
        <Popover.Portal>
          <Popover.Content
            className="popover event-choices"
            aria-label="Filter events"
            onCloseAutoFocus={keepMovedFocus}
            align="end"
            sideOffset={4}
            collisionPadding={8}
          >
            <Choices
              legend="Kinds"
              choices={eventKinds.map(({ id, label, meaning }) => ({ label, meaning, items: [id] }))}
              chosen={filter.kinds}
              onChange={(kinds) => setFilter({ ...filter, kinds })}
            />
            <Choices
              legend="Nodes and clients"
              choices={[...new Set(actors.map(nameOf))].map((label) => ({
                label,
                items: actors.filter((actor) => nameOf(actor) === label),
              }))}
              chosen={filter.actors}
              onChange={(next) => setFilter({ ...filter, actors: next })}
            />
            {chosen > 0 && (
              <Button look="link" onClick={() => setFilter({ ...filter, kinds: new Set(), actors: new Set() })}>
                Clear the filter
              </Button>
            )}
          </Popover.Content>
        </Popover.Portal>
      </Popover.Root>
    </div>
  );
});

interface ChoicesProps<Item> {
  readonly legend: string;
  /** Each turns its items on and off together. */
  readonly choices: readonly { readonly label: string; readonly meaning?: string; readonly items: readonly Item[] }[];
  readonly chosen: ReadonlySet<Item>;
  readonly onChange: (chosen: ReadonlySet<Item>) => void;
}

function Choices<Item>({ legend, choices, chosen, onChange }: ChoicesProps<Item>) {
  return (
    <fieldset>
      <legend>{legend}</legend>
      {choices.map(({ label, meaning, items }) => {
        const isOn = items.some((item) => chosen.has(item));
        const others = [...chosen].filter((item) => !items.includes(item));
        return (
          <Button
            key={label}
            aria-pressed={isOn}
            title={meaning}
            onClick={() => onChange(new Set(isOn ? others : [...others, ...items]))}
          >
            {label}
          </Button>
        );
      })}
    </fieldset>
  );
}
