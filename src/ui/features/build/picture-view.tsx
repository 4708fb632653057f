import { GitBranch, Pause, Play, StepBack, StepForward } from 'lucide-react';
import { Tabs } from 'radix-ui';
import { useCallback, useEffect, useMemo, useRef } from 'react';
import { secondsOf } from '../../../core/base/text.ts';
import type { FailureStep } from '../../../exam/core/report/failure-steps.ts';
import type { Picture } from '../../../exam/core/report/picture.ts';
import {
  PlaygroundContext,
  useActions,
  usePlayground,
  usePlaygroundStore,
  useThrottledSelector,
} from '../../state/hooks.ts';
import { useClockKeys } from '../../state/clock-keys.ts';
import type { PlaygroundActions, PlaygroundStore } from '../../state/store.ts';
import { DiagramPanel } from '../../views/diagram/diagram-panel.tsx';
import { useRunDiagram } from '../../views/diagram/run-diagram.ts';
import { EventsPanel } from '../../views/events/events-panel.tsx';
import { LogsPanel } from '../../views/logs/logs-panel.tsx';
import { Button, IconButton } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import type { Blame } from './build-session.ts';
import { PictureStage } from './picture-stage.tsx';
import type { OpenedPicture } from './use-picture.ts';

interface PictureViewProps {
  readonly opened: OpenedPicture;
  readonly blame: Blame | undefined;
  /** Leaves out the stage, the logs and the diagram. */
  readonly isTextOnly: boolean;
  /** Undefined while the picture is of earlier code. */
  readonly onContinue: ((atUs: number) => void) | undefined;
}

/** A run of the exam: on the stage, in the logs, and as numbered steps in the diagram. */
export function PictureView({ opened: { picture, playground }, blame, isTextOnly, onContinue }: PictureViewProps) {
  const isFailure = blame?.type === 'failed';
  const panels = useMemo(() => ({ ...playground, drawnStore: playground.panelStore }), [playground]);
  const wrongMessage = blame?.messageId;
  const numbered = useMemo(
    () => ({ steps: picture.steps, isFailure, wrongMessage }),
    [picture, isFailure, wrongMessage],
  );
  const hasEntries = useMemo(
    () =>
      playground.store
        .getState()
        .liveTimeline.slice()
        .some(({ event }) => event.type === 'entries-appended'),
    [playground],
  );
  return (
    <PlaygroundContext value={playground}>
      {!isTextOnly && <PictureStage blame={blame} />}
      <PlaygroundContext value={panels}>
        <Tabs.Root className="side-tabs build-panels" defaultValue="logs">
          <div className="tab-row">
            <Tabs.List className="tab-list" aria-label="Panels">
              <Tabs.Trigger className="tab" value="logs">
                {isTextOnly ? 'Output' : 'Logs and output'}
              </Tabs.Trigger>
              <Tabs.Trigger className="tab" value="steps">
                Steps
              </Tabs.Trigger>
              <Tabs.Trigger className="tab" value="events">
                Events
              </Tabs.Trigger>
            </Tabs.List>
          </div>
          <Tabs.Content
            className="build-logs"
            value="logs"
            data-no-entries={hasEntries ? undefined : ''}
            tabIndex={-1}
            style={{ '--nodes': picture.run.config.nodes } as object}
          >
            {!isTextOnly && (
              <div className="slot-body">
                <LogsPanel emptyHint="No entries" />
              </div>
            )}
            <Prints hasVerdict={'rule' in picture} isFailure={isFailure} />
          </Tabs.Content>
          <Tabs.Content className="build-steps" value="steps" tabIndex={-1}>
            <Steps steps={picture.steps} isFailure={isFailure} />
          </Tabs.Content>
          <Tabs.Content className="slot-body" value="events" tabIndex={-1}>
            <EventsPanel />
          </Tabs.Content>
        </Tabs.Root>
        {!isTextOnly && (
          <div className="time">
            <PictureClock picture={picture} onContinue={onContinue} />
            <div className="slot-body">
              <DiagramPanel numbered={numbered} />
            </div>
          </div>
        )}
      </PlaygroundContext>
    </PlaygroundContext>
  );
}

/** The real time in which a run plays, unless its messages would be too slow or too fast for the eye. */
const WATCH_US = 12_000_000;

/** Plays the picture from the moment shown, or from its start. */
export function playPicture(store: PlaygroundStore, { playback }: PlaygroundActions, isFromStart: boolean): void {
  const { cursor, shownUs, liveTimeline, config } = store.getState();
  const latencyMs = config.network.latency.meanMs;
  const speed = Math.min(latencyMs / 20, Math.max(latencyMs / 300, liveTimeline.view.atUs / WATCH_US));
  playback.watch({ fromUs: isFromStart || cursor === undefined ? 0 : shownUs, speed });
}

/** Shows a moment, with all of its events. */
function useGoTo(): (atUs: number) => void {
  const store = usePlaygroundStore();
  const { playback, rewind } = useActions();
  return (atUs) => (atUs >= store.getState().liveTimeline.view.atUs ? rewind(undefined) : playback.goTo(atUs));
}

