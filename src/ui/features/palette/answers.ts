import { parseChallenge } from '../../../learn/challenges/challenge.ts';
import { course, ladder } from '../../../learn/library.ts';
import { parseStory } from '../../../learn/stories/story.ts';
import { examples } from '../../../typed-logs/examples.ts';
import { sabotageNames } from '../../../raft/rules.ts';
import { sabotageCatalog } from '../../../raft/sabotage.ts';
import { requestOpen } from '../../state/open-requests.ts';
import { openChapter } from '../../state/places.ts';
import { challengeKeywords, chapterKeywords, ruleKeywords } from './keywords.ts';
import { matchTopics, type Topic } from './match-topics.ts';
import type { PaletteItem } from './palette-items.ts';

/** The most answers that are listed below the actions. */
const MAX_ANSWERS = 12;

interface Answer extends Topic {
  readonly group: string;
  /** Left out: the title. */
  readonly label?: string;
  readonly open: () => void;
}

const answers: readonly Answer[] = [
  ...course
    .flatMap(({ chapters }) => chapters)
    .map(({ id, yaml }, place) => {
      const { title, summary } = parseStory(yaml);
      const keywords = chapterKeywords[id] ?? [];
      return {
        title,
        keywords,
        text: `chapter ${summary}`,
        group: `Chapter ${place + 1}`,
        open: () => openChapter(id),
      };
    }),
  ...ladder.map(({ id, yaml }) => {
    const { title, summary } = parseChallenge(yaml);
    const open = (): void => requestOpen([new File([yaml], `${id}.yaml`)]);
    return { title, keywords: challengeKeywords[id] ?? [], text: `challenge ${summary}`, group: 'Challenge', open };
  }),
  ...examples.map(({ title, keywords, text }) => ({
    title,
    keywords,
    text: 'example logs',
    group: 'Example of logs',
    open: () => location.assign(`#logs=${encodeURIComponent(text)}`),
  })),
  ...sabotageNames.map((name) => {
    const { description } = sabotageCatalog[name];
    return {
      title: '',
      label: description,
      keywords: [name, ...(ruleKeywords[name] ?? [])],
      text: `broken rule ${description}`,
      group: 'Broken rule',
      open: () => location.assign(`#rule=${name}`),
    };
  }),
];

/** Finds the chapters, challenges, examples and broken rules on a topic, the best first. */
export function findAnswers(question: string): readonly PaletteItem[] {
  return matchTopics(question, answers)
    .slice(0, MAX_ANSWERS)
    .map(({ title, label = title, group, open }) => ({ label, group, run: open, reason: undefined, keepsPlace: true }));
}
