import type { ClientReadMode, Operation } from '../../kv/command.ts';
import { checkOperation } from '../../kv/limits.ts';
import type { Action, DirectedLink, DiskDamage, DiskWrites, LinkQuality, Timing } from '../../timeline/run/action.ts';
import { linksAmong, splitShapes } from '../../timeline/run/links.ts';
import { defaultLoad } from '../../timeline/run/load.ts';
import {
  type Arguments,
  CommandParseError,
  findNode,
  findReadMode,
  isOn,
  isWord,
  parseDelay,
  parseDuration,
  parseFlapping,
  parseKey,
  parseLateness,
  parseLink,
  parseLinksAfterOn,
  parseNewNode,
  parseNode,
  parseNodesAfterOn,
  parseNumber,
  parsePercentage,
  parseSpeed,
  parseTexts,
  readModes,
  splitSeparators,
  splitWords,
  truncate,
  usageError,
  type Word,
} from './arguments.ts';
import { configForRegions } from '../../timeline/run/region-presets.ts';
import { cutOffRegion, failRegion, reconnectRegion, reviveRegion } from '../../timeline/run/region-actions.ts';
import { placeNodes, type Regions } from '../../timeline/regions/regions.ts';
import { MAX_NODES } from '../../timeline/run/run-schema.ts';
import { nodeIds, type World } from '../../timeline/run/world.ts';
import { findRegionAction, parseMove, parsePlacement, parseRegionAction } from './parse-regions.ts';
import { commandAliases, commandHelp, type CommandName } from './help.ts';
import { type SabotageName, sabotageNames } from '../../raft/rules.ts';
import { leasesToSee, MAX_SEED, type RunConfig, sessionsToSee, snapshotsToSee } from '../../timeline/run/run.ts';
import type { NodeId } from '../../raft/types.ts';
import type { MembershipChange } from '../../raft/membership-change.ts';
import type { Breakpoint } from '../../timeline/analysis/breakpoint.ts';
import { countOf } from '../../base/text.ts';
import { closestWord } from '../../base/closest-word.ts';

export type Command =
  | { readonly type: 'operation'; readonly operation: Operation }
  | { readonly type: 'action'; readonly action: Action }
  | { readonly type: 'transfer'; readonly to: NodeId }
  /** `node` undefined: a new node. */
  | { readonly type: 'add-node'; readonly node: NodeId | undefined; readonly voter: boolean; readonly force?: true }
  | {
      readonly type: 'membership';
      readonly change: Exclude<MembershipChange, { readonly type: 'add-voter' | 'add-learner' }>;
    }
  | { readonly type: 'play' }
  | { readonly type: 'pause' }
  | { readonly type: 'step' }
  /** Undefined: removes all breakpoints. */
  | { readonly type: 'break'; readonly breakpoint: Breakpoint | undefined }
  /** Virtual time per real time, 0.001 to 20. */
  | { readonly type: 'speed'; readonly timesRealTime: number }
  | { readonly type: 'undo' }
  /** Undefined: from the moment that the page shows. */
  | { readonly type: 'branch'; readonly atUs: number | undefined }
  | { readonly type: 'runs' }
  | {
      readonly type: 'reset';
      readonly nodes: number | undefined;
      readonly seed: number | undefined;
      /** Settings that differ from the default. */
      readonly config?: Partial<RunConfig>;
    }
  /** `address`: of any node of a real cluster. */
  | { readonly type: 'attach'; readonly address: string; readonly token: string | undefined }
  | { readonly type: 'detach' }
  | { readonly type: 'fuzz' }
  | { readonly type: 'help'; readonly topic: CommandName | undefined };

/** `error`: one sentence that says what is wrong with the line. */
export type ParsedLine = { readonly command: Command } | { readonly error: string };

