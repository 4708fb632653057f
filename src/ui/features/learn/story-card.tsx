import { BookOpen, ChevronLeft, CircleCheck, CircleX, Link, X } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import { Button, IconButton } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { ClusterError } from '../../../cluster/cluster-control.ts';
import { encodeStory } from '../../../cluster/run/run-link.ts';
import type { Question } from '../../../cluster/stories/story.ts';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { copyText } from '../../shell/runs/copy-link.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../shell/hooks.ts';
import type { PlaygroundActions, PlaygroundStore } from '../../shell/store.ts';
import { leaveStory, playStep, returnToLastStep, stepAt, type StorySession, storyStore } from './story-session.ts';
import './story.css';

/** The present step of a story. */
export function StoryCard() {
  const session = useStore(storyStore, (state) => state.session);
  const control = usePlayground((playground) => playground.control);
  // A person can have gone back to another cluster.
  return session?.control === control ? <Step session={session} /> : null;
}

function Step({ session }: { readonly session: StorySession }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const { story, played, step: position, isPlaying, answers } = session;
  const isPast = usePlayground(({ cursor }) => cursor !== undefined);
  // The card explains the moment that the screen shows.
  const shown = usePlayground(({ cursor, shownUs }) => (cursor === undefined ? position : stepAt(played, shownUs)));
  const step = story.steps[position];
  const answer = answers[shown - 1];
  const question = story.steps[shown - 1]?.ask;
  // An action of the person ends the replay, and with it the story.
  const endUs = played.pausesUs.at(-1) ?? 0;
  const isChanged = usePlayground(({ clock }) => clock.replay === undefined && clock.nowUs < endUs);
  const isOver = position >= story.steps.length - 1;
  const card = useRef<HTMLElement>(null);
  useEffect(() => {
    const { activeElement } = document;
    // The button that started the step is gone. A focus that a person has moved elsewhere stays there.
    if (isPlaying || (position > 0 && activeElement !== document.body)) return;
    card.current?.querySelector<HTMLElement>('.story-next')?.focus({ preventScroll: true });
  }, [position, isPlaying]);
  if (step === undefined) return null;
  const leave = (): void => actions.attempt(leaveStory);
  return (
    <GuideCard
      ref={card}
      className="story"
      icon={BookOpen}
      title={story.title}
      aria-label={`Story: ${story.title}`}
      tools={
        // Here they never come to lie under the pointer that has just answered.
        <>
          <span className="story-count">{`${Math.max(shown, 0) + 1} of ${story.steps.length}`}</span>
          {position === 0 ? (
            <IconButton
              icon={Link}
              label="Copy link"
              title="Copy a link that opens this story"
              onClick={() => actions.attempt(() => copyStoryLink(session.yaml, store, actions))}
            />
          ) : (
            <IconButton
              icon={ChevronLeft}
              label="Back"
              title="Return to the step before"
              disabled={isPlaying || isPast || (isChanged && !isOver)}
              onClick={() => actions.attempt(returnToLastStep)}
            />
          )}
          <IconButton icon={X} label="End" title="End the story. Its cluster stays." onClick={leave} />
        </>
      }
    >
      <div className="story-progress" aria-hidden="true">
        <div style={{ width: `${(100 * (shown + 1)) / story.steps.length}%` }} />
      </div>
      <div className="story-words" aria-live="polite">
        {question !== undefined && answer !== undefined && <Verdict question={question} given={answer} />}
        <p id="story-text" className="story-text">
          <ExplainedText text={story.steps[shown]?.say ?? 'This is before the first step.'} />
        </p>
      </div>
      <div className="guide-buttons">
        {isPast ? (
          <Button onClick={() => actions.rewind(undefined)}>Return to step {position + 1}</Button>
        ) : isOver ? (
          <>
            <Button look="primary" className="story-next" onClick={leave}>
              Use this cluster
            </Button>
            <Button
              onClick={() => {
                leave();
                actions.show('learn');
              }}
            >
              More stories
            </Button>
          </>
        ) : isChanged ? (
          <>
            <p className="note">You changed the run, so the story ends here. The cluster is yours.</p>
            <Button onClick={leave}>Close the story</Button>
          </>
        ) : isPlaying ? (
          <p className="note">Watch the cluster.</p>
        ) : step.ask === undefined ? (
          <Button
            look="primary"
            className="story-next"
            aria-describedby="story-text"
            onClick={() => actions.attempt(() => playStep())}
          >
            Continue
          </Button>
        ) : (
          <Answers question={step.ask} />
        )}
      </div>
    </GuideCard>
  );
}

/** The question with its choices. Without choices, a click on a node of the ring answers as well. */
function Answers({ question: { question, choices } }: { readonly question: Question }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const nodes = usePlayground(({ view }) => view.world.nodes);
  const isOnRing = choices === undefined;
  // An answer that appears under a resting pointer must not look chosen.
  const [hasMoved, setMoved] = useState(false);
  useEffect(() => {
    if (!isOnRing) return undefined;
    store.setState({ pickNode: (node) => actions.attempt(() => playStep(node)) });
    return () => store.setState({ pickNode: undefined });
  }, [isOnRing, store, actions]);
  return (
    <fieldset
      className="story-question"
      aria-describedby="story-text"
      data-untouched={hasMoved ? undefined : ''}
      onPointerMove={() => setMoved(true)}
    >
      <legend>{question}</legend>
      {(choices ?? nodes).map((choice, place) => (
        <Button
          key={choice}
          className={place === 0 ? 'story-next' : undefined}
          onClick={() => actions.attempt(() => playStep(choice))}
        >
          {choice}
        </Button>
      ))}
    </fieldset>
  );
}

function Verdict({ question: { answer, because }, given }: { readonly question: Question; readonly given: string }) {
  const isRight = answer.includes(given);
  const Icon = isRight ? CircleCheck : CircleX;
  const right = answer.map((text) => text.replace(/\.$/, '')).join(' or ');
  return (
    <p className="story-verdict" data-right={isRight ? '' : undefined}>
      <Icon size={18} aria-hidden="true" />
      <span>
        <strong>{isRight ? 'Right.' : `Not quite. The answer is: ${right}.`}</strong> <ExplainedText text={because} />
      </span>
    </p>
  );
}

async function copyStoryLink(yaml: string, store: PlaygroundStore, actions: PlaygroundActions): Promise<void> {
  const link = await encodeStory(yaml);
  if (link === undefined) throw new ClusterError('This story is too long for a link. Send its file instead.');
  const address = `${location.origin}${location.pathname}#${link}`;
  if (await copyText(address, link, store, actions)) actions.notify('info', 'Link copied. It opens this story.');
}
