import { sabotageCatalog, type SabotageNeed } from '../../../raft/sabotage.ts';
import { type SabotageName, sabotageNames } from '../../../raft/rules.ts';

/** The conditions under which a sabotage has a visible effect. */
const needs: Readonly<Record<SabotageNeed, string>> = {
  elections: 'many elections',
  restarts: 'restarts',
  'bare-majority': 'no more than a majority running',
  'empty-disks': 'nodes that lose their disks',
  'slow-disks': 'slow disks and restarts',
  duplicates: 'duplicated messages',
  delays: 'late messages',
  'small-appends': 'one entry per append, without pipelining',
  'even-nodes': 'an even number of nodes',
  membership: 'membership changes',
  learners: 'learners',
  joint: 'joint configurations',
  'pre-vote': 'pre-vote',
  transfers: 'leadership transfers',
  snapshots: 'snapshots',
  'read-index': 'reads by read index',
  'follower-reads': 'reads on followers',
  leases: 'leases',
  'long-leases': 'leases',
  drift: 'clocks that drift',
  retries: 'retried commands',
  sessions: 'sessions',
};

interface SabotageSwitchesProps {
  readonly selected: readonly SabotageName[];
  readonly onChange: (selected: readonly SabotageName[]) => void;
}

/** Lists every sabotage with its description, its section, and what makes it visible. */
export function SabotageSwitches({ selected, onChange }: SabotageSwitchesProps) {
  const toggle = (name: SabotageName): void =>
    onChange(sabotageNames.filter((one) => selected.includes(one) !== (one === name)));
  return (
    <>
      <p className="lead">
        Each makes all nodes break one rule. Most show only with faults: crashes, cut links and elections.
      </p>
      {[...new Set(sabotageNames.map((name) => sabotageCatalog[name].kind))].map((kind) => (
        <fieldset key={kind} className="switches">
          <legend>{kind}</legend>
          {sabotageNames
            .filter((name) => sabotageCatalog[name].kind === kind)
            .map((name) => (
              <label key={name}>
                <input type="checkbox" checked={selected.includes(name)} onChange={() => toggle(name)} />
                <span>
                  {sabotageCatalog[name].description}{' '}
                  <span className="note">
                    <code>{name}</code>, {sabotageCatalog[name].section}
                    {sabotageCatalog[name].needs.length > 0 &&
                      `; shows with ${sabotageCatalog[name].needs.map((need) => needs[need]).join(', ')}`}
                  </span>
                </span>
              </label>
            ))}
        </fieldset>
      ))}
    </>
  );
}