/** Parses a typed line: `x=5`, `kill 3`, `split 1 2 | 3 4 5`. A node is written `3`, `n3` or `leader`. */
export function parseCommandLine(text: string, nodes: readonly NodeId[], leader?: NodeId, world?: World): ParsedLine {
  const split = splitWords(text);
  if ('error' in split) return split;
  const { words } = split;
  const [first, second] = words;
  if (first === undefined) return { error: 'Type a command, for example x=5, or help.' };
  try {
    const isAssignment = second?.text === '=' && !second.quoted;
    const name = isAssignment ? 'set' : first.quoted ? undefined : findCommand(first.text);
    const help = commandHelp.find((one) => one.name === name);
    if (name === undefined || help === undefined) return { error: unknownCommand(first.text) };
    return { command: parsers[name]({ help, words: isAssignment ? words : words.slice(1), nodes, leader, world }) };
  } catch (error) {
    if (error instanceof CommandParseError) return { error: error.message };
    throw error;
  }
}

/** Finds a command by its name or alias, ignoring case. */
export function findCommand(word: string): CommandName | undefined {
  const lower = word.toLowerCase();
  const named = commandHelp.find(({ name }) => name === lower)?.name;
  return named ?? (Object.hasOwn(commandAliases, lower) ? commandAliases[lower] : undefined);
}

function unknownCommand(word: string): string {
  const meant = closestWord(word, [...commandHelp.map(({ name }) => name), ...Object.keys(commandAliases)]);
  const hint = meant === undefined ? 'Type help to list the commands.' : `Did you mean ${meant}?`;
  return `Unknown command “${truncate(word)}”. ${hint}`;
}

