import { shown } from '../../../base/text.ts';
import { course } from '../../../learn/library.ts';
import { parseStory, type Story } from '../../../learn/stories/story.ts';

export interface Chapter {
  readonly id: string;
  /** Starts at 1, and counts through all parts. */
  readonly number: number;
  /** The title of its part of the course. */
  readonly part: string;
  readonly yaml: string;
  readonly story: Story;
}

export const chapters: readonly Chapter[] = course
  .flatMap((part) => part.chapters.map((chapter) => ({ ...chapter, part: part.title })))
  .map((chapter, at) => ({ ...chapter, number: at + 1, story: parseStory(chapter.yaml) }));

export function describeUnknownChapter(id: string): string {
  return `The course has no chapter ${shown(id)}. Its chapters are: ${chapters.map((one) => one.id).join(', ')}.`;
}
