import * as v from 'valibot';
import { listed } from '../../../core/base/text.ts';
import { ClusterError } from '../../../play/control/cluster-error.ts';
import type { Command } from '../../../play/control/commands/command.ts';
import { describeCommentAfterValue, removeComment } from '../../../play/control/commands/line-text.ts';
import { parseWithNote } from '../../../play/control/commands/parse.ts';
import { planSeveral, type SeveralNodes } from '../../../play/control/commands/several-nodes.ts';
import { NOT_BY_HAND } from '../../../core/run-input/not-by-hand.ts';
import { parseTypedLine } from '../../../play/control/commands/typed-line.ts';
import { isSentOnce, type Operation } from '../../../core/kv/command.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { type HttpClient, type HttpRequest, NoResponseError } from '../../../adapter/server/net/http-client.ts';
import { describeAction } from '../../../core/timeline/describe/describe-action.ts';
import { type Action, isProcessAction } from '../../../core/run/action.ts';
import { nextNode } from '../../../core/run/world.ts';
import { addMember } from '../../client/add-member.ts';
import {
  CommandError,
  connect,
  type ConnectionFlags,
  type Members,
  memberUrls,
  parseBody,
  requireAnswer,
  requireSuccess,
  snapshotRequest,
  withMember,
  undefinedIfFailed,
} from '../../client/connection.ts';
import type { RemoteClusterClient } from './remote-cluster-client.ts';
import { EXIT, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { keyPath, listKeys, readKey, writeKey } from '../kv-commands.ts';
import { printStatus } from '../status-command.ts';
import { formatHelp, helpRows, ownCommands } from './shell-help.ts';
import { describeLookalikes } from '../../../play/control/commands/lookalikes.ts';

interface ShellContext {
  readonly client: HttpClient;
  readonly flags: ConnectionFlags;
  readonly terminal: Terminal;
  readonly members: Members;
  /** True if a person types the lines. A script gets no short forms. */
  readonly isTyped: boolean;
  /** The highest log index in any answer so far, for `not-before seen`. */
  readonly seen: { index: number };
  /** Connects to every node. Rejects with a ClusterError. */
  readonly connectToAll: () => Promise<RemoteClusterClient>;
}

/** Runs one line and prints the outcome. Returns the exit code. */
export async function runLine(text: string, context: ShellContext): Promise<number> {
  const { terminal, members, client, flags } = context;
  try {
    const bare = removeComment(text);
    if (bare === 'status') {
      await printStatus(client, flags, terminal);
      return EXIT.ok;
    }
    // A prefix can start with `#`.
    const [, prefix] = /^keys\s+(\S+)$/.exec(text) ?? /^keys\s+(\S+)$/.exec(bare) ?? [];
    if (prefix !== undefined || bare === 'keys') return await listKeys(client, terminal, flags, prefix);
    const parse = (line: string) => parseWithNote(line, nodesOf(members), members.leader ?? undefined);
    const ownVerbs = [...ownCommands.map(({ name }) => name), 'quit'];
    const parsed = context.isTyped ? parseTypedLine(text, parse, { ownVerbs }) : parse(text);
    if ('error' in parsed) {
      reportError(terminal, flags, describeMisusedOwnCommand(bare) ?? parsed.error, EXIT.invalid);
      noteLookalikes(text, context);
      return EXIT.invalid;
    }
    const note = parsed.note ?? describeCommentAfterValue(text);
    if (note !== undefined) terminal.note(`${note}\n`);
    const code = await runCommand(parsed.command, context);
    if (code === EXIT.no) noteLookalikes(text, context);
    return code;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return reportError(terminal, flags, error.message, error.code);
  }
}

function noteLookalikes(text: string, { terminal, flags }: ShellContext): void {
  const hint = describeLookalikes(text);
  if (hint !== undefined && flags.json !== true) terminal.note(`${hint}\n`);
}

function nodesOf({ members }: Members): readonly NodeId[] {
  return members.map(({ node }) => node);
}

/** The parser does not know the shell's own commands, so it would call `status on 3` unknown. `status = 5` is a write. */
function describeMisusedOwnCommand(text: string): string | undefined {
  const [, verb] = /^(\S+)\s+[^\s=]/.exec(text) ?? [];
  const own = ownCommands.find(({ name }) => name === verb);
  return own && `Type “${own.usage}” without further words.`;
}

async function runCommand(command: Command, context: ShellContext): Promise<number> {
  const { terminal, flags, members } = context;
  switch (command.type) {
    case 'operation': {
      const { operation } = command;
      if (isSentOnce(operation)) throw new CommandError('Only the playground can send a write once.', EXIT.invalid);
      if (operation.node === undefined) return runOperation(operation, context);
      return withNode(operation.node, context, (client) => runOperation(operation, { ...context, client }));
    }
    case 'action':
      return runAction(command.action, context);
    case 'several-nodes':
      return runOnSeveral(command, context);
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
    case 'message':
    case 'deliver-all':
    case 'resend':
      throw new CommandError(NOT_BY_HAND.real, EXIT.invalid);
    case 'help': {
      const rows = helpRows(command.topic);
      const text = formatHelp(rows);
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
  return withMember(flags, member, run).catch((error: unknown) => {
    const isSilent = error instanceof CommandError && error.cause instanceof NoResponseError;
    throw isSilent ? new CommandError(`${node}: ${error.message}`, error.code) : error;
  });
}

/** Sends the operation through `context.client`, whatever its `node`. */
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
      const { key, mode } = operation;
      const notBefore = operation.notBefore === 'seen' ? seen.index : operation.notBefore;
      const readFlags = { ...flags, ...(mode && { via: mode }), ...(notBefore !== undefined && { notBefore }) };
      const onVia = (via: string): void => {
        // JSON has the field `via`.
        if (mode === undefined || via === mode || flags.json === true) return;
        const why = mode === 'lease' && via === 'read-index' ? ', because the leader could not use a lease' : '';
        terminal.note(`Read via ${via} instead of ${mode}${why}.\n`);
      };
      return readKey(client, terminal, key, { ...readFlags, onVia });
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

const HEALTH_TIMEOUT_MS = 2_000;

const processesSchema = v.looseObject({ processes: v.array(v.looseObject({ node: v.string(), status: v.string() })) });

/** Prints one result for all nodes. It stops at the first node that is refused, and says what was done until then. */
async function runOnSeveral(command: SeveralNodes, context: ShellContext): Promise<number> {
  const { client, terminal, flags, members } = context;
  let { body } = await requireSuccess(client, { method: 'GET', path: '/processes' });
  const states = parseBody(processesSchema, body).processes.map(({ node, status }) => ({ id: node, status }));
  const actions = planSeveral(
    command,
    states.filter(({ id }) => nodesOf(members).includes(id)),
  );
  if ('error' in actions) throw new CommandError(actions.error, EXIT.no);
  const done: NodeId[] = [];
  const describeDone = (): string => `Done: ${command.verb} ${listed(done)}.`;
  for (const { node } of actions) {
    ({ body } = await changeProcess(command.verb, node, context).catch((error: unknown) => {
      if (!(error instanceof CommandError) || done.length === 0) throw error;
      throw new CommandError(`${describeDone()} ${error.message}`, error.code);
    }));
    done.push(node);
  }
  printResult(terminal, flags, parseBody(v.unknown(), body), `${describeDone()}\n`);
  return EXIT.ok;
}

async function changeProcess(verb: string, node: NodeId, context: ShellContext): ReturnType<typeof requireSuccess> {
  const client = await connectBeside(node, context);
  return requireSuccess(client, { method: 'POST', path: `/processes/${node}/${verb}` }).finally(() => client.close());
}

/** A node that is killed or paused does not answer, so another one takes the request if one responds, with or without a leader. */
async function connectBeside(node: NodeId, { flags, members: { members }, client }: ShellContext): Promise<HttpClient> {
  const listUrls = (isOwn: boolean): readonly string[] =>
    members.flatMap((member) => ((member.node === node) === isOwn ? memberUrls(flags, member) : []));
  const urls = listUrls(false);
  if (urls.length > 0) {
    const others = await connect(flags, urls);
    const health = { method: 'GET', path: '/health', timeoutMs: HEALTH_TIMEOUT_MS };
    if ((await undefinedIfFailed(requireSuccess(others, health))) !== undefined) return others;
    others.close();
  }
  return connect(flags, [...listUrls(true), client.url]);
}

async function runAction(action: Action, context: ShellContext): Promise<number> {
  if (isProcessAction(action)) {
    const { node, type } = action;
    const { body } = await changeProcess(type, node, context);
    printResult(context.terminal, context.flags, parseBody(v.unknown(), body), `Done: ${type} ${node}.\n`);
    return EXIT.ok;
  }
  switch (action.type) {
    case 'snapshot':
      return withNode(action.node, context, async (client) => {
        await requireAnswer(client);
        return runRequest({ ...context, client }, snapshotRequest, `${action.node} took a snapshot.`);
      });
    case 'request':
      throw new CommandError(playgroundOnly, EXIT.invalid);
    case 'set-by-hand':
    case 'drop-waiting':
    case 'heartbeat':
    case 'wait':
      throw new CommandError(NOT_BY_HAND.real, EXIT.invalid);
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
