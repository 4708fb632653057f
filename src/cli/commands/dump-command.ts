import { join } from 'node:path';
import type { NodeId } from '../../raft/types.ts';
import { describe } from '../../timeline/describe/describe.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { eventSchema } from '../../timeline/events/event-schema.ts';
import { exportRealHtml } from '../../timeline/export/remembered-events.ts';
import { type HttpClient, NoResponseError } from '../../server/net/http-client.ts';
import { type AddCommand, EXIT, printResult, type Terminal } from '../terminal.ts';
import {
  addConnectionOptions,
  CommandError,
  type ConnectionFlags,
  fetchMembers,
  fetchStatus,
  type NodeState,
  parseBody,
  requireSuccess,
  withClient,
  withMember,
} from '../connection.ts';
import { parseCommand, parseOpenSession } from '../../kv/parse-command.ts';
import { upgradeEvent } from '../../timeline/input/run-version-1.ts';
import { describeFolderError, isSystemError } from '../../server/system/system-errors.ts';
import { restrictDataFolder, writePrivateFile } from '../../server/system/permissions.ts';
import { makeFolder } from '../../server/system/durable-writes.ts';
import { escapeControls } from '../control-characters.ts';
import * as v from 'valibot';

/** A node that sends no events for this long counts as frozen, milliseconds. */
const EVENTS_IDLE_MS = 10_000;

const help = `
Writes a folder for each node, and log.html with the recent events of all nodes as one table. The folder of a node contains:
  logs.txt      its log, one entry per line: operation and term, such as SET name1 Sam 0
  metadata.txt  commit length, term and vote
  dump.txt      its recent events, one per line

A node keeps its last 10,000 events since its start, and its log since the last snapshot. If a node is unreachable, the others
are still written, and the exit code is 5.
`;
const json = '{"dumped":[{"node":"n1","folder":"…","entries":7},…],"html":"…/log.html"}.';

/** `whitewater dump`: writes logs, states and events of all nodes to files. */
export const addDumpCommand: AddCommand = (program, terminal, exit) => {
  const command = program
    .command('dump')
    .description('Write logs, states and recent events of all nodes to files')
    .argument('[folder]', 'where to write', 'whitewater-dump');
  addConnectionOptions(command, json, help).action(async (folder: string, flags: ConnectionFlags) => {
    exit(await withClient(flags, terminal, (client) => dumpCluster(client, folder, flags, terminal)));
  });
};

async function dumpCluster(
  client: HttpClient,
  folder: string,
  flags: ConnectionFlags,
  terminal: Terminal,
): Promise<number> {
  const { members } = await fetchMembers(client);
  const dumps: NodeDump[] = [];
  let code: number = EXIT.ok;
  for (const member of members) {
    const { node } = member;
    if (member.addresses.length === 0) {
      terminal.note(`${node} is left out because its address is unknown.\n`);
      continue;
    }
    try {
      const onProgress: OnProgress = (done, all) => terminal.progress(`${node}: ${done} of ${all} entries …`);
      const dump = await withMember(flags, member, (client) => fetchDump(client, node, onProgress));
      await writeDump(join(folder, node), dump);
      dumps.push(dump);
      if (flags.json !== true) terminal.out(`${node}: ${dump.entries.length} entries in ${join(folder, node)}\n`);
    } catch (error) {
      if (!(error instanceof CommandError) || error.code !== EXIT.unavailable) throw error;
      terminal.note(`${node}: ${error.message}\n`);
      code = EXIT.unavailable;
    }
  }
  terminal.progress('');
  const html = join(folder, 'log.html');
  const page = exportRealHtml(
    dumps.map(({ node }) => node),
    dumps.flatMap(({ events }) => events),
    (atUs) => new Date(atUs / 1_000).toISOString().slice(0, 23).replace('T', ' '),
  );
  await writeFiles(folder, { 'log.html': page });
  await restrictDataFolder(folder, ['log.html']);
  const dumped = dumps.map(({ node, entries }) => ({ node, folder: join(folder, node), entries: entries.length }));
  printResult(terminal, flags, { dumped, html }, `Recent events of all nodes: ${html}\n`);
  return code;
}

interface NodeDump {
  readonly node: NodeId;
  readonly status: NodeState;
  readonly entries: readonly LogEntry[];
  readonly events: readonly TimelineEvent[];
}

type OnProgress = (done: number, all: number) => void;