function PictureClock({
  picture: { steps },
  onContinue,
}: Pick<PictureViewProps, 'onContinue'> & { readonly picture: Picture }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const goTo = useGoTo();
  const isPlaying = usePlayground(({ playback }) => playback?.isPlaying === true);
  const shownUs = useThrottledSelector((playground) => playground.shownUs);
  const isAtEnd = usePlayground(({ cursor }) => cursor === undefined);
  const toggle = useCallback(() => {
    if (store.getState().playback?.isPlaying === true) actions.playback.pause();
    else playPicture(store, actions, false);
  }, [store, actions]);
  useClockKeys(toggle);
  const { timeWindow } = useRunDiagram();
  // A run of the exam can be much shorter than the second that a diagram begins with.
  useEffect(() => {
    const endUs = Math.max(100_000, store.getState().liveTimeline.view.atUs);
    timeWindow.setState({ fromUs: 0, toUs: endUs * 1.016, follows: true, isDefault: false });
  }, [store, timeWindow]);
  const place = steps.filter(({ atUs }) => atUs <= shownUs).length;
  const words = steps[place - 1]?.text;
  const before = steps.filter(({ atUs }) => atUs < shownUs).at(-1);
  return (
    <section className="build-clock" aria-label="Clock">
      <IconButton
        icon={StepBack}
        label="Previous step"
        disabled={shownUs === 0}
        onClick={() => goTo(before?.atUs ?? 0)}
      />
      <IconButton
        className="build-play"
        icon={isPlaying ? Pause : Play}
        label={isPlaying ? 'Pause' : 'Play'}
        aria-keyshortcuts="Space"
        onClick={toggle}
      />
      <IconButton
        icon={StepForward}
        label="Next step"
        disabled={isAtEnd}
        onClick={() => goTo(steps[place]?.atUs ?? Infinity)}
      />
      <strong>{secondsOf(shownUs)} s</strong>
      <span className="one-line note" title={words}>
        {words !== undefined && !isAtEnd && <Translatable>{`${place}. ${words}`}</Translatable>}
      </span>
      <Button
        look="quiet"
        icon={GitBranch}
        disabled={onContinue === undefined}
        title="Puts your nodes on the stage of Play, as they are at this moment"
        onClick={() => onContinue?.(store.getState().shownUs)}
      >
        Continue from here
      </Button>
    </section>
  );
}

function Steps({ steps, isFailure }: { readonly steps: readonly FailureStep[]; readonly isFailure: boolean }) {
  const goTo = useGoTo();
  const done = usePlayground(({ shownUs }) => steps.filter(({ atUs }) => atUs <= shownUs).length);
  if (steps.length === 0) {
    return (
      <Translatable as="p" className="note">
        The nodes do nothing in this run.
      </Translatable>
    );
  }
  return (
    <ol aria-label="Steps">
      {[...steps.entries()].map(([place, { atUs, text }]) => (
        <li
          key={place}
          data-later={place >= done ? '' : undefined}
          data-broken={isFailure && place === steps.length - 1 ? '' : undefined}
        >
          <button type="button" aria-current={place === done - 1} onClick={() => goTo(atUs)}>
            <b>{place + 1}</b> <Translatable>{text}</Translatable>
          </button>
        </li>
      ))}
    </ol>
  );
}

/** The most prints in the list. The events have all. */
const MAX_PRINTS = 200;

/** The prints up to the moment shown. */
function Prints({ hasVerdict, isFailure }: { readonly hasVerdict: boolean; readonly isFailure: boolean }) {
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  const prints = useMemo(() => {
    // The last note of a failure or a warning is the exam's.
    const events = timeline.slice().slice(0, hasVerdict ? -1 : undefined);
    return events.flatMap(({ atUs, actor, event }, index) =>
      event.type === 'note' ? [{ atUs, actor, index, text: event.text }] : [],
    );
  }, [timeline, hasVerdict]);
  const count = usePlayground(({ cursor = Infinity }) => prints.filter(({ index }) => index <= cursor).length);
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    const box = list.current;
    if (count === 0 || box === null) return undefined;
    // An observer also reports once when it starts.
    const observer = new ResizeObserver(() => box.scrollTo({ top: box.scrollHeight }));
    observer.observe(box);
    return () => observer.disconnect();
  }, [count]);
  return (
    <section className="build-prints" aria-label="Output">
      {prints.length === 0 ? <h3 className="note">No output</h3> : <h3>Output of your program</h3>}
      <ol ref={list} tabIndex={count === 0 ? undefined : 0}>
        {prints.slice(Math.max(0, count - MAX_PRINTS), count).map(({ atUs, actor, index, text }) => (
          <li key={index} data-broken={isFailure && atUs === timeline.view.atUs ? '' : undefined}>
            <span className="note">
              {secondsOf(atUs)} {actor}
            </span>{' '}
            {text}
          </li>
        ))}
      </ol>
    </section>
  );
}
