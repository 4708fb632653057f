import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { ClusterError } from '../../cluster/cluster-control.ts';
import { readHelp } from '../../cluster/commands/arguments.ts';
import { type Command, findCommand, parseCommandLine } from '../../cluster/commands/parse.ts';
import { completeLine } from '../../cluster/commands/complete.ts';
import { commandHelp, type CommandName } from '../../cluster/commands/help.ts';
import type { Operation } from '../../kv/command.ts';
import type { NodeId } from '../../raft/types.ts';
import { type Action, isProcessAction } from '../../timeline/run/action.ts';
import { describeAction } from '../../timeline/describe/describe-action.ts';
import { nextNode } from '../../timeline/run/world.ts';
import type { HttpClient, HttpRequest } from '../../server/net/http-client.ts';
import { stateFolder } from '../local-tokens.ts';
import { type AddCommand, EXIT, printResult, reportError, type Terminal } from '../terminal.ts';
import {
  addConnectionOptions,
  CommandError,
  connect,
  type ConnectionFlags,
  fetchMembers,
  type Members,
  memberUrls,
  parseBody,
  readAccess,
  requireAnswer,
  requireSuccess,
  snapshotRequest,
  undefinedIfFailed,
  withClient,
  withMember,
} from '../connection.ts';
import { keyPath, listKeys, readKey, writeKey } from './kv-commands.ts';
import type { RemoteClusterClient } from '../remote-cluster-client.ts';
import { makeFolder, replaceFile } from '../../server/system/durable-writes.ts';
import { printStatus } from './status-command.ts';
import { addMember } from '../add-member.ts';
import * as v from 'valibot';

const help = `
Commands are those of the playground, one per line:
  x=5, get x, del x, append x 7, cas x 5 6, keys    keys
  add, remove, promote, demote, members, leave      membership
  transfer 2, timeout 2, snapshot 2, status         nodes
  kill 3, revive 3, restart 3, pause 3, resume 3    processes of whitewater cluster
  cut 1 2, isolate 3, split 1 2 | 3 4 5, loss 10%   links, if the cluster runs with --faults; heal repairs them
  help, exit

Tab completes commands. The history is in $XDG_STATE_HOME/whitewater/shell-history (default: ~/.local/state). If the input is
not a terminal, the shell stops at the first command that fails and returns its exit code.
`;
const json =
  'one line per command, as the command of that name prints it. Commands on processes print {"processes":[…]}, commands on links {"done":…} with the action, help {"commands":[…]}.';

/** `whitewater shell`: runs commands in the language of the playground. */
export const addShellCommand: AddCommand = (program, terminal, exit) => {
  const command = program.command('shell').description('Run commands from a prompt or from standard input');
  addConnectionOptions(command, json, help).action(async (flags: ConnectionFlags) => {
    exit(await withClient(flags, terminal, (client) => runShell(client, flags, terminal)));
  });
};

const MAX_HISTORY_LINES = 1_000;

async function runShell(client: HttpClient, flags: ConnectionFlags, terminal: Terminal): Promise<number> {
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
  let members = await fetchMembers(client);
  const history = isTerminal ? await readHistory() : [];
  const lines = createInterface({
    input: process.stdin,
    ...(isTerminal ? { output: process.stdout } : {}),
    prompt: 'whitewater> ',
    history: [...history].reverse(),
    historySize: MAX_HISTORY_LINES,
    completer: (line: string): [string[], string] => [completeShellLine(line, members), line],
  });
  if (isTerminal) {
    const leader = members.leader === null ? 'no leader' : `leader ${members.leader}`;
    const summary = `${members.members.length} members, ${leader}. Type help for the commands, exit to quit.`;
    if (flags.json !== true) terminal.out(`${summary}\n`);
    lines.prompt();
  }
  let code: number = EXIT.ok;
  let remote: Promise<RemoteClusterClient> | undefined;
  const seen = { index: 0 };
  const connectToAll = async (): Promise<RemoteClusterClient> => {
    // Loaded on first use, because few commands need it.
    remote ??= import('../remote-cluster-client.ts').then(async (module) => {
      const access = await readAccess(flags);
      // The node that answered last comes first, because another one may be frozen.
      return module.RemoteClusterClient.reach({ ...access, urls: [...new Set([client.url, ...access.urls])] });
    });
    try {
      return await remote;
    } catch (error) {
      // The next command tries again.
      remote = undefined;
      throw error;
    }
  };
  for await (const line of lines) {
    const text = line.trim();
    if (text === 'exit' || text === 'quit') break;
    if (text !== '' && !text.startsWith('#')) {
      members = (await undefinedIfFailed(fetchMembers(client))) ?? members;
      const ended = await runLine(text, { client, flags, terminal, members, seen, connectToAll });
      if (isTerminal) {
        history.push(line);
        // Saved after each command, because the terminal may be closed at any time.
        await writeHistory(history);
      } else if (ended !== EXIT.ok) {
        code = ended;
        break;
      }
    }
    // `true` keeps the cursor behind what was typed while the command ran.
    lines.prompt(true);
  }
  lines.close();
  await remote?.then((one) => one.close()).catch(() => undefined);
  return code;
}