async function fetchDump(client: HttpClient, node: NodeId, onProgress: OnProgress): Promise<NodeDump> {
  const status = await fetchStatus(client);
  const entries = await fetchLog(client, status, onProgress);
  const events: TimelineEvent[] = [];
  const addEvent = (line: string): void => {
    const event = parseBody(v.union([sentEventSchema, droppedSchema]), line);
    // The node leaves out its oldest events if there are too many for one response.
    if (!('dropped' in event)) events.push(event);
  };
  const recent = client.follow(client.url, '/events?recent&end', addEvent, EVENTS_IDLE_MS);
  await recent.ended.catch((error: unknown) => {
    if (error instanceof NoResponseError) throw new CommandError(error.message, EXIT.unavailable);
    throw error;
  });
  return { node, status, entries, events };
}

async function fetchLog(
  client: HttpClient,
  { firstIndex, lastIndex }: NodeState,
  onProgress: OnProgress,
): Promise<readonly LogEntry[]> {
  const all: LogEntry[] = [];
  for (let from = firstIndex; from <= lastIndex;) {
    const { body } = await requireSuccess(client, { method: 'GET', path: `/log?from=${from}` });
    const { entries } = parseBody(logSchema, body);
    if (entries.length === 0) break;
    all.push(...entries);
    from = (entries.at(-1)?.index ?? lastIndex) + 1;
    onProgress(all.length, lastIndex - firstIndex + 1);
  }
  return all;
}

function writeDump(folder: string, { status, entries, events }: NodeDump): Promise<void> {
  return writeFiles(folder, {
    'logs.txt': joinLines(entries.map(formatEntry)),
    'metadata.txt': `${status.commitIndex} ${status.term} ${status.votedFor ?? 'none'}\n`,
    'dump.txt': joinLines(events.map((event) => escapeControls(describe(event).text))),
  });
}

/** Writes texts by file name. Throws a CommandError if the folder is not writable. */
async function writeFiles(folder: string, files: Readonly<Record<string, string | Iterable<string>>>): Promise<void> {
  try {
    await makeFolder(folder);
    await Promise.all(Object.entries(files).map(([name, text]) => writePrivateFile(join(folder, name), text)));
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new CommandError(describeFolderError(folder, error), EXIT.invalid);
  }
}

function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

const entrySchema = v.variant('type', [
  v.object({ type: v.literal('no-op'), index: v.number(), term: v.number() }),
  v.object({ type: v.literal('command'), index: v.number(), term: v.number(), command: v.unknown() }),
  v.object({
    type: v.literal('configuration'),
    index: v.number(),
    term: v.number(),
    configuration: v.object({ voters: v.array(v.string()), learners: v.array(v.string()) }),
  }),
]);
const logSchema = v.object({ entries: v.array(entrySchema) });

type LogEntry = v.InferOutput<typeof entrySchema>;

/** A line of logs.txt: the operation, then the term. */
function formatEntry(entry: LogEntry): string {
  switch (entry.type) {
    case 'no-op':
      return `NO-OP ${entry.term}`;
    case 'configuration': {
      const { voters, learners } = entry.configuration;
      return `CONFIGURATION ${[...voters, ...learners.map((node) => `${node}(learner)`)].join(',')} ${entry.term}`;
    }
    case 'command':
      return `${formatCommand(entry.command)} ${entry.term}`;
  }
}

function formatCommand(value: unknown): string {
  const operation = parseCommand(value)?.operation;
  switch (operation?.type) {
    case 'set':
      return `SET ${escapeLine(operation.key)} ${escapeLine(operation.value)}`;
    case 'get':
    case 'delete':
      return `${operation.type.toUpperCase()} ${escapeLine(operation.key)}`;
    case 'append':
      return `APPEND ${escapeLine(operation.key)} ${escapeLine(operation.value)}`;
    case 'compare-and-set':
      return `CAS ${[operation.key, operation.expected ?? 'none', operation.value].map(escapeLine).join(' ')}`;
    case undefined:
      return parseOpenSession(value) === undefined ? 'UNKNOWN' : 'OPEN-SESSION';
  }
}

function escapeLine(text: string): string {
  return escapeControls(text.replaceAll('\\', '\\\\'));
}

/** Also reads the events of timeline version 1, which have other names. */
const sentEventSchema = v.pipe(v.unknown(), v.transform(upgradeEvent), eventSchema);

/** A line of an event stream that counts the events that were left out before the next line. */
export const droppedSchema = v.object({ dropped: v.number() });
