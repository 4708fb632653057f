import {
  type Evidence,
  type EvidenceFiles,
  labelOf,
  type LogFile,
  renameMembers,
  type SystemReader,
} from '../../model/evidence.ts';
import { ownNamesIn } from '../../facts/facts-in.ts';
import type { FactsByLine } from '../../facts/read-facts.ts';
import { splitByGroup } from '../../read/logs/group-logs.ts';
import { listLeaders } from '../../facts/history/list-leaders.ts';
import { readHistory } from '../../facts/history/read-history.ts';
import { readDisks } from './disk.ts';
import { guide } from './guide.ts';
import { CRASHED_MEMBER, facts as factRows } from './facts.ts';
import { messages } from './messages.ts';

/** Reads the quorum queues of RabbitMQ: logs of all levels, and data folders. */
export const rabbitmq: SystemReader = {
  name: 'rabbitmq',
  title: 'RabbitMQ quorum queues',
  words: [
    ' in term: ',
    'candidate -> leader',
    'detected a new leader',
    'granting vote',
    'rabbit on node',
    'log handlers are now ACTIVE',
    ' node     ',
    'asked to stop',
    'transfer leadership to',
  ],
  read,
  facts: factRows,
  messages,
  guide,
  cutElection: /: candidate -> leader(?! in term: \d)/,
  groupOf,
  caution: [
    'The best node can be another one for each queue. force_all_queues_shrink_member_to_current_member keeps the log of one node for all of them.\n' +
      'A log line "detected a new leader" can name a dead leader: a member repeats the old one when it has voted. Only "candidate -> leader" tells who has won.',
  ],
};

/** The group as log lines call it, and the queue with its virtual host. */
const GROUP = /(queue '(.+?)' in vhost '(.+?)'|RabbitMQ metadata store|rabbit_stream_coordinator): /;

/** Returns the name that the group has in the data folder. */
function groupOf(line: string): string | undefined {
  const [, subject, queue, host] = GROUP.exec(line) ?? [];
  if (queue !== undefined) return `${host === '/' ? '%2F' : host}_${queue}`;
  if (subject === undefined) return CRASHED_MEMBER.exec(line)?.slice(1).find(Boolean);
  return subject === 'RabbitMQ metadata store' ? 'rabbitmq_metadata' : subject;
}

function read({ files, logs, facts }: EvidenceFiles): readonly Evidence[] {
  const disks = readDisks(files).map((disk) => ({ ...disk, node: disk.nodes[0] ?? labelOf(disk.path) }));
  const nodes = new Set([...disks.flatMap((disk) => disk.nodes), ...logs.flatMap((log) => nodesIn(log, facts))]);
  const label = shortNames([...nodes]);
  const subjects = new Map<string, string | undefined>();
  for (const { lines } of logs) {
    for (const { text } of lines) {
      const group = groupOf(text);
      if (group !== undefined && !subjects.has(group)) subjects.set(group, GROUP.exec(text)?.[1]);
    }
  }
  const groups = new Set([...disks.map(({ group }) => group), ...subjects.keys()]);
  if (groups.size === 0) return [];
  const logsOf = splitByGroup(logs, groupOf);
  const nodeOf = (name: string): string =>
    [...nodes].find((node) => node === name || node.split('@').includes(name)) ?? name;
  // A part of a log can lack the name of its node, but the file has it.
  const writerOf = (log: LogFile): string => ownNamesIn(log, facts).name ?? nodeOf(log.label);
  return [...groups].sort().map((group) => {
    const members = disks.filter((disk) => disk.group === group);
    const subject = members.find((one) => one.subject !== undefined)?.subject ?? subjects.get(group);
    const { elections, events } = readHistory(logsOf(group), facts, {
      writerOf,

      beginsAlone: true,
    });
    return {
      group,
      ...(subject !== undefined && subject !== group && { subject }),
      members: members.map(({ node, disk }) => ({ label: label(node), disk })),
      elections: listLeaders(elections, [], label),
      events: events.map((event) => renameMembers(event, label)),
    };
  });
}

/** Returns a function that keeps the part in which the nodes differ: `r1` of `r1@localhost`, `host1` of `rabbit@host1.example`. */
function shortNames(nodes: readonly string[]): (node: string) => string {
  const parts = [/^[^@]+/, /(?<=@)[^.]+/, /(?<=@).+/];
  const part = parts.find((pattern) => new Set(nodes.map((node) => pattern.exec(node)?.[0])).size === nodes.length);
  return (node) => (nodes.length < 2 ? undefined : part?.exec(node)?.[0]) ?? node;
}

/** Members have the names of their Erlang nodes. */
function nodesIn({ lines }: LogFile, facts: FactsByLine): readonly string[] {
  if (facts.size === 0) return [];
  return lines
    .flatMap((line) => facts.get(line)?.facts ?? [])
    .flatMap((fact) => {
      if (fact.type === 'self') return fact.name ?? [];
      if (fact.type === 'learns-leader') return fact.leader ?? [];
      return ('peer' in fact ? fact.peer : undefined) ?? [];
    });
}
