import { pluralize } from '../../../core/base/text.ts';
import { readChallenge } from '../../../learn/challenges/challenge.ts';
import { trySolution } from '../../../learn/challenges/play-challenge.ts';
import type { StoryNote } from '../../../learn/stories/play-story.ts';
import { describeStoryErrors } from '../../../learn/stories/story.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { reportNotes } from './story-notes.ts';

/** Plays the solution of a challenge in the simulator, and checks that it reaches the goal. Returns the exit code. */
export function checkChallenge(text: string, options: OutputOptions, terminal: Terminal): number {
  const challenge = readChallenge(text);
  if ('errors' in challenge) return reportError(terminal, options, describeStoryErrors(challenge.errors), EXIT.invalid);
  terminal.progress('Playing the solution …');
  const found: StoryNote[] = [];
  const played = trySolution(challenge, undefined, (note) => found.push(note));
  terminal.progress('');
  const notes = reportNotes(found, options, terminal);
  if ('failures' in played) {
    const value = { valid: false, violated: 'challenge', ...played, ...notes };
    printResult(terminal, options, value, `The challenge is not solved.\n${played.description}\n`);
    return EXIT.no;
  }
  const { moves } = played;
  const { atUs, damage } = played.win;
  const { par = moves } = challenge;
  const summary = `The solution reaches the goal in ${pluralize(moves, 'move')} (par ${par}).\n${damage}\n`;
  const note = moves > par ? describeMissedPar(moves, par) : undefined;
  if (note !== undefined) terminal.note(`Warning: ${note}\n`);
  printResult(terminal, options, { valid: true, moves, par, atUs, damage, note, ...notes }, summary);
  return EXIT.ok;
}

function describeMissedPar(moves: number, par: number): string {
  return `The solution misses the par, so nothing shows that ${pluralize(par, 'move is', 'moves are')} enough. Shorten the solution, or set par to ${moves}.`;
}
