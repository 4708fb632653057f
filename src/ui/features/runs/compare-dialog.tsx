import { ChevronLeft, ChevronRight, Download, GitFork } from 'lucide-react';
import { Slider } from 'radix-ui';
import { useCallback, useId, useMemo, useState } from 'react';
import type { ListedRun } from '../../../play/control/run/run-list.ts';
import { leaderOf } from '../../../core/timeline/view/selectors.ts';
import { nameRunFiles } from '../../state/runs/given-name.ts';
import { Diagram } from '../../views/diagram/diagram.tsx';
import { createTimeWindow, reveal, wholeRun } from '../../views/diagram/time-window.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Select } from '../../widgets/select.tsx';
import { EventsAround, neighboursOf, NodeTable, runNames } from './compared-moment.tsx';
import { savePicture } from '../../widgets/picture.ts';
import { useTheme } from '../../widgets/theme.ts';
import { drawComparison } from './compare-picture.tsx';
import { listFigures } from './compared-figures.ts';
import { FigureTable } from './figure-table.tsx';
import { type Comparison, mapPair, type Pair, type Part } from './play-compared.ts';
import { useComparison, usePart } from './use-played-runs.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { secondsOf } from '../../../core/base/text.ts';
import './compare.css';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';

interface CompareDialogProps {
  readonly runs: readonly ListedRun[];
  /** The ids of the two runs. */
  readonly compared: readonly [string, string];
  readonly choose: (compared: readonly [string, string]) => void;
  readonly close: () => void;
}

/** Two runs beside each other: where they begin to differ, their figures, and their nodes at the same moment. */
export function CompareDialog({ runs, compared, choose, close }: CompareDialogProps) {
  const [first, second] = compared;
  const [one, other] = compared.map((id) => runs.find((run) => run.id === id));
  return (
    <ModalDialog
      isOpen
      setOpen={(isOpen) => !isOpen && close()}
      title="Compare two runs"
      lead="Both are played again, and shown at the same moment."
    >
      <div className="compare">
        <RunChoice label="First run" runs={runs} value={first} onChoose={(id) => choose([id, second])} />
        <RunChoice label="Second run" runs={runs} value={second} onChoose={(id) => choose([first, id])} />
        {one !== undefined && other !== undefined && (
          <ComparedRuns key={`${first} ${second}`} one={one} other={other} />
        )}
      </div>
    </ModalDialog>
  );
}

interface RunChoiceProps {
  readonly label: string;
  readonly runs: readonly ListedRun[];
  readonly value: string;
  readonly onChoose: (id: string) => void;
}

function RunChoice({ label, runs, value, onChoose }: RunChoiceProps) {
  const id = useId();
  return (
    <div className="compare-choice">
      <label htmlFor={id}>{label}</label>
      <Select
        id={id}
        choices={runs.map((run) => ({ value: run.id, label: run.name }))}
        value={value}
        onChange={onChoose}
      />
    </div>
  );
}

function ComparedRuns({ one, other }: { readonly one: ListedRun; readonly other: ListedRun }) {
  const { result, share, problem } = useComparison(one, other);
  if (result === undefined || problem !== undefined) return <Progress share={share} problem={problem} />;
  return <PlayedRuns comparison={result} listed={[one, other]} />;
}

function Progress({ share, problem }: { readonly share: number; readonly problem: string | undefined }) {
  return problem === undefined ? (
    <p className="compare-wide" role="status">
      {'Playing both runs… '}
      <progress value={share} aria-label="Playing both runs" />
    </p>
  ) : (
    <p className="compare-wide" role="alert">
      {problem}
    </p>
  );
}

/** An arrow key moves the slider by the last digit of the time shown. */
const STEP_US = 1_000;
/** The height of a diagram without its nodes, and of each node's lane. */
const DIAGRAM_FRAME_PX = 108;
const LANE_PX = 16;

interface PlayedRunsProps {
  readonly comparison: Comparison;
  readonly listed: Pair<ListedRun>;
}

