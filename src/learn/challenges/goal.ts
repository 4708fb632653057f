import { closestWord } from '../../base/closest-word.ts';
import { capitalize, countOf, listed, oneLine, pluralize } from '../../base/text.ts';
import { type NodeView, termAt, type View } from '../../timeline/view/view.ts';
import { leaderOf } from '../../cluster/cluster-control.ts';
import { parseCondition } from '../stories/conditions.ts';
import { type Attempt, describeValue, type Evidence, type IncidentType, listRunning, pointAt } from './attempt.ts';

export interface Finding extends Evidence {
  readonly isMet: boolean;
}

interface GoalCondition {
  /** A clause for the screen. */
  readonly words: string;
  /** Returns a test for use after each event. Incidents before this call do not count. */
  readonly watch: (attempt: Attempt) => () => Finding;
}

/** An item of `goal` or `keep`, as docs/playground/challenges.md lists them. */
export interface GoalPart extends GoalCondition {
  /** It starts with `then`, so it counts only after the parts before it. */
  readonly isNextStage: boolean;
  /** How long it must be true without a break, virtual microseconds. */
  readonly forUs: number;
}

const MAX_HOLD_MS = 60_000;
const numberWords = 'zero one two three four five six seven eight nine'.split(' ');

const incidents: readonly (readonly [type: IncidentType, words: string, otherwise: string])[] = [
  ['write committed', 'a write is committed', 'no write was committed'],
  ['write overwritten', 'a write in a log is overwritten', 'no write was overwritten'],
  ['acknowledged write lost', 'an acknowledged write is on no running node', 'no acknowledged write was lost'],
  ['stale read', 'a read returns an outdated value', 'no read was stale'],
  ['stale read via lease', 'a read via lease returns an outdated value', 'no read via lease was stale'],
];

/** `N` stands for a number. */
const conditions: ReadonlyMap<string, (count: number) => GoalCondition> = new Map<
  string,
  (count: number) => GoalCondition
>([
  ['N leaders', (count) => ofView(`${count} nodes lead at once`, (view) => countLeaders(view, count))],
  ['N leaders in one term', (count) => ofView(`${count} nodes lead in one term`, (view) => countRivals(view, count))],
  ['leaders disagree', () => ofView('two leaders have different values for a key', findDisagreement)],
  ['N leader changes', ofLeaderChanges],
  ['term N', (term) => ofView(`a node reaches term ${term}`, (view) => findTerm(view, term))],
  ['all nodes up', () => ofStopped('all nodes run', (stopped) => stopped === 0)],
  ['N nodes down', (count) => ofStopped(`${nodesAre(count)} down`, (stopped) => stopped >= count)],
  ['at most N nodes down', (count) => ofStopped(`at most ${nodesAre(count)} down`, (stopped) => stopped <= count)],
  ['at most N links cut', (count) => ofView(`at most ${linksAre(count)} cut`, (view) => countCuts(view, count))],
  ...incidents.map((incident) => [incident[0], () => ofIncident(...incident)] as const),
]);

/** The conditions of stories that are no clauses as they are written. */
const storyWords: readonly (readonly [RegExp, string])[] = [
  [/^leader$/, 'a node leads'],
  [/^(no|another) leader$/, '$1 node leads'],
  [/^answered$/, 'all requests are answered'],
  [/^pending$/, 'a request is pending'],
  [/^read /, 'the last read returns '],
  [/^(n\d+) (down|in term)/, '$1 is $2'],
  [/^committed (\d+)/, 'entry $1 is committed'],
  [/^entries (\d+)/, 'the log ends with entry $1'],
  [/^(\w+=\w+) on (n\d+)$/, '$2 has $1'],
  [/^(\w+=\S*) on/, 'the data has $1 on'],
  [/ on all$/, ' on all running nodes'],
  [/^event /, 'an event says '],
];