const parsers: Readonly<Record<CommandName, (given: Arguments) => Command>> = {
  set: (given) => {
    const [first, equals, ...rest] = given.words;
    if (first !== undefined && equals?.text === '=' && !equals.quoted) return parseAssignment(given, [first, ...rest]);
    const { texts, target } = parseWrite(given, 2, 'a key and a value');
    const [key = '', value = ''] = texts;
    return operationCommand({ type: 'set', key, value, ...target });
  },
  get: (given) => operationCommand(parseRead(given)),
  del: (given) => {
    const { texts, target } = parseWrite(given, 1, 'a key');
    const [key = ''] = texts;
    return operationCommand({ type: 'delete', key, ...target });
  },
  append: (given) => {
    const { texts, target } = parseWrite(given, 2, 'a key and a text');
    const [key = '', value = ''] = texts;
    return operationCommand({ type: 'append', key, value, ...target });
  },
  cas: (given) => {
    const { texts, target } = parseWrite(given, 3, 'a key, the expected value and the new one');
    const [key = '', expected = '', value = ''] = texts;
    const absent = given.words[1]?.text.toLowerCase() === 'none' && !given.words[1].quoted;
    const condition = absent ? undefined : expected;
    return operationCommand({ type: 'compare-and-set', key, expected: condition, value, ...target });
  },
  load: parseLoad,
  kill: (given) => actionCommand(findRegionAction(given, failRegion) ?? { type: 'kill', node: parseNode(given) }),
  revive: (given) => actionCommand(findRegionAction(given, reviveRegion) ?? { type: 'revive', node: parseNode(given) }),
  restart: (given) => actionCommand({ type: 'restart', node: parseNode(given) }),
  pause: (given) =>
    given.words.length === 0 ? { type: 'pause' } : actionCommand({ type: 'pause', node: parseNode(given) }),
  resume: (given) => actionCommand({ type: 'resume', node: parseNode(given) }),
  timeout: (given) => actionCommand({ type: 'time-out-now', node: parseNode(given) }),
  snapshot: (given) => actionCommand({ type: 'snapshot', node: parseNode(given) }),
  transfer: (given) => ({ type: 'transfer', to: parseNode(given) }),
  add: parseAddNode,
  promote: parseChangeOf('promote'),
  demote: parseChangeOf('demote'),
  remove: parseChangeOf('remove'),
  replace: parseChangeOf('replace'),
  members: (given) => {
    const { rest, force } = takeForce(given);
    return membershipCommand({ ...parseMembers(rest), ...force });
  },
  leave: (given) => withoutArguments(given, membershipCommand({ type: 'leave-joint' })),
  isolate: (given) =>
    actionCommand(findRegionAction(given, cutOffRegion) ?? { type: 'isolate', node: parseNode(given) }),
  cut: (given) => {
    const [first, ...words] = given.words;
    if (first !== undefined && isWord('off')(first) && words.length > 0) return parsers.isolate({ ...given, words });
    return actionCommand({ type: 'cut', links: parseLink(given, given.words) });
  },
  heal: (given) => actionCommand(findRegionAction(given, reconnectRegion) ?? { type: 'heal', links: parseHeal(given) }),
  split: (given) => actionCommand({ type: 'split', groups: findNamedSplit(given) ?? parseGroups(given) }),
  clog: (given) => {
    const { before, links = linksAmong(given.nodes) } = parseLinksAfterOn(given);
    return actionCommand({ type: 'clog', links, forMs: parseDuration(given, before) });
  },
  flap: (given) => {
    const { before, links = linksAmong(given.nodes) } = parseLinksAfterOn(given);
    return actionCommand({ type: 'flap', links, ...parseFlapping(given, before) });
  },
  latency: (given) => parseSetLinks(given, (words) => ({ latency: parseDelay(given, words) })),
  loss: (given) => parseSetLinks(given, (words) => ({ loss: parsePercentage(given, words) })),
  duplicate: (given) => parseSetLinks(given, (words) => ({ duplication: parsePercentage(given, words) })),
  reorder: (given) => parseSetLinks(given, (words) => ({ reordering: parseLateness(given, words) })),
  replay: (given) => parseSetLinks(given, (words) => ({ replay: parseLateness(given, words) })),
  disk: (given) => {
    const { before, nodes } = parseNodesAfterOn(given);
    const [word, more] = before;
    const writes = more === undefined && word !== undefined ? diskWrites.get(word.text.toLowerCase()) : undefined;
    if (writes !== undefined) return actionCommand({ type: 'set-disk', nodes, writes });
    if (word !== undefined && isWord('lies')(word)) {
      const unsynced = Number(more?.text ?? '5');
      if (!Number.isInteger(unsynced) || before.length > 2) throw usageError(given, 'lies takes a number of writes');
      return actionCommand({ type: 'set-disk', nodes, unsynced });
    }
    return actionCommand({ type: 'set-disk', nodes, latency: parseDelay(given, before) });
  },
  damage: (given) => {
    const [where, ...what] = given.words;
    if (where === undefined) throw usageError(given, 'needs a node');
    return actionCommand({ type: 'damage-disk', node: findNode(given, where.text), damage: parseDamage(given, what) });
  },
  swap: (given) => {
    const [one, other, more] = given.words;
    if (one === undefined || other === undefined || more !== undefined) throw usageError(given, 'needs two nodes');
    return actionCommand({ type: 'swap-disks', node: findNode(given, one.text), with: findNode(given, other.text) });
  },
  wipe: (given) => actionCommand({ type: 'empty-disk', node: parseNode(given) }),
  copy: (given) => actionCommand({ type: 'copy-disk', node: parseNode(given) }),
  restore: (given) => actionCommand({ type: 'restore-copy', node: parseNode(given) }),
  slow: (given) => {
    const { before, nodes } = parseNodesAfterOn(given);
    return actionCommand({ type: 'set-handling', nodes, delay: parseDelay(given, before) });
  },
  timing: (given) => {
    const { before, nodes } = parseNodesAfterOn(given);
    const timing = parseTiming(before.map(({ text }) => text));
    if (timing === undefined) {
      throw usageError(given, 'needs an election timeout such as 150-300, a heartbeat or a lease');
    }
    return actionCommand({ type: 'set-timing', nodes, ...timing });
  },
  drift: (given) => {
    const { value, nodes } = parseNumber(given, 'millionths');
    return actionCommand({ type: 'set-clock', nodes, driftPpm: value });
  },
  jump: (given) => {
    const { value, nodes } = parseNumber(given, 'milliseconds');
    return actionCommand({ type: 'jump-clock', nodes, byMs: value });
  },
  move: (given) => actionCommand(parseMove(given)),
  fail: (given) => actionCommand(parseRegionAction(given, failRegion)),
  disconnect: (given) => actionCommand(parseRegionAction(given, cutOffRegion)),
  reconnect: (given) => actionCommand(parseRegionAction(given, reconnectRegion)),
  play: (given) => withoutArguments(given, { type: 'play' }),
  step: (given) => withoutArguments(given, { type: 'step' }),
  break: parseBreak,
  undo: (given) => withoutArguments(given, { type: 'undo' }),
  branch: parseBranch,
  runs: (given) => withoutArguments(given, { type: 'runs' }),
  fuzz: (given) => withoutArguments(given, { type: 'fuzz' }),
  speed: (given) => ({ type: 'speed', timesRealTime: parseSpeed(given) }),
  reset: parseReset,
  attach: parseAttach,
  detach: (given) => withoutArguments(given, { type: 'detach' }),
  help: (given) => {
    const [topic] = given.words;
    if (topic === undefined) return { type: 'help', topic: undefined };
    const name = findCommand(topic.text);
    if (name === undefined) throw new CommandParseError(unknownCommand(topic.text));
    return { type: 'help', topic: name };
  },
};

