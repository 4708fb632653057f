import { type ReactNode, type SyntheticEvent, useEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import { Button } from '../../widgets/button.tsx';
import {
  csvOf,
  explainDashes,
  type Experiment,
  type ExperimentName,
  experimentNames,
  experiments,
  isExperimentName,
  type LabCase,
  type LabSample,
  type LabSettings,
  runOfSample,
  SEEDS,
  settingsOf,
  startLabWorkers,
  summarize,
  type Summary,
  tableOf,
} from '../../../cluster/workers/simulation-workers.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import { download } from '../../widgets/download.ts';
import { useActions, useControl, useShown } from '../../shell/hooks.ts';
import { framePicture, savePicture } from '../../widgets/picture.ts';
import { standaloneMarkup } from '../../widgets/standalone-svg.ts';
import { createInk } from '../../widgets/ink.ts';
import './lab.css';
import { FailoverPlot, LoadPlot, PLOT_HEIGHT, PLOT_WIDTH, seriesColor } from './plots.tsx';
import { createStore } from 'zustand/vanilla';

/** The most nodes of a simulated cluster. */
const MAX_NODES = 11;

interface LabAddress {
  readonly name: ExperimentName;
  readonly settings: LabSettings;
}

/** Reads an experiment from the address of the page, such as `?lab=timeouts&nodes=5&latency=0.5&sync=0.2&timeout=100-200`. */
function experimentIn(search: string): LabAddress | undefined {
  const fields = new URLSearchParams(search);
  const name = fields.get('lab') ?? '';
  if (!isExperimentName(name)) return undefined;
  const numberIn = (field: string, least: number, most: number, otherwise: number): number => {
    const value = Number(fields.get(field) ?? Number.NaN);
    return value >= least && value <= most ? value : otherwise;
  };
  const defaults = settingsOf(name);
  const nodes = Math.round(numberIn('nodes', 1, MAX_NODES, defaults.nodes));
  const latencyMs = numberIn('latency', 0, 1_000, defaults.latencyMs);
  const syncMs = numberIn('sync', 0, 1_000, defaults.syncMs);
  const [min = 0, max = 0] = (fields.get('timeout') ?? '').split('-').map(Number);
  const isRange = max >= Math.max(1, min) && min >= 0 && max <= 60_000;
  const ownHeartbeatMs = numberIn('heartbeat', 1, 60_000, 0) || undefined;
  return {
    name,
    settings: { nodes, latencyMs, syncMs, ownHeartbeatMs, ...(isRange && { ownTimeoutMs: timeoutRange(min, max) }) },
  };
}

/** No timer is shorter than a millisecond. */
function timeoutRange(one: number, other: number): NonNullable<LabSettings['ownTimeoutMs']> {
  return { min: Math.max(1, Math.min(one, other)), max: Math.max(1, one, other) };
}

/** Writes the experiment into the address, or removes it. */
function writeAddress(experiment?: LabAddress): void {
  const url = new URL(location.href);
  for (const field of ['lab', 'nodes', 'latency', 'sync', 'timeout', 'heartbeat']) url.searchParams.delete(field);
  if (experiment !== undefined) {
    const { nodes, latencyMs, syncMs, ownTimeoutMs, ownHeartbeatMs } = experiment.settings;
    url.searchParams.set('lab', experiment.name);
    url.searchParams.set('nodes', String(nodes));
    url.searchParams.set('latency', String(latencyMs));
    url.searchParams.set('sync', String(syncMs));
    if (ownTimeoutMs !== undefined) url.searchParams.set('timeout', `${ownTimeoutMs.min}-${ownTimeoutMs.max}`);
    if (ownHeartbeatMs !== undefined) url.searchParams.set('heartbeat', String(ownHeartbeatMs));
  }
  history.replaceState(history.state, '', url);
}

/** Measures simulated clusters: elections, throughput and latency. */
export function LabDialog() {
  const [isOpen, setOpen] = useState(() => experimentIn(location.search) !== undefined);
  useShown('lab', () => setOpen(true));
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={(isOpen) => {
        setOpen(isOpen);
        if (!isOpen) writeAddress();
      }}
      title="Lab"
      lead="Measures simulated clusters, many times faster than real time."
    >
      <Lab close={() => setOpen(false)} />
    </ModalDialog>
  );
}

