import { useCallback, useEffect, useMemo, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { leaderOf } from '../../../cluster/cluster-control.ts';
import { playRunAround } from '../../../cluster/run/simulated-engine.ts';
import { type ListedRun, requireRun } from '../../../cluster/run/run-list.ts';
import { commonPart, describeDifference, firstDifference } from '../../../timeline/branch.ts';
import { describe } from '../../../timeline/describe.ts';
import type { Run } from '../../../timeline/run.ts';
import { isListed } from '../../../timeline/step.ts';
import type { Timeline } from '../../../timeline/timeline.ts';
import { lastIndexOf, type View } from '../../../timeline/view.ts';
import { errorMessage, listed, pluralize, secondsOf } from '../../../timeline/words.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Diagram } from '../../views/diagram/diagram.tsx';
import { createTimeWindow, reveal, type TimeWindow } from '../../views/diagram/time-window.ts';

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
  return (
    <label className="compare-choice">
      {label}
      <select value={value} onChange={({ target }) => onChoose(target.value)}>
        {runs.map(({ id, name }) => (
          <option key={id} value={id}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}

function Comparison({ one, other }: { readonly one: ListedRun; readonly other: ListedRun }) {
  const [partUs, showPart] = useState<number>();
  const { played, share, problem } = usePlayed(one, other, partUs);
  if (problem !== undefined) return <p role="alert">{problem}</p>;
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

interface Played {
  readonly timelines: readonly [Timeline, Timeline];
  /** The moment around which long runs were played; undefined: their first difference. */
  readonly partUs: number | undefined;
  /** Both timelines are complete up to this moment. */
  readonly endUs: number;
  readonly difference: { readonly atUs: number; readonly text: string };
}

/** Plays both runs in simulators. The shorter one goes on, so that they can be compared up to the same moment. */
function usePlayed(one: ListedRun, other: ListedRun, partUs: number | undefined) {
  const [played, setPlayed] = useState<Played>();
  const [share, setShare] = useState(0);
  const [problem, setProblem] = useState<string>();
  useEffect(() => {
    const stop = new AbortController();
    const { signal } = stop;
    const play = async (): Promise<void> => {
      const saved = [requireRun(one), requireRun(other)] as const;
      const untilUs = Math.max(saved[0].untilUs, saved[1].untilUs);
      const runs = [
        { ...saved[0], untilUs },
        { ...saved[1], untilUs },
      ] as const;
      // Until then the runs are the same, so the events around that moment are enough.
      const sameUntilUs = commonPart(...runs)?.untilUs ?? 0;
      const playOne = (run: Run, done: number) =>
        playRunAround(run, partUs ?? sameUntilUs, { signal, onProgress: (part) => setShare(done + part / 2) });
      const first = await playOne(runs[0], 0);
      const second = await playOne(runs[1], 0.5);
      if (first === undefined || second === undefined) return;
      const timelines = [first.timeline, second.timeline] as const;
      setPlayed((before) => ({
        timelines,
        partUs,
        endUs: Math.min(first.untilUs, second.untilUs),
        difference: before?.difference ?? {
          atUs: sameUntilUs,
          text: compareSettings(...runs) ?? compareEvents(...timelines, sameUntilUs),
        },
      }));
    };
    play().catch((error: unknown) => setProblem(errorMessage(error)));
    return () => stop.abort();
  }, [one, other, partUs]);
  return { played, share, problem };
}

function compareEvents(first: Timeline, second: Timeline, sameUntilUs: number): string {
  const from = Math.max(first.first, second.first, first.indexAt(sameUntilUs - 1) + 1);
  return describeDifference(first, second, firstDifference(first, second, from, Math.max(first.length, second.length)));
}

/** Names the settings with which only one of the runs starts; undefined if there are none. */
function compareSettings(first: Run, second: Run): string | undefined {
  const [one, other] = [describeSettings(first), describeSettings(second)];
  const keys = Object.keys({ ...one, ...other }).filter((key) => one[key] !== other[key]);
  if (keys.length === 0) return undefined;
  const [ones, others] = [one, other].map((texts) => listed(keys.map((key) => texts[key] ?? `${key} not set`)));
  return `They differ from the start. The first run has ${ones}; the second has ${others}.`;
}

/** The rarer settings have the names of docs/configuration.md. */
function describeSettings({ seed, config }: Run): Readonly<Record<string, string>> {
  const { nodes, electionTimeoutMs, heartbeatMs, ...others } = config;
  const texts: Record<string, string> = {
    nodes: pluralize(nodes, 'node'),
    timeout: `election timeout ${electionTimeoutMs.min} to ${electionTimeoutMs.max} ms`,
    heartbeat: `heartbeat ${heartbeatMs} ms`,
    seed: `seed ${seed}`,
  };
  const add = (settings: object, prefix: string): void => {
    for (const [name, value] of Object.entries(settings) as readonly [string, unknown][]) {
      const key = prefix + name;
      if (typeof value === 'boolean') texts[key] = `${key} ${value ? 'on' : 'off'}`;
      else if (value instanceof Object && !Array.isArray(value)) add(value, `${key}.`);
      else texts[key] = `${key} ${JSON.stringify(value)}`;
    }
  };
  add(others, '');
  return texts;
}

const names = ['First run', 'Second run'] as const;

interface PlayedRunsProps extends Played {
  readonly runs: readonly ListedRun[];
  readonly showPart: (partUs: number | undefined) => void;
}

function PlayedRuns({ timelines, partUs, endUs, difference, runs, showPart }: PlayedRunsProps) {
  const startUs = Math.max(...timelines.map((timeline) => timeline.at(timeline.first)?.atUs ?? 0));
  const lastUs = Math.max(...runs.map(({ run }) => run.untilUs));
  const outcome = useMemo(() => outcomeAt(timelines, endUs), [timelines, endUs]);
  const [atUs, setAtUs] = useState(partUs ?? difference.atUs);
  const [timeWindow] = useState(() => createTimeWindow(windowAround(atUs)));
  const endOfRuns = useCallback(() => endUs, [endUs]);
  const show = (wantedUs: number): void => {
    const momentUs = Math.max(startUs, Math.min(wantedUs, endUs));
    setAtUs(momentUs);
    timeWindow.setState(reveal(timeWindow.getState(), momentUs, endUs));
  };
  const moments = useMemo(() => timelines.flatMap((timeline) => neighboursOf(timeline, atUs)), [timelines, atUs]);
  const earlierUs = Math.max(...moments.filter((moment) => moment < atUs));
  const laterUs = Math.min(...moments.filter((moment) => moment > atUs));
  const shorter = runs.findIndex(({ run }) => run.untilUs < endUs);
  return (
    <>
      <p className="compare-wide compare-difference" role="status">
        {difference.text} {outcome}
      </p>
      {shorter !== -1 && (
        <p className="compare-wide note">
          {`The ${names[shorter]?.toLowerCase()} has come to ${secondsOf(runs[shorter]?.run.untilUs ?? 0)} s. After that you see how it goes on if you do nothing.`}
        </p>
      )}
      {endUs < lastUs && (
        <p className="compare-wide">
          {`This part ends at ${secondsOf(endUs)} s of ${secondsOf(lastUs)} s, because the runs have too many events to show at once. `}
          <Button onClick={() => showPart(endUs)}>Show the next part</Button>
        </p>
      )}
      <div className="compare-wide compare-clock">
        <Button disabled={earlierUs < startUs} onClick={() => show(earlierUs)}>
          Earlier
        </Button>
        <input
          type="range"
          aria-label="Moment shown of both runs"
          aria-valuetext={`${secondsOf(atUs)} s`}
          min={startUs}
          max={endUs}
          step={1}
          value={atUs}
          onChange={({ target }) => show(Number(target.value))}
        />
        <Button disabled={laterUs > endUs} onClick={() => show(laterUs)}>
          Later
        </Button>
        <output>{secondsOf(atUs)} s</output>
        <Button
          disabled={atUs === difference.atUs}
          onClick={() => (difference.atUs < startUs ? showPart(undefined) : show(difference.atUs))}
        >
          First difference
        </Button>
      </div>
      {timelines.map((timeline, place) => (
        <figure key={names[place]} className="compare-wide compare-diagram">
          <figcaption>{names[place]}</figcaption>
          <Diagram
            timeline={timeline}
            endUs={endOfRuns}
            timeWindow={timeWindow}
            shownUs={atUs}
            onSelect={(index) => show(timeline.at(index ?? -1)?.atUs ?? atUs)}
            onMoment={show}
            label={`Diagram of the ${names[place]?.toLowerCase()}`}
          />
        </figure>
      ))}
      <NodeTable views={timelines.map((timeline) => timeline.viewAfter(timeline.indexAt(atUs)))} />
      {timelines.map((timeline, place) => (
        <EventsAround key={names[place]} name={names[place] ?? ''} timeline={timeline} atUs={atUs} show={show} />
      ))}
    </>
  );
}

/** Shows the time around a moment in which an election can happen. */
function windowAround(atUs: number): TimeWindow {
  const fromUs = Math.max(0, atUs - 100_000);
  return { fromUs, toUs: fromUs + 600_000, follows: false };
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

/** The state of each node in both runs. Rows that differ are marked. */
function NodeTable({ views }: { readonly views: readonly View[] }) {
  const nodes = [...new Set(views.flatMap(({ world }) => world.nodes))];
  return (
    <table className="compare-wide compare-nodes">
      <thead>
        <tr>
          <th scope="col">Node</th>
          {names.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {nodes.map((node) => {
          const states = views.map((view) => stateOf(view, node));
          return (
            <tr key={node} data-different={states[0] === states[1] ? undefined : ''}>
              <th scope="row">{node}</th>
              {names.map((name, place) => (
                <td key={name}>{states[place]}</td>
              ))}
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function stateOf({ nodes, world }: View, id: string): string {
  const node = nodes[id];
  const machine = world.machines[id];
  if (node === undefined || machine === undefined) return 'not started';
  const state = machine.status === 'up' ? node.role : machine.status;
  return `${state}, term ${node.term}, log up to ${lastIndexOf(node)}, committed ${node.commitIndex}`;
}

/** How many events are listed before and after the moment shown. */
const LISTED_BEFORE = 3;
const LISTED_AFTER = 4;

interface EventsAroundProps {
  readonly name: string;
  readonly timeline: Timeline;
  readonly atUs: number;
  readonly show: (atUs: number) => void;
}

function EventsAround({ name, timeline, atUs, show }: EventsAroundProps) {
  const last = timeline.indexAt(atUs);
  const indexes = [
    ...listedFrom(timeline, last, -1, LISTED_BEFORE).reverse(),
    ...listedFrom(timeline, last + 1, 1, LISTED_AFTER),
  ];
  return (
    <section className="compare-events" aria-label={`Events of the ${name.toLowerCase()}`}>
      <h3>{name}</h3>
      <ol>
        {indexes.map((index) => {
          const event = timeline.at(index);
          if (event === undefined) return null;
          return (
            <li key={index} data-later={event.atUs > atUs ? '' : undefined}>
              <button type="button" onClick={() => show(event.atUs)}>
                <span className="event-time">{secondsOf(event.atUs)}</span> {describe(event).text}
              </button>
            </li>
          );
        })}
      </ol>
    </section>
  );
}

/** The indexes of the next events without heartbeats and timers, in that direction. */
function listedFrom(timeline: Timeline, from: number, direction: 1 | -1, count: number): number[] {
  const found: number[] = [];
  for (let index = from; found.length < count; index += direction) {
    const event = timeline.at(index);
    if (event === undefined) break;
    if (isListed(timeline, index)) found.push(index);
  }
  return found;
}

/** The moments of the listed events just before and after that one. */
function neighboursOf(timeline: Timeline, atUs: number): readonly number[] {
  const before = listedFrom(timeline, timeline.indexAt(atUs - 1), -1, 1);
  const after = listedFrom(timeline, timeline.indexAt(atUs) + 1, 1, 1);
  return [...before, ...after].flatMap((index) => timeline.at(index)?.atUs ?? []);
}
