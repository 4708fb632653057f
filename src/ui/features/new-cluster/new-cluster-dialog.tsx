import { Check, Dices } from 'lucide-react';
import { type SyntheticEvent, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import {
  leasesToSee,
  MAX_SEED,
  newClusterConfig,
  type RunConfig,
  sessionsToSee,
  snapshotsToSee,
} from '../../../timeline/run/run.ts';
import { electionWarning } from '../../../timeline/analysis/election-warning.ts';
import { MAX_BYTES_LIMIT } from '../../../timeline/run/run-schema.ts';
import { useActions, useControl, usePlayground } from '../../state/hooks.ts';
import { useReplacingDialog } from '../../state/use-replacing-dialog.ts';
import { useIsPhone } from '../../state/phone.ts';
import { openPlace } from '../../state/places.ts';
import type { ScreenRequest } from '../../state/store.ts';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { configForRegions, regionPresets } from '../../../timeline/run/region-presets.ts';
import { placeNodes, type Regions } from '../../../timeline/regions/regions.ts';
import { nodeIds, type World } from '../../../timeline/run/world.ts';
import { RegionsFields } from '../../views/regions/regions-fields.tsx';
import { leasesFrom, TimingFields, timingFrom } from '../../views/actions/timing-fields.tsx';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import './new-cluster.css';

/** Replaces the cluster with a new one of a chosen size, seed and configuration. */
export function NewClusterDialog() {
  return (
    <>
      <RequestedDialog request="new-cluster" />
      <RequestedDialog request="new-cluster-cities" />
      <RequestedDialog request="new-cluster-table" />
    </>
  );
}

/** The form starts with the present cluster, with cities to choose, or with the box for one's own round trips. */
type FormRequest = Extract<ScreenRequest, `new-cluster${string}`>;

function RequestedDialog({ request }: { readonly request: FormRequest }) {
  const [isOpen, setOpen] = useReplacingDialog(request);
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="New cluster"
      lead="Replaces the current cluster and its disks. The Runs tab keeps its run if you did anything in it."
    >
      <NewClusterForm request={request} close={() => setOpen(false)} />
    </ModalDialog>
  );
}

interface Switch {
  readonly name: string;
  readonly effect?: string;
  /** Where the paper or the thesis describes it. */
  readonly section?: string;
  /** The part of the configuration that the switch sets. Its first field shows whether the switch is on. */
  readonly on: Partial<RunConfig>;
}

const leaseSwitch: Switch = {
  name: 'Leases',
  effect: 'a leader answers reads alone for a time',
  section: 'thesis\u00A0§6.4.1',
  on: { leases: leasesToSee, reads: 'lease' },
};

const switchGroups: readonly (readonly [legend: string, switches: readonly Switch[]])[] = [
  [
    'Elections',
    [
      { name: 'Elections only when I say', effect: 'timers are stopped', on: { manualElections: true } },
      {
        name: 'Pre-vote',
        effect: 'nodes ask for votes before they raise the term',
        section: 'thesis\u00A0§9.6',
        on: { preVote: true },
      },
      {
        name: 'Check quorum',
        effect: 'a leader that hears from no majority steps down',
        section: 'thesis\u00A0§6.2',
        on: { checkQuorum: true },
      },
      {
        name: 'Leader stickiness',
        effect: 'nodes that hear a leader ignore vote requests',
        section: 'thesis\u00A0§4.2.3',
        on: { leaderStickiness: true },
      },
    ],
  ],
  [
    'Replication',
    [
      { name: 'Without the no-op', effect: 'a new leader appends nothing', section: '§8', on: { noOp: false } },
      { name: 'Plain replication', effect: 'nextIndex moves as in Figure 2', on: { plainReplication: true } },
      { name: 'No pipelining', effect: 'each append waits for its reply', on: { pipelining: false } },
      {
        // Few enough that a handful of writes reaches the limit.
        name: 'Narrow window',
        effect: 'at most 4 appends in flight to a node',
        section: 'thesis\u00A0§10.2.2',
        on: { maxInflightMessages: 4 },
      },
      { name: 'Probe silent nodes', effect: 'one append at a time', on: { probeSilent: true } },
      { name: 'Eager commit', effect: 'followers learn of a commit at once', on: { eagerCommit: true } },
      {
        name: 'Forwarding',
        effect: 'followers forward requests to the leader',
        section: 'thesis\u00A0§6.2',
        on: { forwarding: true },
      },
    ],
  ],
  [
    'Logs',
    [
      {
        name: 'Snapshots',
        effect: 'compact the log every 20 entries',
        section: '§7',
        on: { snapshot: snapshotsToSee },
      },
    ],
  ],
  [
    'Clients',
    [
      leaseSwitch,
      { name: 'Sessions expire after 10 idle seconds', section: 'thesis\u00A0§6.3', on: { sessions: sessionsToSee } },
    ],
  ],
];

