import { CircleCheck, Flag, Lightbulb, Link, X } from 'lucide-react';
import { useEffect, useState } from 'react';
import { useStore } from 'zustand';
import { useActions, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../shell/hooks.ts';
import { copyLink } from '../../shell/runs/copy-link.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { type Challenge, challengeStore } from './challenges.ts';
import { useRunMonitor } from '../../shell/runs/use-run-monitor.ts';
import './story.css';

/** The task of the present challenge, and whether it is solved. */
export function ChallengeCard() {
  const present = useStore(challengeStore, (state) => state.present);
  const control = usePlayground((playground) => playground.control);
  if (present?.control !== control) return null;
  return <Task key={present.challenge.title} challenge={present.challenge} />;
}

function Task({ challenge }: { readonly challenge: Challenge }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const monitor = useRunMonitor();
  const view = useThrottledSelector(({ timeline }) => timeline.view);
  const [isSolved, setSolved] = useState(false);
  const [showsHint, setShowsHint] = useState(false);
  const { hasViolation } = monitor;
  useEffect(() => {
    if (isSolved) return undefined;
    let isCurrent = true;
    const judge = (actionCount: number): void => {
      if (isCurrent && challenge.isSolved({ view, hasViolation, actions: actionCount })) setSolved(true);
    };
    // Counting the actions needs the run, which the other challenges do not.
    const counted = hasViolation ? store.getState().control.run() : Promise.resolve({ actions: [] });
    counted.then(({ actions: all }) => judge(all.length)).catch(() => undefined);
    return () => {
      isCurrent = false;
    };
  }, [challenge, view, hasViolation, isSolved, store]);
  const close = (): void => challengeStore.setState({ present: undefined });
  return (
    <GuideCard
      icon={Flag}
      title={`Challenge: ${challenge.title}`}
      aria-label={`Challenge: ${challenge.title}`}
      tools={
        <>
          {!isSolved && !showsHint && (
            <Button look="quiet" icon={Lightbulb} onClick={() => setShowsHint(true)}>
              Hint
            </Button>
          )}
          <IconButton icon={X} label="Leave the challenge" onClick={close} />
        </>
      }
    >
      <div className="story-words" aria-live="polite">
        <p className="story-text">{challenge.task}</p>
        {isSolved ? (
          <p className="story-verdict" data-right="">
            <CircleCheck size={18} aria-hidden="true" />
            <span>
              <strong>Solved.</strong> A link to this run shows how.
            </span>
          </p>
        ) : (
          showsHint && <p className="note">{challenge.hint}</p>
        )}
      </div>
      {isSolved && (
        <div className="guide-buttons">
          <Button look="primary" icon={Link} onClick={() => actions.attempt(() => copyLink(store, actions, 'link'))}>
            Copy link
          </Button>
          <Button
            onClick={() => {
              close();
              actions.show('learn');
            }}
          >
            More challenges
          </Button>
        </div>
      )}
    </GuideCard>
  );
}
