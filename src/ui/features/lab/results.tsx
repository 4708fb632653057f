import { Download } from 'lucide-react';
import { type ReactNode, useRef } from 'react';
import { useStore } from 'zustand';
import { measurementOf } from '../../../lab/answers/answer.ts';
import { describeConditions } from '../../../lab/conditions.ts';
import type { Experiment } from '../../../lab/experiment.ts';
import { experiments, runOfSample } from '../../../lab/experiments.ts';
import { compareWithPaper, paperGraphs } from '../../../lab/figure-16.ts';
import type { LabSample } from '../../../lab/lab-case.ts';
import {
  csvOf,
  explainDashes,
  explainGain,
  figuresOf,
  hasStalls,
  noteOf,
  summarize,
  type Summary,
  tableOf,
} from '../../../lab/summary.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { openPlace } from '../../state/places.ts';
import { presentingStore } from '../../state/presenting.ts';
import { returnToOwnCluster } from '../../state/runs/own-cluster.ts';
import { Button } from '../../widgets/button.tsx';
import { download } from '../../widgets/download.ts';
import { createInk } from '../../widgets/ink.ts';
import { framePicture, savePicture } from '../../widgets/picture.ts';
import { standaloneMarkup } from '../../widgets/standalone-svg.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { ElectionRates } from './election-rates.tsx';
import { answerOfSession, type LabSession, progressOf } from './lab-session.ts';
import { takeMapRegions } from './map-regions.ts';
import { usePlotHeight } from './use-plot-height.ts';
import { FailoverPlot } from './failover-plot.tsx';
import { LoadPlot } from './load-plot.tsx';
import { seriesColor } from './plot-frame.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';

/** A plot in a narrower box is scaled down, pixels. */
const MIN_PLOT_WIDTH = 320;
/** A presentation enlarges the plot as much as the smallest text of the page. */
const PRESENTING_ZOOM = 4 / 3;

/** The plot and the table of an experiment. A run that a person chooses in them is replayed in Play. */
export function Results({ session }: { readonly session: LabSession }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const plot = useRef<HTMLDivElement>(null);
  const boxWidth = Math.max(MIN_PLOT_WIDTH, useBoxSize(plot).width);
  const zoom = useStore(presentingStore) ? Math.min(PRESENTING_ZOOM, boxWidth / MIN_PLOT_WIDTH) : 1;
  const width = Math.round(boxWidth / zoom);
  const height = Math.round(usePlotHeight(plot) / zoom);
  const { name, settings, cases, samples, isRunning } = session;
  const experiment: Experiment = experiments[name];
  const summaries = cases.map((one, place) => summarize(one, samples[place] ?? []));
  const answer = answerOfSession(session, summaries);
  const conditions = describeConditions(name, settings);
  const comparison = compareWithPaper(measurementOf(cases, summaries));
  const open = (place: number, sample: LabSample | undefined): void => {
    const one = cases[place];
    const run = one && sample && runOfSample(one, sample);
    if (run === undefined) return;
    // The regions of this run are not a new choice for the lab.
    takeMapRegions(run.config.regions);
    openPlace('play');
    actions.attempt(async () => {
      // The run is one of our nodes, and Play may show a file or the nodes of a program.
      const { opened, clock } = store.getState();
      if ((opened ?? clock.file ?? clock.program) !== undefined) await returnToOwnCluster(store, actions);
      const { control } = store.getState();
      // The first election and the preparation of the logs would take longer to watch than the crash.
      const crashedUs = sample?.type === 'failover' ? sample.failover?.crashedUs : undefined;
      await control.load(run, crashedUs === undefined ? undefined : { atMs: Math.max(0, crashedUs / 1_000 - 1) });
      await control.play();
    });
  };
  const table = tableOf(summaries, experiment.xTitle);
  const gain = explainGain(summaries);
  // The figures change with each sample, so a translated sentence would flicker.
  const offerWhenEnded = (text: string): ReactNode => (isRunning ? text : <Translatable>{text}</Translatable>);
  const save = (format: 'svg' | 'png'): void => {
    const svg = plot.current?.querySelector('svg');
    if (svg === null || svg === undefined || plot.current === null) return;
    const { ink, dispose } = createInk(plot.current, () => undefined);
    const doubt = summaries.some((one) => noteOf(one) !== '') ? ' (uncertain, see the notes of its table)' : '';
    const picture = framePicture({
      width,
      height: svg.viewBox.baseVal.height,
      markup: standaloneMarkup(svg),
      caption: `${experiment.title}${doubt}: ${conditions} Whitewater`,
      ink,
    });
    dispose();
    actions.attempt(() => savePicture(`whitewater-lab-${name}.${format}`, format, picture));
  };
  return (
    <section className="lab-results" aria-label="Results">
      <div className="lab-head">
        <Translatable as="h3">{experiment.question}</Translatable>
        <div className="lab-save">
          <Button look="quiet" icon={Download} aria-label="Save PNG" onClick={() => save('png')}>
            PNG
          </Button>
          <Button look="quiet" icon={Download} aria-label="Save SVG" onClick={() => save('svg')}>
            SVG
          </Button>
          <Button
            look="quiet"
            icon={Download}
            aria-label="Save CSV"
            onClick={() => download(`whitewater-lab-${name}.csv`, 'text/csv', [csvOf(table)])}
          >
            CSV
          </Button>
        </div>
      </div>
      <p className="lab-answer">{offerWhenEnded(answer)}</p>
      <Translatable as="p" className="note lab-conditions">
        {conditions}
      </Translatable>
      <progress
        value={isRunning ? progressOf(session) : 1}
        aria-label="Measuring"
        className={isRunning ? undefined : 'done'}
      />
      <p className="visually-hidden" role="status">
        <Translatable>
          {isRunning ? `Measuring: ${experiment.title}.` : `The measurement has ended. ${answer}`}
        </Translatable>
      </p>
      <div ref={plot} className="lab-drawing">
        {cases[0]?.type === 'failover' ? (
          <FailoverPlot
            width={width}
            height={height}
            summaries={summaries}
            samples={samples}
            cases={cases}
            graphs={
              name === 'thesis'
                ? paperGraphs
                : [{ title: name === 'timeouts' ? 'Election timeout:' : undefined, places: [...cases.keys()] }]
            }
            onOpen={open}
          />
        ) : (
          <LoadPlot
            width={width}
            height={height}
            summaries={summaries}
            xTitle={experiment.xTitle ?? ''}
            onOpen={(place) => open(place, samples[place]?.[0])}
          />
        )}
      </div>
      {experiment.remark !== undefined && (
        <Translatable as="p" className="note">
          {experiment.remark}
        </Translatable>
      )}
      {gain !== undefined && <p className="note">{offerWhenEnded(gain)}</p>}
      {comparison !== undefined && <p className="note">{offerWhenEnded(comparison)}</p>}
      <ResultTable
        table={figuresOf(summaries, experiment.xTitle)}
        summaries={summaries}
        samples={samples}
        onOpen={open}
      />
      <Translatable as="p" className="note">
        {explainDashes(summaries, settings.nodes)}
      </Translatable>
      {hasStalls(summaries) && <ElectionRates summaries={summaries} />}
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
  const notes = summaries.map(noteOf);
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
                {notes[place] !== '' && <span className="note">{notes[place]}</span>}
              </th>
              {cells.map((cell, column) => (
                <td key={head[column + 1]} data-title={head[column + 1]}>
                  {cell}
                </td>
              ))}
              <td data-title="Watch">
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
      look="link"
      aria-disabled={samples.length === 0}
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
