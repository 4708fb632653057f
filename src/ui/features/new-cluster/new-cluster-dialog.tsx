import { Dices } from 'lucide-react';
import { type SyntheticEvent, useRef, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { leasesToSee, MAX_SEED, newClusterConfig, type RunConfig } from '../../../core/run/run.ts';
import { hasRun } from '../../../play/control/clock-status.ts';
import { MAX_BYTES_LIMIT } from '../../../core/run/run-schema.ts';
import { GO_ON_BY_HAND } from '../../state/by-hand.ts';
import { useActions, useControl, usePlayground } from '../../state/hooks.ts';
import { useReplacingDialog } from '../../state/use-replacing-dialog.ts';
import { openPlace } from '../../state/places.ts';
import type { ScreenRequest } from '../../state/store.ts';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { configForRegions, regionPresets } from '../../../core/run/region-presets.ts';
import { placeNodes, type Regions } from '../../../core/regions/regions.ts';
import { isSameData, nodeIds, type World } from '../../../core/run/world.ts';
import { RegionsFields } from '../../views/regions/regions-fields.tsx';
import { leasesFrom, TimingFields, timingFrom } from '../../views/actions/timing-fields.tsx';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import { type Preset, PresetChoice, presets } from './preset-choice.tsx';
import { leaseSwitch, sizeLimits, type Switch, switchesOf } from '../../../core/run/named-settings.ts';
import { SwitchList } from './switch-list.tsx';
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
      lead="Replaces the current cluster and its disks. If you did anything in it, Runs keeps its run."
    >
      <NewClusterForm request={request} close={() => setOpen(false)} />
    </ModalDialog>
  );
}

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

/** The values of the number fields under Advanced, without the seed and the lease. */
function readNumbers(valueOf: (name: string) => number | undefined, defaults: Defaults): Partial<RunConfig> {
  const { client } = defaults;
  return {
    ...timingFrom(valueOf, defaults),
    client: { ...client, attemptTimeoutMs: valueOf('attemptTimeoutMs') ?? client.attemptTimeoutMs },
    ...Object.fromEntries(sizeLimits.flatMap(([name]) => (valueOf(name) === undefined ? [] : [[name, valueOf(name)]]))),
  };
}

/** Returns the preset that has exactly these settings, whatever the number of nodes. */
function findPreset(config: RunConfig): Preset | undefined {
  const settings = { ...config, nodes: newClusterConfig.nodes };
  return (['default', 'paper'] as const).find((preset) => isSameData(settings, presets[preset]));
}

