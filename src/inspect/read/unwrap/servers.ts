import { UNNAMED_SERVER } from './remarks.ts';
import { timesOf } from './times.ts';
import { isSupervisor, type UnwrappedLine } from './unwrap.ts';

/** The lines of one server in a file. */
export interface ServerLines {
  readonly name: string | undefined;
  readonly lines: readonly UnwrappedLine[];
  /** Another program on the host of a server. */
  readonly isBystander?: boolean;
}

export const OF_RAFT = /raft|etcd|vault|consul|nomad|k3s|rke2|nats|jetstream|rabbit|ovsdb|kafka|keeper|\bterm\b/i;

/** Tells servers apart by the hosts and units in their prefixes. Returns nothing if most lines have none. */
export function splitBySource(lines: readonly UnwrappedLine[]): readonly ServerLines[] {
  const hasSource = ({ host, unit }: UnwrappedLine): boolean => (host ?? unit) !== undefined;
  const hasClock = ({ text }: UnwrappedLine): boolean => /\d:\d\d:\d\d/.test(text);
  const sourced = lines.filter(hasSource);
  // A title, a banner or a stack trace has no time, and does not tell whether the lines of the servers have prefixes.
  if (sourced.length === 0 || sourced.length <= lines.filter((line) => !hasSource(line) && hasClock(line)).length) {
    return [];
  }
  const keyOf = ({ host, unit }: UnwrappedLine): string => [host, unit].filter(Boolean).join('/');
  const programs = [
    ...groupBy(
      sourced.filter(({ unit }) => !isSupervisor(unit)),
      keyOf,
    ),
  ].map(([key, own]) => {
    const { host, unit } = own[0] ?? {};
    // Clients of etcd name it, too.
    const isOfRaft = OF_RAFT.test(unit ?? '') || own.some(({ text }) => /raft|jetstream|\bterm\b/i.test(text));
    return { key, host, unit, isOfRaft, size: own.length };
  });
  const hosts = groupBy(
    programs.sort((one, other) => other.size - one.size),
    ({ host }) => host,
  );
  for (const [host, own] of hosts) {
    const ofRaft = own.filter(({ isOfRaft }) => isOfRaft);
    if (host !== undefined && ofRaft.length > 0) hosts.set(host, ofRaft);
  }
  const servers = [...hosts.values()].flat();
  const part = (['host', 'unit'] as const).find(
    (field) => new Set(servers.flatMap((server) => server[field] ?? [])).size === servers.length,
  );
  const names = new Map(servers.map((server) => [server.key, server[part ?? 'key']]));
  const ownerOf = (line: UnwrappedLine): string => {
    const near = isSupervisor(line.unit) ? (hosts.get(line.host) ?? []) : [];
    return (near.find(({ unit = '' }) => line.text.includes(unit)) ?? near[0])?.key ?? keyOf(line);
  };
  // With several servers, the lines before the first prefix can be of any.
  const isKnown = servers.length === 1 || !lines.slice(0, lines.findIndex(hasSource)).some(hasClock);
  let owner = isKnown ? (servers.length === 1 ? servers[0]?.key : sourced.slice(0, 1).map(ownerOf)[0]) : undefined;
  const owned = groupBy(lines, (line) => {
    if (hasSource(line)) owner = ownerOf(line);
    return owner;
  });
  return [...owned].map(([key, own]) => ({
    name: names.get(key ?? '') ?? key,
    lines: own,
    isBystander: key !== undefined && !names.has(key),
  }));
}

