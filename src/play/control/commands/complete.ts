import type { NodeId } from '../../../core/raft/types.ts';
import { splitWords } from './arguments.ts';
import { commandRecords, findCommandOfLine, listByName } from './catalog.ts';
import type { Completion, CompletionContext } from './offers.ts';

export const MAX_COMPLETIONS = 50;

/** Returns the completions at the end of a line, the best first. */
export function completeLine(
  text: string,
  nodes: readonly NodeId[],
  context: CompletionContext = {},
): readonly Completion[] {
  const read = splitWords(text);
  if ('error' in read) return [];
  const { words } = read;
  const fresh = text === '' || /\s$/.test(text);
  const unfinished = fresh ? undefined : words.at(-1);
  if (unfinished?.quoted === true) return [];
  const before = unfinished === undefined ? words : words.slice(0, -1);
  const typed = unfinished?.text ?? '';
  if (before.length === 0) return completeVerb(typed.toLowerCase());
  if (before.at(-1)?.text === '=') return [];
  const named = before.slice(1).map((word) => word.text.toLowerCase());
  const stem = text.slice(0, unfinished?.start);
  const second = commandRecords.find(
    ({ name, claims }) => claims !== undefined && name === before[0]?.text.toLowerCase(),
  );
  const offers = [...new Set([findCommandOfLine(before)?.record, second])].flatMap(
    (record) => record?.complete?.({ ...context, nodes, named, typed, stem }) ?? [],
  );
  return offers.slice(0, MAX_COMPLETIONS);
}

/** Aliases count only if no name starts with the typed text. */
function completeVerb(typed: string): readonly Completion[] {
  const isBegun = (word: string): boolean => word.startsWith(typed);
  const begun = listByName().filter(({ name }) => isBegun(name));
  const matching = begun.length > 0 ? begun : commandRecords.filter(({ aliases = [] }) => aliases.some(isBegun));
  return matching.map(({ name, usage, summary }) => ({
    line: usage === name ? name : `${name} `,
    label: usage,
    detail: summary,
  }));
}
