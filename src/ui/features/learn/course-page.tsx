import { ArrowRight, Check, FileUp, Hammer, Presentation } from 'lucide-react';
import { useRef } from 'react';
import { useStore } from 'zustand';
import { course } from '../../../learn/library.ts';
import { useClicker } from '../../state/clicker.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { addressOf, addressOfChapter, openChapter, openPlace } from '../../state/places.ts';
import { setPresenting, usePresenting } from '../../state/presenting.ts';
import { Button } from '../../widgets/button.tsx';
import { Page, PageSection } from '../../widgets/page-layout.tsx';
import { Ladder } from './challenge/ladder.tsx';
import { type Chapter, chapters } from './chapters.ts';
import { IncidentList } from './incident-list.tsx';
import { openStoryFile } from './open-story.ts';
import { OWN_STORY_ID, ownStoryStore } from './own-story.ts';
import { TopicLinks } from './practice/topic-links.tsx';
import { canSaveProgress, findNextChapter, readProgress } from './progress.ts';
import { ScenePicture } from './scene-picture.tsx';
import { SketchPicture } from './sketch.tsx';
import { sketchOfStory } from './story-sketches.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import './learn.css';

/** The chapters in their order, the incidents, practice, the challenges, and the tools of a teacher. */
export function CoursePage() {
  const next = findNextChapter();
  const isPresenting = usePresenting();
  const openNext = (): void => openChapter((next ?? chapters[0])?.id);
  return (
    <Page
      guide="learn"
      title="Learn Raft"
      lead="How several computers keep the same data while some of them fail. You predict what happens, then watch it."
    >
      {isPresenting && <Clicker next={openNext} />}
      <div className="course">
        <NextUp chapter={next} />
        <div className="course-parts">
          {course.map(({ title }, at) => (
            <PageSection key={title} title={title}>
              <ol className="course-chapters" aria-label={title}>
                {chapters
                  .filter(({ part }) => part === title)
                  .map((chapter) => (
                    <ChapterRow key={chapter.id} chapter={chapter} isNext={chapter === next} />
                  ))}
                {at === course.length - 1 && <BuildRow />}
              </ol>
            </PageSection>
          ))}
        </div>
      </div>
      <PageSection
        title="Incidents"
        lead="Outages and bugs of real systems, replayed on our nodes. Watch each failure, then the same moves with the cure."
      >
        <IncidentList />
      </PageSection>
      <PageSection
        title="Practice"
        lead="You are one node, and a message arrives. What do you do? Each round has eight questions."
      >
        <TopicLinks />
      </PageSection>
      <PageSection
        title="Challenges"
        lead="Now you control the cluster. The tasks go from easy to hard. Par is the number of moves that a good solution needs."
      >
        <Ladder />
      </PageSection>
      <TeacherTools onPresent={openNext} />
    </Page>
  );
}

function Clicker({ next }: { readonly next: () => void }) {
  useClicker({ next, back: () => scrollTo(0, 0) });
  return null;
}

const BUILD_TITLE = 'Build your own Raft';
const BUILD_SUMMARY = 'Write it in your language, and test it against the same failures.';

/** The chapter to take next; after the last one, Build. */
function NextUp({ chapter }: { readonly chapter: Chapter | undefined }) {
  const progress = chapters.map((one) => readProgress(one));
  const done = progress.filter(({ isDone }) => isDone).length;
  const scene = chapter?.story.steps.find(({ ask }) => ask !== undefined)?.scene;
  const hasBegun = done > 0 || chapter?.number !== 1 || progress.some(({ step }) => step > 0);
  return (
    <div className="course-next">
      <div className="course-picture" aria-hidden="true">
        {scene ? (
          <ScenePicture scene={{ ...scene, clients: [] }} />
        ) : (
          <SketchPicture sketch={sketchOfStory(chapter?.id ?? '')} />
        )}
      </div>
      <Translatable as="p" className="note">
        {chapter ? `Chapter ${chapter.number}` : 'You have finished the course'}
      </Translatable>
      <Translatable as="strong">{chapter?.story.title ?? BUILD_TITLE}</Translatable>
      <Translatable as="p">{chapter?.story.summary ?? BUILD_SUMMARY}</Translatable>
      <Button look="primary" onClick={() => (chapter ? openChapter(chapter.id) : openPlace('build'))}>
        {chapter === undefined ? 'Go to Build' : hasBegun ? 'Continue' : 'Start the course'}
        <ArrowRight size={18} aria-hidden="true" />
      </Button>
      {hasBegun && <progress aria-label="Finished chapters" value={done} max={chapters.length} />}
      <Translatable as="p" className="note">
        {hasBegun
          ? `${done} of ${chapters.length} chapters done`
          : `For beginners. This browser ${canSaveProgress() ? 'saves' : 'cannot save'} your progress.`}
      </Translatable>
    </div>
  );
}

function ChapterRow({ chapter, isNext }: { readonly chapter: Chapter; readonly isNext: boolean }) {
  const { id, number, story } = chapter;
  const { step, isDone, score } = readProgress(chapter);
  return (
    <li>
      <a href={addressOfChapter(id)} aria-current={isNext ? 'step' : undefined} data-done={isDone ? '' : undefined}>
        <span className="course-number">{number}</span>
        <Translatable as="strong">{story.title}</Translatable>
        <Translatable className="note">{story.summary}</Translatable>
        <span className="course-state">
          {isDone && <Check size={16} strokeWidth={3} aria-hidden="true" />}
          {score
            ? `${score.right} of ${score.total} right`
            : isDone
              ? 'Done'
              : step > 0 && `Step ${step + 1} of ${story.steps.length}`}
        </span>
      </a>
    </li>
  );
}

function BuildRow() {
  return (
    <li>
      <a href={addressOf('build')} onClick={() => scrollTo(0, 0)}>
        <span className="course-number">
          <Hammer size={16} aria-hidden="true" />
        </span>
        <Translatable as="strong">{BUILD_TITLE}</Translatable>
        <Translatable className="note">{BUILD_SUMMARY}</Translatable>
      </a>
    </li>
  );
}

function TeacherTools({ onPresent }: { readonly onPresent: () => void }) {
  const page = { store: usePlaygroundStore(), actions: useActions() };
  const hasOwnStory = useStore(ownStoryStore, (own) => own !== undefined);
  const picker = useRef<HTMLInputElement>(null);
  return (
    <PageSection
      title="For teachers"
      lead="Present with large type and a clicker. Your own stories and challenges are short YAML files."
    >
      <div className="course-tools">
        <Button
          icon={Presentation}
          onClick={() => {
            setPresenting(true);
            onPresent();
          }}
        >
          Present the course
        </Button>
        <Button icon={FileUp} onClick={() => picker.current?.click()}>
          Open a story file…
        </Button>
        {hasOwnStory && <Button onClick={() => openChapter(OWN_STORY_ID)}>Return to the opened story</Button>}
        <input
          ref={picker}
          hidden
          type="file"
          accept=".yaml,.yml"
          aria-label="Open a story file"
          onChange={({ target }) => {
            const file = target.files?.[0];
            target.value = '';
            if (file !== undefined) void openStoryFile(page, file);
          }}
        />
      </div>
    </PageSection>
  );
}
