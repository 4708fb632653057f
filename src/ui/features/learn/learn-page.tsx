import { useEffect } from 'react';
import { useStore } from 'zustand';
import { useActions } from '../../state/hooks.ts';
import { openChapter, openPlace, useChapter } from '../../state/places.ts';
import { openChallenge } from './challenge/open-challenge.ts';
import { useOpening } from './challenge/use-opening.ts';
import { readVisit, returnTo, saveVisit } from './chapter-visit.ts';
import { type Chapter, chapters, describeUnknownChapter } from './chapters.ts';
import { CoursePage } from './course-page.tsx';
import { showErrors } from './errors-dialog.tsx';
import { FollowUpLinks } from './follow-up-links.tsx';
import { IncidentScreen } from './incident-screen.tsx';
import { INCIDENT_LIST_ID, incidents } from './incidents.ts';
import { keepOwnStory, OWN_STORY_ID, ownStoryStore } from './own-story.ts';
import { PageStory } from './page-story.tsx';
import { useStoryAddress } from './use-story-address.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** The course, or the story that the address names. */
export function LearnPage() {
  const id = useChapter();
  if (id === undefined || id === INCIDENT_LIST_ID) return <CoursePage />;
  const chapter = chapters.find((one) => one.id === id);
  if (chapter !== undefined) return <ChapterScreen key={id} chapter={chapter} />;
  const incident = incidents.find(({ failure, cure }) => failure.id === id || cure.id === id);
  if (incident !== undefined) return <IncidentScreen key={id} incident={incident} isCure={incident.cure.id === id} />;
  return id === OWN_STORY_ID ? <OwnStoryScreen /> : <MissingStory id={id} />;
}

function OwnStoryScreen() {
  const own = useStore(ownStoryStore);
  const isReady = useStoryAddress();
  if (!isReady) return null;
  if (own === undefined) return <MissingStory id={OWN_STORY_ID} />;
  return (
    <PageStory
      key={own.serial}
      yaml={own.yaml}
      bookmark={own}
      onMove={(bookmark) => keepOwnStory({ ...own, ...bookmark })}
    />
  );
}

function ChapterScreen({ chapter }: { readonly chapter: Chapter }) {
  const { id, number, yaml, part, story } = chapter;
  const [previous, next] = [chapters[number - 2], chapters[number]];
  const open = useOpening();
  return (
    <PageStory
      yaml={yaml}
      id={id}
      staysByHand={false}
      links={<FollowUpLinks chapterId={id} onChallenge={(task) => open((page) => openChallenge(page, task))} />}
      number={number}
      hasCluster={story.steps.at(-1)?.scene === undefined}
      bookmark={readVisit(chapter)}
      onMove={(bookmark, isRestart) => saveVisit(chapter, bookmark, isRestart)}
      onBackOut={previous && (() => returnTo(previous))}
      onward={
        next
          ? { label: 'Next chapter', go: () => openChapter(next.id) }
          : { label: 'Go to Build', go: () => openPlace('build') }
      }
      ending={
        <p className="story-coming">
          <Translatable as="strong">Next: {next?.story.title ?? 'Build your own Raft'}</Translatable>
          <Translatable>
            {next?.part === part
              ? next.story.summary
              : next
                ? 'You know the basics now. The advanced chapters begin here.'
                : 'This is the end of the course.'}
          </Translatable>
        </p>
      }
    />
  );
}

/** Says so in front of the course. */
function MissingStory({ id }: { readonly id: string }) {
  const actions = useActions();
  useEffect(() => {
    const lines =
      id === OWN_STORY_ID
        ? 'This address works only in the tab that opened the story. “Share and export” there gives its link.'
        : describeUnknownChapter(id);
    showErrors(actions, { title: 'This address has no story', advice: 'Choose a chapter of the course.', lines });
    openChapter(undefined, 'replace');
  }, [actions, id]);
  return null;
}