/** The moment is in virtual seconds, as the clock shows it. */
function parseBranch(given: Arguments): Command {
  const [moment, more] = given.words;
  if (moment === undefined) return { type: 'branch', atUs: undefined };
  const match = /^(\d{1,9}(?:\.\d{1,6})?)s?$/i.exec(moment.text);
  if (match === null || more !== undefined) throw usageError(given, 'takes a moment in seconds, such as 1.234');
  return { type: 'branch', atUs: Math.round(Number(match[1]) * 1_000_000) };
}

function parseSetLinks(given: Arguments, parse: (words: readonly Word[]) => Partial<LinkQuality>): Command {
  const { before, links } = parseLinksAfterOn(given);
  return actionCommand({ type: 'set-links', links, quality: parse(before) });
}

/** `entry`, `entry 5`, `state`, `snapshot`, `identity`, `torn`, `lost 3 5`. */
function parseDamage(given: Arguments, words: readonly Word[]): DiskDamage {
  const [what = '', ...numbers] = words.map(({ text }) => text.toLowerCase());
  const [first, last = first, more] = numbers.map(Number);
  const isRange = first !== undefined && last !== undefined && first > 0 && last >= first && more === undefined;
  if (what === 'torn' && first === undefined) return { type: 'torn-write' };
  if ((what === 'state' || what === 'snapshot' || what === 'identity') && first === undefined) {
    return { type: 'flip-byte', record: what };
  }
  if (what === 'entry' && first === undefined) return { type: 'flip-byte', record: 'entry' };
  if (what === 'entry' && isRange && first === last) return { type: 'flip-byte', record: 'entry', index: first };
  if (what === 'lost' && isRange) return { type: 'lose-entries', from: first, to: last };
  throw usageError(given, 'needs a node and entry, entry INDEX, lost INDEX INDEX, state, snapshot, identity or torn');
}

const diskWrites: ReadonlyMap<string, DiskWrites> = new Map([
  ['ok', 'kept'],
  ['fails', 'fail-next'],
  ['full', 'full'],
]);

function parseAttach(given: Arguments): Command {
  const [address, token, more] = given.words;
  if (address === undefined || more !== undefined) {
    throw usageError(given, 'needs the address of a node, and its token if it has one');
  }
  return { type: 'attach', address: address.text, token: token?.text };
}

/** Parses `count` texts, and the node after them: `x 5 on 3`. The texts can contain the word `on`. */
function parseWrite(
  given: Arguments,
  count: number,
  what: string,
): { readonly texts: readonly string[]; readonly target: { readonly node?: NodeId } } {
  const [on, node, more] = given.words.slice(count);
  if (on === undefined || !isOn(on) || more !== undefined) return { texts: parseTexts(given, count, what), target: {} };
  const texts = given.words.slice(0, count).map(({ text }) => text);
  return { texts, target: { node: parseNodeAfterOn(given, node) } };
}

