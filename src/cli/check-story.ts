import { isRecord } from '../base/guards.ts';
import { pluralize } from '../base/text.ts';
import { describeFailures, tryStory } from '../cluster/stories/play-story.ts';
import { describeStoryFaults, MAX_STORY_BYTES, readStory } from '../cluster/stories/story.ts';
import { readYaml } from '../yaml/yaml-file.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from './terminal.ts';

/** Returns true for a story, also one with faults. Other output before a trace can look like a field of a story. */
export function isStory(text: string): boolean {
  const head = text.slice(0, MAX_STORY_BYTES);
  const hasSteps = /^steps:[ \t]*(?:$|[#[{&*])|^[ \t]*- +say:/m.test(head);
  if (hasSteps && /^(?:title|summary|seed):/m.test(head)) return true;
  // Parsing is slow, so most other files end here.
  const hasField = /^["']?(?:title|summary|steps)["']? ?:|\bsay["']? ?:/m.test(head);
  if (!hasField || text.length > MAX_STORY_BYTES) return false;
  const file = readYaml(text, () => false);
  if ('faults' in file || !isRecord(file.value)) return false;
  const fields = Object.keys(file.value).filter((name) => ['title', 'summary', 'steps'].includes(name));
  // A run, or a trace of one line, can have one such field too.
  return fields.length >= (text.trimStart().startsWith('{') ? 2 : 1);
}

/** Plays a story in the simulator, and checks its claims. Returns the exit code. */
export function checkStory(text: string, options: OutputOptions, terminal: Terminal): number {
  const story = readStory(text);
  if ('faults' in story) return reportError(terminal, options, describeStoryFaults(story.faults), EXIT.invalid);
  terminal.progress('Playing the story …');
  const played = tryStory(story);
  terminal.progress('');
  if ('failures' in played) {
    const { failures } = played;
    const description = describeFailures(failures);
    const value = { valid: false, violated: 'story', description, failures };
    printResult(terminal, options, value, `The story does not hold.\n${description}\n`);
    return EXIT.no;
  }
  const steps = story.steps.length;
  const checks = story.steps.reduce((sum, { check }) => sum + check.length, 0);
  const summary = `The story holds: ${pluralize(steps, 'step')} with ${pluralize(checks, 'check')}.\n`;
  printResult(terminal, options, { valid: true, steps, checks }, summary);
  return EXIT.ok;
}
