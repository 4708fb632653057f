import { electionWarning } from '../../../core/timeline/timing/election-warning.ts';
import { type Switch, switchGroups } from '../../../core/run/named-settings.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { Checkbox } from '../../widgets/checkbox.tsx';

function replicationWarning({
  plainReplication,
  pipelining,
  maxInflightMessages,
  probeSilent,
}: Partial<RunConfig>): string | undefined {
  return plainReplication === true && (pipelining ?? maxInflightMessages ?? probeSilent) !== undefined
    ? 'Plain replication overrides No pipelining, Narrow window and Probe silent nodes.'
    : undefined;
}

interface SwitchListProps {
  readonly selected: readonly Switch[];
  readonly onChange: (selected: readonly Switch[]) => void;
}

export function SwitchList({ selected, onChange }: SwitchListProps) {
  const config = selected.reduce<Partial<RunConfig>>((all, { on }) => ({ ...all, ...on }), {});
  const warnings: Readonly<Record<string, string | undefined>> = {
    Elections: electionWarning(config),
    Replication: replicationWarning(config),
  };
  return switchGroups.map(([legend, group]) => (
    <fieldset key={legend} className="new-cluster-switches">
      <legend>{legend}</legend>
      {group.map((one) => (
        <Checkbox
          key={one.name}
          checked={selected.includes(one)}
          onChange={(isOn) => onChange(isOn ? [...selected, one] : selected.filter((other) => other !== one))}
        >
          <SwitchLabel {...one} />
        </Checkbox>
      ))}
      {warnings[legend] !== undefined && (
        <p className="warning" role="status">
          {warnings[legend]}
        </p>
      )}
    </fieldset>
  ));
}

/** The name of a switch, and in grey what it does. */
function SwitchLabel({ name, effect, section }: Switch) {
  return (
    <>
      {name}
      <span className="note">
        {effect !== undefined && `: ${effect}`}
        {section !== undefined && ` (${section})`}
      </span>
    </>
  );
}
