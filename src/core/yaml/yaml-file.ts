import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
} from 'yaml';
import { pluralize, shown, splitFew } from '../base/text.ts';
import { parseDocument, type OffsetError } from './parse-document.ts';

/** The most aliases of a file. One inside an anchor counts again at each use of the anchor. */
const MAX_ALIASES = 100;
/** The most errors that one message lists. */
export const MAX_LISTED_ERRORS = 50;

/** The names and positions that lead from the top of a file to a value. */
export type Keys = readonly unknown[];

/** Both start at 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface YamlFileError extends Position {
  readonly message: string;
}

/** A line of a text value, without the spaces around it, and its line in the file. */
export interface TextLine {
  readonly text: string;
  readonly line: number;
  /** The comment of YAML at which a text without quotes ends. */
  readonly comment?: string;
}

/** The value of a YAML file, and where its parts are. */
export interface YamlFile {
  readonly value: unknown;
  /** Parts that YAML allows to ignore, such as unknown tags. */
  readonly warnings: readonly YamlFileError[];
  /**
   * The position of a value, or with `isKey` of the last key. Returns the closest parent if the file has no such value. Ignores
   * keys that a short form implies, such as the position in a list that is written as its only item.
   */
  positionOf(keys: Keys, isKey: boolean): Position;
  /** The lines that are not empty of `text`, which is the value at `keys`. */
  linesOf(keys: Keys, text: string): readonly TextLine[];
}

/**
 * Reads YAML from people. Where `isText` returns true, a number or a boolean is the text that was typed: `007` stays `007`.
 * Returns the errors of the syntax, if there are any.
 */
