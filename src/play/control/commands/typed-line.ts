import { closestWord } from '../../../core/base/closest-word.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import {
  type DeviceNames,
  findNamedNode,
  isOn,
  listDeviceNodes,
  quoteWord,
  splitWords,
  truncate,
  type Word,
} from './arguments.ts';
import { findCommand, findCommandOfLine, listVerbs } from './catalog.ts';
import { describeCommentAfterValue, removeComment } from './line-text.ts';
import { parseLineInView, type ParsedLine } from './parse.ts';
import { printCommand } from './print.ts';
import type { Command } from './command.ts';
import { describeLookalikes } from './lookalikes.ts';

interface Prompt {
  /** The verbs that only this prompt has. */
  readonly ownVerbs: readonly string[];
  /** Left out: the keys are unknown. */
  readonly hasKey?: (key: string) => boolean;
  /** Other names of n1, n2 and so on. */
  readonly names?: readonly string[];
}

/**
 * Parses a line that a person has typed at a prompt, where `greeting = Hello there` writes the rest of the line and a bare `x`
 * reads that key. Scripts and stories do not get these forms, because a typing error there must stop them. `parse` tries the line
 * first, so a valid line keeps its meaning.
 */
export function parseTypedLine<Parsed extends ParsedLine>(
  typed: string,
  parse: (line: string) => Parsed,
  prompt: Prompt,
): Parsed | { readonly error: string } {
  const parsed = parse(typed);
  const line = removeComment(typed);
  const split = splitWords(line);
  if ('error' in split) return parsed;
  const [first, second] = split.words;
  if (first === undefined) return parsed;
  const read = `get ${quoteWord(first.text)}`;
  if (second === undefined && isVerbByHand(first.text) && prompt.hasKey?.(first.text) !== false) return parse(read);
  if ('command' in parsed) return parsed;
  if (second !== undefined) {
    const write = quoteRestOfLine(line, split.words, prompt);
    return write === undefined ? (refuseSpacedKey(line, first, prompt) ?? parsed) : parse(write);
  }
  if (first.quoted) return parse(read);
  const isKey = prompt.hasKey?.(first.text) === true;
  const toRead = `To read the key, type ${truncate(read)}.`;
  if (findCommand(first.text) !== undefined) {
    return isKey && 'error' in parsed ? { error: `${parsed.error} ${toRead}` } : parsed;
  }
  const verbs = listVerbs().filter((verb) => prompt.hasKey !== undefined || !isVerbByHand(verb));
  const meant = isKey ? undefined : closestWord(first.text, [...verbs, ...prompt.ownVerbs]);
  if (meant === undefined) return parse(read);
  return { error: `Unknown command “${truncate(first.text)}”. Did you mean ${meant}? ${toRead}` };
}

/** Verbs such as `heartbeat` and `delay` are common keys, so such a word alone reads a key that may exist. */
function isVerbByHand(word: string): boolean {
  return findCommand(word)?.group === 'by hand';
}

/** `my key=1` is a write whose key lacks its quotes, unless it starts with a verb or a mistyped `set`. */
function refuseSpacedKey(line: string, first: Word, { ownVerbs }: Prompt): { readonly error: string } | undefined {
  const equals = line.indexOf('=');
  const key = line.slice(0, Math.max(0, equals)).trim();
  const isVerb = findCommand(first.text) !== undefined || closestWord(first.text, ['set', ...ownVerbs]) !== undefined;
  if (first.quoted || isVerb || !/\s/.test(key)) return undefined;
  return {
    error: `A key with spaces needs quotes. Type ${truncate(`${quoteWord(key)}${line.slice(equals).trimEnd()}`)}.`,
  };
}

