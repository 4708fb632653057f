import { ArrowLeft, ArrowRight, Repeat, RotateCcw } from 'lucide-react';
import { type ReactNode, useEffect, useRef } from 'react';
import { useStore } from 'zustand';
import type { Run } from '../../../core/run/run.ts';
import { useClicker } from '../../state/clicker.ts';
import { PlaygroundContext, useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { Notices } from '../../views/notices.tsx';
import { Button, IconButton } from '../../widgets/button.tsx';
import { ErrorList } from './errors-dialog.tsx';
import { StepBar } from './step-bar.tsx';
import { OriginLine } from './story-origin.tsx';
import { StoryPicture } from './story-picture.tsx';
import type { Bookmark, StorySession } from './story-session.ts';
import { StepWords, StoryEnd } from './story-words.tsx';
import { type MoveListener, useStory } from './use-story.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import './story.css';

/** What the page or the frame around a story adds to it. */
interface Surroundings {
  /** The number of the chapter. */
  readonly number?: number | undefined;
  /** Beside the title. */
  readonly tools: ReactNode;
  /** Below the rule or the score. */
  readonly ending?: ReactNode;
  /** Where Next leads from the end. Left out: to the start. */
  readonly onward?: { readonly label: string; readonly go: () => void };
  /** Opens the cluster of a step in Play. */
  readonly onContinue?: (run: Run, atUs: number) => Promise<void> | void;
  /** Where Back leads from the start. */
  readonly onBackOut?: (() => void) | undefined;
}

interface StoryScreenProps extends Surroundings {
  readonly yaml: string;
  /** Where the story opens. */
  readonly bookmark: Bookmark;
  readonly onMove?: MoveListener;
}

/** A story that fills the page or a frame: its words beside its picture. */
export function StoryScreen({ yaml, bookmark, onMove, ...surroundings }: StoryScreenProps) {
  const running = useStory(yaml, bookmark, onMove);
  if (running === undefined) return <div className="story" aria-busy />;
  if ('error' in running) {
    return (
      <div className="story-message">
        <Translatable as="h2">This story does not open</Translatable>
        <ErrorList lines={running.error} />
      </div>
    );
  }
  return (
    <PlaygroundContext value={running.playground}>
      <Notices />
      <Steps session={running.session} {...surroundings} />
    </PlaygroundContext>
  );
}

function Steps({
  session,
  number,
  tools,
  ending,
  onward,
  onBackOut,
  onContinue,
}: Surroundings & { readonly session: StorySession }) {
  const { story } = session;
  const playground = usePlaygroundStore();
  const actions = useActions();
  const state = useStore(session.store);
  const { step, phase } = state;
  const present = story.steps[step];
  const isAsking = phase === 'reading' && present?.ask !== undefined;
  const next =
    phase === 'ended'
      ? (onward ?? { label: 'Start again', go: session.restart })
      : { label: isAsking ? 'Show answer' : 'Next', go: session.next };
  const back = session.canGoBack ? session.back : onBackOut;
  useClicker({ next: next.go, back: () => back?.() });

  const words = useRef<HTMLDivElement>(null);
  const nextButton = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (words.current !== null && phase !== 'playing') revealText(words.current, phase === 'answered');
    const focused = document.activeElement;
    const isFollowing = focused === document.body || focused === nextButton.current || words.current?.contains(focused);
    // A frame must not take the focus from its page. At a question, one more Enter must not give the answer away.
    if (document.hasFocus() && isFollowing) (isAsking ? words : nextButton).current?.focus({ preventScroll: true });
  }, [step, phase, isAsking]);

  const { length } = story.steps;
  return (
    <section
      className="story"
      aria-label={`Story: ${story.title}`}
      aria-busy={state.isSeeking}
      data-step={step + 1}
      data-phase={phase}
    >
      <div className="story-head">
        <Translatable as="h2">
          {number !== undefined && <span>{number} </span>}
          {story.title}
        </Translatable>
        <IconButton icon={RotateCcw} label="Restart" onClick={session.restart} />
        {tools}
        <OriginLine origin={story} />
        <div className="story-progress">
          <StepBar step={step} count={length} onJump={session.jumpTo} />
          <span>{`${Math.min(step + 1, length)} of ${length}`}</span>
          {onContinue !== undefined && present !== undefined && present.scene === undefined && (
            <Button
              look="link"
              className="story-continue"
              title="Open the cluster of this step in Play"
              onClick={() =>
                actions.attempt(async () =>
                  onContinue(
                    session.run,
                    phase === 'playing' && !state.isSeeking ? playground.getState().clock.nowUs : session.momentUs,
                  ),
                )
              }
            >
              Continue in Play
            </Button>
          )}
        </div>
      </div>
      <div ref={words} className="story-words" tabIndex={-1} aria-live="polite">
        {present === undefined ? (
          <>
            <StoryEnd story={story} answers={state.answers} />
            {ending}
          </>
        ) : (
          <StepWords key={step} step={present} state={state} onAnswer={session.answer} />
        )}
      </div>
      {/* A disabled button would lose the focus. */}
      <div className="story-buttons">
        <IconButton icon={ArrowLeft} label="Back" aria-disabled={back === undefined} onClick={back} />
        <Button
          look="quiet"
          icon={Repeat}
          title="Watch the last step again"
          aria-disabled={!session.canReplay}
          onClick={session.replay}
        >
          Replay
        </Button>
        <Button
          ref={nextButton}
          look={isAsking ? undefined : 'primary'}
          className="story-next"
          data-repeats={phase === 'ended' || isAsking ? undefined : ''}
          aria-describedby="story-text"
          onClick={next.go}
        >
          {next.label}
          {!isAsking && <ArrowRight size={18} aria-hidden="true" />}
        </Button>
      </div>
      <StoryPicture story={story} state={state} />
    </section>
  );
}

/** Only words that are too long for their box scroll: to their start, or to the end of the explanation of an answer. */
function revealText(words: HTMLElement, isAnswered: boolean): void {
  const verdict = isAnswered ? words.querySelector<HTMLElement>('.story-verdict') : null;
  words.scrollTo(0, verdict === null ? 0 : verdict.offsetTop + verdict.offsetHeight - words.clientHeight);
}
