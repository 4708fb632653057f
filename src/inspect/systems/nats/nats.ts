import {
  type Election,
  type LogFile,
  timeIn,
  type Evidence,
  type EvidenceFiles,
  renameMembers,
  type SystemReader,
} from '../../model/evidence.ts';
import { factsIn, ownNamesIn } from '../../facts/facts-in.ts';
import type { FactsByLine } from '../../facts/read-facts.ts';
import { splitByGroup } from '../../read/logs/group-logs.ts';
import { listLeaders } from '../../facts/history/list-leaders.ts';
import { readHistory } from '../../facts/history/read-history.ts';
import { readDisks } from './disk.ts';
import { facts as factRows } from './facts.ts';
import { groupOf, META } from './group.ts';
import { guide } from './guide.ts';
import { messages } from './messages.ts';
import { peerIdOf } from './peer-id.ts';

/** Reads NATS JetStream: logs with and without `-D`, and data folders. */
export const nats: SystemReader = {
  name: 'nats',
  title: 'NATS JetStream',
  words: [
    '[DBG] RAFT [',
    'metadata leader',
    'stream leader for',
    'consumer leader for',
    '[INF]   Name:',
    'Starting nats-server',
    '] Trapped ',
    'Initiating Shutdown',
    ' lame duck mode',
  ],
  read,
  facts: factRows,
  messages,
  guide,
  groupOf,
  scope: { group: META, text: 'This is about the metadata leader of JetStream. Each stream has its own leader.' },
  caution: [
    'Start each server with the server_name that it had. The ID of a member is made from it: under another name a server is one more member, and the old one still counts for the majority.\n' +
      'The monitoring page /raftz shows only the group _meta_, so a stream can have no leader although everything looks healthy there. /raftz?acc=ACCOUNT shows the streams and consumers of that account.',
  ],
};

function read({ files, logs, facts }: EvidenceFiles): readonly Evidence[] {
  const names = new Map<string, string>();
  const idOf = (name: string): string => {
    const id = peerIdOf(name);
    names.set(id, name);
    return id;
  };
  const disks = readDisks(files);
  if (disks.length + facts.size === 0) return [];
  for (const { label } of disks) idOf(label);
  for (const log of logs) {
    for (const { id, name } of [...factsIn(log, facts, 'self'), ...factsIn(log, facts, 'peer')]) {
      if (id !== undefined && name !== undefined) names.set(id, name);
    }
  }
  const nameOf = (id: string): string => names.get(id) ?? id;
  const writerOf = (log: LogFile): string => ownNamesIn(log, facts).id ?? idOf(log.label);
  const streams = new Map<string, Election[]>();
  for (const [stream, election] of logs.flatMap((log) => streamLeadersIn(log, facts, writerOf(log)))) {
    const group = disks.find((disk) => disk.stream === stream)?.group ?? stream;
    const elections = streams.get(group) ?? [];
    streams.set(group, elections);
    elections.push(election);
  }
  const logged = [...facts.keys()].flatMap(({ text }) => groupOf(text) ?? []);
  const logsOf = splitByGroup(logs, groupOf);
  return [...new Set([...disks.map(({ group }) => group), ...logged, ...streams.keys()])]
    .sort((one, other) => Number(other === META) - Number(one === META) || (one < other ? -1 : 1))
    .map((group) => {
      const members = disks.filter((disk) => disk.group === group);
      const subject = members.find(({ stream }) => stream !== undefined)?.stream;
      const { elections, events } = readHistory(logsOf(group), facts, { writerOf, isById: true });
      const stored = members.flatMap(({ leaders }) => [...leaders]);
      // Without -D no line has a term, so there is nothing to draw.
      const hasTerms = events.some(({ change }) => change.term !== undefined);
      return {
        group,
        ...(subject !== undefined && { subject }),
        members,
        namesById: names,
        elections: listLeaders([...elections, ...(streams.get(group) ?? [])], stored, nameOf),
        events: hasTerms ? events.map((event) => renameMembers(event, nameOf)) : [],
      };
    })
    .filter(({ members, elections, events }) => members.length + elections.length + events.length > 0);
}

/** Returns the elections by stream. A log with `-D` has none, because it tells them for the group of the stream, with their terms. */
function streamLeadersIn(log: LogFile, facts: FactsByLine, writer: string): readonly (readonly [string, Election])[] {
  const { path, lines } = log;
  const found: (readonly [string, Election])[] = [];
  for (const line of lines) {
    for (const fact of facts.get(line)?.facts ?? []) {
      if (fact.type === 'campaigns' || fact.type === 'is-asked') return [];
      if (fact.type !== 'leads-group') continue;
      found.push([
        fact.group,
        { term: undefined, label: writer, seen: { path, line: line.number }, time: timeIn(line.text) },
      ]);
    }
  }
  return found;
}