function SeedField({ seed, onChange }: { readonly seed: number; readonly onChange: (seed: number) => void }) {
  return (
    <div className="fields">
      <NumberField
        key={seed}
        name="seed"
        label="Seed (same seed, same run)"
        initial={seed}
        min={0}
        max={MAX_SEED}
        step={1}
      />
      <Button look="link" icon={Dices} onClick={() => onChange(Math.floor(Math.random() * MAX_SEED))}>
        Random seed
      </Button>
    </div>
  );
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
  const [switches, setSwitches] = useState(() => switchesOf({ ...config, ...(offered && { leases }) }));
  const { sabotages = [] } = config;
  const [keepsSabotages, setKeepsSabotages] = useState(true);
  // Each choice of a preset fills in the number fields anew.
  const [presetChoices, setPresetChoices] = useState(0);
  const [numbers, setNumbers] = useState(() => {
    const present = new Map<string, number | undefined>(sizeLimits.map(([name]) => [name, config[name]]));
    return readNumbers((name) => present.get(name), defaults);
  });
  const draft = draftConfig(defaults, switches);
  const broken = keepsSabotages && sabotages.length > 0 && { sabotages };
  const preset = findPreset({ ...draft, ...numbers, ...broken });
  const choosePreset = (next: Preset): void => {
    setDefaults(presets[next]);
    setSwitches(switchesOf(presets[next]));
    setNumbers({});
    setKeepsSabotages(false);
    setPresetChoices(presetChoices + 1);
  };
  // Settings that the person would not expect are never out of sight at first.
  const [startsAdvanced] = useState(preset === undefined);
  const advanced = useRef<HTMLDetailsElement>(null);
  const isByHand = usePlayground(({ clock }) => hasRun(clock)) && world.byHand === true;
  const isManual = world.manualElections === true;
  const place = (next: Regions | undefined): void => {
    const placed = next === undefined ? newClusterConfig : configForRegions(next);
    setDefaults(placed);
    setNumbers({ ...numbers, ...readNumbers(() => undefined, placed) });
    const others = switches.filter((one) => one !== leaseSwitch);
    if (next === undefined) setSwitches(others);
    else if (regions === undefined) setSwitches([...others, leaseSwitch]);
  };
  const submit = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const valueOf = numbersOf(event.currentTarget);
    const changes: Partial<RunConfig> = {
      ...draft,
      ...readNumbers(valueOf, defaults),
      ...(draft.leases && { leases: leasesFrom(valueOf, draft.leases) }),
      ...broken,
      ...(isManual && { manualElections: true }),
    };
    actions.rewind(undefined);
    actions.attempt(async () => {
      const wanted = { nodes: valueOf('nodes') ?? draft.nodes, seed: valueOf('seed') ?? seed, config: changes };
      await actions.replaceRun((cluster) => cluster.reset(wanted));
      if (isByHand) actions.act(GO_ON_BY_HAND);
      else await control.play();
    });
    close();
    openPlace('play');
  };
  return (
    <form
      className="new-cluster"
      onSubmit={submit}
      onInput={({ currentTarget }) => setNumbers(readNumbers(numbersOf(currentTarget), defaults))}
    >
      <div className="new-cluster-basics">
        {regions === undefined && (
          <div className="fields">
            <NumberField name="nodes" label="Nodes (1 to 9)" initial={config.nodes} min={1} max={9} step={1} />
          </div>
        )}
        <PresetChoice value={preset} onChange={choosePreset} />
        {isByHand && <p className="note">The new cluster starts by hand, too.</p>}
        {isManual && !isByHand && <p className="note">The election timers stay stopped.</p>}
      </div>
      <details
        ref={advanced}
        className="fold new-cluster-advanced"
        open={startsAdvanced}
        // The browser cannot point at a wrong field in a closed fold.
        onInvalidCapture={() => advanced.current?.setAttribute('open', '')}
      >
        <summary>Advanced{preset === undefined && <span className="note">: your own settings</span>}</summary>
        <div className="new-cluster-columns">
          <div key={presetChoices}>
            <RegionsFields
              value={regions}
              onChange={place}
              isTableWanted={request === 'new-cluster-table' && presetChoices === 0}
            />
            <div className="fields">
              <TimingFields
                key={JSON.stringify([defaults.electionTimeoutMs, leases])}
                initial={defaults}
                config={draft}
              />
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
            <SizeLimits config={presetChoices > 0 ? newClusterConfig : config} />
          </div>
          <div className="new-cluster-rest">
            <SeedField seed={seed} onChange={setSeed} />
            {sabotages.length > 0 && (
              <Checkbox checked={keepsSabotages} onChange={setKeepsSabotages}>
                {`Keep the rules that are broken on purpose: ${sabotages.join(', ')}`}
              </Checkbox>
            )}
            <ChecksNote close={close} />
          </div>
          <div className="new-cluster-options">
            <SwitchList selected={switches} onChange={setSwitches} />
          </div>
        </div>
      </details>
      <div className="form-buttons">
        <Button onClick={close}>Cancel</Button>
        <Button type="submit" look="primary">
          Start
        </Button>
      </div>
    </form>
  );
}

function SizeLimits({ config }: { readonly config: RunConfig }) {
  return (
    <details className="fold" open={sizeLimits.some(([name]) => config[name] !== undefined)}>
      <summary>Size limits (bytes)</summary>
      <div className="fields">
        {sizeLimits.map(([name, label]) => (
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
