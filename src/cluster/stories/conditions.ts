import { closestWord } from '../../base/closest-word.ts';
import { listed, oneLine, pluralize, shown } from '../../base/text.ts';
import { describe } from '../../timeline/describe/describe.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { NodeView, View } from '../../timeline/view/view.ts';
import { leaderOf } from '../cluster-control.ts';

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
const conditionWords = 'leader no another answered event committed entries on all down leads follows campaigns'.split(
  ' ',
);

/**
 * Reads a condition of a scenario or a story.
 *
 * - `leader`: a running node leads. `no leader`: none does. `another leader`: one that did not lead after the last `until`.
 * - `n3 leads`, `n3 follows`, `n3 campaigns`.
 * - `committed 5`, `committed 5 on n2`, `committed 5 on all`: of running nodes.
 * - `entries 5 on n2`, `entries 5 on n2 n3`: their last entry has exactly that index.
 * - `x=5 on all`, `x=5 on n2`: the key has that value in their stores.
 * - `answered`: no request is pending.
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
    .slice(0, 4)
    .flatMap((word, at) =>
      conditionWords
        .filter((known) => !/\d/.test(word) && closestWord(word, [known]) !== undefined)
        .map((known) => [...words.slice(0, at), known, ...words.slice(at + 1)].join(' ')),
    );
  const quoted = text.replace(/^event (.+)/, 'event "$1"');
  return [quoted, `n${text}`, text.replace(/ on (?=\d)/, ' on n'), `${text} on all`, ...respelt];
}

function findCondition(written: string, before: Before): Condition | undefined {
  const words = /^event\s+["'“”‘’„«»](.+)["'“”‘’«»]$/.exec(written)?.[1];
  if (words !== undefined) return hasHappenedSince(words, before.events);
  const text = written.replaceAll(/\s+/g, ' ');
  if (text === 'leader') return ofLeader((leader) => leader !== undefined);
  if (text === 'no leader') return ofLeader((leader) => leader === undefined);
  if (text === 'another leader') return ofLeader((leader) => leader !== undefined && leader !== before.leader);
  if (text === 'answered') {
    return {
      isTrue: ({ requests }) => requests.every(({ outcome }) => outcome !== undefined),
      describeFound: ({ requests }) =>
        `${pluralize(requests.filter(({ outcome }) => outcome === undefined).size, 'request is', 'requests are')} pending`,
    };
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
  const [, index = '', at = 'any'] = /^committed (\d+)(?: on (n\d+|all))?$/.exec(text) ?? [];
  if (index !== '') {
    return ofNodes(
      at,
      ({ commitIndex }) => commitIndex >= Number(index),
      ({ commitIndex }) => `has committed ${commitIndex}`,
    );
  }
  const [, length = '', holders = ''] = /^entries (\d+) on (n\d+(?: n\d+)*)$/.exec(text) ?? [];
  if (length !== '') {
    return ofNodes(
      holders,
      ({ log }) => log.last()?.index === Number(length),
      ({ log }) => (log.last() === undefined ? 'has no entries' : `has entries up to ${log.last()?.index}`),
    );
  }
  const [, key = '', , value = '', where = ''] = /^(\w+)=(["']?)(\w*)\2 on (n\d+|all)$/.exec(plainQuotes(text)) ?? [];
  if (key === '') return undefined;
  return ofNodes(
    where,
    ({ store }) => store.get(key) === (value === '' ? undefined : value),
    ({ store }) => (store.has(key) ? `has ${key}=${shown(store.get(key) ?? '')}` : `has no ${key}`),
  );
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
function ofNodes(which: string, isTrue: (node: NodeView) => boolean, say: (node: NodeView) => string): Condition {
  const idsIn = (view: View): readonly string[] =>
    which === 'any' || which === 'all' ? view.world.nodes.filter((id) => findRunning(view, id)) : which.split(' ');
  const holdsOn = (view: View, id: string): boolean => {
    const node = findRunning(view, id);
    return node !== undefined && isTrue(node);
  };
  return {
    isTrue: (view) => idsIn(view)[which === 'any' ? 'some' : 'every']((id) => holdsOn(view, id)),
    describeFound: (view) => {
      const others = idsIn(view).filter((id) => !holdsOn(view, id));
      const parts = others.map((id) => {
        const node = findRunning(view, id);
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