/** The words of `x=5` or `x=5 on 3`, without the `=`. */
function parseAssignment(given: Arguments, words: readonly Word[]): Command {
  const [key, value, more] = words;
  const hasOnlyNode = value !== undefined && isOn(value) && more !== undefined;
  if (key === undefined || value === undefined || hasOnlyNode) {
    const name = truncate(key?.text ?? 'x');
    throw new CommandParseError(`The value is missing. For an empty value, type ${name}="".`);
  }
  if (more !== undefined && !(isOn(more) && words.length <= 4)) {
    throw new CommandParseError(`A value with spaces needs quotes: ${truncate(key.text)}="${truncate(value.text)} …".`);
  }
  const { texts, target } = parseWrite({ ...given, words }, 2, 'a key and a value');
  const [name = '', text = ''] = texts;
  return operationCommand({ type: 'set', key: name, value: text, ...target });
}

function operationCommand(asked: Operation): Command {
  const problem = checkOperation(asked);
  if (problem !== undefined) throw new CommandParseError(problem);
  return { type: 'operation', operation: asked };
}

function actionCommand(wanted: Action): Command {
  return { type: 'action', action: wanted };
}

function membershipCommand(change: Extract<Command, { readonly type: 'membership' }>['change']): Command {
  return { type: 'membership', change };
}

/** Takes the word `force` out of the arguments of a membership change. */
function takeForce(given: Arguments): { readonly rest: Arguments; readonly force: { readonly force?: true } } {
  const words = given.words.filter((word) => !isWord('force')(word));
  return { rest: { ...given, words }, force: words.length < given.words.length ? { force: true } : {} };
}

function parseChangeOf(type: 'promote' | 'demote' | 'remove' | 'replace'): (given: Arguments) => Command {
  return (given) => {
    const { rest, force } = takeForce(given);
    return membershipCommand({ type, node: parseNode(rest), ...force });
  };
}

function parseAddNode(all: Arguments): Command {
  const { rest: given, force } = takeForce(all);
  const voter = !given.words.some(isWord('learner'));
  const [word, more] = given.words.filter((one) => !isWord('learner')(one));
  if (more !== undefined) throw usageError(given, `takes one node, and “${truncate(more.text)}” is too much`);
  return { type: 'add-node', node: word === undefined ? undefined : parseNewNode(given, word.text), voter, ...force };
}

function parseMembers(given: Arguments): Extract<MembershipChange, { readonly type: 'set-voters' }> {
  const isJoint = given.words.some(isWord('joint'));
  const named = splitSeparators(given.words.filter((one) => !isWord('joint')(one)));
  if (named.length === 0) throw usageError(given, 'needs nodes');
  const voters = [...new Set(named.map((part) => parseNewNode(given, part)))];
  return { type: 'set-voters', voters, autoLeave: !isJoint };
}

function parseHeal(given: Arguments): readonly DirectedLink[] | undefined {
  const [first, second] = given.words;
  if (first === undefined || (first.text.toLowerCase() === 'all' && second === undefined)) return undefined;
  if (splitSeparators(given.words).length > 1) return parseLink(given, given.words);
  const one = findNode(given, first.text);
  const others = given.nodes.filter((other) => other !== one);
  return others.flatMap((other) => [
    { from: one, to: other },
    { from: other, to: one },
  ]);
}

/** Finds the groups of a named split, for example `split bridge`. */
function findNamedSplit({ words, nodes }: Arguments): readonly (readonly NodeId[])[] | undefined {
  const [word, more] = words;
  const shape = Object.entries(splitShapes).find(([name]) => name === word?.text.toLowerCase())?.[1];
  return shape === undefined || more !== undefined ? undefined : shape(nodes);
}

