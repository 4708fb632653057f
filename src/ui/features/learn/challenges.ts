import { createStore } from 'zustand/vanilla';
import type { ClusterControl } from '../../../cluster/cluster-control.ts';
import { defaultRunConfig, RUN_VERSION, type RunConfig } from '../../../timeline/run/run.ts';
import type { View } from '../../../timeline/view/view.ts';
import { showBeside } from '../../shell/runs/links.ts';
import type { Sketch } from './sketch.tsx';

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
  /** The situation to reach. */
  readonly sketch: Sketch;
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
    sketch: { nodes: 'L1 F1 F2 L2 F2', cuts: [[0, 2]] },
    config: { nodes: 5 },
    isSolved: ({ view }) =>
      view.world.nodes.filter((id) => view.nodes[id]?.role === 'leader' && view.world.machines[id]?.status !== 'down')
        .length >= 2,
  },
  {
    title: 'A lost write',
    task: 'Make a leader accept a write that is later overwritten.',
    hint: 'The write must not reach a majority. You can write to a chosen node: “Write here…” is in its menu.',
    sketch: { nodes: 'F2 F2 L2 F2 F2', logs: '1|x 1|x 12| 12| 12|' },
    config: { nodes: 5 },
    isSolved: ({ view }) =>
      view.world.nodes.some((id) => view.nodes[id]?.overwritten.some(({ entry }) => entry.type === 'command') === true),
  },
  {
    title: 'One cut link',
    task: `Make the leader change ${REQUIRED_CHANGES} times. All nodes must run, and only one link may be cut at a time.`,
    hint: 'A follower that does not hear the leader asks the third node for its vote. If the third node leads, heal the link and cut one of its own.',
    sketch: { nodes: 'L1 C2 F1', cutLink: [0, 1] },
    config: { nodes: 3 },
    isSolved: ({ view }) => changesUnderOneCut(view) >= REQUIRED_CHANGES,
  },
  {
    title: 'Break Raft',
    task: `In this cluster half of the voters count as a majority. Make an invariant fail with fewer than ${MAX_ACTIONS + 1} actions.`,
    hint: 'Four nodes have two halves. Let both of them decide.',
    sketch: { nodes: 'L1 F1 L1 F1', cuts: [[0, 2]] },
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

/** Starts the cluster of a challenge beside the page's own one. */
export async function startChallenge(page: Parameters<typeof showBeside>[0], challenge: Challenge): Promise<void> {
  const config = { ...defaultRunConfig, ...challenge.config };
  const run = { format: 'whitewater-run', version: RUN_VERSION, seed: 77, config, actions: [], untilUs: 0 } as const;
  const control = await showBeside(page, run, challenge.title);
  challengeStore.setState({ present: { challenge, control } });
  await control.play();
}
