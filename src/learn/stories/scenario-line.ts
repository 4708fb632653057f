import * as v from 'valibot';
import { closestWord } from '../../core/base/closest-word.ts';
import { countOf, oneLine } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { Action } from '../../core/run/action.ts';
import { actionSchema, describeSchemaError, MAX_CLIENTS, MAX_NODES } from '../../core/run/run-schema.ts';
import { findContentError } from '../../core/run-input/validate-action.ts';
import { isSameData, nodeIds, type World } from '../../core/run/world.ts';
import { isOn, splitWords } from '../../play/control/commands/arguments.ts';
import { commandRecords, findCommand, findCommandOfLine } from '../../play/control/commands/catalog.ts';
import { type ClusterCommand, isClusterCommand } from '../../play/control/commands/command.ts';
import { removeComment } from '../../play/control/commands/line-text.ts';
import { parseCommandLine } from '../../play/control/commands/parse.ts';
import { parseCondition } from '../conditions/parse-condition.ts';

/** The longest `wait`, virtual milliseconds. */
export const MAX_WAIT_MS = 3_600_000;

/** The latest moment of a story or a challenge, virtual microseconds. */
export const MAX_STORY_US = 7 * 24 * 3_600_000_000;
/** {@link MAX_STORY_US} in a sentence. */
export const STORY_TIME_LIMIT = 'the limit of one virtual week';

/**
 * A line of a scenario or a story.
 *
 * - `wait 100ms`, `wait 0.125ms`: time passes. By hand it is a move.
 * - `advance 5ms`: time passes, and by hand it is no move.
 * - `until …`: time passes until the condition is true, see `parseCondition`.
 * - `show …`: nothing. Tests print a table.
 * - `c2: x=5`: a request by client c2, by default c1. The next step does not wait for its outcome.
 * - `action {…}`: an action in JSON, as a run file has it. No time passes, also by hand.
 * - Anything else is a line of the command language.
 */
export type ScenarioLine =
  | { readonly type: 'show' }
  | { readonly type: 'action'; readonly action: Action }
  | { readonly type: 'wait'; readonly ms: number }
  | { readonly type: 'advance'; readonly ms: number }
  | { readonly type: 'until'; readonly condition: string }
  | { readonly type: 'command'; readonly client: string; readonly command: string };

/** Finds the kind of a line. The arguments of a command depend on the cluster, so `parseScenarioCommand` reads them. */
export function parseScenarioLine(line: string): ScenarioLine | { readonly error: string } {
  const [word = ''] = line.split(/\s/, 1);
  const rest = line.slice(word.length).trim();
  if (word === 'show') return { type: 'show' };
  if (word === 'action' && !rest.startsWith('=')) return parseAction(rest);
  if (word === 'until') {
    // The words of an event can have a `#` in typographic quotes.
    const bare = removeComment(rest);
    return { type: 'until', condition: bare === rest || 'error' in parseCondition(rest) ? bare : rest };
  }
  if (word === 'wait' || (word === 'advance' && !rest.startsWith('='))) {
    const ms = Number(/^(\d+(?:\.\d{1,3})?) ?ms$/.exec(removeComment(rest))?.[1]);
    if (ms <= MAX_WAIT_MS) return { type: word, ms };
    // The write box also takes `wait 100`, `wait 2s`, and a write of the key `wait`.
    const typed = parseScenarioCommand(`wait ${rest}`, []);
    if ('action' in typed && typed.action.type === 'wait') return { type: word, ms: typed.action.forMs };
    if (rest.startsWith('=')) return { type: 'command', client: 'c1', command: line };
    return {
      error: `${word} needs a duration such as 100ms, up to ${countOf(MAX_WAIT_MS)} ms, but has “${oneLine(rest)}”.`,
    };
  }
  const [, client = 'c1', command = line] = /^(c\d+): (.*)$/.exec(line) ?? [];
  if (!/^c[1-9]/.test(client) || Number(client.slice(1)) > MAX_CLIENTS) {
    return { error: `There is no client ${client}: the clients are c1 to c${MAX_CLIENTS}.` };
  }
  const split = splitWords(removeComment(command));
  if ('error' in split) return split;
  const [name = '', second] = split.words.map(({ text }) => text);
  if (second === '=' || findCommand(name) !== undefined) {
    return { type: 'command', client, command };
  }
  const verbs = commandRecords.filter(({ places }) => places.includes('story')).map((record) => record.name);
  const meant = closestWord(name, ['until', ...verbs]);
  const hint = meant === undefined || meant === name ? '' : ` Did you mean ${meant}?`;
  return { error: `“${oneLine(name)}” is not a known command.${hint}` };
}

/** Returns a valid line without the comment at its end. Words after a `#` stay if the line needs them, as in JSON or a region's name. */
export function removeLineComment(line: string, world: World): string {
  const parsed = parseScenarioLine(line);
  if ('error' in parsed || parsed.type === 'action') return line;
  if (parsed.type === 'until') return line.slice(0, line.indexOf(parsed.condition, 'until'.length)) + parsed.condition;
  if (parsed.type !== 'command') return removeComment(line);
  const { command } = parsed;
  const bare = removeComment(command);
  const read = (text: string): unknown => parseScenarioCommand(text, nodeIds(MAX_NODES), 'n1', 'n2', world);
  return isSameData(read(bare), read(command)) ? line.slice(0, -command.length) + bare : line;
}

function parseAction(json: string): ScenarioLine | { readonly error: string } {
  const value = v.safeParse(v.pipe(v.string(), v.parseJson()), json);
  if (!value.success) {
    return { error: `action needs JSON such as {"type":"kill","node":"n1"}, but has “${oneLine(json)}”.` };
  }
  const read = v.safeParse(actionSchema, value.output);
  if (!read.success) return { error: describeSchemaError(read.issues, 'The action') };
  const error = findContentError(read.output);
  return error === undefined ? { type: 'action', action: read.output } : { error };
}

/** Parses a line of the command language, in which `follower` means that node. */
export function parseScenarioCommand(
  text: string,
  nodes: readonly NodeId[],
  leader?: NodeId,
  follower = 'follower',
  world?: World,
): ClusterCommand | { readonly error: string } {
  const parsed = parseCommandLine(nameFollower(text, follower), nodes, leader, world);
  if ('error' in parsed) return parsed;
  const { command } = parsed;
  // The page refuses a run with a value beyond its limits.
  const issues = command.type === 'action' ? v.safeParse(actionSchema, command.action).issues : undefined;
  if (issues !== undefined) return { error: describeSchemaError(issues, 'The command') };
  return isClusterCommand(command)
    ? command
    : { error: `“${oneLine(text)}” controls the page, so a story cannot use it.` };
}

/** In a request only the word after `on` is a node. Its key and its values stay as they are. */
function nameFollower(text: string, follower: string): string {
  const split = splitWords(removeComment(text));
  if ('error' in split) return text;
  const { words } = split;
  const texts = findCommandOfLine(words)?.record.textCount;
  if (texts === undefined) return text.replaceAll('follower', follower);
  const on = words.find((word, at) => at > texts && isOn(word) && words[at + 1]?.text === 'follower');
  return on === undefined ? text : text.slice(0, on.start) + text.slice(on.start).replace('follower', follower);
}