/** Returns the switches that are on in a configuration. One that sets an amount is on whatever the amount. */
export function switchesOf(config: RunConfig): readonly Switch[] {
  const isOn = ({ on }: Switch): boolean => {
    const [[name, value] = ['', undefined]] = Object.entries(on);
    const present: unknown = config[name as keyof RunConfig];
    return typeof value === 'boolean' ? present === value : present !== undefined;
  };
  return switchGroups.flatMap(([, switches]) => switches.filter(isOn));
}

/** The settings nearest to Figure 2 of the paper. docs/play/figure-2.md lists the differences that remain. */
const paperConfig: RunConfig = { ...newClusterConfig, noOp: false, plainReplication: true };

const limits = [
  ['maxInflightBytes', 'In flight to one follower'],
  ['maxBytesPerAppend', 'In one append'],
  ['maxUncommittedBytes', 'Uncommitted on the leader'],
  ['quotaBytes', 'In the store'],
] as const;

/** The initial values of the fields that depend on distance. */
type Defaults = Pick<RunConfig, 'electionTimeoutMs' | 'heartbeatMs' | 'client' | 'leases' | 'regions'>;

function readDefaults({ client, nodes }: RunConfig, { newTiming, leaseMs, regions }: World): Defaults {
  return {
    ...newTiming,
    client,
    ...(leaseMs !== undefined && { leases: { ...leasesToSee, durationMs: leaseMs } }),
    ...(regions && { regions: placeNodes(regions, nodeIds(nodes)) }),
  };
}

/** The configuration without the values of the number fields. */
function draftConfig({ regions, client, leases = leasesToSee }: Defaults, switches: readonly Switch[]): RunConfig {
  return switches.reduce<RunConfig>((all, one) => ({ ...all, ...one.on, ...(one === leaseSwitch && { leases }) }), {
    ...newClusterConfig,
    client,
    ...(regions && { regions, nodes: Object.keys(regions.nodes).length }),
  });
}