function Lab({ close }: { readonly close: () => void }) {
  const session = useStore(labStore, (state) => state.session);
  useEffect(() => {
    // An experiment in the address starts at once. Without one, the lab opens with the first.
    const given = experimentIn(location.search);
    if (given !== undefined || labStore.getState().session === undefined) {
      startExperiment(given?.name ?? 'timeouts', given?.settings ?? settingsOf('timeouts'));
    }
  }, []);
  const { name, settings } = session ?? {};
  useEffect(() => {
    if (name !== undefined && settings !== undefined) writeAddress({ name, settings });
  }, [name, settings]);
  return (
    <div className="lab">
      {session !== undefined && (
        <>
          <LabForm session={session} />
          <Results session={session} close={close} />
        </>
      )}
    </div>
  );
}

function LabForm({ session }: { readonly session: LabSession }) {
  const { name, settings, isRunning } = session;
  const submit = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const valueOf = numbersOf(event.currentTarget);
    const [min, max] = [valueOf('min'), valueOf('max')];
    const ownTimeoutMs = min !== undefined && max !== undefined && timeoutRange(min, max);
    startExperiment(name, {
      nodes: valueOf('nodes') ?? settings.nodes,
      latencyMs: valueOf('latency') ?? settings.latencyMs,
      syncMs: valueOf('sync') ?? settings.syncMs,
      ownHeartbeatMs: valueOf('heartbeat'),
      ...(ownTimeoutMs !== false && { ownTimeoutMs }),
    });
  };
  return (
    <form className="lab-form" onSubmit={submit}>
      <fieldset>
        <legend>Experiment</legend>
        {experimentNames.map((one) => (
          <label key={one}>
            <input
              type="radio"
              name="experiment"
              checked={one === name}
              // The dialog gives the focus to the first element that the Tab key reaches.
              tabIndex={one === name ? 0 : -1}
              onChange={() => startExperiment(one, settingsFor(one, session))}
            />
            {experiments[one].title}
          </label>
        ))}
      </fieldset>
      <div key={name} className="fields">
        <NumberField name="nodes" label="Nodes" initial={settings.nodes} min={1} max={MAX_NODES} step={1} />
        <NumberField name="latency" label="Latency, one way (ms)" initial={settings.latencyMs} min={0} max={1_000} />
        <NumberField name="sync" label="Disk sync (ms)" initial={settings.syncMs} min={0} max={1_000} />
        {name === 'timeouts' && <OwnTiming settings={settings} />}
      </div>
      {/* One button, so that it keeps the focus. */}
      <Button
        type={isRunning ? 'button' : 'submit'}
        look={isRunning ? undefined : 'primary'}
        onClick={(event) => {
          if (!isRunning) return;
          // React makes this a submit button before the browser acts on the click.
          event.preventDefault();
          stopExperiment();
        }}
      >
        {isRunning ? 'Stop' : 'Measure'}
      </Button>
    </form>
  );
}

/** Keeps what the person has set, except for a latency that belongs to the last experiment. */
function settingsFor(name: ExperimentName, { name: last, settings }: LabSession): LabSettings {
  const isOwn = settings.latencyMs !== settingsOf(last).latencyMs;
  return isOwn ? settings : { ...settings, latencyMs: settingsOf(name).latencyMs };
}

