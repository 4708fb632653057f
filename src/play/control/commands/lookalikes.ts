import type { View } from '../../../core/timeline/view/view.ts';
import { scanWords } from './arguments.ts';
import type { Command } from './command.ts';
import { removeComment } from './line-text.ts';

/**
 * Keyboards for Chinese and Japanese type ＝ for =, and phones curl quotes. Such characters are text, because keys can contain them.
 * Returns a hint that names the character to type, for a line that has failed. Undefined if the line has none in place of a sign.
 */
export function describeLookalikes(line: string): string | undefined {
  const bare = scanWords(removeComment(line))
    .words.flatMap(({ text, quoted }) => (quoted ? [] : [text]))
    .join(' ');
  // Within a word, ’ is an apostrophe.
  const quote = /(?:^|[ ＝])([“”„‘’‚＂＇«「])/.exec(bare)?.[1];
  const hints = [
    ...(/^[^=]*＝/.test(bare) ? ['To write, type = instead of the full-width ＝.'] : []),
    ...(quote === undefined ? [] : [`To quote, type " instead of ${quote}.`]),
  ];
  return hints.length === 0 ? undefined : hints.join(' ');
}

/** As {@link describeLookalikes}, for a valid line that reads a key or expects a value that no node has. */
export function describeMiss(line: string, command: Command, { nodes }: View): string | undefined {
  if (command.type !== 'operation') return undefined;
  const { operation } = command;
  const isFound = Object.values(nodes).some(({ store }) =>
    operation.type === 'compare-and-set'
      ? store.get(operation.key) === operation.expected
      : operation.type !== 'get' || store.has(operation.key),
  );
  return isFound ? undefined : describeLookalikes(line);
}
