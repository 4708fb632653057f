import { pluralize } from '../../../core/base/text.ts';
import { describeFailures, type StoryNote, tryStory } from '../../../learn/stories/play-story.ts';
import { describeStoryErrors, readStory } from '../../../learn/stories/story.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { reportNotes } from './story-notes.ts';

/** Plays a story in the simulator, and checks its claims. Returns the exit code. */
export function checkStory(text: string, options: OutputOptions, terminal: Terminal): number {
  const story = readStory(text);
  if ('errors' in story) return reportError(terminal, options, describeStoryErrors(story.errors), EXIT.invalid);
  terminal.progress('Playing the story …');
  const found: StoryNote[] = [];
  const played = tryStory(story, (note) => found.push(note));
  terminal.progress('');
  const notes = reportNotes(found, options, terminal);
  if ('failures' in played) {
    const { failures } = played;
    const description = describeFailures(failures);
    const value = { valid: false, violated: 'story', description, failures, ...notes };
    printResult(terminal, options, value, `The story does not hold.\n${description}\n`);
    return EXIT.no;
  }
  const steps = story.steps.length;
  const checks = story.steps.reduce((sum, { check }) => sum + check.length, 0);
  const summary = `The story holds: ${pluralize(steps, 'step')} with ${pluralize(checks, 'check')}.\n`;
  printResult(terminal, options, { valid: true, steps, checks, ...notes }, summary);
  return EXIT.ok;
}
