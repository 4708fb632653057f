import type { Arguments, Word } from './arguments.ts';
import type { Command } from './command.ts';
import type { Completion, Typing } from './offers.ts';
import type { Printer } from './printed-words.ts';

/**
 * Where a command can be used. `simulator` and `real-cluster`: the page, while it shows a cluster of that kind. `shell`:
 * `whitewater shell`. `story`: a line of a story. `challenge`: a move.
 */
export type CommandPlace = 'simulator' | 'real-cluster' | 'shell' | 'story' | 'challenge';

export const everywhere: readonly CommandPlace[] = ['simulator', 'real-cluster', 'shell', 'story', 'challenge'];
/** For faults that only a simulated cluster can have. */
export const inSimulator: readonly CommandPlace[] = ['simulator', 'story', 'challenge'];
/** For commands that control the page instead of the cluster. */
export const inPage: readonly CommandPlace[] = ['simulator', 'real-cluster'];

export type CommandGroup =
  'data' | 'nodes' | 'membership' | 'network' | 'by hand' | 'disks and clocks' | 'regions' | 'time' | 'runs' | 'help';

/** One command of the playground's language. The parser, help, completion, stories, challenges, docs and the shell all read it. */
export interface CommandRecord {
  /** The verb. */
  readonly name: string;
  /** Other verbs with the same meaning. */
  readonly aliases?: readonly string[];
  readonly usage: string;
  readonly example: string;
  /** A short imperative clause. */
  readonly summary: string;
  /** Further lines for `help` on this command alone. */
  readonly options?: readonly (readonly [usage: string, meaning: string])[];
  readonly group: CommandGroup;
  readonly places: readonly CommandPlace[];
  /** Its name in `allow` and `forbid` of a challenge, if that is not the verb. */
  readonly move?: string;
  /** So many words after the verb are keys and values, and only a word after `on` is a node. Left out: any word can be a node. */
  readonly textCount?: number;
  /** Only for a second meaning of an earlier record's verb: returns true if the words after the verb have this one. */
  readonly claims?: (words: readonly Word[]) => boolean;
  /** Throws a CommandParseError. */
  readonly parse: (given: Arguments) => Command;
  readonly print: Printer;
  /** Left out: nothing is offered after the verb. */
  readonly complete?: (typing: Typing) => readonly Completion[];
}
