import { SlidersHorizontal } from 'lucide-react';
import { type SyntheticEvent, useEffect, useId, useRef, useState } from 'react';
import { eventKinds } from '../../../core/timeline/describe/describe.ts';
import type { ExportFilter } from '../../../core/timeline/export/excerpt.ts';
import { type FormatName, formatOf } from '../../../play/reports/formats.ts';
import { Button } from '../../widgets/button.tsx';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import { Select } from '../../widgets/select.tsx';

/** Microseconds have to stay exact. */
const MAX_TIME_MS = Number.MAX_SAFE_INTEGER / 1_000;

interface EventFilterProps {
  readonly format: FormatName;
  readonly nodes: readonly string[];
  /** Fields that it leaves out have the defaults of the format. */
  readonly filter: ExportFilter;
  readonly onChange: (filter: ExportFilter) => void;
}

/** The time, the kinds of events, the nodes or the key to export. */
export function EventFilter({ format, nodes, filter, onChange }: EventFilterProps) {
  const [isOpen, setOpen] = useState(false);
  const {
    kinds,
    heartbeats = false,
    isHistory = false,
    hasOneKey = false,
    hasOneNode = false,
    isState = false,
  } = formatOf(format);
  const hasOnlyEnd = isHistory || isState;
  const choices = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (isOpen) choices.current?.scrollIntoView({ block: 'nearest' });
  }, [isOpen]);
  const keyId = useId();
  const readTimes = ({ currentTarget }: SyntheticEvent): void => {
    const form = currentTarget.closest('form');
    if (form === null) return;
    const [fromUs, toUs] = ['from', 'to'].map(numbersOf(form)).map((ms) => (ms === undefined ? undefined : ms * 1_000));
    onChange({ ...filter, fromUs, toUs });
  };
  const time = (us: number | undefined) => ({ initial: us && us / 1_000, min: 0, max: MAX_TIME_MS });
  const allKinds = eventKinds.map(({ id }) => id);
  return (
    <>
      <div className="export-options">
        {hasOneNode && (
          <Select
            label="Node"
            choices={nodes.map((value) => ({ value, label: `Node ${value}` }))}
            value={filter.node ?? nodes[0] ?? ''}
            onChange={(node) => onChange({ ...filter, node })}
          />
        )}
        <Button icon={SlidersHorizontal} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {hasOnlyEnd ? 'Choose the end' : hasOneNode ? 'Choose time and events' : 'Choose time, events and nodes'}
        </Button>
        {hasOneKey && (
          <div className="export-option">
            <label htmlFor={keyId}>Key</label>
            <input
              id={keyId}
              className="field-input"
              placeholder="most used"
              autoCapitalize="none"
              spellCheck={false}
              value={filter.key ?? ''}
              onChange={({ target: { value } }) => onChange({ ...filter, key: value === '' ? undefined : value })}
            />
          </div>
        )}
        {!hasOnlyEnd && (
          <Checkbox
            checked={filter.heartbeats ?? heartbeats}
            onChange={(isChecked) => onChange({ ...filter, heartbeats: isChecked })}
          >
            Include heartbeats and timers
          </Checkbox>
        )}
      </div>
      <div ref={choices} className="event-choice" hidden={!isOpen}>
        <div className="export-option" onInput={readTimes}>
          {!hasOnlyEnd && <NumberField name="from" label="From (ms)" placeholder="start" {...time(filter.fromUs)} />}
          <NumberField name="to" label="To (ms)" placeholder="end" {...time(filter.toUs)} />
        </div>
        {!hasOnlyEnd && (
          <>
            <Checkboxes
              legend="Events"
              choices={eventKinds}
              chosen={filter.kinds ?? kinds}
              onChange={(next) => onChange({ ...filter, kinds: next ?? (kinds && allKinds) })}
            />
            {!hasOneNode && (
              <Checkboxes
                legend="Of"
                choices={['cluster', ...nodes, 'clients'].map((id) => ({ id, label: id }))}
                chosen={filter.actors}
                onChange={(actors) => onChange({ ...filter, actors })}
              />
            )}
          </>
        )}
      </div>
    </>
  );
}

interface CheckboxesProps<Id extends string> {
  readonly legend: string;
  readonly choices: readonly { readonly id: Id; readonly label: string; readonly meaning?: string }[];
  /** Undefined stands for all. */
  readonly chosen: readonly Id[] | undefined;
  readonly onChange: (chosen: readonly Id[] | undefined) => void;
}

function Checkboxes<Id extends string>({ legend, choices, chosen, onChange }: CheckboxesProps<Id>) {
  const isChosen = (id: Id): boolean => chosen?.includes(id) !== false;
  const choose = (changed: Id, isChecked: boolean): void => {
    const next = choices.map(({ id }) => id).filter((id) => (id === changed ? isChecked : isChosen(id)));
    onChange(next.length === choices.length ? undefined : next);
  };
  return (
    <fieldset>
      <legend>{legend}</legend>
      <div>
        {choices.map(({ id, label, meaning }) => (
          <Checkbox key={id} checked={isChosen(id)} onChange={(isChecked) => choose(id, isChecked)}>
            <span title={meaning}>{label}</span>
          </Checkbox>
        ))}
      </div>
    </fieldset>
  );
}