function OwnTiming({ settings }: { readonly settings: LabSettings }) {
  const { ownTimeoutMs: range, ownHeartbeatMs } = settings;
  const field = { min: 0, max: 60_000, placeholder: 'none' };
  return (
    <>
      <NumberField name="min" label="Own timeout, least (ms)" initial={range?.min} {...field} />
      <NumberField name="max" label="Own timeout, most (ms)" initial={range?.max} {...field} />
      <NumberField name="heartbeat" label="Own heartbeat (ms)" initial={ownHeartbeatMs} {...field} min={1} />
    </>
  );
}

function Results({ session, close }: { readonly session: LabSession; readonly close: () => void }) {
  const actions = useActions();
  const control = useControl();
  const plot = useRef<HTMLDivElement>(null);
  const { name, settings, cases, samples, isRunning, problem } = session;
  const experiment: Experiment = experiments[name];
  const summaries = cases.map((one, place) => summarize(one, samples[place] ?? []));
  const conditions = [
    ...(name === 'size' || name === 'stragglers' ? [] : [`${settings.nodes} nodes`]),
    `${settings.latencyMs} ms one way`,
    ...(name === 'disk' ? [] : [`${settings.syncMs} ms for a disk sync`]),
    'simulated',
  ].join(', ');
  const open = (place: number, sample: LabSample | undefined): void => {
    const one = cases[place];
    const run = one && sample && runOfSample(one, sample);
    if (run === undefined) return;
    close();
    writeAddress();
    actions.attempt(async () => {
      await control.load(run);
      await control.play();
    });
  };
  const table = tableOf(summaries, experiment.xTitle);
  const save = (format: 'svg' | 'png'): void => {
    const svg = plot.current?.querySelector('svg');
    if (svg === null || svg === undefined || plot.current === null) return;
    const { ink, dispose } = createInk(plot.current, () => undefined);
    const picture = framePicture({
      width: PLOT_WIDTH,
      height: PLOT_HEIGHT,
      markup: standaloneMarkup(svg),
      caption: `${experiment.title}: ${conditions}. Whitewater`,
      ink,
    });
    dispose();
    actions.attempt(() => savePicture(`whitewater-lab-${name}.${format}`, format, picture));
  };
  return (
    <section className="lab-results" aria-label="Results">
      <h3>{experiment.question}</h3>
      <p className="note">{conditions}.</p>
      <progress
        value={isRunning ? progressOf(session) : 1}
        aria-label="Measuring"
        className={isRunning ? undefined : 'done'}
      />
      <p className="visually-hidden" role="status">
        {isRunning ? `Measuring: ${experiment.title}.` : 'The measurement has ended. The table has the results.'}
      </p>
      {problem !== undefined && <p role="alert">{problem}</p>}
      <div ref={plot}>
        {cases[0]?.type === 'failover' ? (
          <FailoverPlot summaries={summaries} samples={samples} hasPublishedTimes={name === 'thesis'} onOpen={open} />
        ) : (
          <LoadPlot
            summaries={summaries}
            xTitle={experiment.xTitle ?? ''}
            onOpen={(place) => open(place, samples[place]?.[0])}
          />
        )}
      </div>
      {experiment.remark !== undefined && <p className="note">{experiment.remark}</p>}
      {name === 'thesis' && (
        <p className="note">
          Diamonds are the figures of the paper. Its network took about 15 ms to reach all servers and their disks, and
          the logs had different lengths, so that some candidates could not win. Compare the order, not the values.
        </p>
      )}
      <ResultTable table={table} summaries={summaries} samples={samples} onOpen={open} />
      <p className="lead">{explainDashes(summaries)}</p>
      <div className="form-buttons">
        <Button look="quiet" onClick={() => save('png')}>
          Save PNG
        </Button>
        <Button look="quiet" onClick={() => save('svg')}>
          Save SVG
        </Button>
        <Button look="quiet" onClick={() => download(`whitewater-lab-${name}.csv`, 'text/csv', [csvOf(table)])}>
          Save CSV
        </Button>
      </div>
    </section>
  );
}

