import type { NodeId } from '../../raft/types.ts';
import { sabotageCatalog } from '../../raft/sabotage.ts';
import { sabotageNames } from '../../raft/rules.ts';
import { splitShapes } from '../../timeline/run/links.ts';
import { regionPresets } from '../../timeline/run/region-presets.ts';
import { type Regions, simplifyName, tableOf } from '../../timeline/regions/regions.ts';
import { commandAliases, commandHelp, type CommandHelp } from './help.ts';
import { findCommand, isResetSetting, resetLimits, resetNumbers, resetSwitches } from './parse.ts';
import { quoteWord, readModes, splitWords, type Word } from './arguments.ts';

export interface Completion {
  /** The whole line with the completion. */
  readonly line: string;
  /** The text in the list: the usage of a command, a node or a key. */
  readonly label: string;
  readonly detail: string;
}

export interface CompletionContext {
  readonly leader?: NodeId | undefined;
  readonly regions?: Regions | undefined;
  readonly keys?: readonly string[] | undefined;
}

export const MAX_COMPLETIONS = 50;

const listing = new Set([
  'split',
  'clog',
  'flap',
  'reorder',
  'replay',
  'disk',
  'slow',
  'timing',
  'drift',
  'jump',
  'members',
  'move',
]);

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
  const typed = fresh ? undefined : words.at(-1);
  const before = typed === undefined ? words : words.slice(0, -1);
  if (typed?.quoted === true) return [];
  const [first] = before;
  const stem = typed === undefined ? text : text.slice(0, typed.start);
  if (first === undefined) return completeCommand(typed?.text ?? '');
  const isAssignment = before[1]?.text === '=' && !before[1].quoted;
  const name = isAssignment ? 'set' : first.quoted ? undefined : findCommand(first.text);
  const help = commandHelp.find((one) => one.name === name);
  if (help === undefined || before.at(-1)?.text === '=') return [];
  const place = { stem, nodes, context };
  const others = completeArgument(help, before.slice(1), typed?.text ?? '', place);
  const regions = completeRegions(help, before.slice(1), typed?.text.toLowerCase() ?? '', place);
  return (name === 'reset' ? [...regions, ...others] : [...others, ...regions]).slice(0, MAX_COMPLETIONS);
}

const takingRegion = new Set(['fail', 'kill', 'revive', 'disconnect', 'isolate', 'reconnect', 'heal']);

/** Offers regions, presets and the clients, where a command takes them. */
function completeRegions(
  { name }: CommandHelp,
  before: readonly Word[],
  typed: string,
  { stem, context: { regions } }: Place,
): readonly Completion[] {
  const named = before.map(({ text }) => text.toLowerCase());
  const last = named.at(-1);
  const offer = (names: readonly string[], end = ''): readonly Completion[] =>
    [...new Set(names)]
      .filter((region) => simplifyName(region).startsWith(simplifyName(typed)) && region.toLowerCase() !== typed)
      .map((region) => ({ line: `${stem}${quoteWord(region)}${end}`, label: region, detail: 'region' }));
  const all = tableOf(regions).regions;
  if (name === 'reset') {
    const presets = regionPresets.map(({ id, title }): Choice => [id, title.toLowerCase()]);
    if (last === 'regions') return [...completeWords(presets, typed, stem, ' '), ...offer(all, ' ')];
    const isInList = named.filter(isResetSetting).at(-1) === 'regions' && presets.every(([id]) => id !== last);
    return isInList || last === 'clients' ? offer(all, ' ') : [];
  }
  if (regions === undefined) return [];
  if (name === 'move' && last === undefined) return completeWords([['clients', 'all clients']], typed, stem, ' ');
  if (name === 'move') return named.length === 1 || last === 'to' ? offer(all) : [];
  const isFirst = name === 'cut' ? last === 'off' : takingRegion.has(name) && last === undefined;
  const ofClients = ['fail', 'kill', 'revive'].includes(name) ? [] : [regions.clients];
  return isFirst ? offer([...Object.values(regions.nodes), ...ofClients]) : [];
}

