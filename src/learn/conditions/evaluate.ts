import { listed, pluralize, shown } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { describeRequestOutcome } from '../../core/timeline/describe/describe-message.ts';
import { describe } from '../../core/timeline/describe/describe.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import { fold } from '../../core/timeline/view/fold.ts';
import { leaderOf } from '../../core/timeline/view/selectors.ts';
import { type NodeView, termAt, type View } from '../../core/timeline/view/view.ts';
import type { Condition, IncidentType, Pair } from './condition.ts';
import { describeCondition } from './describe-condition.ts';
import { describeValue, type Evidence, type Finding, pointAt } from './evidence.ts';
import type { History } from './history.ts';
import { evaluateOnNodes } from './node-conditions.ts';
import { listRunning } from './selectors.ts';

/** A moment of a run, and the part of its past that counts. */
export interface Moment {
  readonly view: View;
  /** The events in which `event "…"` looks for its words. */
  readonly events: Iterable<TimelineEvent>;
  /** The view before the first of `events`. */
  readonly viewBefore: View;
  /** The leader that `another leader` must differ from. */
  readonly formerLeader: NodeId | undefined;
  /** The history up to this moment. It is slow to compute, and few conditions need it. */
  readonly readHistory: () => History;
  /** Incidents and leader changes count only after this many events. */
  readonly since: number;
}

const withoutIncident: Readonly<Record<IncidentType, string>> = {
  'write-committed': 'no write was committed',
  'write-overwritten': 'no write was overwritten',
  'acknowledged-write-lost': 'no acknowledged write was lost',
  'stale-read': 'no read was stale',
  'stale-read-via-lease': 'no read via lease was stale',
};

export function evaluate(condition: Condition, moment: Moment): Finding {
  const { view } = moment;
  switch (condition.type) {
    case 'leader':
      return findLeader(view, undefined);
    case 'another-leader':
      return findLeader(view, moment.formerLeader);
    case 'no-leader':
      return findNoLeader(view);
    case 'leaders':
      return { isMet: listLeaders(view).length >= condition.count, ...describeLeaders(view) };
    case 'leaders-in-one-term':
      return countRivals(view, condition.count);
    case 'leaders-disagree':
      return findDisagreement(view);
    case 'leader-changes':
      return countLeaderChanges(moment, condition.count);
    case 'term-reached':
      return findTerm(view, condition.term);
    case 'all-up':
      return countStopped(view, (stopped) => stopped === 0 && view.world.nodes.length > 0);
    case 'at-least-stopped':
      return countStopped(view, (stopped) => stopped >= condition.count);
    case 'at-most-stopped':
      return countStopped(view, (stopped) => stopped <= condition.count);
    case 'at-most-cut':
      return countCuts(view, condition.count);
    case 'role': {
      const finding = evaluateOnNodes(condition, view);
      return finding.isMet && condition.role === 'leader' ? { isMet: true, ...describeLeaders(view) } : finding;
    }
    case 'down':
    case 'in-term':
    case 'committed':
    case 'log-ends':
    case 'entry':
    case 'stored':
      return evaluateOnNodes(condition, view);
    case 'read':
      return findRead(view, condition.pair);
    case 'answered':
    case 'pending': {
      const pending = view.requests.count(({ outcome }) => outcome === undefined);
      const isMet = condition.type === 'pending' ? pending > 0 : pending === 0;
      return isMet ? confirm(condition) : deny(`${pluralize(pending, 'request is', 'requests are')} pending`);
    }
    case 'incident':
      return findIncident(moment, condition.incident);
    case 'event':
      return findEvent(moment, condition.words);
  }
}

function confirm(condition: Condition, nodes: readonly NodeId[] = []): Finding {
  return { isMet: true, found: describeCondition(condition), targets: pointAt(nodes) };
}

function deny(found: string): Finding {
  return { isMet: false, found, targets: [] };
}

function listLeaders(view: View): readonly NodeView[] {
  return listRunning(view).filter(({ role }) => role === 'leader');
}

function describeLeaders(view: View): Evidence {
  const leaders = listLeaders(view);
  const found = listed(leaders.map(({ id, term }) => `${id} leads term ${term}`)) || 'no node leads';
  return { found, targets: pointAt(leaders.map(({ id }) => id)) };
}