function nodesOf({ members }: Members): readonly NodeId[] {
  return members.map(({ node }) => node);
}

function completeShellLine(line: string, members: Members): string[] {
  const offered = completeLine(line, nodesOf(members), { leader: members.leader ?? undefined });
  const own = ['status', 'keys', 'exit'].filter((word) => line !== '' && word.startsWith(line));
  return [...offered.map((one) => one.line).filter((one) => isShellCommand(one)), ...own];
}

function historyPath(): string {
  return join(stateFolder(), 'shell-history');
}

async function readHistory(): Promise<string[]> {
  const text = await readFile(historyPath(), 'utf8').catch(() => '');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .slice(-MAX_HISTORY_LINES);
}

/** Ignores errors: the shell works without a history. */
async function writeHistory(lines: readonly string[]): Promise<void> {
  const path = historyPath();
  const text = `${lines.slice(-MAX_HISTORY_LINES).join('\n')}\n`;
  await makeFolder(dirname(path))
    .then(() => replaceFile(path, text))
    .catch(() => undefined);
}

interface ShellContext {
  readonly client: HttpClient;
  readonly flags: ConnectionFlags;
  readonly terminal: Terminal;
  readonly members: Members;
  /** The highest log index in any answer so far, for `not-before seen`. */
  readonly seen: { index: number };
  /** Connects to every node. Rejects with a ClusterError. */
  readonly connectToAll: () => Promise<RemoteClusterClient>;
}

/** Runs one line and prints the outcome. Returns the exit code. */
async function runLine(text: string, context: ShellContext): Promise<number> {
  const { terminal, members, client, flags } = context;
  try {
    if (text === 'status') {
      await printStatus(client, flags, terminal);
      return EXIT.ok;
    }
    const [, prefix] = /^keys(?:\s+(\S+))?$/.exec(text) ?? [];
    if (prefix !== undefined || text === 'keys') return await listKeys(client, terminal, flags, prefix);
    const parsed = parseCommandLine(text, nodesOf(members), members.leader ?? undefined);
    if ('error' in parsed) throw new CommandError(parsed.error, EXIT.invalid);
    return await runCommand(parsed.command, context);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return reportError(terminal, flags, error.message, error.code);
  }
}

async function runCommand(command: Command, context: ShellContext): Promise<number> {
  const { terminal, flags, members } = context;
  switch (command.type) {
    case 'operation':
      return runOperation(command.operation, context);
    case 'action':
      return runAction(command.action, context);
    case 'transfer': {
      const request = { method: 'POST', path: '/transfer', body: JSON.stringify({ to: command.to }) };
      return runRequest(context, request, `Leadership is being transferred to ${command.to}.`);
    }
    case 'add-node': {
      const { node = nextNode({ nodes: nodesOf(members) }), voter, force = false } = command;
      const added = await addMember(context.client, { node, voter, force });
      const message = `${added.wasStarted ? `Started ${node}. It` : node} is being added as a ${voter ? 'voter' : 'learner'}.`;
      printResult(terminal, flags, added.members, `${message}\n`);
      return EXIT.ok;
    }
    case 'membership': {
      const { change } = command;
      const request = membershipRequest(change);
      if (request !== undefined) return runRequest(context, request, 'The leader has started the change.');
      if (members.leader === null) throw new CommandError('There is no leader to change the membership.', EXIT.no);
      return runRemotely({ type: 'change-membership', from: members.leader, change }, context);
    }
    case 'help': {
      const rows = helpRows(command.topic);
      const width = Math.max(...rows.map(({ usage }) => usage.length));
      const text = rows.map(({ usage, summary }) => `  ${usage.padEnd(width)}  ${summary}\n`).join('');
      printResult(terminal, flags, { commands: rows }, text === '' ? `${playgroundOnly}\n` : text);
      return EXIT.ok;
    }
    default:
      throw new CommandError(playgroundOnly, EXIT.invalid);
  }
}

const playgroundOnly = 'This command works only in the playground, on a simulated cluster.';

/** Sends a request and prints the message, or with `--json` the response. */
async function runRequest(
  { client, terminal, flags }: ShellContext,
  request: HttpRequest,
  message: string,
): Promise<number> {
  const { body } = await requireSuccess(client, request);
  printResult(terminal, flags, parseBody(v.unknown(), body), `${message}\n`);
  return EXIT.ok;
}

/** Calls `run` with a client that asks only this node. */
async function withNode(
  node: NodeId,
  { flags, members }: ShellContext,
  run: (client: HttpClient) => Promise<number>,
): Promise<number> {
  const member = members.members.find((one) => one.node === node);
  if (member === undefined || member.addresses.length === 0) {
    throw new CommandError(`The address of ${node} is unknown.`, EXIT.unavailable);
  }
  return withMember(flags, member, run);
}