/** In `note=only once` and `color=dark #fff`, a person can have meant the last word as a part of the value. Undefined for any other line. */
export function describeOptionInText(line: string): string | undefined {
  const comment = describeCommentAfterValue(line);
  if (comment !== undefined) return comment;
  const [, key, word, option] = /^\s*([^\s=]+)\s*=\s*(\p{L}{2,})\s+(once)\s*$/iu.exec(line) ?? [];
  return (
    key &&
    `The value is “${word}”, because “${option}” means without retries. For both words, type ${key}="${word} ${option}".`
  );
}

/** The screen shows `append y 1` as `y+=1`, but that line writes the key `y+`. Undefined for any other line. */
export function offerAppend(line: string, command: Command): string | undefined {
  if (!/^\s*[^\s"'=]+\+\s*=/.test(line) || command.type !== 'operation') return undefined;
  const { operation } = command;
  if (operation.type !== 'set') return undefined;
  const key = operation.key.slice(0, -1);
  const meant = printCommand({ type: 'operation', operation: { ...operation, type: 'append', key } })?.line;
  return meant && `The key is “${truncate(operation.key)}”. To append to ${truncate(key)}, type ${truncate(meant)}.`;
}

/** Returns an assignment with its value in quotes, or undefined for any other line. */
function quoteRestOfLine(line: string, words: readonly Word[], { names = [] }: Prompt): string | undefined {
  const equals = words.findIndex(({ text, quoted }) => text === '=' && !quoted);
  const isAssignment =
    findCommandOfLine(words)?.words[1] === words[equals] && findCommandOfLine(words)?.record.name === 'set';
  const rest = words.slice(equals + 1);
  const [on, node] = rest.slice(-2);
  // A word that can only mean a node stays one, so that `x=1 on 9` is still an error among five nodes.
  const hasNode =
    on !== undefined &&
    isOn(on) &&
    /^(?:[ns]?\d+|leader)$/i.test(findNamedNode(names, node?.text ?? '') ?? node?.text ?? '');
  const [start, more] = hasNode ? rest.slice(0, -2) : rest;
  if (!isAssignment || start === undefined || more === undefined) return undefined;
  // `x = # to do` lacks its value.
  if (!start.quoted && ['#', '//'].includes(start.text)) return undefined;
  const end = hasNode ? on.start : line.length;
  return `${line.slice(0, start.start)}${quoteWord(line.slice(start.start, end).trimEnd())} ${line.slice(end)}`;
}

/** `x=1 on ada` writes three words, also if a device is called ada. Undefined for any other line. */
export function describeDeviceInText(line: string, command: Command, devices: DeviceNames = {}): string | undefined {
  if (command.type !== 'operation' || command.operation.type !== 'set') return undefined;
  const { key, value } = command.operation;
  const [, start = '', name = ''] = /^(.+)\son\s+"?([^"]+)"?$/i.exec(value) ?? [];
  const [node] = listDeviceNodes(devices, name);
  if (node === undefined || !removeComment(line).trimEnd().endsWith(value)) return undefined;
  const meant = `${quoteWord(key)}=${start.trim()} on ${node}`;
  return `The value is “${truncate(value)}”. To send the write to ${name}, type ${meant}.`;
}

/**
 * Parses a line of the write box, which also knows the keys. The names of devices count only in a line that has no meaning without
 * them, so that a guest's choice of a name cannot change what a line writes.
 */
export function parseBoxLine(
  line: string,
  view: View,
  names: readonly string[] = [],
  devices?: DeviceNames,
): ParsedLine {
  const parseWith = (known?: DeviceNames): ParsedLine =>
    parseTypedLine(line, (text) => parseLineInView(text, view, names, known), {
      names,
      ownVerbs: [],
      hasKey: (key) => Object.values(view.nodes).some(({ store }) => store.has(key)),
    });
  const plain = parseWith();
  const parsed = 'command' in plain || devices === undefined ? plain : parseWith(devices);
  if ('command' in parsed) return parsed;
  const hint = describeLookalikes(line);
  // The hint comes first, because a phone shows only two lines.
  return hint === undefined ? parsed : { error: `${hint} ${parsed.error}` };
}