function parseGroups(given: Arguments): readonly (readonly NodeId[])[] {
  const groups: NodeId[][] = [[]];
  for (const part of splitSeparators(given.words)) {
    if (part === '|') {
      groups.push([]);
      continue;
    }
    const member = findNode(given, part);
    if (groups.at(-1)?.includes(member) === true) throw new CommandParseError(`${member} appears twice in one group.`);
    groups.at(-1)?.push(member);
  }
  const filled = groups.filter((group) => group.length > 0);
  if (filled.length === 0) throw usageError(given, 'needs groups of nodes with | between them');
  if (filled.length === 1 && filled[0]?.length === given.nodes.length) {
    throw usageError(given, 'needs at least two groups, with | between them');
  }
  return filled;
}

/** `x`, `x via lease`, `x via stale on 3 not-before 7`. The options have no fixed order. */
function parseRead(given: Arguments): Operation {
  const [named, ...rest] = given.words;
  const key = parseKey({ ...given, words: named === undefined ? [] : [named] });
  let how: Omit<Extract<Operation, { readonly type: 'get' }>, 'type' | 'key'> = {};
  for (let position = 0; position < rest.length; position += 2) {
    const [option, value] = rest.slice(position, position + 2);
    if (option === undefined) break;
    if (isWord('via')(option)) how = { ...how, mode: parseReadMode(given, value) };
    else if (isOn(option)) how = { ...how, node: parseNodeAfterOn(given, value) };
    else if (isWord('not-before')(option)) how = { ...how, notBefore: parseNotBefore(given, value) };
    else parseKey({ ...given, words: [{ ...option, text: key }, option] });
  }
  return { type: 'get', key, ...how };
}

/** `10 clients every 50 reads 80% via lease`, any part of it, or `off`. */
function parseLoad(given: Arguments): Command {
  const words = given.words.filter((word) => !isWord('clients')(word));
  if (words.length === 1 && words.some(isWord('off'))) return actionCommand({ type: 'set-load' });
  let load = defaultLoad;
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (isWord('every')(word)) load = { ...load, intervalMs: parseDuration(given, words.splice(0, 1)) };
    else if (isWord('reads')(word)) load = { ...load, readShare: parsePercentage(given, words.splice(0, 1)) };
    else if (isWord('via')(word)) load = { ...load, reads: parseReadMode(given, words.shift()) };
    else if (/^\d+$/.test(word.text)) load = { ...load, clients: Number(word.text) };
    else throw usageError(given, `does not know “${truncate(word.text)}”`);
  }
  return actionCommand({ type: 'set-load', load });
}

function parseReadMode(given: Arguments, word: Word | undefined): ClientReadMode {
  const mode = word === undefined ? undefined : findReadMode(word.text);
  if (mode === undefined) {
    throw usageError(given, `needs one of these modes after “via”: ${readModes.map((one) => one.mode).join(', ')}`);
  }
  return mode;
}

function parseNodeAfterOn(given: Arguments, word: Word | undefined): NodeId {
  if (word === undefined) throw usageError(given, 'needs a node after “on”');
  return findNode(given, word.text);
}

/** An index, or `seen` for the last index that this client has seen. */
function parseNotBefore(given: Arguments, word: Word | undefined): number | 'seen' {
  const text = word?.text.toLowerCase() ?? '';
  if (text === 'seen') return 'seen';
  const index = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(index)) {
    throw usageError(given, 'needs a log index or the word seen after “not-before”');
  }
  return index;
}

const breakEvents: ReadonlyMap<string, Breakpoint['event']> = new Map([
  ['leader', 'became-leader'],
  ['vote', 'vote-cast'],
  ['entry', 'entries-appended'],
  ['commit', 'commit-advanced'],
]);

/** `leader`, `vote on 3`, `entry 7`, `commit 7 on 3`, `off` */
function parseBreak(given: Arguments): Command {
  const { before, nodes = [] } = parseNodesAfterOn(given);
  const [kind, index, more] = before;
  if (kind !== undefined && isWord('off')(kind)) return { type: 'break', breakpoint: undefined };
  if (kind !== undefined && isWord('invariant')(kind)) {
    throw new CommandParseError('The clock always pauses when an invariant is violated. This needs no breakpoint.');
  }
  const event = breakEvents.get(kind?.text.toLowerCase() ?? '');
  const takesIndex = event === 'entries-appended' || event === 'commit-advanced';
  const isValid = index === undefined || (takesIndex && /^[1-9]\d{0,9}$/.test(index.text) && more === undefined);
  if (event === undefined || !isValid || nodes.length > 1) {
    throw usageError(given, 'needs leader, vote, entry or commit with an index, and at most one node');
  }
  const [actor] = nodes;
  const breakpoint = { event, ...(actor !== undefined && { actor }), ...(index && { index: Number(index.text) }) };
  return { type: 'break', breakpoint };
}

