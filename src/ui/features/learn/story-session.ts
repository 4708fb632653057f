import { createStore } from 'zustand/vanilla';
import { type ClusterControl, DEFAULT_SPEED } from '../../../cluster/cluster-control.ts';
import type { PlayedStory } from '../../../cluster/stories/play-story.ts';
import type { Story } from '../../../cluster/stories/story.ts';

/** A story that a person follows. */
export interface StorySession {
  readonly story: Story;
  /** The file of the story. */
  readonly yaml: string;
  readonly played: PlayedStory;
  readonly control: ClusterControl;
  /** The position of the present step. */
  readonly step: number;
  /** True while the step is played, or while the cluster goes back to the one before. */
  readonly isPlaying: boolean;
  /** The given answers by the position of their step. */
  readonly answers: Readonly<Record<number, string>>;
}

export const storyStore = createStore<{ readonly session: StorySession | undefined }>(() => ({ session: undefined }));

/** Real seconds that a step takes, whatever its virtual time. */
const STEP_SECONDS = 4;
const SLOWEST = 0.01;

let stopFollowing: () => void = () => undefined;

/** Shows each step that the cluster has reached, from the one after `started.step`. */
export function follow(started: StorySession): void {
  const { control, played } = started;
  storyStore.setState({ session: started });
  stopFollowing();
  stopFollowing = control.subscribe((update) => {
    const { session } = storyStore.getState();
    if (update.type === 'notice' || update.clock.busy !== undefined || session?.control !== control) return;
    const { nowUs, playing } = update.clock;
    // A person can also play on with the buttons of the clock.
    const reached = stepAt(played, nowUs);
    const isPlaying = playing && session.isPlaying;
    if (reached > session.step) showStep({ ...session, step: reached, isPlaying: false });
    else if (isPlaying !== session.isPlaying) storyStore.setState({ session: { ...session, isPlaying } });
  });
}

/** The position of the step that belongs to a virtual moment; -1 before the first one. */
export function stepAt({ pausesUs }: PlayedStory, atUs: number): number {
  // The last moment is the end of the last step.
  return pausesUs.slice(0, -1).filter((pauseUs) => pauseUs <= atUs).length - 1;
}

/** Shows a step, and prepares the clock for its end. */
function showStep(session: StorySession): void {
  storyStore.setState({ session });
  const { control, played, step } = session;
  const [fromUs = 0, toUs] = played.pausesUs.slice(step);
  if (toUs === undefined) return;
  void control.pauseAt(toUs / 1_000);
  void control.speed(Math.min(1, Math.max(SLOWEST, (toUs - fromUs) / 1e6 / STEP_SECONDS)));
}

/** Plays the present step with an answer to its question, if it has one. The clock pauses before the next step. */
export async function playStep(given?: string): Promise<void> {
  const { session } = storyStore.getState();
  if (session === undefined || session.isPlaying) return;
  const { control, step, answers } = session;
  storyStore.setState({
    session: { ...session, isPlaying: true, answers: given === undefined ? answers : { ...answers, [step]: given } },
  });
  await control.play();
}

/** Returns to the beginning of the step before. The run is replayed up to there, so the cluster is in the same state again. */
export async function returnToLastStep(): Promise<void> {
  const { session } = storyStore.getState();
  if (session === undefined || session.isPlaying || session.step < 1) return;
  const { control, played, step } = session;
  stopFollowing();
  storyStore.setState({ session: { ...session, isPlaying: true } });
  try {
    await control.load(played.run, { atMs: (played.pausesUs[step - 1] ?? 0) / 1_000 });
  } finally {
    // A person can have left the story meanwhile.
    if (storyStore.getState().session?.control === control) follow({ ...session, step: step - 2 });
  }
}

/** Ends the story. Its cluster goes on without the recorded actions. */
export async function leaveStory(): Promise<void> {
  const { session } = storyStore.getState();
  stopFollowing();
  storyStore.setState({ session: undefined });
  await session?.control.endReplay();
  await session?.control.speed(DEFAULT_SPEED);
  await session?.control.play();
}
