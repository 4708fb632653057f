import type { Failures } from '../../read/logs/alarms.ts';
import type { Evidence, LogFile, LogLine } from '../../model/evidence.ts';
import type { Fact, Server } from '../../model/fact.ts';
import type { Fault } from '../../facts/fault.ts';
import type { FactsByLine } from '../../facts/read-facts.ts';
import { NO_NAME, type ServerLog } from '../../read/logs/split-log.ts';
import { isLoopback, isWildcard, type Member, Members } from '../../facts/members.ts';
import { LoggedServer } from './logged-server.ts';

/** Follows each server through the logs of one Raft group. `history` is what the reader of the system has found about the group. */
export function readLoggedServers(
  logs: readonly ServerLog[],
  facts: FactsByLine,
  fatal: ReadonlySet<LogLine>,
  history: Evidence | undefined,
  failures: Failures = new Map(),
  faults: ReadonlyMap<LogLine, Fault> = new Map(),
): readonly LoggedServer[] {
  const members = new Members();
  const told = tellByLine(history);
  const withFacts = logs.filter(({ path, lines }) =>
    lines.some((line) => facts.has(line) || faults.has(line) || told.get(path)?.has(line.number)),
  );
  // A file can also have the fatal lines of other programs.
  const crashed = logs.filter(
    ({ path, lines, isOfOtherPrograms }) =>
      isOfOtherPrograms !== true &&
      lines.some((line) => fatal.has(line)) &&
      !withFacts.some((log) => log.path === path),
  );
  const sources = [...withFacts, ...crashed]
    .map((log) => ({
      log,
      names: collectNames(log, facts, members),
      fromMs: log.lines.find(({ time }) => time !== undefined)?.time?.ms ?? 0,
    }))
    .sort((one, other) => one.fromMs - other.fromMs);
  const servers = new Map<Member, LoggedServer>();
  let order = 0;
  for (const { log, names } of sources) {
    const { path, lines } = log;
    const own = told.get(path);
    const lastTold = lines.filter(({ number }) => own?.has(number)).at(-1);
    const label = (lastTold && own?.get(lastTold.number)?.label) ?? log.label;
    const isNamed = sources.length > 1 || label !== log.label;
    const self = members.find(names) ?? (isNamed || log.isNamed === true ? members.getByLabel(label) : {});
    const isOfPaste = NO_NAME.test(label === self.id ? log.label : label);
    if (isNamed && !isOfPaste && (lastTold !== undefined || self.name === undefined)) {
      self.label ??= label === self.id && sources.length > 1 ? log.label : label;
    }
    if (lastTold !== undefined) self.historyLabel ??= label;
    const isOwnHost = sources.every((other) => other.log === log || other.log.host !== log.host);
    if (isOwnHost && !isLoopback(log.host ?? '')) self.host ??= log.host;
    let ms = Number.NaN;
    for (const line of lines) {
      ms = line.time?.ms ?? ms;
      order += 1;
      const read = facts.get(line);
      const spot = { path, line, order, ms, message: read?.message };
      const server = servers.get(self) ?? new LoggedServer(self, members, spot);
      servers.set(self, server);
      const extra: Fact | undefined = fatal.has(line) ? { type: 'fatal' } : own?.get(line.number)?.fact;
      const found = read?.facts ?? [];
      server.add(spot, extra === undefined ? found : [...found, extra], failures.get(line), faults.get(line));
    }
  }
  for (const server of servers.values()) {
    server.outdateLinks(
      ({ peer, last }) => peer !== undefined && (servers.get(peer)?.started?.ms ?? -Infinity) > last.ms,
    );
  }
  return [...servers.values()];
}

interface Told {
  readonly label: string;
  readonly fact?: Fact;
}

/** The history has the name of the writer of a line, and the term of an election whose line lacks it. By path and line. */
function tellByLine(history: Evidence | undefined): ReadonlyMap<string, ReadonlyMap<number, Told>> {
  const told = new Map<string, Map<number, Told>>();
  const tell = (path: string, line: number, what: Told): unknown =>
    told.set(path, (told.get(path) ?? new Map<number, Told>()).set(line, what));
  for (const { path, line, member, change } of history?.events ?? []) {
    if (change.role !== undefined) tell(path, line, { label: member });
  }
  for (const { seen, label, term, isHeard } of history?.elections ?? []) {
    if (seen !== undefined && isHeard !== true) tell(seen.path, seen.line, { label, fact: { type: 'leads', term } });
  }
  return told;
}

/** Adds the names in a log to `members`. Returns the last ones of its writer. */
function collectNames({ lines }: LogFile, facts: FactsByLine, members: Members): Server {
  const self: Member = {};
  for (const line of lines) {
    const found = facts.get(line)?.facts ?? [];
    for (const fact of found) {
      if (fact.type === 'peer') members.add(fact);
      else if (fact.type === 'members') for (const entry of fact.list) members.add(entry);
      else if (fact.type === 'learns-leader' && fact.leader !== undefined) members.get(fact.leader);
      else if (fact.type === 'self') {
        // The address of a joining server can still be that of an old member.
        if ((fact.id ?? fact.name) === undefined && found.some(({ type }) => type === 'joining')) continue;
        self.id = fact.id ?? self.id;
        self.name = fact.name ?? self.name;
        if (fact.address !== undefined && !isWildcard(fact.address)) self.address = fact.address;
      } else if ((fact.type === 'unreachable' || fact.type === 'reaches') && fact.address !== undefined) {
        members.add({ id: fact.peer, address: fact.address });
      }
    }
  }
  members.add(self);
  return self;
}