/** `150-300 heartbeat 50 lease 400` or any part of it, in milliseconds. Undefined if it is something else. */
function parseTiming(words: readonly string[]): (Partial<Timing> & { readonly leaseMs?: number }) | undefined {
  const text = words.join(' ');
  const [leaseWords = '', lease] = /(?:^| )lease (\d{1,6})(?= |$)/i.exec(text) ?? [];
  const match = /^(?:(\d{1,5})(?:-(\d{1,5}))?)?(?: ?heartbeat (\d{1,5}))?$/i.exec(text.replace(leaseWords, '').trim());
  if (match === null || text.trim() === '') return undefined;
  const [, min, max = min, heartbeat] = match;
  return {
    ...(min !== undefined && { electionTimeoutMs: { min: Number(min), max: Number(max) } }),
    ...(heartbeat !== undefined && { heartbeatMs: Number(heartbeat) }),
    ...(lease !== undefined && { leaseMs: Number(lease) }),
  };
}

/** `nodes 7 seed 42 timeout 150-300 heartbeat 50 forwarding` */
function parseReset(given: Arguments): Command {
  const numbers = new Map<string, number>();
  let config: Partial<RunConfig> = {};
  const { words, regions } = takeRegions(given);
  for (let position = 0; position < words.length; position++) {
    const name = words[position] ?? '';
    const chosen = Object.hasOwn(resetSwitches, name) ? resetSwitches[name] : undefined;
    if (chosen !== undefined) {
      config = { ...config, ...chosen.config };
      continue;
    }
    position += 1;
    const value = words[position];
    const timing = parseTiming(name === 'heartbeat' ? [name, value ?? ''] : name === 'timeout' ? [value ?? ''] : []);
    if (timing !== undefined) {
      config = { ...config, ...timing };
      continue;
    }
    if (name === 'sabotage') {
      config = { ...config, sabotages: [...new Set([...(config.sabotages ?? []), parseSabotage(value)])] };
      continue;
    }
    if (!resetNumbers.some((known) => known === name) || value === undefined || !/^\d{1,10}$/.test(value)) {
      const known = `${resetNumbers.slice(0, -1).join(', ')} and ${resetNumbers.at(-1)}`;
      throw usageError(given, `accepts ${known} with a number, settings, and sabotages`);
    }
    const limit = Object.hasOwn(resetLimits, name) ? resetLimits[name] : undefined;
    if (limit === undefined) numbers.set(name, Number(value));
    else config = { ...config, [limit.name]: Number(value) };
  }
  const [nodes, seed] = [numbers.get('nodes'), numbers.get('seed')];
  if (nodes === 0) throw new CommandParseError('A cluster needs at least one node.');
  if (seed !== undefined && seed > MAX_SEED) {
    throw new CommandParseError(`A seed is a number from 0 to ${countOf(MAX_SEED)}.`);
  }
  const fitted =
    regions &&
    configForRegions(nodes === undefined ? regions : placeNodes(regions, nodeIds(Math.min(nodes, MAX_NODES))));
  // The switch `leases` keeps the fitted duration.
  const durationMs = numbers.get('lease') ?? fitted?.leases?.durationMs;
  config = {
    ...fitted,
    ...config,
    ...(durationMs !== undefined && { leases: { ...leasesToSee, durationMs }, reads: 'lease' }),
  };
  return { type: 'reset', nodes, seed, ...(Object.keys(config).length > 0 && { config }) };
}

