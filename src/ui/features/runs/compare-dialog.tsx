import { ChevronLeft, ChevronRight, GitFork } from 'lucide-react';
import { Slider } from 'radix-ui';
import { useCallback, useId, useMemo, useState } from 'react';
import type { ListedRun } from '../../../play/control/run/run-list.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { leaderOf } from '../../../core/timeline/view/selectors.ts';
import { Diagram } from '../../views/diagram/diagram.tsx';
import { createTimeWindow, reveal, type TimeWindow } from '../../views/diagram/time-window.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Select } from '../../widgets/select.tsx';
import { EventsAround, neighboursOf, NodeTable, runNames } from './compared-moment.tsx';
import { RequestTable } from './compared-requests.tsx';
import { type Played, usePlayedRuns } from './use-played-runs.ts';
import { secondsOf } from '../../../core/base/text.ts';
import './compare.css';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';
import { findMoveNumber } from '../../../core/timeline/view/move-columns.ts';
import { COLUMN_US } from '../../../core/timeline/view/outline.ts';

interface CompareDialogProps {
  readonly runs: readonly ListedRun[];
  /** The ids of the two runs. */
  readonly compared: readonly [string, string];
  readonly choose: (compared: readonly [string, string]) => void;
  readonly close: () => void;
}

/** Two runs at the same moment, beside each other, and where they begin to differ. */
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
        {one !== undefined && other !== undefined && <Comparison key={`${first} ${second}`} one={one} other={other} />}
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

function Comparison({ one, other }: { readonly one: ListedRun; readonly other: ListedRun }) {
  const [partUs, showPart] = useState<number>();
  const { played, share, problem } = usePlayedRuns(one, other, partUs);
  if (problem !== undefined) {
    return (
      <p className="compare-wide" role="alert">
        {problem}
      </p>
    );
  }
  if (played === undefined || played.partUs !== partUs) {
    return (
      <p className="compare-wide" role="status">
        {'Playing both runs… '}
        <progress value={share} aria-label="Playing both runs" />
      </p>
    );
  }
  return <PlayedRuns {...played} runs={[one, other]} showPart={showPart} />;
}

/** An arrow key moves the slider by the last digit of the time shown. */
const STEP_US = 1_000;
/** The height of a diagram without its nodes, and of each node's lane. */
const DIAGRAM_FRAME_PX = 108;
const LANE_PX = 16;

interface PlayedRunsProps extends Played {
  readonly runs: readonly ListedRun[];
  readonly showPart: (partUs: number | undefined) => void;
}