function PlayedRuns({ comparison, listed }: PlayedRunsProps) {
  const { runs, endUs, difference } = comparison;
  const rows = useMemo(() => listFigures(comparison), [comparison]);
  const [atUs, setAtUs] = useState(difference.atUs);
  const { result: part, share, problem } = usePart(comparison, atUs);
  // Runs with different moves have a moment at different places. The window follows the run that needs more room.
  const spaced = (us: number): number => Math.max(...runs.map(({ timeline }) => toSpaced(spacingOf(timeline), us)));
  const [timeWindow] = useState(() => createTimeWindow(wholeRun(spaced(endUs))));
  const endOfRuns = useCallback(() => endUs, [endUs]);
  const show = (wantedUs: number): void => {
    const momentUs = Math.max(0, Math.min(wantedUs, endUs));
    setAtUs(momentUs);
    timeWindow.setState(reveal(timeWindow.getState(), spaced(momentUs), spaced(endUs)));
  };
  const [earlierUs, laterUs] = useMemo(() => (part === undefined ? [] : findNeighbours(part, atUs)), [part, atUs]);
  const shorter = runs.findIndex(({ run }) => run.untilUs < endUs);
  return (
    <>
      <div className="compare-wide compare-summary">
        <p className="compare-difference" role="status">
          <strong>{difference.text}</strong> {describeOutcome(comparison)}
        </p>
        <SavePicture comparison={comparison} listed={listed} />
      </div>
      {shorter !== -1 && (
        <p className="compare-wide note">
          {`The ${runNames[shorter]?.toLowerCase()} has reached ${secondsOf(runs[shorter]?.run.untilUs ?? 0)} s. After that you see how it continues if you do nothing.`}
        </p>
      )}
      <div className="compare-wide compare-clock">
        <IconButton
          icon={ChevronLeft}
          label="Earlier"
          disabled={earlierUs === undefined || earlierUs < 0}
          onClick={() => show(earlierUs ?? atUs)}
        />
        <IconButton
          icon={ChevronRight}
          label="Later"
          disabled={laterUs === undefined || laterUs > endUs}
          onClick={() => show(laterUs ?? atUs)}
        />
        <output>{secondsOf(atUs)} s</output>
        <Slider.Root
          className="compare-slider"
          min={0}
          max={endUs}
          step={STEP_US}
          value={[atUs]}
          onValueChange={([wantedUs = atUs]) => show(wantedUs)}
        >
          <Slider.Track className="compare-track">
            <Slider.Range />
          </Slider.Track>
          <Slider.Thumb aria-label="Moment shown of both runs" aria-valuetext={`${secondsOf(atUs)} s`} />
        </Slider.Root>
        <Button icon={GitFork} disabled={atUs === difference.atUs} onClick={() => show(difference.atUs)}>
          First difference
        </Button>
      </div>
      {runs.map(({ timeline: whole }, place) => {
        const timeline = part?.timelines[place] ?? whole;
        return (
          <figure
            key={runNames[place]}
            className="compare-wide compare-diagram"
            style={{ height: DIAGRAM_FRAME_PX + whole.view.world.nodes.length * LANE_PX }}
          >
            <figcaption>{runNames[place]}</figcaption>
            <Diagram
              timeline={timeline}
              whole={whole}
              endUs={endOfRuns}
              timeWindow={timeWindow}
              shownUs={atUs}
              onSelect={(index) => show(timeline.at(index ?? -1)?.atUs ?? atUs)}
              onMoment={show}
              label={`Diagram of the ${runNames[place]?.toLowerCase()}`}
            />
          </figure>
        );
      })}
      <FigureTable rows={rows} endUs={endUs} />
      {part === undefined ? (
        <Progress share={share} problem={problem} />
      ) : (
        <>
          <NodeTable atUs={atUs} views={part.timelines.map((timeline) => timeline.viewAfter(timeline.indexAt(atUs)))} />
          {mapPair(part.timelines, (timeline, place) => (
            <EventsAround key={runNames[place]} name={runNames[place]} timeline={timeline} atUs={atUs} show={show} />
          ))}
        </>
      )}
    </>
  );
}

/** The moments of the events before and after that one. At a border of the part, it is the first moment beyond it. */
function findNeighbours({ timelines, fromUs, toUs }: Part, atUs: number): Pair<number> {
  const moments = timelines.flatMap((timeline) => neighboursOf(timeline, atUs));
  return [
    Math.max(fromUs - 1, ...moments.filter((moment) => moment < atUs)),
    Math.min(toUs + 1, ...moments.filter((moment) => moment > atUs)),
  ];
}

function SavePicture({ comparison, listed }: PlayedRunsProps) {
  const { theme } = useTheme();
  const [problem, setProblem] = useState<string>();
  const save = async (): Promise<void> => {
    setProblem(undefined);
    const names = mapPair(listed, ({ name }) => name);
    const givenNames = listed.flatMap(({ name, isRenamed }) => (isRenamed === true ? name : []));
    const fileName = `${nameRunFiles(listed[0].run.seed, givenNames.join(' vs '))}-comparison.png`;
    await savePicture(fileName, 'png', await drawComparison(comparison, names, theme));
  };
  return (
    <>
      <Button
        look="primary"
        icon={Download}
        onClick={() => void save().catch((error: unknown) => setProblem(errorMessage(error)))}
      >
        Save picture
      </Button>
      {problem !== undefined && <p role="alert">{problem}</p>}
    </>
  );
}

/** The leaders of both runs at the end, and their election timeouts if an action has changed them. */
function describeOutcome({ runs, endUs }: Comparison): string {
  const [one, other] = runs.map(({ timeline }) => {
    const { view } = timeline;
    const leader = leaderOf(view);
    if (leader === undefined) return 'no node leads';
    const initial = timeline.config.electionTimeoutMs;
    const { min, max } = view.world.machines[leader]?.timing.electionTimeoutMs ?? initial;
    const changed = min === initial.min && max === initial.max ? '' : ` (election timeout now ${min} to ${max} ms)`;
    return `${leader} leads term ${view.nodes[leader]?.term}${changed}`;
  });
  return `At ${secondsOf(endUs)} s, ${one} ${one === other ? 'in both' : `in the first run, and ${other} in the second`}.`;
}