export function parseGoalPart(written: string): GoalPart | { readonly error: string } {
  const [, then, text = '', amount = '0', unit] = /^(then\s+)?(.*?)(?:\s+for\s+(\d+) ?(ms|s))?$/s.exec(written) ?? [];
  const forMs = Number(amount) * (unit === 's' ? 1_000 : 1);
  if (forMs > MAX_HOLD_MS || /\sfor\s[\w .,-]*$/.test(text)) {
    return { error: `“${oneLine(written)}” needs a duration such as for 2000ms, up to ${countOf(MAX_HOLD_MS)} ms.` };
  }
  const condition = findCondition(text);
  if ('error' in condition) return condition;
  const words = forMs === 0 ? condition.words : `${condition.words} for ${countOf(forMs)} ms`;
  return { ...condition, words, isNextStage: then !== undefined, forUs: forMs * 1_000 };
}

export function describeGoalPart({ words, isNextStage }: GoalPart): string {
  return isNextStage ? `Then ${words}` : capitalize(words);
}

function findCondition(text: string): GoalCondition | { readonly error: string } {
  const words = text.toLowerCase().replace(/^an? /, '').split(/\s+/);
  const number = words.find((word) => /^\d+$/.test(word) || numberWords.includes(word)) ?? '2';
  const form = words
    .join(' ')
    .replace(new RegExp(String.raw`\b${number}\b`), 'N')
    .replace(/\b(node|link|change)\b/, '$1s');
  const known = conditions.get(form);
  if (known !== undefined) return known(numberWords.includes(number) ? numberWords.indexOf(number) : Number(number));
  const ofStories = parseCondition(text, { leader: undefined, events: 0 });
  if (!('error' in ofStories)) return ofStoryCondition(text);
  if (ofStories.error.includes('Did you mean')) return ofStories;
  const meant = closestWord(form, [...conditions.keys()])?.replace('N', number);
  const hint = meant === undefined ? 'Examples: two leaders, stale read, n3 leads.' : `Did you mean ${meant}?`;
  return { error: `“${oneLine(text)}” is not a known condition. ${hint}` };
}

function ofStoryCondition(text: string): GoalCondition {
  const words = storyWords.reduce((clause, [pattern, plain]) => clause.replace(pattern, plain), text);
  const watch = (attempt: Attempt): (() => Finding) => {
    let leader = leaderOf(attempt.view) ?? attempt.leaders.at(-1);
    const since = attempt.view.eventCount;
    let hasHappened = false;
    return () => {
      const { view, lastEvent } = attempt;
      leader ??= leaderOf(view);
      // A new condition for each event, so that the events need not be kept.
      const condition = parseCondition(text, { leader, events: 0 });
      if ('error' in condition) throw new Error(condition.error);
      const events = lastEvent !== undefined && view.eventCount > since ? [lastEvent] : [];
      const isVacuous = text.endsWith('on all') && listRunning(view).length === 0;
      const isMet = hasHappened || (!isVacuous && condition.isTrue(view, events));
      hasHappened = isMet && text.startsWith('event ');
      return isMet
        ? { isMet, ...describeMet(text, words, view) }
        : { isMet, found: condition.describeFound(view), targets: [] };
    };
  };
  return { words, watch };
}

function describeMet(text: string, words: string, view: View): Evidence {
  if (text === 'no leader') {
    const running = listRunning(view).map(({ id }) => id);
    const found = `${running.length} of ${view.world.nodes.length} nodes run and none leads, so no write can be committed`;
    return { found, targets: pointAt(running) };
  }
  if (/lead(?:s|er)$/.test(text)) return describeLeaders(listLeaders(view));
  return { found: words, targets: pointAt(text.match(/\bn\d+\b/g) ?? []) };
}

function ofView(words: string, find: (view: View) => Finding): GoalCondition {
  return { words, watch: (attempt) => () => find(attempt.view) };
}

