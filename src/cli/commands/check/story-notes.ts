import { oneLine } from '../../../core/base/text.ts';
import type { StoryNote } from '../../../learn/stories/play-story.ts';
import type { OutputOptions, Terminal } from '../../terminal/terminal.ts';

/**
 * Prints the notes in the order of the file, and returns them as a field for `--json`. A line that is played again, as for a second
 * ending, gets its note once.
 */
export function reportNotes(
  all: readonly StoryNote[],
  options: OutputOptions,
  terminal: Terminal,
): { readonly notes?: readonly StoryNote[] } {
  const notes = [...new Map(all.map((note) => [JSON.stringify(note), note])).values()];
  notes.sort((one, other) => one.line - other.line);
  if (options.json !== true) {
    for (const { line, text, message } of notes) {
      terminal.note(`Note on line ${line}, “${oneLine(text)}”: ${message}\n`);
    }
  }
  return notes.length === 0 ? {} : { notes };
}