export function readYaml(
  source: string,
  isText: (keys: Keys) => boolean,
): YamlFile | { readonly errors: readonly YamlFileError[] } {
  const lines = new LineCounter();
  const positionAt = (offset: number): Position => {
    const { line, col } = lines.linePos(offset);
    return { line, column: col };
  };
  const locate = (errors: readonly OffsetError[]): readonly YamlFileError[] => {
    const located = errors.map(({ offset, message }) => ({ ...positionAt(offset), message }));
    // Further errors of a line follow from its first one.
    return located.filter(({ line }, at) => line !== located[at - 1]?.line);
  };
  if (/^[^\0]\0[^\0]\0/.test(source)) {
    return { errors: [{ line: 1, column: 1, message: 'This is UTF-16 without a byte order mark. Save it as UTF-8.' }] };
  }
  const parsed = parseDocument(source, lines);
  if ('errors' in parsed) return { errors: locate(parsed.errors) };
  const { document } = parsed;
  const { fields, errors } = prepareNodes(document, isText);
  if (errors.length > 0) return { errors: locate(errors) };
  const nodeAt = (keys: Keys, isKey: boolean): unknown => findNode(document.contents, fields, keys, isKey);
  return {
    value: document.toJS({ maxAliasCount: -1 }),
    warnings: locate(parsed.warnings),
    positionOf: (keys, isKey) => positionAt(rangeOf(nodeAt(keys, isKey))[0]),
    linesOf: (keys, text) => {
      const node = nodeAt(keys, false);
      const [start, end] = rangeOf(node);
      const isPlain = isScalar(node) && node.type === 'PLAIN';
      const comment = isPlain ? /^[ \t]+(#.*)/.exec(source.slice(end))?.[1]?.trim() : undefined;
      const written = source.slice(start, end);
      // The header of a block can have a comment.
      let from = /^[|>]/.test(written) ? written.indexOf('\n') + 1 : 0;
      const parts = text.split('\n').map((part) => part.trim());
      return parts
        .filter((part) => part !== '')
        .map((part, at, all) => {
          // A line that is folded or has escapes is written differently.
          const found = written.indexOf(part, from);
          const { line } = positionAt(start + (found < 0 ? from : found));
          if (found >= 0) from = found + part.length;
          return { text: part, line, ...(comment !== undefined && at === all.length - 1 && { comment }) };
        });
    },
  };
}

/** The fields of each object by name. */
type Fields = ReadonlyMap<unknown, ReadonlyMap<string, Pair>>;

/** Indexes the fields, restores the texts that look like numbers or booleans, and finds the errors of keys and aliases. */
function prepareNodes(
  document: Document.Parsed,
  isText: (keys: Keys) => boolean,
): { readonly fields: Fields; readonly errors: readonly OffsetError[] } {
  const fields = new Map<unknown, Map<string, Pair>>();
  const errors: OffsetError[] = [];
  const report = (node: unknown, message: string): void => void errors.push({ offset: rangeOf(node)[0], message });
  /** The aliases inside each complete anchor. */
  const anchors = new Map<string, number>();
  let aliases = 0;
  const visit = (node: unknown, keys: Keys): void => {
    // The items of a list with the tag !!pairs.
    if (isPair(node)) for (const part of [node.key, node.value]) visit(part, []);
    if (!isNode(node) || aliases > MAX_ALIASES) return;
    if (isAlias(node)) {
      const inside = anchors.get(node.source);
      aliases += 1 + (inside ?? 0);
      if (inside === undefined) {
        report(
          node,
          `The alias ${shown(node.source)} has no anchor that ends before it. Put a string with * in quotes.`,
        );
      } else if (aliases > MAX_ALIASES) report(node, `The aliases expand to more than the limit of ${MAX_ALIASES}.`);
      return;
    }
    const aliasesBefore = aliases;
    if (node.anchor !== undefined) anchors.delete(node.anchor);
    if (isMap(node)) {
      const named = new Map<string, Pair>();
      fields.set(node, named);
      for (const pair of node.items) {
        const name = isScalar(pair.key) ? String(pair.key.value) : undefined;
        if (isCollection(pair.key)) {
          report(pair.key, 'The name of a field must be a string, but is a list or an object.');
        } else if (name !== undefined && named.has(name)) {
          report(pair.key, `invalid YAML: Map keys must be unique, but ${shown(name)} is repeated.`);
        } else if (name !== undefined) named.set(name, pair);
        visit(pair.key, []);
        visit(pair.value, [...keys, name]);
      }
    } else if (isSeq(node)) {
      for (const [at, item] of node.items.entries()) visit(item, [...keys, at]);
    } else if ((typeof node.value === 'number' || typeof node.value === 'boolean') && isText(keys)) {
      node.value = node.source;
    }
    if (node.anchor !== undefined) anchors.set(node.anchor, aliases - aliasesBefore);
  };
  visit(document.contents, []);
  return { fields, errors };
}

function findNode(top: unknown, fields: Fields, keys: Keys, isKey: boolean): unknown {
  let node = top;
  for (const [depth, key] of keys.entries()) {
    if (isMap(node)) {
      const pair = fields.get(node)?.get(String(key));
      if (pair === undefined) break;
      node = isKey && depth === keys.length - 1 ? pair.key : (pair.value ?? pair.key);
    } else if (isSeq(node) && typeof key === 'number') node = node.items[key] ?? node;
  }
  return node;
}

/** The offsets at which a node starts and ends. */
function rangeOf(node: unknown): readonly [number, number] {
  const [start = 0, end = 0] = (isNode(node) ? node.range : undefined) ?? [];
  return [start, end];
}

/** One error a line, in the order of the file. */
export function listErrors<HistoryError extends { readonly line: number }>(
  errors: readonly HistoryError[],
  describe: (error: HistoryError) => string,
): string {
  const sorted = errors.toSorted((one, other) => one.line - other.line);
  const { few, rest } = splitFew(sorted, MAX_LISTED_ERRORS);
  return [...few.map(describe), ...(rest > 0 ? [`The file has ${pluralize(rest, 'more error')}.`] : [])].join('\n');
}