async function runOperation(operation: Operation, context: ShellContext): Promise<number> {
  const { client, terminal, seen } = context;
  const path = keyPath(operation.key);
  const flags = {
    ...context.flags,
    onIndex: (index: number): void => {
      seen.index = Math.max(seen.index, index);
    },
  };
  const write = (request: HttpRequest): Promise<number> => writeKey(client, terminal, flags, request);
  switch (operation.type) {
    case 'get': {
      const { key, mode, node } = operation;
      const notBefore = operation.notBefore === 'seen' ? seen.index : operation.notBefore;
      const readFlags = { ...flags, ...(mode && { via: mode }), ...(notBefore !== undefined && { notBefore }) };
      const read = (from: HttpClient): Promise<number> => readKey(from, terminal, key, readFlags);
      return node === undefined ? read(client) : withNode(node, context, read);
    }
    case 'set':
      return write({ method: 'PUT', path, body: operation.value });
    case 'delete':
      return write({ method: 'DELETE', path });
    case 'append':
      return write({ method: 'POST', path: `${path}/append`, body: operation.value });
    case 'compare-and-set': {
      const { expected = null, value } = operation;
      return write({ method: 'POST', path: `${path}/compare-and-set`, body: JSON.stringify({ expected, value }) });
    }
  }
}

async function runAction(action: Action, context: ShellContext): Promise<number> {
  if (isProcessAction(action)) {
    const { node, type } = action;
    // A node that is killed or paused does not answer, so another one takes the request.
    const others = context.members.members.filter((member) => member.node !== node);
    const urls = [...others.flatMap((member) => memberUrls(context.flags, member)), context.client.url];
    const client = await connect(context.flags, urls);
    const request = { method: 'POST', path: `/processes/${node}/${type}` };
    return runRequest({ ...context, client }, request, `Done: ${type} ${node}.`).finally(() => client.close());
  }
  switch (action.type) {
    case 'snapshot':
      return withNode(action.node, context, async (client) => {
        await requireAnswer(client);
        return runRequest({ ...context, client }, snapshotRequest, `${action.node} took a snapshot.`);
      });
    case 'request':
      throw new CommandError(playgroundOnly, EXIT.invalid);
    case 'set-load':
      throw new CommandError('Only the playground can run a load.', EXIT.invalid);
    default:
      return runRemotely(action, context);
  }
}

/** Runs an action that the HTTP API does not offer over the playground's protocol. */
async function runRemotely(
  action: Exclude<Action, { readonly type: 'request' | 'set-load' }>,
  { connectToAll, terminal, flags }: ShellContext,
): Promise<number> {
  try {
    await (await connectToAll()).act(action);
  } catch (error) {
    if (error instanceof ClusterError) throw new CommandError(error.message, EXIT.no);
    throw error;
  }
  printResult(terminal, flags, { done: action }, `Done: ${describeAction(action)}.\n`);
  return EXIT.ok;
}

type MembershipCommand = Extract<Command, { readonly type: 'membership' }>;

/** Returns undefined if the HTTP API does not offer the change. */
function membershipRequest(change: MembershipCommand['change']): HttpRequest | undefined {
  const query = change.force === true ? '?force=true' : '';
  switch (change.type) {
    case 'promote':
    case 'demote': {
      const role = change.type === 'promote' ? 'voter' : 'learner';
      return { method: 'PATCH', path: `/members/${change.node}${query}`, body: JSON.stringify({ role }) };
    }
    case 'remove':
      return { method: 'DELETE', path: `/members/${change.node}${query}` };
    case 'set-voters':
      if (!change.autoLeave) return undefined;
      return { method: 'PUT', path: `/members${query}`, body: JSON.stringify({ voters: change.voters }) };
    case 'replace':
      return { method: 'POST', path: `/members/${change.node}/replace${query}` };
    case 'leave-joint':
      return undefined;
  }
}

/** The groups of commands that work on real nodes. */
const shellGroups: ReadonlySet<string> = new Set(['keys', 'nodes', 'members']);
/** The commands of other groups that work on real nodes. */
const shellCommands: ReadonlySet<CommandName> = new Set<CommandName>([
  'isolate',
  'cut',
  'heal',
  'split',
  'latency',
  'loss',
  'duplicate',
  'reorder',
  'replay',
  'help',
]);

/** Returns true if the shell can run the command that the line starts with. */
function isShellCommand(line: string): boolean {
  const name = findCommand(line.split(/\s/)[0] ?? '');
  const command = commandHelp.find((one) => one.name === name);
  return command !== undefined && (shellGroups.has(command.group) || shellCommands.has(command.name));
}

interface HelpRow {
  readonly usage: string;
  readonly summary: string;
}

/** Help on all commands of the shell, or on one of them. Empty if the shell cannot run it. */
function helpRows(topic: CommandName | undefined): readonly HelpRow[] {
  const commands = commandHelp.filter(({ name }) => isShellCommand(name) && (topic === undefined || name === topic));
  const rows = commands.map(({ usage, summary }) => ({ usage, summary }));
  if (topic === 'get') return [...rows, ...readHelp.map(([usage, summary]) => ({ usage, summary }))];
  if (topic !== undefined) return rows;
  const own = [
    { usage: 'keys [PREFIX]', summary: 'list the keys that start with a text' },
    { usage: 'status', summary: 'show the state of all nodes' },
    { usage: 'exit', summary: 'end the shell' },
  ];
  return [...rows, ...own];
}