function PlayedRuns({ timelines, partUs, endUs, difference, runs, showPart }: PlayedRunsProps) {
  const startUs = Math.max(...timelines.map((timeline) => timeline.at(timeline.first)?.atUs ?? 0));
  const lacksStart = timelines.some(({ first }) => first > 0);
  const lastUs = Math.max(...runs.map(({ run }) => run.untilUs));
  const outcome = useMemo(() => outcomeAt(timelines, endUs), [timelines, endUs]);
  const [atUs, setAtUs] = useState(partUs ?? difference.atUs);
  const [timeWindow] = useState(() => createTimeWindow(windowAround(timelines, atUs)));
  const endOfRuns = useCallback(() => endUs, [endUs]);
  const show = (wantedUs: number): void => {
    const momentUs = Math.max(startUs, Math.min(wantedUs, endUs));
    setAtUs(momentUs);
    // Runs with different moves have that moment at different places. The window follows the longer run.
    const longer = timelines[runs[0]?.run.untilUs === lastUs ? 0 : 1];
    const spaced = (us: number): number => toSpaced(spacingOf(longer), us);
    timeWindow.setState(reveal(timeWindow.getState(), spaced(momentUs), spaced(endUs)));
  };
  const moments = useMemo(() => timelines.flatMap((timeline) => neighboursOf(timeline, atUs)), [timelines, atUs]);
  const earlierUs = Math.max(...moments.filter((moment) => moment < atUs));
  const laterUs = Math.min(...moments.filter((moment) => moment > atUs));
  const shorter = runs.findIndex(({ run }) => run.untilUs < endUs);
  return (
    <>
      <p className="compare-wide compare-difference" role="status">
        <strong>{difference.text}</strong> {outcome}
      </p>
      {shorter !== -1 && (
        <p className="compare-wide note">
          {`The ${runNames[shorter]?.toLowerCase()} has reached ${secondsOf(runs[shorter]?.run.untilUs ?? 0)} s. After that you see how it continues if you do nothing.`}
        </p>
      )}
      {(lacksStart || endUs < lastUs) && (
        <p className="compare-wide">
          {`This part covers ${secondsOf(startUs)} to ${secondsOf(endUs)} s of ${secondsOf(lastUs)} s, because the runs have too many events to show at once. `}
          {endUs < lastUs && (
            <Button look="link" onClick={() => showPart(endUs)}>
              Show the next part
            </Button>
          )}
        </p>
      )}
      <div className="compare-wide compare-clock">
        <IconButton
          icon={ChevronLeft}
          label="Earlier"
          disabled={earlierUs < startUs && !lacksStart}
          onClick={() => (earlierUs < startUs ? showPart(startUs) : show(earlierUs))}
        />
        <IconButton icon={ChevronRight} label="Later" disabled={laterUs > endUs} onClick={() => show(laterUs)} />
        <output>{secondsOf(atUs)} s</output>
        <Slider.Root
          className="compare-slider"
          min={startUs}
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
        <Button
          icon={GitFork}
          disabled={atUs === difference.atUs}
          onClick={() =>
            difference.atUs < startUs || difference.atUs > endUs ? showPart(undefined) : show(difference.atUs)
          }
        >
          First difference
        </Button>
      </div>
      {timelines.map((timeline, place) => (
        <figure
          key={runNames[place]}
          className="compare-wide compare-diagram"
          style={{ height: DIAGRAM_FRAME_PX + timeline.view.world.nodes.length * LANE_PX }}
        >
          <figcaption>{runNames[place]}</figcaption>
          <Diagram
            timeline={timeline}
            endUs={endOfRuns}
            timeWindow={timeWindow}
            shownUs={atUs}
            onSelect={(index) => show(timeline.at(index ?? -1)?.atUs ?? atUs)}
            onMoment={show}
            label={`Diagram of the ${runNames[place]?.toLowerCase()}`}
          />
        </figure>
      ))}
      <RequestTable timelines={timelines} startUs={startUs} endUs={endUs} />
      <NodeTable views={timelines.map((timeline) => timeline.viewAfter(timeline.indexAt(atUs)))} />
      {timelines.map((timeline, place) => (
        <EventsAround key={runNames[place]} name={runNames[place] ?? ''} timeline={timeline} atUs={atUs} show={show} />
      ))}
    </>
  );
}

/** Shows the time around a moment in which an election can happen, or the moves around it. */
function windowAround(timelines: Played['timelines'], atUs: number): TimeWindow {
  const isByHand = timelines.some(({ outline }) => findMoveNumber(outline, atUs) !== undefined);
  const lengthUs = isByHand ? 30 * COLUMN_US : 600_000;
  const fromUs = Math.max(0, toSpaced(spacingOf(timelines[0]), atUs) - lengthUs / 6);
  return { fromUs, toUs: fromUs + lengthUs, follows: false };
}

/** The leaders of both runs at that moment, and their election timeouts if an action has changed them. */
function outcomeAt(timelines: readonly Timeline[], atUs: number): string {
  const [one, other] = timelines.map((timeline) => {
    const view = timeline.viewAfter(timeline.indexAt(atUs));
    const leader = leaderOf(view);
    if (leader === undefined) return 'no node leads';
    const initial = timeline.config.electionTimeoutMs;
    const { min, max } = view.world.machines[leader]?.timing.electionTimeoutMs ?? initial;
    const changed = min === initial.min && max === initial.max ? '' : ` (election timeout now ${min} to ${max} ms)`;
    return `${leader} leads term ${view.nodes[leader]?.term}${changed}`;
  });
  return `At ${secondsOf(atUs)} s, ${one} ${one === other ? 'in both' : `in the first run, and ${other} in the second`}.`;
}