function completeCommand(typed: string): readonly Completion[] {
  const lower = typed.toLowerCase();
  const begun = commandHelp.filter(({ name }) => name.startsWith(lower));
  const alias = Object.entries(commandAliases).find(([word]) => word.startsWith(lower))?.[1];
  const matching = begun.length > 0 ? begun : commandHelp.filter(({ name }) => name === alias);
  return matching.map(({ name, usage, summary, slots }) => ({
    line: slots.length === 0 ? name : `${name} `,
    label: usage,
    detail: summary,
  }));
}

interface Place {
  readonly stem: string;
  readonly nodes: readonly NodeId[];
  readonly context: CompletionContext;
}

function completeArgument(
  help: CommandHelp,
  before: readonly Word[],
  typed: string,
  place: Place,
): readonly Completion[] {
  const lower = typed.toLowerCase();
  const lastSlot = help.slots.at(-1);
  const repeats = lastSlot === 'nodes' || lastSlot === 'switches' || lastSlot === 'how' || lastSlot === 'load';
  const slot = help.slots[before.length] ?? (repeats ? lastSlot : undefined);
  const named = before.map(({ text }) => text.toLowerCase());
  if (slot === 'how') return completeRead(help, named, lower, place);
  if (help.group === 'keys' && before.length >= help.slots.length) {
    return completeTarget(help, named.slice(help.slots.length), lower, place);
  }
  if (slot === 'load') return completeLoad(named, lower, place.stem);
  const afterOn = named.includes('on');
  if (help.name === 'split' && before.length === 0) {
    const shapes = Object.keys(splitShapes).map((name): Choice => [name, 'a partition of all nodes']);
    return [...completeNodes(help, named, lower, place), ...completeWords(shapes, lower, place.stem)];
  }
  if (help.name === 'timing' && !afterOn) return completeTiming(named, lower, place.stem);
  if (help.name === 'damage' && before.length === 1) return completeWords(damageKinds, lower, place.stem);
  if (help.name === 'break' && before.length === 0) return completeWords(breakKinds, lower, place.stem);
  if (slot === 'node' || slot === 'nodes' || afterOn) return completeNodes(help, named, lower, place);
  if (help.name === 'cut' && named.includes('>')) return completeNodes(help, named, lower, place);
  if (slot === 'key') {
    const keys = place.context.keys ?? [];
    const wanted = keys.filter((key) => key.startsWith(typed) && key !== typed);
    return wanted.map((key) => ({
      line: `${place.stem}${quoteWord(key)}${help.slots.length > 1 && help.slots[1] !== 'how' ? ' ' : ''}`,
      label: key,
      detail: 'key',
    }));
  }
  if (slot === 'switches') return completeSettings(named, lower, place.stem);
  if (slot === 'command') {
    const topics = commandHelp.map(({ name, summary }): Choice => [name, summary]);
    return completeWords(topics, lower, place.stem);
  }
  return [];
}

/** Offers each option of a read once. */
function completeRead(help: CommandHelp, named: readonly string[], typed: string, place: Place): readonly Completion[] {
  // The key may have the name of an option.
  const said = named.slice(1);
  const offer = (words: readonly Choice[], end = ''): readonly Completion[] =>
    completeWords(without(words, said), typed, place.stem, end);
  const last = said.at(-1);
  if (last === 'via') return offer(modeChoices);
  if (last === 'on') return completeNodes(help, named, typed, place);
  if (last === 'not-before') return offer([['seen', 'the last index that this client has seen']]);
  return offer(
    [['via', 'read consistency'], target, ['not-before', 'the oldest log index that the answer may have']],
    ' ',
  );
}

/** Offers the node after the texts of a write. */
function completeTarget(
  help: CommandHelp,
  named: readonly string[],
  typed: string,
  place: Place,
): readonly Completion[] {
  if (named.length > 0) return named.at(-1) === 'on' ? completeNodes(help, named, typed, place) : [];
  return completeWords([target], typed, place.stem, ' ');
}

const target: Choice = ['on', 'the only node that is asked'];

