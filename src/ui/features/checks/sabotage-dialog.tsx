import { Play } from 'lucide-react';
import { type SyntheticEvent, useState } from 'react';
import { hasHarmRun } from '../../../learn/harm/harm-runs.ts';
import { classicRules } from '../../../learn/harm/scripts.ts';
import { type SabotageName, sabotageNames } from '../../../core/raft/rules.ts';
import { sabotageCatalog, type SabotageNeed } from '../../../core/raft/sabotage.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { showHarm } from '../../state/runs/show-harm.ts';
import { useReplacingDialog } from '../../state/use-replacing-dialog.ts';
import { Button } from '../../widgets/button.tsx';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { capitalize, pluralize } from '../../../core/base/text.ts';
import { IncidentLink } from './incident-link.tsx';
import './sabotage-dialog.css';

/** Shows the harm of each broken rule, or starts a new cluster with the present settings, whose nodes break the chosen rules. */
export function SabotageDialog() {
  const [isOpen, setOpen] = useReplacingDialog('break-rules');
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Break rules on purpose"
      lead="“Show me” plays a short run in which the broken rule does harm. Or choose rules, and start a new cluster with the current size, seed and settings, in which every node has these bugs."
    >
      <SabotageForm close={() => setOpen(false)} />
    </ModalDialog>
  );
}

const otherRules = sabotageNames.filter((name) => !classicRules.includes(name));

const groups: readonly { readonly title: string; readonly names: readonly SabotageName[] }[] = [
  { title: 'Five classic rules', names: classicRules },
  ...[...new Set(otherRules.map((name) => sabotageCatalog[name].kind))].map((kind) => ({
    title: capitalize(kind),
    names: otherRules.filter((name) => sabotageCatalog[name].kind === kind),
  })),
];

function SabotageForm({ close }: { readonly close: () => void }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const present = usePlayground(({ config }) => config.sabotages) ?? [];
  const [selected, setSelected] = useState(present);
  const toggle = (name: SabotageName): void =>
    setSelected(sabotageNames.filter((one) => selected.includes(one) !== (one === name)));
  const show = (name: SabotageName): void => {
    actions.attempt(() => showHarm({ store, actions }, name));
    close();
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    const { control, seed, config, liveTimeline } = store.getState();
    const { newTiming, leaseMs } = liveTimeline.view.world;
    const leases = config.leases && { leases: { ...config.leases, durationMs: leaseMs ?? config.leases.durationMs } };
    const { sabotages: _, ...settings } = { ...config, ...newTiming, ...leases };
    const wanted = { seed, config: selected.length > 0 ? { ...settings, sabotages: selected } : settings };
    actions.rewind(undefined);
    actions.attempt(async () => {
      await actions.replaceRun((cluster) => cluster.reset(wanted));
      await control.play({ staysByHand: true });
    });
    close();
  };
  return (
    <form className="sabotage-form" onSubmit={submit}>
      {groups.map(({ title, names }) => (
        <fieldset key={title}>
          <Translatable as="legend">{title}</Translatable>
          {names.map((name) => (
            <div key={name} className="sabotage-row">
              <Checkbox checked={selected.includes(name)} onChange={() => toggle(name)}>
                <SabotageLabel name={name} />
              </Checkbox>
              {hasHarmRun(name) ? (
                <Button icon={Play} aria-label={`Show me: ${name}`} onClick={() => show(name)}>
                  Show me
                </Button>
              ) : (
                <Translatable
                  className="note"
                  title="The fuzzer has searched for a minute. A longer search may find a harm."
                >
                  No harm known
                </Translatable>
              )}
              <IncidentLink name={name} onOpen={close} />
            </div>
          ))}
        </fieldset>
      ))}
      <div className="form-buttons">
        <span className="note" role="status">
          {selected.length === 0 ? 'All rules hold' : `${pluralize(selected.length, 'rule')} broken`}
        </span>
        {selected.length > 0 && (
          <Button look="quiet" onClick={() => setSelected([])}>
            Clear
          </Button>
        )}
        <Button type="submit" look="primary">
          Start new cluster
        </Button>
      </div>
    </form>
  );
}

function SabotageLabel({ name }: { readonly name: SabotageName }) {
  const { description, section, needs: needed } = sabotageCatalog[name];
  return (
    <>
      <Translatable>{description}</Translatable>{' '}
      <Translatable className="note">
        <code>{name}</code>, {section}
        {needed.length > 0 && `. Shows with ${needed.map((need) => needs[need]).join(', ')}.`}
      </Translatable>
    </>
  );
}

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
  'apply-backlog': 'slow nodes that apply entries in small steps, and frequent elections',
};
