import { countOf, oneLine, splitFew } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { describeAsOne } from '../../../core/timeline/describe/action-groups.ts';
import { isByMachine, isShutdown } from '../../../core/run/action.ts';
import { listNodes, nameNode, timesOf } from '../names/report-names.ts';
import type { Source } from '../words/wording.ts';
import { commandOf, wordsOf } from './action-titles.ts';
import type { NotedAction } from './chronicle.ts';
import { type Clause, joinClauses, namedClause, plainClause } from './clause.ts';
import { listContactChanges, nameContactChanges, omitContactChanges } from './contact-titles.ts';

const MAX_COMMAND_LENGTH = 70;

/** The actions that have one statement for several nodes. */
const pluralVerbs = [
  { type: 'kill', verb: 'are killed', maxNames: 4 },
  { type: 'revive', verb: 'return', maxNames: 4 },
  { type: 'restart', verb: 'restart', maxNames: 5 },
] as const;

/** One statement for all actions of an episode: `n1 and n2 are killed`. Undefined if there is none. */
export function nameAsStatement(actions: readonly NotedAction[], source: Source): Clause | undefined {
  const discovered = listDiscovered(omitContactChanges(actions), source);
  if (discovered.length > 0) return plainClause(`the page learns of ${listNodes(source, discovered, 4)}`);
  const [first] = actions;
  if (first !== undefined && actions.length === 1) return statementOf(first, source);
  const contacts = listContactChanges(actions);
  if (contacts.length > 0) return nameContactChanges(contacts, source);
  return isPowerCycle(actions) ? plainClause('the power fails and returns') : nameSameAction(actions, source);
}

/** Names actions that have no common statement: `add n6 to n9`, `kill n1, and cut n2–n3`. */
export function nameAsCommands(actions: readonly NotedAction[], source: Source): Clause {
  const command = describeAsOne(actions);
  if (command !== undefined) return plainClause(command);
  return namePair(actions, source) ?? plainClause(nameMainCommands(omitContactChanges(actions)));
}

/** A sentence that lists the actions of an episode. Undefined if its title names them all. */
export function listActions(all: readonly NotedAction[], source: Source): string | undefined {
  const actions = omitContactChanges(all);
  const commands = listCommands(actions);
  const isEachNamed = commands.length <= 2 && omitNodeStarts(actions).length === actions.length;
  if (isEachNamed || nameAsStatement(all, source) !== undefined || describeAsOne(all) !== undefined) return undefined;
  const { few } = splitFew(commands, 4);
  const rest = few.reduce((left, { count }) => left - count, actions.length);
  return `The actions were: ${few.map(({ text }) => text).join('; ')}${rest > 0 ? `; and ${countOf(rest)} more` : ''}.`;
}

function statementOf(action: NotedAction, source: Source): Clause | undefined {
  return wordsOf(action, (id) => nameNode(source, id)).clause;
}

/** A page records the start of a real node when it first learns of it. That node can have been a member for long. */
function listDiscovered(actions: readonly NotedAction[], { provenance }: Source): readonly NodeId[] {
  const nodes = actions.flatMap(({ action }) => (action.type === 'start-node' ? [action.node] : []));
  return provenance.origin === 'real' && nodes.length === actions.length ? nodes : [];
}

function isPowerCycle(actions: readonly NotedAction[]): boolean {
  const types = actions.map(({ action }) => action.type).join();
  return types === 'power-failure,power-return' && actions.every(({ action }) => isByMachine(action));
}

/** `n1 and n2 return`. Undefined unless the actions do the same to different nodes. */
function nameSameAction(actions: readonly NotedAction[], source: Source): Clause | undefined {
  const plural = pluralVerbs.find(({ type }) =>
    actions.every(({ action }) => action.type === type && !isShutdown(action)),
  );
  const nodes = actions.flatMap(({ action }) => ('node' in action ? [action.node] : []));
  if (plural === undefined || new Set(nodes).size < nodes.length) return undefined;
  return namedClause(`${listNodes(source, nodes, plural.maxNames)} ${plural.verb}`);
}

/** `n2 returns and the network is repaired`. Undefined unless there are two actions with different statements. */
function namePair(actions: readonly NotedAction[], source: Source): Clause | undefined {
  if (actions.length !== 2) return undefined;
  const [first, second] = actions.map((action) => statementOf(action, source));
  if (first === undefined || second === undefined || first.text === second.text) return undefined;
  return joinClauses(' and ', first, second);
}

/** Names one or two commands. Of more it names the first fault, and counts the others. */
function nameMainCommands(all: readonly NotedAction[]): string {
  const actions = omitNodeStarts(all);
  const [first] = actions;
  const commands = listCommands(actions);
  if (first === undefined || commands.length <= 2) return commands.map(({ text }) => text).join(', and ');
  const main = actions.find((action) => wordsOf(action).fault !== undefined) ?? first;
  return `${oneLine(commandOf(main), MAX_COMMAND_LENGTH)}, and ${countOf(actions.length - 1)} more actions`;
}

/** A new node is started first, and then added. So its start counts only if there is no other action. */
function omitNodeStarts(actions: readonly NotedAction[]): readonly NotedAction[] {
  const others = actions.filter(({ action }) => action.type !== 'start-node');
  return others.length > 0 ? others : actions;
}

/** Names a command that repeats only once: `reload the page twice`. */
function listCommands(actions: readonly NotedAction[]): readonly { readonly text: string; readonly count: number }[] {
  const commands: { readonly command: string; count: number }[] = [];
  for (const command of actions.map(commandOf)) {
    const last = commands.at(-1);
    if (last?.command === command) last.count += 1;
    else commands.push({ command, count: 1 });
  }
  return commands.map(({ command, count }) => ({
    text: oneLine(command, MAX_COMMAND_LENGTH) + (count === 1 ? '' : ` ${timesOf(count)}`),
    count,
  }));
}
