import { closestWord } from '../../core/base/closest-word.ts';
import { oneLine } from '../../core/base/text.ts';
import { splitWords } from '../../play/control/commands/arguments.ts';
import type { Condition, EntryClaim, Nodes, Pair } from './condition.ts';

/** Conditions that are written exactly so. */
const fixed = new Map<string, Condition>([
  ['leader', { type: 'leader' }],
  ['no leader', { type: 'no-leader' }],
  ['another leader', { type: 'another-leader' }],
  ['answered', { type: 'answered' }],
  ['pending', { type: 'pending' }],
]);

/** Conditions in plain words, which may have capitals and an article. `N` stands for a number. */
const phrases = new Map<string, (count: number) => Condition>([
  ['N leaders', (count) => ({ type: 'leaders', count })],
  ['N leaders in one term', (count) => ({ type: 'leaders-in-one-term', count })],
  ['leaders disagree', () => ({ type: 'leaders-disagree' })],
  ['N leader changes', (count) => ({ type: 'leader-changes', count })],
  ['term N', (term) => ({ type: 'term-reached', term })],
  ['all nodes up', () => ({ type: 'all-up' })],
  ['N nodes down', (count) => ({ type: 'at-least-stopped', count })],
  ['at most N nodes down', (count) => ({ type: 'at-most-stopped', count })],
  ['at most N links cut', (count) => ({ type: 'at-most-cut', count })],
  ['write committed', () => ({ type: 'incident', incident: 'write-committed' })],
  ['write overwritten', () => ({ type: 'incident', incident: 'write-overwritten' })],
  ['acknowledged write lost', () => ({ type: 'incident', incident: 'acknowledged-write-lost' })],
  ['stale read', () => ({ type: 'incident', incident: 'stale-read' })],
  ['stale read via lease', () => ({ type: 'incident', incident: 'stale-read-via-lease' })],
]);

const numberWords = 'zero one two three four five six seven eight nine'.split(' ');
const conditionWords =
  'leader no another answered event committed entries on all down leads follows campaigns pending read entry is not of in term no-op'.split(
    ' ',
  );

/** A longer text is close to no phrase, and takes long to compare. */
const MAX_MISSPELT_PHRASE = 60;

