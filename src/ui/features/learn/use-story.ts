import { useEffect, useEffectEvent, useMemo, useState } from 'react';
import { errorMessage } from '../../../core/base/errors.ts';
import { pageFrames } from '../../../play/control/run/clock.ts';
import { createSimulatedCluster } from '../../../play/control/run/simulated-engine.ts';
import { playStory } from '../../../learn/stories/play-story.ts';
import { parseStory } from '../../../learn/stories/story.ts';
import { createFrameScheduler } from '../../state/frame-scheduler.ts';
import { type WiredPlayground, wirePlayground } from '../../state/playground.ts';
import { type Bookmark, type PlayedFile, StorySession } from './story-session.ts';
import { forScripts } from '../../state/scripted-control.ts';

interface RunningStory {
  readonly session: StorySession;
  /** A playground of its own, so that the cluster in Play stays as it is. */
  readonly playground: WiredPlayground;
}

type Outcome = RunningStory | { readonly error: string };

/** `isRestart` is true if the move has dropped the answers. */
export type MoveListener = (bookmark: Bookmark, isRestart: boolean) => void;

/** Runs a story in the simulator, from the bookmark. Undefined until its first picture is ready. */
export function useStory(yaml: string, bookmark: Bookmark, onMove?: MoveListener): Outcome | undefined {
  const file = useMemo(() => playFile(yaml), [yaml]);
  const [ready, setReady] = useState<RunningStory>();
  const move = useEffectEvent(({ step, answers }: Bookmark, before: Bookmark) =>
    onMove?.({ step, answers }, Object.keys(answers).length < Object.keys(before.answers).length),
  );
  const start = useEffectEvent((played: PlayedFile) => startStory(played, bookmark));
  useEffect(() => {
    if ('error' in file) return undefined;
    const running = start(file);
    const { session, playground } = running;
    const { control } = playground.store.getState();
    const stopSaving = session.store.subscribe((state, before) => move(state, before));
    // The playground follows the cluster once a frame.
    const stopWaiting = playground.scheduler.add('draw', () => {
      if (session.store.getState().isSeeking) return true;
      stopWaiting();
      setReady(running);
      return false;
    });
    // `whitewater` is always the cluster on the screen.
    const before: unknown = Reflect.get(globalThis, 'whitewater');
    const whitewater = forScripts(control, playground.store);
    Object.assign(globalThis, { whitewater });
    return () => {
      if (Reflect.get(globalThis, 'whitewater') === whitewater) Object.assign(globalThis, { whitewater: before });
      stopSaving();
      stopWaiting();
      session.dispose();
      playground.dispose();
      void control.dispose();
    };
  }, [file]);
  return 'error' in file ? file : ready;
}

function playFile(yaml: string): PlayedFile | { readonly error: string } {
  try {
    const story = parseStory(yaml);
    return { story, played: playStory(story) };
  } catch (error) {
    return { error: errorMessage(error) };
  }
}

function startStory({ story, played }: PlayedFile, bookmark: Bookmark): RunningStory {
  const { seed, config } = story;
  const control = createSimulatedCluster({ seed, config, recording: played.run, frames: pageFrames, playing: false });
  const playground = wirePlayground(control, createFrameScheduler(), { savesRuns: false });
  const report = (error: unknown): void => playground.actions.notify('problem', errorMessage(error));
  return { playground, session: new StorySession({ story, played }, control, bookmark, report) };
}
