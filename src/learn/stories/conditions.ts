import { closestWord } from '../../base/closest-word.ts';
import { listed, oneLine, pluralize, shown } from '../../base/text.ts';
import type { Operation } from '../../kv/command.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry } from '../../raft/types.ts';
import { describeOperation, describeRequestOutcome } from '../../timeline/describe/describe-message.ts';
import { describe } from '../../timeline/describe/describe.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { entryAt, type NodeView, type RequestView, type View } from '../../timeline/view/view.ts';
import { leaderOf } from '../../cluster/cluster-control.ts';
import { splitWords } from '../../cluster/commands/arguments.ts';

export interface Condition {
  readonly isTrue: (view: View, events: readonly TimelineEvent[]) => boolean;
  /** Says what is true instead, as a part of a sentence. */
  readonly describeFound: (view: View) => string;
}

/** The state with which a condition is compared. */
export interface Before {
  /** The leader when the last condition of `until` became true. */
  readonly leader: string | undefined;
  /** The number of events that do not count. */
  readonly events: number;
}

const roles: Readonly<Record<string, string>> = { leads: 'leader', follows: 'follower', campaigns: 'candidate' };
const conditionWords =
  'leader no another answered event committed entries on all down leads follows campaigns pending read entry is not of in term no-op'.split(
    ' ',
  );