/** How servers call themselves. The start of an ID at the start of a line can be cut off. */
const OWN_NAME = new RegExp(
  [
    /"local-member-id":"([\da-f]+)"/,
    /[ "]([\da-f]{1,16}) (?:became [a-z-]+ at term|is starting a new election|\[(?:logterm|term|peers): |(?:elected|lost|changed) leader |received Msg)/,
    /\bNode at (?!(?:\[::\]|0\.0\.0\.0|):)(\S+) \[[A-Z]/,
    /\[RaftManager (?:id|nodeId)=(\d+)\]/,
    /\bRAFT \[(\w+) - /,
  ]
    .map(({ source }) => source)
    .join('|'),
);
/** A server never refuses its vote to itself, so the line is of another one. */
const REFUSED = /ejecting (?:pre-)?vote .*?\bfrom[ =](\S+)/;
const START = /newRaft |starting an etcd server|etcd Version|[Ii]nitial configuration|Starting nats-server/;
/** A member of etcd probes only other servers. */
const PROBED = /prober detected unhealthy.*"remote-peer-id": ?"([\da-f]+)"|health check for peer ([\da-f]+)/;
/** The threads of one server can write their lines a little out of order. */
const DISORDER_MS = 1000;

interface NamedLine {
  readonly line: UnwrappedLine;
  readonly own: string | undefined;
  /** Counts the headings. */
  readonly section: number;
  /** Counts the places where the lines of another server can begin. */
  readonly block: number;
}

/** Tells servers apart by what their lines call them, and by the headings above the lines. */
export function splitByName(lines: readonly UnwrappedLine[]): readonly ServerLines[] {
  const named = readOwnNames(lines);
  const firstNameIn = (part: readonly NamedLine[]): string | undefined =>
    part.find(({ own }) => own !== undefined)?.own;
  const sections = [...groupBy(named, ({ section }) => section).values()].map((part) => ({
    part,
    heading: part[0]?.line.heading,
    own: firstNameIn(part),
  }));
  const selfNamed = sections.filter(({ own }) => own !== undefined);
  const headed = new Map(selfNamed.map(({ heading, own }) => [heading, own]));
  const headings = groupBy([...headed], ([, own]) => own);
  const owners: (string | undefined)[] = [];
  for (const { part, heading, own: first } of sections) {
    // A masked or local address can be that of several servers.
    const isShared = /^(?:127\.|localhost)|\bx+\b|[*<]/i.test(first ?? '') && (headings.get(first)?.length ?? 0) > 1;
    let owner = first ?? headed.get(heading) ?? heading;
    for (const block of groupBy(part, (one) => one.block).values()) {
      owner = firstNameIn(block) ?? owner;
      for (const { own, line } of block) {
        const isOfOther = owner !== undefined && REFUSED.exec(line.text)?.[1] === owner;
        owner = own ?? (isOfOther ? UNNAMED_SERVER : owner);
        owners.push(isShared ? heading : owner);
      }
    }
  }
  // The text above the first heading is no server, unless it has lines of a log.
  const isLog = lines.some(({ text }, at) => owners[at] === undefined && /\d:\d\d:\d\d/.test(text));
  const top = isLog ? undefined : owners.find((owner) => owner !== undefined);
  const servers = [...groupBy(lines, (_, at) => owners[at] ?? top)];
  const hostOf = (name: string | undefined): string | undefined => name?.replace(/^(?!127\.|localhost)(.+):\d+$/, '$1');
  const hasOwnHosts = new Set(servers.map(([name]) => hostOf(name))).size === servers.length;
  return servers.map(([name, own]) => ({ name: hasOwnHosts ? hostOf(name) : name, lines: own }));
}

/** A server that starts again with another ID or address keeps its first name. */
function readOwnNames(lines: readonly UnwrappedLine[]): readonly NamedLine[] {
  const written = lines.map(({ text }) =>
    OWN_NAME.exec(text)
      ?.slice(1)
      .find((name) => Boolean(name) && name !== '0'),
  );
  const lastUses = new Map(written.map((name, at) => [name, at]));
  const times = lastUses.size > (lastUses.has(undefined) ? 2 : 1) ? timesOf(lines) : [];
  const firstNames = new Map<string, string>();
  let [section, block, lastMs, hasStarted] = [0, 0, -Infinity, false];
  let previous: string | undefined;
  const probesPrevious = (from: number): boolean => {
    for (let at = from; at < lines.length && (written[at] ?? written[from]) === written[from]; at += 1) {
      if (lines[at]?.heading !== undefined || (times[at]?.ms ?? lastMs) < lastMs - DISORDER_MS) return false;
      const [, id, oldId] = PROBED.exec(lines[at]?.text ?? '') ?? [];
      if (previous !== undefined && (id ?? oldId) === previous) return true;
    }
    return false;
  };
  return lines.map((line, at) => {
    const ms = times[at]?.ms ?? lastMs;
    const isOtherLog = line.heading !== undefined || ms < lastMs - DISORDER_MS;
    const { gaps, number = 0 } = lines[at - 1] ?? {};
    lastMs = ms;
    if (line.heading !== undefined) section += 1;
    if (isOtherLog || gaps !== line.gaps || number + 1 < line.number) block += 1;
    if (isOtherLog) previous = undefined;
    hasStarted ||= START.test(line.text);
    const name = written[at];
    if (name === undefined) return { line, own: undefined, section, block };
    const isRestart = hasStarted && (lastUses.get(previous) ?? at) < at && !probesPrevious(at);
    const own = firstNames.get(name) ?? (isRestart ? firstNames.get(previous ?? '') : undefined) ?? name;
    firstNames.set(name, own);
    previous = name;
    hasStarted = false;
    return { line, own, section, block };
  });
}

function groupBy<Item, Key>(items: readonly Item[], keyOf: (item: Item, at: number) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const [at, item] of items.entries()) {
    const key = keyOf(item, at);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}
