import { Dialog } from 'radix-ui';
import { use, useRef, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { parseStory, storyFiles } from '../../../cluster/stories/story.ts';
import { defaultRunConfig, RUN_VERSION } from '../../../timeline/run.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { PlaygroundContext, useActions, useShown } from '../../shell/hooks.ts';
import { showBeside } from '../../shell/runs/links.ts';
import { recall, remember } from '../../widgets/memory.ts';
import './learn.css';
import { type Challenge, ChallengeCard, challenges, challengeStore } from './challenges.tsx';
import { StoryCard } from './story-card.tsx';
import { openStory } from './story-session.ts';

/** The key under which the browser remembers the titles of opened stories and challenges. */
const MEMORY = 'learned';

/** A larger file is no story. */
const MAX_STORY_BYTES = 100_000;

const stories = Object.values(storyFiles).map((yaml) => ({ yaml, ...parseStory(yaml) }));

/** The list of stories and challenges, and the card of the one that a person follows. */
export function Learn() {
  const [isOpen, setOpen] = useState(false);
  useShown('learn', () => setOpen(true));
  // The card of a linked story appears as soon as this part is loaded.
  useShown('story', () => undefined);
  return (
    <>
      <StoryCard onFinish={() => setOpen(true)} />
      <ChallengeCard onFinish={() => setOpen(true)} />
      <ModalDialog
        isOpen={isOpen}
        setOpen={setOpen}
        title="Learn Raft"
        lead="Each story takes a minute or two on a live cluster. Your own cluster waits meanwhile."
      >
        <Choice />
      </ModalDialog>
    </>
  );
}

function Choice() {
  const page = use(PlaygroundContext);
  const actions = useActions();
  const picker = useRef<HTMLInputElement>(null);
  const [opened] = useState(() => new Set((recall(MEMORY) ?? '').split('\n')));
  if (page === undefined) return null;
  const open = (title: string, work: () => Promise<void>): void => {
    remember(MEMORY, [...opened, title].join('\n'));
    actions.attempt(work);
  };
  return (
    <div className="learn">
      <ol aria-label="Stories">
        {stories.map(({ title, summary, yaml }) => (
          <Item
            key={title}
            title={title}
            text={summary}
            isOpened={opened.has(title)}
            onOpen={() => open(title, () => openStory(page, yaml))}
          />
        ))}
      </ol>
      <h3>Challenges</h3>
      <ol aria-label="Challenges">
        {challenges.map((challenge) => (
          <Item
            key={challenge.title}
            title={challenge.title}
            text={challenge.task}
            isOpened={opened.has(challenge.title)}
            onOpen={() => open(challenge.title, () => startChallenge(page, challenge))}
          />
        ))}
      </ol>
      <Button look="quiet" onClick={() => picker.current?.click()}>
        Open a story file…
      </Button>
      <input
        ref={picker}
        className="visually-hidden"
        type="file"
        accept=".yaml,.yml"
        aria-label="Open a story file"
        tabIndex={-1}
        onChange={({ target }) => {
          const file = target.files?.[0];
          target.value = '';
          if (file === undefined) return;
          actions.attempt(async () => openStory(page, await file.slice(0, MAX_STORY_BYTES).text()));
        }}
      />
    </div>
  );
}

async function startChallenge(page: Parameters<typeof showBeside>[0], challenge: Challenge): Promise<void> {
  const config = { ...defaultRunConfig, ...challenge.config };
  const run = { format: 'whitewater-run', version: RUN_VERSION, seed: 77, config, actions: [], untilUs: 0 } as const;
  const control = await showBeside(page, run, challenge.title);
  challengeStore.setState({ present: { challenge, control } });
  await control.play();
}

interface ItemProps {
  readonly title: string;
  readonly text: string;
  /** The person has opened it before. */
  readonly isOpened: boolean;
  readonly onOpen: () => void;
}

function Item({ title, text, isOpened, onOpen }: ItemProps) {
  return (
    <li>
      <Dialog.Close asChild>
        <button type="button" className="learn-item" data-opened={isOpened ? '' : undefined} onClick={onOpen}>
          <strong>{title}</strong>
          <span>{text}</span>
        </button>
      </Dialog.Close>
    </li>
  );
}
