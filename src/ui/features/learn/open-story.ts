import { playStory } from '../../../cluster/stories/play-story.ts';
import { parseStory } from '../../../cluster/stories/story.ts';
import type { PlaygroundContextValue } from '../../shell/hooks.ts';
import { showBeside } from '../../shell/runs/links.ts';
import type { Playground } from '../../shell/store.ts';
import { remember } from '../../widgets/memory.ts';
import { follow, storyStore } from './story-session.ts';

let stopKeeping: () => void = () => undefined;

/**
 * Opens a story beside the page's own cluster, at the step with that position. Rejects if the file is no story, or if one of its
 * conditions is not true.
 */
export async function openStory(
  page: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  yaml: string,
  step = 0,
): Promise<void> {
  const story = parseStory(yaml);
  const played = playStory(story);
  const control = await showBeside(page, played.run, story.title);
  const keep = (): void => keepForReload(page.store.getState());
  stopKeeping();
  addEventListener('pagehide', keep);
  stopKeeping = () => removeEventListener('pagehide', keep);
  // The stories speak of the logs, so their tab opens.
  page.store.setState(({ panels }) => ({ panels: [...new Set(['logs', ...panels])] }));
  await control.advanceTo((played.pausesUs[step] ?? 0) / 1_000);
  follow({ story, yaml, played, control, step: -1, isPlaying: false, answers: {} });
}

/** A reload opens the story again at its step, unless the person has changed its run. */
function keepForReload({ control, clock }: Playground): void {
  const { session } = storyStore.getState();
  const isFollowed = session?.control === control && clock.replay !== undefined;
  remember('story', isFollowed ? session.yaml : '', 'sessionStorage');
  if (!isFollowed) return;
  remember('story-step', String(Math.max(0, session.step)), 'sessionStorage');
  // The page's own cluster starts beside the story, without the story's clock.
  for (const key of ['link', 'speed', 'playing']) remember(key, '', 'sessionStorage');
}