function NewClusterForm({ request, close }: { readonly request: FormRequest; readonly close: () => void }) {
  const actions = useActions();
  const control = useControl();
  const config = usePlayground((playground) => playground.config);
  const world = usePlayground(({ liveTimeline }) => liveTimeline.view.world);
  const offered = request === 'new-cluster' ? undefined : regionPresets.find(({ id }) => id === 'world')?.regions;
  const [defaults, setDefaults] = useState<Defaults>(() =>
    offered ? configForRegions(offered) : readDefaults(config, world),
  );
  const { regions, client, leases = leasesToSee } = defaults;
  const presentSeed = usePlayground((playground) => playground.seed);
  const [seed, setSeed] = useState(presentSeed);
  const [switches, setSwitches] = useState(() =>
    switchesOf({ ...config, ...(offered && { leases }), manualElections: world.manualElections === true }),
  );
  const { sabotages = [] } = config;
  const [keepsSabotages, setKeepsSabotages] = useState(true);
  // Each choice empties the fields of the size limits anew.
  const [paperChoices, setPaperChoices] = useState(0);
  const choosePaper = (): void => {
    setSwitches(switchesOf(paperConfig));
    setKeepsSabotages(false);
    setPaperChoices(paperChoices + 1);
  };
  const isPhone = useIsPhone();
  const paperChoice = <PaperChoice selected={switches} onChoose={choosePaper} />;
  const draft = draftConfig(defaults, switches);
  const place = (next: Regions | undefined): void => {
    setDefaults(next === undefined ? newClusterConfig : configForRegions(next));
    const others = switches.filter((one) => one !== leaseSwitch);
    if (next === undefined) setSwitches(others);
    else if (regions === undefined) setSwitches([...others, leaseSwitch]);
  };
  const submit = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const valueOf = numbersOf(event.currentTarget);
    const changes = [
      draft,
      timingFrom(valueOf, defaults),
      { client: { ...client, attemptTimeoutMs: valueOf('attemptTimeoutMs') ?? client.attemptTimeoutMs } },
      draft.leases === undefined ? {} : { leases: leasesFrom(valueOf, draft.leases) },
      ...limits.map(([name]) => (valueOf(name) === undefined ? {} : { [name]: valueOf(name) })),
      keepsSabotages && sabotages.length > 0 ? { sabotages } : {},
    ].reduce<Partial<RunConfig>>((all, one) => ({ ...all, ...one }), {});
    actions.rewind(undefined);
    actions.attempt(async () => {
      const wanted = { nodes: valueOf('nodes') ?? draft.nodes, seed: valueOf('seed') ?? seed, config: changes };
      await actions.replaceRun(() => control.reset(wanted));
      await control.play();
    });
    close();
    openPlace('play');
  };
  return (
    <form className="new-cluster" onSubmit={submit}>
      <div>
        <RegionsFields value={regions} onChange={place} isTableWanted={request === 'new-cluster-table'} />
        {isPhone && paperChoice}
        <div className="fields">
          {regions === undefined && (
            <NumberField name="nodes" label="Nodes (1 to 9)" initial={config.nodes} min={1} max={9} step={1} />
          )}
          <NumberField
            key={seed}
            name="seed"
            label="Seed (same seed, same run)"
            initial={seed}
            min={0}
            max={MAX_SEED}
            step={1}
          />
          <TimingFields key={JSON.stringify([defaults.electionTimeoutMs, leases])} initial={defaults} config={draft} />
          <NumberField
            key={`attempt ${client.attemptTimeoutMs}`}
            name="attemptTimeoutMs"
            label="Attempt timeout of clients (ms)"
            initial={client.attemptTimeoutMs}
            min={1}
            max={60_000}
            step={1}
          />
        </div>
        <SizeLimits key={paperChoices} config={paperChoices > 0 ? paperConfig : config} />
        {sabotages.length > 0 && (
          <Checkbox checked={keepsSabotages} onChange={setKeepsSabotages}>
            {`Keep the rules that are broken on purpose: ${sabotages.join(', ')}`}
          </Checkbox>
        )}
        <ChecksNote close={close} />
      </div>
      <div>
        {!isPhone && paperChoice}
        <SwitchList selected={switches} onChange={setSwitches} />
      </div>
      <div className="form-buttons">
        <Button look="quiet" icon={Dices} onClick={() => setSeed(Math.floor(Math.random() * MAX_SEED))}>
          Random seed
        </Button>
        <Button onClick={close}>Cancel</Button>
        <Button type="submit" look="primary">
          Start
        </Button>
      </div>
    </form>
  );
}

/** The tick shows the effect on a phone, where the switches are out of sight. */
function PaperChoice({ selected, onChoose }: { readonly selected: readonly Switch[]; readonly onChoose: () => void }) {
  const wanted = switchesOf(paperConfig);
  const isChosen = selected.length === wanted.length && wanted.every((one) => selected.includes(one));
  return (
    <div className="new-cluster-paper">
      <Button {...(isChosen && { icon: Check })} onClick={onChoose}>
        Nearest to the paper
      </Button>
      <a href="manual/play/figure-2.html" target="_blank" rel="noreferrer">
        Differences from Figure 2
      </a>
    </div>
  );
}

function SizeLimits({ config }: { readonly config: RunConfig }) {
  return (
    <details className="fold" open={limits.some(([name]) => config[name] !== undefined)}>
      <summary>Size limits (bytes)</summary>
      <div className="fields">
        {limits.map(([name, label]) => (
          <NumberField
            key={name}
            name={name}
            label={label}
            initial={config[name]}
            min={1}
            max={MAX_BYTES_LIMIT}
            step={1}
            placeholder="no limit"
          />
        ))}
      </div>
    </details>
  );
}

function ChecksNote({ close }: { readonly close: () => void }) {
  const actions = useActions();
  const showRules = (): void => {
    close();
    openPlace('play');
    actions.show('invariants');
  };
  return (
    <p className="note">
      To break rules of Raft on purpose,{' '}
      <Button look="link" onClick={showRules}>
        open Checks
      </Button>
      .
    </p>
  );
}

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

function SwitchList({ selected, onChange }: SwitchListProps) {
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
