import { Share, X } from 'lucide-react';
import type { ComponentProps, ReactNode } from 'react';
import { playStory } from '../../../learn/stories/play-story.ts';
import { parseStory } from '../../../learn/stories/story.ts';
import type { Run } from '../../../core/run/run.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { openPlace } from '../../state/places.ts';
import { prepareBeside } from '../../state/runs/beside.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { leaveStory } from './leave-story.ts';
import { StoryScreen } from './story-screen.tsx';
import { StoryShareDialog } from './story-share-dialog.tsx';

interface PageStoryProps extends Omit<ComponentProps<typeof StoryScreen>, 'tools'> {
  /** The id of a built-in story. */
  readonly id?: string;
  /** False if the story ends with a drawn scene. */
  readonly hasCluster?: boolean;
  /** False if the story uses By hand only to order its events, so that its cluster runs on in Play. */
  readonly staysByHand?: boolean;
  /** At the end, before the link to Play. */
  readonly links?: ReactNode;
  /** The button that closes the story. */
  readonly exit?: { readonly label: string; readonly go: () => void };
}

const toChapters = { label: 'All chapters', go: () => openPlace('learn') };

/** A story with the ways to the rest of the page. */
export function PageStory({
  id,
  hasCluster = true,
  staysByHand = true,
  links,
  exit = toChapters,
  ending,
  ...screen
}: PageStoryProps) {
  const actions = useActions();
  const store = usePlaygroundStore();
  /** A step opens paused, so that its scene lasts until the person acts. Without a moment the cluster runs on from the end. */
  const openInPlay = async (shown?: Run, atUs?: number): Promise<void> => {
    const story = parseStory(screen.yaml);
    const run = shown ?? playStory(story).run;
    openPlace('play');
    await actions.outOfSight(async () => {
      const control = await prepareBeside({ store, actions }, run, { title: story.title }, async (shownControl) => {
        const notice = await leaveStory(shownControl, atUs ?? run.untilUs);
        if (notice !== '') actions.notify('info', notice);
      });
      if (atUs === undefined) await control.play({ staysByHand });
    });
  };
  return (
    <>
      <h1 className="visually-hidden without-header">Whitewater</h1>
      <StoryScreen
        {...screen}
        onContinue={(run, atUs) => actions.attempt(() => openInPlay(run, atUs))}
        tools={
          <>
            <IconButton
              className="without-header"
              icon={Share}
              label="Share this story"
              onClick={() => actions.show('share-story')}
            />
            <IconButton icon={X} label={exit.label} onClick={exit.go} />
          </>
        }
        ending={
          <>
            {hasCluster && (
              <div className="story-links">
                {links}
                <Button look="link" onClick={() => actions.attempt(() => openInPlay())}>
                  Use this cluster in Play
                </Button>
              </div>
            )}
            {ending}
          </>
        }
      />
      <StoryShareDialog yaml={screen.yaml} id={id} />
    </>
  );
}