function ofIncident(type: IncidentType, words: string, otherwise: string): GoalCondition {
  const watch = (attempt: Attempt): (() => Finding) => {
    const since = attempt.view.eventCount;
    return () => {
      const incident = attempt.incidents.get(type);
      const isMet = incident !== undefined && incident.eventCount > since;
      return isMet ? { ...incident, isMet } : { isMet, found: otherwise, targets: [] };
    };
  };
  return { words, watch };
}

function ofLeaderChanges(count: number): GoalCondition {
  const watch = (attempt: Attempt): (() => Finding) => {
    // The first election is no change.
    const first = Math.max(0, attempt.leaders.length - 1);
    return () => {
      const leaders = attempt.leaders.slice(first);
      const changes = Math.max(0, leaders.length - 1);
      const found =
        changes === 0
          ? 'the leader has not changed'
          : `the leader changed ${pluralize(changes, 'time')}, from ${leaders.slice(0, count + 1).join(' to ')}`;
      return { isMet: changes >= count, found, targets: pointAt(leaders) };
    };
  };
  return { words: `the leader changes ${pluralize(count, 'time')}`, watch };
}

function ofStopped(words: string, isMet: (stopped: number) => boolean): GoalCondition {
  return ofView(words, ({ world }) => {
    const stopped = world.nodes.filter((id) => world.machines[id]?.status !== 'up');
    const found = listed(stopped.map((id) => `${id} is ${world.machines[id]?.status}`)) || 'all nodes run';
    return { isMet: isMet(stopped.length), found, targets: pointAt(stopped) };
  });
}

function listLeaders(view: View): readonly NodeView[] {
  return listRunning(view).filter(({ role }) => role === 'leader');
}

function describeLeaders(leaders: readonly NodeView[]): Evidence {
  const found = listed(leaders.map(({ id, term }) => `${id} leads term ${term}`)) || 'no node leads';
  return { found, targets: pointAt(leaders.map(({ id }) => id)) };
}

function countLeaders(view: View, count: number): Finding {
  const leaders = listLeaders(view);
  return { isMet: leaders.length >= count, ...describeLeaders(leaders) };
}

function countRivals(view: View, count: number): Finding {
  const leaders = listLeaders(view);
  const isMet = leaders.some(({ term }) => leaders.filter((other) => other.term === term).length >= count);
  return { isMet, ...describeLeaders(leaders) };
}

/** A leader that has applied no entry of its term is still catching up, and answers no client. */
function findDisagreement(view: View): Finding {
  const leaders = listLeaders(view).filter((node) => termAt(node, node.lastApplied) === node.term);
  for (const one of leaders) {
    for (const other of leaders.filter((node) => node !== one)) {
      const key = one.store.findKey((value, name) => other.store.get(name) !== value);
      if (key === undefined) continue;
      const found = [one, other].map(({ id, store }) => `${id} has ${describeValue(key, store.get(key))}`);
      const entries = [one, other].map(
        ({ id, lastApplied }) => ({ type: 'entry', index: lastApplied, nodes: [id] }) as const,
      );
      return { isMet: true, found: found.join(', but '), targets: [...pointAt([one.id, other.id]), ...entries] };
    }
  }
  const found = leaders.length < 2 ? 'there is no second leader with data' : 'the leaders have the same data';
  return { isMet: false, found, targets: [] };
}

function findTerm(view: View, wanted: number): Finding {
  const nodes = Object.values(view.nodes);
  const highest = Math.max(0, ...nodes.map(({ term }) => term));
  const ahead = nodes.filter(({ term }) => term === highest).map(({ id }) => id);
  return { isMet: highest >= wanted, found: `the highest term is ${highest}`, targets: pointAt(ahead) };
}

function countCuts({ world }: View, most: number): Finding {
  const { size } = new Set([...world.cuts].map((link) => link.split('>').sort().join()));
  return { isMet: size <= most, found: `${linksAre(size)} cut`, targets: [] };
}

function nodesAre(count: number): string {
  return pluralize(count, 'node is', 'nodes are');
}

function linksAre(count: number): string {
  return pluralize(count, 'link is', 'links are');
}