const QUOTED = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[“„][^“”]*[“”]|‘[^’]*’`;
const pairPattern = new RegExp(String.raw`^(${QUOTED}|[^\s=]+) ?= ?(${QUOTED}|\S*)$`);
const quotedOrSpace = new RegExp(String.raw`(${QUOTED})|\s+`, 'g');

/**
 * Reads a condition of a scenario or a story.
 *
 * - `leader`: a running node leads. `no leader`: none does. `another leader`: one that did not lead after the last `until`.
 * - `n3 leads`, `n3 follows`, `n3 campaigns`.
 * - `committed 5`, `committed 5 on n2`, `committed 5 on all`: of running nodes.
 * - `entries 5 on n2`, `entries 5 on n2 n3`: their last entry has exactly that index.
 * - `x=5 on all`, `x=5 on n2`: the key has that value in their stores.
 * - `entry 2 on n1 n2 is x=5`, `… is no-op`, `… is of term 3`, `… is committed`, `… is not committed`: also of stopped nodes.
 * - `n1 in term 3`: also of a stopped node.
 * - `read x=5`: the last read of that key has returned that value.
 * - `answered`: no request is pending. `pending`: one is.
 * - `n3 down`: the node is stopped.
 * - `event "words"`, in any quotes: an event with these words in its description has happened.
 */
export function parseCondition(text: string, before: Before): Condition | { readonly error: string } {
  const condition = findCondition(text, before);
  if (condition !== undefined) return condition;
  const unknown = `“${oneLine(text)}” is not a known condition.`;
  const meant = guessConditions(text).find((guess) => findCondition(guess, before) !== undefined);
  const hint = meant === undefined ? 'Examples: leader, n3 follows, x=5 on all.' : `Did you mean ${oneLine(meant)}?`;
  return { error: `${unknown} ${hint}` };
}

/** The text with one usual mistake mended: quotes, the `n` of a node or `on all` left out, or a misspelt word. */
function guessConditions(text: string): readonly string[] {
  const words = text.split(' ');
  const respelt = words
    .slice(0, 12)
    .flatMap((word, at) =>
      conditionWords
        .filter((known) => !/\d/.test(word) && closestWord(word, [known]) !== undefined)
        .map((known) => [...words.slice(0, at), known, ...words.slice(at + 1)].join(' ')),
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

function findCondition(written: string, before: Before): Condition | undefined {
  const words = /^event\s+["'“”‘’„«»](.+)["'“”‘’«»]$/.exec(written)?.[1];
  if (words !== undefined) return hasHappenedSince(words, before.events);
  const text = written.replaceAll(quotedOrSpace, (_, quoted: string | undefined) => quoted ?? ' ');
  if (text === 'leader') return ofLeader((leader) => leader !== undefined);
  if (text === 'no leader') return ofLeader((leader) => leader === undefined);
  if (text === 'another leader') return ofLeader((leader) => leader !== undefined && leader !== before.leader);
  if (text === 'answered' || text === 'pending') {
    return {
      isTrue: ({ requests }) => requests.every(({ outcome }) => outcome !== undefined) === (text === 'answered'),
      describeFound: ({ requests }) =>
        `${pluralize(requests.filter(({ outcome }) => outcome === undefined).size, 'request is', 'requests are')} pending`,
    };
  }
  return findNodeCondition(text) ?? findEntryCondition(text) ?? findReadCondition(text) ?? findStoreCondition(text);
}

function findNodeCondition(text: string): Condition | undefined {
  const [, which, wantedTerm] = /^(n\d+(?: n\d+)*|all) in term (\d+)$/.exec(text) ?? [];
  if (which !== undefined) {
    return ofNodes(
      which,
      ({ term }) => term === Number(wantedTerm),
      ({ term }) => `is in term ${term}`,
      findNode,
    );
  }
  const [, node = '', does = ''] = /^(n\d+) (leads|follows|campaigns|down)$/.exec(text) ?? [];
  if (does !== '') {
    const hasRole = ofNodes(
      node,
      ({ role }) => role === roles[does],
      ({ role }) => `is a ${role}`,
    );
    return does === 'down' ? { ...hasRole, isTrue: (view) => view.world.machines[node]?.status === 'down' } : hasRole;
  }
  const [, index = '', at = 'any'] = /^committed (\d+)(?: on (n\d+(?: n\d+)*|all))?$/.exec(text) ?? [];
  if (index !== '') {
    return ofNodes(
      at,
      ({ commitIndex }) => commitIndex >= Number(index),
      ({ commitIndex }) => `has committed ${commitIndex}`,
    );
  }
  const [, length = '', holders = ''] = /^entries (\d+) on (n\d+(?: n\d+)*|all)$/.exec(text) ?? [];
  if (length !== '') {
    return ofNodes(
      holders,
      ({ log }) => log.last()?.index === Number(length),
      ({ log }) => (log.last() === undefined ? 'has no entries' : `has entries up to ${log.last()?.index}`),
    );
  }
  return undefined;
}

function findEntryCondition(text: string): Condition | undefined {
  const [, number, which, claim = ''] = /^entry (\d+) on (n\d+(?: n\d+)*|all) is (.+)$/.exec(text) ?? [];
  const isTrue = findEntryTest(claim);
  if (which === undefined || isTrue === undefined) return undefined;
  const index = Number(number);
  const holds = (node: NodeView): boolean => {
    const entry = entryAt(node, index);
    return entry !== undefined && isTrue(entry, node);
  };
  const say = (node: NodeView): string => {
    const entry = entryAt(node, index);
    if (entry === undefined) return `has no entry ${index}`;
    const state = index <= node.commitIndex ? 'committed' : 'not committed';
    return `has entry ${index} of term ${entry.term} (${describeContent(entry)}, ${state})`;
  };
  return ofNodes(which, holds, say, findNode);
}

function findEntryTest(claim: string): ((entry: Entry, node: NodeView) => boolean) | undefined {
  if (claim === 'no-op') return ({ type }) => type === 'no-op';
  if (claim === 'committed') return ({ index }, { commitIndex }) => index <= commitIndex;
  if (claim === 'not committed') return ({ index }, { commitIndex }) => index > commitIndex;
  if (/^of term \d+$/.test(claim)) return ({ term }) => claim === `of term ${term}`;
  const pair = findPair(claim);
  if (pair === undefined) return undefined;
  return (entry) => {
    const operation = operationOf(entry);
    return operation?.key === pair.key && 'value' in operation && operation.value === pair.value;
  };
}

function operationOf(entry: Entry): Operation | undefined {
  return entry.type === 'command' ? parseCommand(entry.command)?.operation : undefined;
}

function describeContent(entry: Entry): string {
  const operation = operationOf(entry);
  return operation === undefined ? entry.type : describeOperation(operation);
}

function findReadCondition(text: string): Condition | undefined {
  const pair = findPair(/^read (.+)$/.exec(text)?.[1] ?? '');
  if (pair === undefined) return undefined;
  const findRead = ({ requests }: View): RequestView | undefined =>
    requests.findLast(({ operation }) => operation.type === 'get' && operation.key === pair.key);
  return {
    isTrue: (view) => {
      const outcome = findRead(view)?.outcome;
      return (
        outcome?.type === 'committed' && outcome.result.type === 'ok' && (outcome.result.value ?? '') === pair.value
      );
    },
    describeFound: (view) => {
      const read = findRead(view);
      if (read === undefined) return `no client has read ${shown(pair.key)}`;
      const state = read.outcome === undefined ? 'is pending' : `has ended (${describeRequestOutcome(read.outcome)})`;
      return `the last read of ${shown(pair.key)} ${state}`;
    },
  };
}

function findStoreCondition(text: string): Condition | undefined {
  const [, written = '', which = ''] = /^(.+) on (n\d+(?: n\d+)*|all)$/.exec(text) ?? [];
  const pair = findPair(written);
  if (pair === undefined) return undefined;
  const { key, value } = pair;
  return ofNodes(
    which,
    ({ store }) => (store.get(key) ?? '') === value,
    ({ store }) => (store.has(key) ? `has ${shown(key)}=${shown(store.get(key) ?? '')}` : `has no ${shown(key)}`),
  );
}

/** Reads `key=value`. Both are quoted as in a command, or with typographic quotes. */
function findPair(text: string): { readonly key: string; readonly value: string } | undefined {
  const [key, value] = (pairPattern.exec(text) ?? []).slice(1).map(unquote);
  return key === undefined || value === undefined ? undefined : { key, value };
}

function unquote(word: string): string | undefined {
  if (!/^["']/.test(word)) return word.replace(/^[“„‘](.*)[“”’]$/, '$1');
  const split = splitWords(word);
  return 'words' in split && split.words.length === 1 ? split.words[0]?.text : undefined;
}

function plainQuotes(text: string): string {
  return text.replaceAll(/[“”„]/g, '"').replaceAll(/[‘’]/g, "'");
}

function ofLeader(isTrue: (leader: string | undefined) => boolean): Condition {
  return { isTrue: (view) => isTrue(leaderOf(view)), describeFound: (view) => `${leaderOf(view) ?? 'no node'} leads` };
}

function hasHappenedSince(words: string, eventsBefore: number): Condition {
  const wanted = plainQuotes(words);
  let next = eventsBefore;
  let found = false;
  return {
    isTrue: (_, events) => {
      for (; next < events.length && !found; next += 1) {
        const event = events[next];
        if (event !== undefined && plainQuotes(describe(event).text).includes(wanted)) found = true;
      }
      return found;
    },
    describeFound: () => 'no event has these words',
  };
}

/** `which` is `any` or `all` of the running nodes, or names with spaces between them. */
function ofNodes(
  which: string,
  isTrue: (node: NodeView) => boolean,
  say: (node: NodeView) => string,
  find = findRunning,
): Condition {
  const idsIn = (view: View): readonly string[] =>
    which === 'any' || which === 'all' ? view.world.nodes.filter((id) => findRunning(view, id)) : which.split(' ');
  const holdsOn = (view: View, id: string): boolean => {
    const node = find(view, id);
    return node !== undefined && isTrue(node);
  };
  return {
    isTrue: (view) => idsIn(view)[which === 'any' ? 'some' : 'every']((id) => holdsOn(view, id)),
    describeFound: (view) => {
      const others = idsIn(view).filter((id) => !holdsOn(view, id));
      const parts = others.map((id) => {
        const node = find(view, id);
        if (node !== undefined) return `${id} ${say(node)}`;
        return view.world.nodes.includes(id) ? `${id} is down` : `there is no node ${id}`;
      });
      return listed(parts) || 'all nodes are down';
    },
  };
}

function findRunning({ world, nodes }: View, id: string): NodeView | undefined {
  return world.nodes.includes(id) && world.machines[id]?.status !== 'down' ? nodes[id] : undefined;
}

function findNode({ nodes }: View, id: string): NodeView | undefined {
  return nodes[id];
}
