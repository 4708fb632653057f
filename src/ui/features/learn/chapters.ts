import { shown } from '../../../core/base/text.ts';
import { course, incidents } from '../../../learn/library.ts';
import { parseStory, type Story } from '../../../learn/stories/story.ts';

/** A story with a short address and saved progress: a chapter, or a part of an incident. */
export interface BuiltInStory {
  readonly id: string;
  readonly yaml: string;
  readonly story: Story;
}

export interface Chapter extends BuiltInStory {
  /** Starts at 1, and counts through all parts. */
  readonly number: number;
  /** The title of its part of the course. */
  readonly part: string;
}

export const chapters: readonly Chapter[] = course
  .flatMap((part) => part.chapters.map((chapter) => ({ ...chapter, part: part.title })))
  .map((chapter, at) => ({ ...chapter, number: at + 1, story: parseStory(chapter.yaml) }));

export function describeUnknownChapter(id: string): string {
  const [chapterIds, incidentIds] = [chapters, incidents].map((list) => list.map((one) => one.id).join(', '));
  return `The course has no chapter ${shown(id)}. Its chapters are: ${chapterIds}. The incidents are: ${incidentIds}.`;
}
