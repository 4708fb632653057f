import { FileText } from 'lucide-react';
import { useId } from 'react';
import type { TimeUnit } from '../../../core/check/traces/trace.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { openFile } from '../../state/runs/files.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { type Choice, Select } from '../../widgets/select.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './cards.css';

/** Says what the opened file is, and what it calls the nodes. */
export function FileCard() {
  const { show } = useActions();
  const file = usePlayground(({ clock }) => clock.file);
  const reported = usePlayground((playground) => playground.reported);
  if (file === undefined) return null;
  const isReported = file.name === reported;
  const names = Object.entries(file.names);
  return (
    <GuideCard
      className="file-card"
      icon={FileText}
      title={file.name}
      isTitleName
      aria-label="Opened file"
      tools={isReported && <Button onClick={() => show('inspect')}>What happened?</Button>}
    >
      {(!isReported || file.remark !== undefined) && (
        <Translatable as="p" className="note">
          {isReported || `This is ${file.format}. It can be looked at, but not changed. `}
          {file.remark}
        </Translatable>
      )}
      {names.length > 0 && (
        <dl aria-label="Names of the nodes in the file">
          {names.map(([node, name]) => (
            <div key={node}>
              <dt>{node}</dt>
              <dd>{name}</dd>
            </div>
          ))}
        </dl>
      )}
      {!isReported && file.hasOpenTimeUnit === true && <TimeUnitChoice />}
    </GuideCard>
  );
}

const units: readonly Choice<TimeUnit | 'inferred'>[] = [
  { value: 'inferred', label: 'Inferred' },
  { value: 's', label: 'Seconds' },
  { value: 'ms', label: 'Milliseconds' },
  { value: 'us', label: 'Microseconds' },
  { value: 'ns', label: 'Nanoseconds' },
];

/** Reads the trace again with the chosen unit. */
function TimeUnitChoice() {
  const id = useId();
  const store = usePlaygroundStore();
  const actions = useActions();
  const source = usePlayground((playground) => playground.source);
  if (source === undefined) return null;
  const choose = (unit: TimeUnit | 'inferred'): void =>
    actions.attempt(() => openFile(store, source.file, actions, unit === 'inferred' ? undefined : unit));
  return (
    <div className="file-time-unit">
      <label htmlFor={id}>Time unit in the file</label>
      <Select id={id} choices={units} value={source.timeUnit ?? 'inferred'} onChange={choose} />
    </div>
  );
}
