import { Members } from '../members.ts';
import {
  type Election,
  type Evidence,
  type EvidenceFiles,
  type LogEvent,
  type LogFile,
  parseTime,
  timeIn,
} from '../../model/evidence.ts';
import { factsIn, ownNamesIn } from '../facts-in.ts';
import type { FactsByLine } from '../read-facts.ts';
import { listLeaders } from './list-leaders.ts';
import { listPeers } from './list-peers.ts';
import { MemberHistory, type News } from './member-history.ts';

/** The history of one Raft group. Several members can tell of the same election. */
interface History {
  readonly elections: readonly Election[];
  readonly events: readonly LogEvent[];
  readonly peers: readonly string[];
}

/** How the logs of a system differ from those of others. */
interface HistoryOptions {
  /** Returns the name or the ID of the member that has written the log. */
  readonly writerOf: (log: LogFile) => string;
  /** The last own ID in the lines counts before `writerOf`, because a log can have the lines of several members. */
  readonly isById?: boolean;
  /** Finds the time in a line, in a form that `parseTime` reads. */
  readonly timeOf?: (text: string) => string | undefined;
  /** Raft ends with the line about a stop. Other systems go on for a while. */
  readonly stopsAtOnce?: boolean;
  /** Each server begins as a cluster of its own, and forgets it when it joins another one. */
  readonly beginsAlone?: boolean;
}

type Request = NonNullable<News['request']>;

/** Derives the elections and the events of one Raft group from the facts in its logs. */
export function readHistory(logs: readonly LogFile[], facts: FactsByLine, options: HistoryOptions): History {
  const members = new Members();
  const sources = logs
    .filter(({ lines }) => lines.some((line) => facts.has(line)))
    .map((log) => ({ log, writer: options.writerOf(log), own: ownNamesIn(log, facts) }));
  for (const { log, own } of sources) {
    for (const fact of factsIn(log, facts, 'peer')) members.add(fact);
    for (const { list } of factsIn(log, facts, 'members')) for (const server of list) members.add(server);
    members.add(own);
  }
  const writers = new Map(sources.map(({ writer, own }) => [members.find(own) ?? members.get(writer), writer]));
  const labelOf = (name: string): string => {
    const member = members.get(name);
    return options.isById === true ? name : (writers.get(member) ?? member.name ?? member.id ?? name);
  };
  const told = sources.map(({ log, writer }) => followLog(log, writer, { ...options, facts, members, labelOf }));
  return {
    elections: told.flatMap(({ elections }) => elections),
    events: withRequests(
      told.flatMap(({ events }) => events),
      told.flatMap(({ requests }) => requests),
    ),
    peers: listPeers(sources, facts, labelOf, options.isById === true),
  };
}

/** Reads a system with one Raft group, of which only logs are read. */
export function readLogsOnly({ logs, facts }: EvidenceFiles): readonly Evidence[] {
  // The name of a single file tells nothing about its server.
  const writerOf = (log: LogFile): string => (logs.length === 1 ? ownNamesIn(log, facts).name : undefined) ?? log.label;
  const { elections, events, peers } = readHistory(logs, facts, { writerOf, stopsAtOnce: true });
  return elections.length + events.length === 0
    ? []
    : [{ members: [], elections: listLeaders(elections), events, peers }];
}

interface Context extends HistoryOptions {
  readonly facts: FactsByLine;
  readonly members: Members;
  readonly labelOf: (name: string) => string;
}

interface Told {
  elections: Election[];
  events: LogEvent[];
  readonly requests: Request[];
}

function followLog({ path, lines }: LogFile, writer: string, context: Context): Told {
  const { facts, members, labelOf, timeOf = timeIn } = context;
  const told: Told = { elections: [], events: [], requests: [] };
  const histories = new Map<string, MemberHistory>();
  const down = new Set<string | undefined>();
  let member = writer;
  for (const line of lines) {
    if (line.isAfterGap === true) for (const history of histories.values()) history.forget();
    let change: LogEvent['change'] | undefined;
    for (const fact of facts.get(line)?.facts ?? []) {
      if (fact.type === 'self' && context.isById === true) member = fact.id ?? member;
      else if (fact.type === 'stops' && context.stopsAtOnce === true) change = { running: false };
      else if (fact.type === 'unreachable') down.add(fact.peer);
      else if (fact.type === 'starts') down.clear();
      else if (fact.type === 'reaches') down.delete(fact.peer);
      else if (fact.type === 'learns-leader' && isDoubtful(fact.leader, fact.mayBeOld)) continue;
      const history = histories.get(member) ?? new MemberHistory(member, members);
      histories.set(member, history);
      const news = history.read(fact);
      if (news === undefined) continue;
      if (news.change !== undefined) change = { ...change, ...news.change };
      if (news.request !== undefined) told.requests.push(news.request);
      if (news.election === undefined) continue;
      const { term, heardOf } = news.election;
      const election = { term, label: member, seen: { path, line: line.number }, time: timeOf(line.text) };
      if (heardOf === undefined) told.elections.push(election);
      else addHeard(told, { ...election, label: labelOf(heardOf), isHeard: true }, context);
    }
    const written = change && parseTime(timeOf(line.text));
    if (change && written) told.events.push({ path, line: line.number, member, ...written, change });
  }
  return told;

  /** A dead member does not lead. That a member leads itself counts only if the line has its ID twice. */
  function isDoubtful(leader: string | undefined, mayBeOld = false): boolean {
    return (
      leader !== undefined &&
      ((mayBeOld && down.has(leader)) || (context.isById !== true && labelOf(leader) === member))
    );
  }
}

function addHeard(told: Told, election: Election, { beginsAlone }: HistoryOptions): void {
  const { term = Infinity } = election;
  if (beginsAlone === true && told.elections.some((one) => one.isHeard !== true && (one.term ?? 0) >= term)) {
    told.elections = [];
    told.events = [];
  }
  // The last line of a term is right.
  const last = told.elections.at(-1);
  if (last?.isHeard === true && last.term === term && last.label !== election.label) told.elections.pop();
  told.elections.push(election);
}

/** Adds the requests for votes that arrived, each after the line in which its candidate begins the election. */
function withRequests(events: readonly LogEvent[], requests: readonly Request[]): readonly LogEvent[] {
  if (requests.length === 0) return events;
  const changes = new Map<string, readonly LogEvent['change'][]>();
  for (const { term, from, change } of requests) {
    changes.set(`${term} ${from}`, [...(changes.get(`${term} ${from}`) ?? []), change]);
  }
  return events.flatMap((event) => {
    const sent = event.change.role === 'candidate' ? changes.get(`${event.change.term} ${event.member}`) : undefined;
    return [event, ...(sent ?? []).map((change) => ({ ...event, change }))];
  });
}
