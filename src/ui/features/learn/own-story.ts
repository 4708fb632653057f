import * as v from 'valibot';
import { createStore } from 'zustand/vanilla';
import { webStorage } from '../../../play/control/browser/stored-names.ts';

/** The story of a file or a link is at `#/learn/story`, followed by its file if that fits into a link. */
export const OWN_STORY_ID = 'story';

const savedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    yaml: v.string(),
    /** Rises with each opened story, so that the same file starts anew. */
    serial: v.number(),
    step: v.pipe(v.number(), v.integer()),
    answers: v.record(v.string(), v.string()),
  }),
);

type OwnStory = v.InferOutput<typeof savedSchema>;

/** The last story that this tab opened from a file or a link. */
export const ownStoryStore = createStore<OwnStory | undefined>(() => {
  const saved = v.safeParse(savedSchema, webStorage.ownStory.read());
  return saved.success ? saved.output : undefined;
});

/** Keeps it for a reload, too. */
export function keepOwnStory(own: OwnStory): void {
  ownStoryStore.setState(own, true);
  webStorage.ownStory.write(JSON.stringify(own));
}