const QUOTED = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[“„][^“”]*[“”]|‘[^’]*’`;
const pairPattern = new RegExp(String.raw`^(${QUOTED}|[^\s=]+) ?= ?(${QUOTED}|\S*)$`);
const quotedOrSpace = new RegExp(String.raw`(${QUOTED})|\s+`, 'g');

export function parseCondition(text: string): Condition | { readonly error: string } {
  const condition = findCondition(text);
  if (condition !== undefined) return condition;
  const meant = guessConditions(text).find((guess) => findCondition(guess) !== undefined) ?? guessPhrase(text);
  const hint = meant === undefined ? 'Examples: n3 leads, x=5 on all, two leaders.' : `Did you mean ${oneLine(meant)}?`;
  return { error: `“${oneLine(text)}” is not a known condition. ${hint}` };
}

/** The text with one usual mistake mended: quotes, the `n` of a node or `on all` left out, or a misspelt word. */
function guessConditions(text: string): readonly string[] {
  const words = text.split(' ');
  const respelt = words
    .slice(0, 12)
    .flatMap((word, at) =>
      conditionWords
        .filter((known) => !/\d/.test(word) && closestWord(word, [known]) !== undefined)
        .map((known) => joinWith(words, at, known)),
    );
  const quoted = text.replace(/^event (.+)/, 'event "$1"');
  return [
    quoted,
    `n${text}`,
    text.replace(/ on (?=\d)/, ' on n'),
    `${text} on all`,
    ...respelt,
    text.replace(/=(.+?)(?= on |$)/, '="$1"'),
  ];
}

function guessPhrase(text: string): string | undefined {
  if (text.length > MAX_MISSPELT_PHRASE) return undefined;
  const { form, number = '2' } = readPhrase(text);
  return closestWord(form, [...phrases.keys()])?.replace('N', number);
}

function findCondition(written: string): Condition | undefined {
  const words = /^event\s+["'“”‘’„«»](.+)["'“”‘’«»]$/.exec(written)?.[1];
  if (words !== undefined) return { type: 'event', words };
  const text = written.replaceAll(quotedOrSpace, (_, quoted: string | undefined) => quoted ?? ' ');
  return (
    fixed.get(text) ?? findPhrase(text) ?? findNodeCondition(text) ?? findLogCondition(text) ?? findDataCondition(text)
  );
}

function findPhrase(text: string): Condition | undefined {
  const { form, number = '' } = readPhrase(text);
  return phrases.get(form)?.(numberWords.includes(number) ? numberWords.indexOf(number) : Number(number));
}

/** `form` is the text as a key of {@link phrases}, and `number` the word that stood for its `N`. */
function readPhrase(text: string): { readonly form: string; readonly number: string | undefined } {
  const words = text.toLowerCase().replace(/^an? /, '').split(/\s+/);
  const at = words.findIndex((word) => /^\d+$/.test(word) || numberWords.includes(word));
  const form = joinWith(words, at, 'N').replace(/\b(node|link|change)\b/, '$1s');
  return { form, number: words[at] };
}

function joinWith(words: readonly string[], position: number, replacement: string): string {
  return words.map((word, at) => (at === position ? replacement : word)).join(' ');
}

function findNodeCondition(text: string): Condition | undefined {
  const [, nodes, term] = /^([nsS]\d+(?: [nsS]\d+)*|all) in term (\d+)$/.exec(text) ?? [];
  if (nodes !== undefined) return { type: 'in-term', nodes: readNodes(nodes), term: Number(term) };
  const [, node = '', does] = /^(n\d+) (\w+)$/.exec(readNode(text)) ?? [];
  if (does === 'leads') return { type: 'role', node, role: 'leader' };
  if (does === 'follows') return { type: 'role', node, role: 'follower' };
  if (does === 'campaigns') return { type: 'role', node, role: 'candidate' };
  return does === 'down' ? { type: 'down', node } : undefined;
}

function findLogCondition(text: string): Condition | undefined {
  const [, word, number, named, written] =
    /^(committed|entries|entry) (\d+)(?: on ([nsS]\d+(?: [nsS]\d+)*|all))?(?: is (.+))?$/.exec(text) ?? [];
  const index = Number(number);
  const nodes = named === undefined ? undefined : readNodes(named);
  if (word === 'committed' && written === undefined) return { type: 'committed', nodes: nodes ?? 'any', index };
  if (nodes === undefined) return undefined;
  if (written === undefined) return word === 'entries' ? { type: 'log-ends', nodes, index } : undefined;
  const claim = word === 'entry' ? findEntryClaim(written) : undefined;
  return claim && { type: 'entry', nodes, index, claim };
}

function findEntryClaim(text: string): EntryClaim | undefined {
  if (text === 'no-op' || text === 'committed') return { type: text };
  if (text === 'not committed') return { type: 'not-committed' };
  const term = /^of term (\d+)$/.exec(text)?.[1];
  if (term !== undefined) return { type: 'of-term', term: Number(term) };
  const pair = findPair(text);
  return pair && { type: 'write', pair };
}

function findDataCondition(text: string): Condition | undefined {
  const read = findPair(/^read (.+)$/.exec(text)?.[1] ?? '');
  if (read !== undefined) return { type: 'read', pair: read };
  const [, written = '', nodes = ''] = /^(.+) on ([nsS]\d+(?: [nsS]\d+)*|all)$/.exec(text) ?? [];
  const pair = findPair(written);
  return pair && { type: 'stored', nodes: readNodes(nodes), pair };
}

function readNodes(text: string): Nodes {
  return text === 'all' ? text : text.split(' ').map(readNode);
}

/** The paper's S1 is n1. */
function readNode(text: string): string {
  return text.replace(/^s(?=\d)/i, 'n');
}

/** Reads `key=value`. Both are quoted as in a command, or with typographic quotes. */
function findPair(text: string): Pair | undefined {
  const [key, value] = (pairPattern.exec(text) ?? []).slice(1).map(unquote);
  return key === undefined || value === undefined ? undefined : { key, value };
}

function unquote(word: string): string | undefined {
  if (!/^["']/.test(word)) return word.replace(/^[“„‘](.*)[“”’]$/, '$1');
  const split = splitWords(word);
  return 'words' in split && split.words.length === 1 ? split.words[0]?.text : undefined;
}
