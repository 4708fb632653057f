import { Download } from 'lucide-react';
import { type ReactNode, useRef } from 'react';
import { useStore } from 'zustand';
import { measurementOf } from '../../../lab/answers/answer.ts';
import { describeConditions } from '../../../lab/conditions.ts';
import type { Experiment } from '../../../lab/experiment.ts';
import { experiments } from '../../../lab/experiments.ts';
import { compareWithPaper, paperGraphs } from '../../../lab/figure-16.ts';
import type { LabCase, LabSample } from '../../../lab/lab-case.ts';
import { isPlayable, listOffers } from '../../../lab/offered-runs.ts';
import { savedTableOf } from '../../../lab/saved-table.ts';
import {
  csvOf,
  explainDashes,
  explainGain,
  figuresOf,
  hasStalls,
  noteOf,
  summarize,
  type Summary,
} from '../../../lab/summary.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { presentingStore } from '../../state/presenting.ts';
import { Button } from '../../widgets/button.tsx';
import { download } from '../../widgets/download.ts';
import { createInk } from '../../widgets/ink.ts';
import { framePicture, savePicture } from '../../widgets/picture.ts';
import { standaloneMarkup } from '../../widgets/standalone-svg.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { ElectionRates } from './election-rates.tsx';
import { answerOfSession, type LabSession, progressOf } from './lab-session.ts';
import { watchSample } from './watch-sample.ts';
import { usePlotHeight } from './use-plot-height.ts';
import { FailoverPlot } from './failover-plot.tsx';
import { LoadPlot } from './load-plot.tsx';
import { seriesColor } from './plot-frame.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';

/** A plot in a narrower box is scaled down, pixels. */
const MIN_PLOT_WIDTH = 320;
/** A presentation enlarges the plot as much as the smallest text of the page. */
const PRESENTING_ZOOM = 4 / 3;

/** The plot and the table of an experiment. A run that a person chooses in them is replayed in Play, beside their cluster. */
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
    if (one !== undefined && sample !== undefined) actions.attempt(() => watchSample({ store, actions }, one, sample));
  };
  const table = savedTableOf(cases, summaries, { xTitle: experiment.xTitle });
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
            playable={cases.map(isPlayable)}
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
        cases={cases}
        summaries={summaries}
        samples={samples}
        onOpen={open}
      />
      <Translatable as="p" className="note">
        {explainDashes(summaries, settings.nodes)}
      </Translatable>
      {!cases.every(isPlayable) && (
        <Translatable as="p" className="note">
          Play cannot show the loads of several clients, because a run has at most 1,000 requests a second.
        </Translatable>
      )}
      {hasStalls(summaries) && <ElectionRates summaries={summaries} />}
    </section>
  );
}

interface ResultTableProps {
  readonly table: readonly (readonly string[])[];
  readonly cases: readonly LabCase[];
  readonly summaries: readonly Summary[];
  readonly samples: readonly (readonly LabSample[])[];
  readonly onOpen: (place: number, sample: LabSample | undefined) => void;
}

function ResultTable({ table: [head = [], ...rows], cases, summaries, samples, onOpen }: ResultTableProps) {
  const names = [...new Set(summaries.map(({ series }) => series))];
  const notes = summaries.map(noteOf);
  const offers = cases.map((one, place) => listOffers(one, samples[place] ?? []));
  // Known before the first sample, so that the columns do not move.
  const hasOffers = cases.some(isPlayable);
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
            {hasOffers && <th scope="col">Watch</th>}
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
              {hasOffers && (
                <td data-title="Watch">
                  {offers[place]?.map(([label, sample]) => (
                    <Button
                      key={label}
                      look="link"
                      aria-label={`Watch a ${label} run`}
                      onClick={() => onOpen(place, sample)}
                    >
                      {label}
                    </Button>
                  ))}
                  {offers[place]?.length === 0 && '-'}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