function completeLoad(named: readonly string[], typed: string, stem: string): readonly Completion[] {
  const last = named.at(-1);
  if (last === 'every' || last === 'reads' || last === 'off') return [];
  if (last === 'via') return completeWords(modeChoices, typed, stem);
  const off = named.length === 0 ? completeWords([['off', 'stop the load']], typed, stem) : [];
  return [...off, ...completeWords(without(loadParts, named), typed, stem, ' ')];
}

const loadParts = [
  ['every', 'milliseconds between two requests of a client'],
  ['reads', 'the percentage of reads'],
  ['via', 'the read mode'],
] as const;

const modeChoices = readModes.map(({ mode, meaning }): Choice => [mode, meaning]);

function completeTiming(named: readonly string[], typed: string, stem: string): readonly Completion[] {
  const parts: readonly Choice[] = [
    ['heartbeat', 'milliseconds between two heartbeats'],
    ['lease', 'milliseconds that a lease lasts'],
  ];
  return parts.some(([name]) => name === named.at(-1)) ? [] : completeWords(without(parts, named), typed, stem, ' ');
}

type Choice = readonly [label: string, detail: string];

/** Offers the words that start with the typed text. `end` follows the word in the line. */
function completeWords(words: readonly Choice[], typed: string, stem: string, end = ''): readonly Completion[] {
  return words
    .filter(([name]) => name.startsWith(typed) && name !== typed)
    .map(([label, detail]) => ({ line: `${stem}${label}${end}`, label, detail }));
}

function without(words: readonly Choice[], named: readonly string[]): readonly Choice[] {
  return words.filter(([name]) => !named.includes(name));
}

const breakKinds = [
  ['leader', 'a leader is elected'],
  ['vote', 'a node votes'],
  ['entry', 'an entry is appended (an index)'],
  ['commit', 'an entry is committed (an index)'],
  ['off', 'remove all breakpoints'],
] as const;

const damageKinds = [
  ['entry', 'flip a bit of the last entry, or of an index'],
  ['lost', 'delete entries from one index to another'],
  ['state', 'flip a bit of the term and vote'],
  ['snapshot', 'flip a bit of the snapshot'],
  ['identity', 'flip a bit of the identity of the disk'],
  ['torn', 'leave a torn write at the end of the log'],
] as const;

function completeSettings(named: readonly string[], typed: string, stem: string): readonly Completion[] {
  if ([...resetNumbers, 'regions', 'clients'].some((name) => name === named.at(-1))) return [];
  if (named.at(-1) === 'sabotage') {
    const sabotages = sabotageNames.map((name): Choice => [name, sabotageCatalog[name].description]);
    return completeWords(without(sabotages, named), typed, stem, ' ');
  }
  const switches = Object.entries(resetSwitches).map(([name, offered]): Choice => [name, offered?.meaning ?? '']);
  const numbers = resetNumbers.map((name): Choice => [name, `${resetLimits[name]?.meaning ?? name} (a number)`]);
  const placement: Choice = named.includes('regions')
    ? ['clients', 'the region of the clients']
    : ['regions', 'a preset, or a city for each node'];
  const settings = without([placement, ...switches, ...numbers], named);
  return completeWords([...settings, ['sabotage', 'break a rule on purpose (a name)']], typed, stem, ' ');
}

function completeNodes(
  help: CommandHelp,
  named: readonly string[],
  typed: string,
  place: Place,
): readonly Completion[] {
  const { nodes, context, stem } = place;
  const taken = new Set(named.map((word) => (/^\d+$/.test(word) ? `n${word}` : word)));
  const plain = typed.replace(/^n/, '');
  const wanted = nodes.filter((id) => !taken.has(id) && id.slice(1).startsWith(plain) && id !== typed);
  const more = help.slots.length > named.length + 1 || listing.has(help.name) ? ' ' : '';
  const offers = wanted
    .filter((id) => id.slice(1) !== typed)
    .map((id) => ({
      line: `${stem}${id.slice(1)}${more}`,
      label: id.slice(1),
      detail: id === context.leader ? `${id}, the leader` : id,
    }));
  if (context.leader === undefined || typed === 'leader' || !'leader'.startsWith(typed) || typed === '') return offers;
  return [{ line: `${stem}leader${more}`, label: 'leader', detail: `${context.leader} now` }, ...offers];
}