interface ResultTableProps {
  readonly table: readonly (readonly string[])[];
  readonly summaries: readonly Summary[];
  readonly samples: readonly (readonly LabSample[])[];
  readonly onOpen: (place: number, sample: LabSample | undefined) => void;
}

function ResultTable({ table: [head = [], ...rows], summaries, samples, onOpen }: ResultTableProps) {
  const names = [...new Set(summaries.map(({ series }) => series))];
  return (
    <div className="lab-table">
      <table>
        <thead>
          <tr>
            {head.map((title) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
            <th scope="col">Watch</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(([series = '', ...cells], place) => (
            <tr key={`${series} ${summaries[place]?.type === 'load' ? cells[0] : ''}`}>
              <th scope="row">
                <span className="lab-swatch" style={{ background: seriesColor(names.indexOf(series)) }} />
                {series}
              </th>
              {cells.map((cell, column) => (
                <td key={head[column + 1]}>{cell}</td>
              ))}
              <td>
                <WatchButtons
                  isLoad={summaries[place]?.type === 'load'}
                  samples={samples[place] ?? []}
                  onOpen={(sample) => onOpen(place, sample)}
                />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface WatchButtonsProps {
  readonly isLoad: boolean;
  readonly samples: readonly LabSample[];
  readonly onOpen: (sample: LabSample | undefined) => void;
}

/** Opens a run that shows the result: for crashes a typical one or the worst. */
function WatchButtons({ isLoad, samples, onOpen }: WatchButtonsProps): ReactNode {
  const timeOf = (sample: LabSample): number => (sample.type === 'failover' ? (sample.tookMs ?? Infinity) : 0);
  const button = (label: string, share: number) => (
    <Button
      look="quiet"
      disabled={samples.length === 0}
      aria-label={`Watch a ${label} run`}
      onClick={() => {
        const inOrder = [...samples].sort((one, other) => timeOf(one) - timeOf(other));
        onOpen(inOrder[Math.floor((inOrder.length - 1) * share)]);
      }}
    >
      {label}
    </Button>
  );
  if (isLoad) return button('loaded', 0);
  return (
    <>
      {button('typical', 0.5)}
      {button('slow', 1)}
    </>
  );
}

/** An experiment and its results. It goes on while the lab is closed. */
interface LabSession {
  readonly name: ExperimentName;
  readonly settings: LabSettings;
  readonly cases: readonly LabCase[];
  /** By case. */
  readonly samples: readonly (readonly LabSample[])[];
  readonly isRunning: boolean;
  readonly problem?: string;
}

const labStore = createStore<{ readonly session: LabSession | undefined }>(() => ({ session: undefined }));

let stopWorkers: () => void = () => undefined;

/** Starts an experiment in place of the present one. */
function startExperiment(name: ExperimentName, settings: LabSettings): void {
  stopWorkers();
  const cases = experiments[name].cases(settings);
  const samples: LabSample[][] = cases.map(() => []);
  const show = (session: Partial<LabSession>): void =>
    labStore.setState({ session: { name, settings, cases, samples: [...samples], isRunning: true, ...session } });
  show({});
  stopWorkers = startLabWorkers(
    { name, settings },
    (report) => {
      for (const { place, sample } of report.samples) samples[place]?.push(sample);
      show({ isRunning: !report.isDone });
    },
    (problem) => show({ isRunning: false, problem }),
  );
}

function stopExperiment(): void {
  stopWorkers();
  const { session } = labStore.getState();
  if (session !== undefined) labStore.setState({ session: { ...session, isRunning: false } });
}

/** The share of the clusters that are played, 0 to 1. */
function progressOf({ cases, samples }: LabSession): number {
  const wanted = cases.reduce((sum, { type }) => sum + SEEDS[type], 0);
  return samples.reduce((sum, some) => sum + some.length, 0) / wanted;
}
