import { useEffect, useState } from 'react';
import { createStore } from 'zustand/vanilla';
import { useStore } from 'zustand';
import { Button } from '../../widgets/button.tsx';
import type { ClusterControl } from '../../../cluster/cluster-control.ts';
import { useActions, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../shell/hooks.ts';
import { useRunMonitor } from '../../shell/runs/run-monitor.ts';
import { copyLink } from '../../shell/runs/links.ts';
import type { RunConfig } from '../../../timeline/run.ts';
import type { View } from '../../../timeline/view.ts';

/** The state of an attempt, from which the verdict follows. */
interface Attempt {
  readonly view: View;
  /** The actions of the run. */
  readonly actions: number;
  readonly hasViolation: boolean;
}

/** A task. The page detects when it is solved. */
export interface Challenge {
  readonly title: string;
  readonly task: string;
  readonly hint: string;
  readonly config: Partial<RunConfig>;
  readonly isSolved: (attempt: Attempt) => boolean;
}

/** The most actions for the last challenge. */
const MAX_ACTIONS = 9;
const REQUIRED_CHANGES = 3;

/** From easy to hard. */
export const challenges: readonly Challenge[] = [
  {
    title: 'Two leaders',
    task: 'Make two nodes believe at the same time that they lead.',
    hint: 'A leader that hears nothing does not know that it was replaced.',
    config: { nodes: 5 },
    isSolved: ({ view }) =>
      view.world.nodes.filter((id) => view.nodes[id]?.role === 'leader' && view.world.machines[id]?.status !== 'down')
        .length >= 2,
  },
  {
    title: 'A lost write',
    task: 'Make a leader accept a write that is later overwritten.',
    hint: 'The write must not reach a majority. You can write to a chosen node: “Write here…” is in its menu.',
    config: { nodes: 5 },
    isSolved: ({ view }) =>
      view.world.nodes.some((id) => view.nodes[id]?.overwritten.some(({ entry }) => entry.type === 'command') === true),
  },
  {
    title: 'One cut link',
    task: `Make the leader change ${REQUIRED_CHANGES} times. All nodes must run, and only one link may be cut at a time.`,
    hint: 'A follower that does not hear the leader asks the third node for its vote. If the third node leads, heal the link and cut one of its own.',
    config: { nodes: 3 },
    isSolved: ({ view }) => changesUnderOneCut(view) >= REQUIRED_CHANGES,
  },
  {
    title: 'Break Raft',
    task: `In this cluster half of the voters count as a majority. Make an invariant fail with fewer than ${MAX_ACTIONS + 1} actions.`,
    hint: 'Four nodes have two halves. Let both of them decide.',
    config: { nodes: 4, sabotages: ['half-is-majority'] },
    isSolved: ({ hasViolation, actions }) => hasViolation && actions <= MAX_ACTIONS,
  },
];

/** How often the leader changed, if a single pair of running nodes is cut off from each other. */
function changesUnderOneCut({ world, leaderChanges }: View): number {
  const pairs = new Set([...world.cuts].map((link) => link.split('>').sort().join()));
  const isRunning = world.nodes.every((id) => world.machines[id]?.status === 'up');
  if (pairs.size !== 1 || !isRunning) return 0;
  // The first election is no change.
  return Math.max(0, leaderChanges.length - 1);
}

/** The challenge that a person has started, on its cluster. */
export const challengeStore = createStore<{
  readonly present: { readonly challenge: Challenge; readonly control: ClusterControl } | undefined;
}>(() => ({ present: undefined }));

export function ChallengeCard({ onFinish }: { readonly onFinish: () => void }) {
  const present = useStore(challengeStore, (state) => state.present);
  const control = usePlayground((playground) => playground.control);
  if (present?.control !== control) return null;
  return <Task key={present.challenge.title} challenge={present.challenge} onFinish={onFinish} />;
}

function Task({ challenge, onFinish }: { readonly challenge: Challenge; readonly onFinish: () => void }) {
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
    <section className="story" aria-label={`Challenge: ${challenge.title}`}>
      <p className="note">Challenge: {challenge.title}</p>
      <p>{challenge.task}</p>
      <div aria-live="polite">
        {isSolved ? (
          <p className="story-verdict" data-right="">
            <strong>Solved.</strong> A link to this run shows how.
          </p>
        ) : (
          showsHint && <p className="note">{challenge.hint}</p>
        )}
      </div>
      {isSolved ? (
        <div className="story-buttons">
          <Button look="primary" onClick={() => actions.attempt(() => copyLink(store, actions, 'link'))}>
            Copy link
          </Button>
          <Button
            onClick={() => {
              close();
              onFinish();
            }}
          >
            More challenges
          </Button>
        </div>
      ) : (
        <div className="story-buttons">
          {!showsHint && <Button onClick={() => setShowsHint(true)}>Hint</Button>}
          <Button look="quiet" onClick={close}>
            Leave the challenge
          </Button>
        </div>
      )}
    </section>
  );
}