function findLeader(view: View, except: NodeId | undefined): Finding {
  const leader = leaderOf(view);
  if (leader === undefined || leader === except) return deny(`${leader ?? 'no node'} leads`);
  return { isMet: true, ...describeLeaders(view) };
}

function findNoLeader(view: View): Finding {
  const leader = leaderOf(view);
  if (leader !== undefined) return deny(`${leader} leads`);
  const running = listRunning(view).map(({ id }) => id);
  const found = `${running.length} of ${view.world.nodes.length} nodes run and none leads, so no write can be committed`;
  return { isMet: true, found, targets: pointAt(running) };
}

function countRivals(view: View, count: number): Finding {
  const leaders = listLeaders(view);
  const isMet = leaders.some(({ term }) => leaders.filter((other) => other.term === term).length >= count);
  return { isMet, ...describeLeaders(view) };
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
  return deny(leaders.length < 2 ? 'there is no second leader with data' : 'the leaders have the same data');
}

/** The list begins with the last leader before `since`, or else with the first one: the first election is no change. */
function countLeaderChanges({ readHistory, since }: Moment, count: number): Finding {
  const all = readHistory().leaders;
  const before = all.filter(({ eventCount }) => eventCount <= since).length;
  const leaders = all.slice(Math.max(0, before - 1)).map(({ node }) => node);
  const changes = Math.max(0, leaders.length - 1);
  const found =
    changes === 0
      ? 'the leader has not changed'
      : `the leader changed ${pluralize(changes, 'time')}, from ${leaders.slice(0, count + 1).join(' to ')}`;
  return { isMet: changes >= count, found, targets: pointAt(leaders) };
}

function findTerm(view: View, wanted: number): Finding {
  const nodes = Object.values(view.nodes);
  const highest = Math.max(0, ...nodes.map(({ term }) => term));
  const ahead = nodes.filter(({ term }) => term === highest).map(({ id }) => id);
  return { isMet: highest >= wanted, found: `the highest term is ${highest}`, targets: pointAt(ahead) };
}

/** A paused node counts as stopped. */
function countStopped({ world }: View, isMet: (stopped: number) => boolean): Finding {
  const stopped = world.nodes.filter((id) => world.machines[id]?.status !== 'up');
  const found = listed(stopped.map((id) => `${id} is ${world.machines[id]?.status}`)) || 'all nodes run';
  return { isMet: isMet(stopped.length), found, targets: pointAt(stopped) };
}

function countCuts({ world }: View, most: number): Finding {
  const { size } = new Set([...world.cuts].map((link) => link.split('>').sort().join()));
  return { isMet: size <= most, found: `${pluralize(size, 'link is', 'links are')} cut`, targets: [] };
}

function findRead({ requests }: View, pair: Pair): Finding {
  const read = requests.findLast(({ operation }) => operation.type === 'get' && operation.key === pair.key);
  if (read === undefined) return deny(`no client has read ${shown(pair.key)}`);
  const { outcome } = read;
  if (outcome?.type === 'committed' && outcome.result.type === 'ok' && (outcome.result.value ?? '') === pair.value) {
    return confirm({ type: 'read', pair });
  }
  const state = outcome === undefined ? 'is pending' : `has ended (${describeRequestOutcome(outcome)})`;
  return deny(`the last read of ${shown(pair.key)} ${state}`);
}

function findIncident({ readHistory, since }: Moment, type: IncidentType): Finding {
  const incident = readHistory().incidents.get(type);
  if (incident === undefined || incident.eventCount <= since) return deny(withoutIncident[type]);
  return { isMet: true, found: incident.found, targets: incident.targets };
}

/** The timeline describes an event with the view before it. Saved stories can also have the words of the event alone. */
function findEvent({ events, viewBefore }: Moment, words: string): Finding {
  const wanted = plainQuotes(words);
  let before = viewBefore;
  for (const event of events) {
    if ([describe(event), describe(event, before)].some(({ text }) => plainQuotes(text).includes(wanted))) {
      return confirm({ type: 'event', words }, words.match(/\bn\d+\b/g) ?? []);
    }
    before = fold(before, [event]);
  }
  return deny('no event has these words');
}

function plainQuotes(text: string): string {
  return text.replaceAll(/[“”„]/g, '"').replaceAll(/[‘’]/g, "'");
}