/** Takes `regions` and `clients` with their names out of the settings. The other words become lower case. */
function takeRegions(given: Arguments): { readonly words: readonly string[]; readonly regions: Regions | undefined } {
  const words: string[] = [];
  const lists = new Map<string, string[]>();
  let list: string[] | undefined;
  for (const text of given.words.flatMap((word) => word.text.split('=')).filter(Boolean)) {
    const word = text.toLowerCase();
    if (word === 'regions' || word === 'clients') {
      list = [];
      lists.set(word, list);
    } else if (list === undefined || isResetSetting(word)) {
      list = undefined;
      words.push(word);
    } else list.push(text);
  }
  return {
    words,
    regions: lists.size === 0 ? undefined : parsePlacement(given, lists.get('regions') ?? [], lists.get('clients')),
  };
}

export function isResetSetting(word: string): boolean {
  return Object.hasOwn(resetSwitches, word) || [...resetNumbers, 'regions', 'clients', 'sabotage'].includes(word);
}

function parseSabotage(word: string | undefined): SabotageName {
  if (word === undefined) throw new CommandParseError('The name of the sabotage is missing. Tab lists the names.');
  const name = sabotageNames.find((known) => known === word);
  if (name !== undefined) return name;
  const meant = closestWord(word, sabotageNames);
  const hint = meant === undefined ? `The names are ${sabotageNames.join(', ')}.` : `Did you mean ${meant}?`;
  throw new CommandParseError(`There is no sabotage “${truncate(word)}”. ${hint}`);
}

/** Settings of a new cluster that are turned on by one word. */
export const resetSwitches: Readonly<
  Record<string, { readonly config: Partial<RunConfig>; readonly meaning: string } | undefined>
> = {
  'pre-vote': { config: { preVote: true }, meaning: 'ask for pre-votes before an election' },
  'check-quorum': { config: { checkQuorum: true }, meaning: 'a leader without contact to a majority steps down' },
  stickiness: { config: { leaderStickiness: true }, meaning: 'nodes that hear a leader ignore vote requests' },
  'no-pipelining': { config: { pipelining: false }, meaning: 'each append waits for its reply' },
  'probe-silent': { config: { probeSilent: true }, meaning: 'a silent follower gets one append at a time' },
  'eager-commit': { config: { eagerCommit: true }, meaning: 'report commits to followers at once' },
  snapshots: { config: { snapshot: snapshotsToSee }, meaning: 'take a snapshot every 20 entries' },
  leases: {
    config: { leases: leasesToSee, reads: 'lease' },
    meaning: 'leaders hold leases and answer reads with them',
  },
  sessions: { config: { sessions: sessionsToSee }, meaning: 'client sessions expire after 10 s without use' },
  forwarding: { config: { forwarding: true }, meaning: 'followers forward requests to the leader' },
};

/** Limits of replication that take a number. */
export const resetLimits: Readonly<Record<string, { readonly name: LimitName; readonly meaning: string } | undefined>> =
  {
    window: { name: 'maxInflightMessages', meaning: 'maximum appends in flight to a follower' },
    'window-bytes': { name: 'maxInflightBytes', meaning: 'maximum bytes in flight to a follower' },
    'append-bytes': { name: 'maxBytesPerAppend', meaning: 'maximum bytes in one append' },
    'uncommitted-bytes': { name: 'maxUncommittedBytes', meaning: 'maximum uncommitted bytes' },
    'quota-bytes': { name: 'quotaBytes', meaning: 'maximum bytes in the store' },
  };

type LimitName =
  'maxInflightMessages' | 'maxInflightBytes' | 'maxBytesPerAppend' | 'maxUncommittedBytes' | 'quotaBytes';

/** All settings that take a number. */
export const resetNumbers: readonly string[] = [
  'nodes',
  'seed',
  'timeout',
  'heartbeat',
  'lease',
  ...Object.keys(resetLimits),
];

function withoutArguments(given: Arguments, command: Command): Command {
  const [word] = given.words;
  if (word === undefined) return command;
  throw new CommandParseError(`${given.help.name} takes no arguments, not “${truncate(word.text)}”.`);
}
