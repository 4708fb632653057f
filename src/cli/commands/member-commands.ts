import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import * as v from 'valibot';
import type { NodeId } from '../../raft/types.ts';
import type { HttpClient, HttpRequest } from '../../server/net/http-client.ts';
import { type AddCommand, EXIT, formatTable, printResult, type Terminal } from '../terminal.ts';
import {
  addConnectionOptions,
  CommandError,
  connect,
  type ConnectionFlags,
  fetchMembers,
  fetchStatus,
  type Member,
  type Members,
  membersSchema,
  type NodeState,
  parseBody,
  parseUrls,
  requireAnswer,
  requireSuccess,
  sendRequest,
  snapshotRequest,
  UnauthorizedError,
  undefinedIfFailed,
  withClient,
  withMember,
} from '../connection.ts';
import { countOf, listed } from '../../base/text.ts';

interface ChangeFlags extends ConnectionFlags {
  readonly force?: true;
}

interface AddFlags extends ChangeFlags {
  readonly learner?: true;
  readonly address?: string;
}

const statusJson =
  '{"term":3,"leader":"n1","nodes":[…]}, with leader null if there is none. Each node has "node" and "address", and either the fields of GET /status or a "role" of "unreachable" or "unauthorized".';
const membersJson =
  '{"term":3,"leader":"n1","members":[{"node":"n1","role":"voter","address":"…"}],…}. Roles are voter, learner, joining and leaving.';
const addHelp = `
If whitewater cluster runs the nodes, it also starts the new one. Otherwise start it first with whitewater serve --join; it
then tells the others its address. A new voter receives the log first. Until it has caught up, member list shows it as joining,
and it does not count.
`;
const replaceHelp = `
Use it for a member whose disk was lost, emptied or restored from a copy. Start the node with an empty data folder. It receives
the log again, and gets its vote back once it has caught up. The others serve clients meanwhile.
`;
/** Help on `--force`, for every command that changes the members. */
const forceHelp = `
A change is refused if the voters that answer would not be a majority after it. --force makes it anyway. The cluster then accepts
no write and no other change until a majority answers, so you cannot take the change back. A new voter votes at once, so it must be connected.
`;
const removeHelp = `
The process of the node keeps running. Stop it after the removal.
`;

/** `whitewater status`, `member`, `transfer` and `snapshot`. */
export const addMemberCommands: AddCommand = (program, terminal, exit) => {
  const run = async (flags: ConnectionFlags, use: (client: HttpClient) => Promise<void>): Promise<void> => {
    exit(await withClient(flags, terminal, use));
  };
  const change = (flags: ConnectionFlags, request: HttpRequest, message: string): Promise<void> =>
    run(flags, async (client) => {
      const { body } = await requireSuccess(client, request);
      printResult(terminal, flags, parseBody(v.unknown(), body), `${message}\n`);
    });

  const status = program.command('status').description('Show the state of all nodes');
  addConnectionOptions(status, statusJson).action((flags: ConnectionFlags) =>
    run(flags, (client) => printStatus(client, flags, terminal)),
  );

  const group = program.command('member').description('List and change the members of a cluster');
  const addChange = (command: Command, notes = ''): Command =>
    addConnectionOptions(
      command.option('--force', 'change the members even if no majority answers afterwards'),
      membersJson,
      `${notes}${forceHelp}`,
    );
  const list = group.command('list').description('List the members');
  addConnectionOptions(list, membersJson).action((flags: ConnectionFlags) =>
    run(flags, async (client) => {
      const members = await fetchMembers(client);
      const rows = members.members.map(({ node, role, addresses }) => [
        node,
        node === members.leader ? `${role}, leader` : role,
        addresses.join(' '),
      ]);
      printResult(terminal, flags, members, formatTable([['node', 'role', 'address'], ...rows]));
    }),
  );
  const add = group
    .command('add <node>')
    .description('Add a node')
    .option('--learner', 'add it without a vote')
    .option('--address <addresses>', 'its addresses, separated by commas, if it does not announce them itself');
  addChange(add, addHelp).action((node: string, flags: AddFlags) =>
    run(flags, async (client) => {
      const addresses = flags.address?.split(',').map((one) => one.trim());
      const voter = flags.learner !== true;
      const added = await addMember(client, { node, voter, addresses, force: flags.force === true });
      if (added.wasStarted) terminal.note(`Started ${node}.\n`);
      if (!added.hasAddress) {
        printResult(terminal, flags, added.members, `${node} is being added.\n`);
        terminal.note(`The address of ${node} is not known yet. Start it with whitewater serve --join.\n`);
      } else await printJoined(client, flags, terminal, node, v.parse(membersSchema, added.members));
    }),
  );
  const replace = group.command('replace <node>').description('Take a node in again with its new disk');
  addChange(replace, replaceHelp).action((node: string, flags: ChangeFlags) =>
    run(flags, async (client) => {
      const { body } = await requireSuccess(client, { method: 'POST', path: memberPath(node, flags, '/replace') });
      await printJoined(client, flags, terminal, node, parseBody(membersSchema, body));
    }),
  );
  const remove = group.command('remove <node>').description('Remove a node');
  addChange(remove, removeHelp).action((node: string, flags: ChangeFlags) =>
    change(flags, { method: 'DELETE', path: memberPath(node, flags) }, `${node} is being removed.`),
  );
  for (const [name, role, description] of [
    ['promote', 'voter', 'Make a learner a voter'],
    ['demote', 'learner', 'Make a voter a learner'],
  ] as const) {
    addChange(group.command(`${name} <node>`).description(description)).action((node: string, flags: ChangeFlags) => {
      const request = { method: 'PATCH', path: memberPath(node, flags), body: JSON.stringify({ role }) };
      return change(flags, request, `${node} is becoming a ${role}.`);
    });
  }

  const transfer = program.command('transfer <node>').description('Transfer leadership to a node');
  addConnectionOptions(transfer, '{"to":"n2"}.').action((node: string, flags: ConnectionFlags) => {
    const request = { method: 'POST', path: '/transfer', body: JSON.stringify({ to: node }) };
    return change(flags, request, `Leadership is being transferred to ${node}.`);
  });
  const snapshot = program
    .command('snapshot')
    .description('Make the node at --url take a snapshot and compact its log');
  addConnectionOptions(snapshot, '{"node":"n1","index":7}, with the last log index in the snapshot.').action(
    (flags: ConnectionFlags) =>
      run(flags, async (client) => {
        await requireAnswer(client);
        terminal.progress('Waiting for the snapshot …');
        const response = await requireSuccess(client, snapshotRequest).finally(() => terminal.progress(''));
        const taken = parseBody(v.object({ node: v.string(), index: v.number() }), response.body);
        printResult(terminal, flags, taken, `${taken.node} took a snapshot up to index ${taken.index}.\n`);
      }),
  );
};

function memberPath(node: string, { force }: ChangeFlags, action = ''): string {
  return `/members/${encodeURIComponent(node)}${action}${force === true ? '?force=true' : ''}`;
}

/** How long a new member may be without a connection before the command ends without it, in milliseconds. */
const MAX_DISCONNECTED_MS = 10_000;
const POLL_MS = 100;

/** Waits until a new member has caught up, shows its progress, and prints the result. `accepted` is the leader's answer to the change. */
async function printJoined(
  client: HttpClient,
  flags: ConnectionFlags,
  terminal: Terminal,
  node: string,
  accepted: Members,
): Promise<void> {
  let lastConnectedMs = performance.now();
  let members = accepted;
  for (;;) {
    const latest = (await fetchMembersFromLeader(flags, members)) ?? (await undefinedIfFailed(fetchMembers(client)));
    if (latest === undefined) {
      throw new CommandError(
        `The leader accepted the change, but no node reports the progress of ${node}.`,
        EXIT.unknown,
      );
    }
    members = latest;
    const member = members.members.find((one) => one.node === node);
    if (member === undefined) throw new CommandError(`${node} was removed meanwhile.`, EXIT.no);
    const leader = findLeader(members);
    const state = leader && stateOf(await fetchMemberStatus(flags, leader));
    const peer = state?.peers.find(({ id }) => id === node);
    if (peer?.connected === true) lastConnectedMs = performance.now();
    const isJoining = member.role === 'joining';
    if (!isJoining || performance.now() > lastConnectedMs + MAX_DISCONNECTED_MS) {
      terminal.progress('');
      const problem =
        state === undefined ? `The leader does not report the progress of ${node}` : `${node} does not answer`;
      const later = `${problem}. It becomes a voter once it runs and has caught up.`;
      printResult(terminal, flags, members, `${isJoining ? later : `${node} is a ${member.role} now.`}\n`);
      return;
    }
    terminal.progress(`${node} has ${countOf(peer?.matchIndex ?? 0)} of ${countOf(state?.lastIndex ?? 0)} entries …`);
    await delay(POLL_MS);
  }
}

function findLeader({ members, leader }: Members): Member | undefined {
  return members.find(({ node }) => node === leader);
}

/** A follower may not have the latest change yet. Returns undefined if the leader is unknown or does not answer. */
async function fetchMembersFromLeader(flags: ConnectionFlags, known: Members): Promise<Members | undefined> {
  const leader = findLeader(known);
  return leader && undefinedIfFailed(withMember(flags, leader, fetchMembers, STATUS_TIMEOUT_MS));
}

const MAJORITY_LOST =
  'The voters that still count are too few to elect a leader, and only a leader can take nodes in again. Run whitewater recover instead.';

export async function printStatus(client: HttpClient, flags: ConnectionFlags, terminal: Terminal): Promise<void> {
  const [warning] = await Promise.all([findDifferentClusters(flags), printMemberStates(client, flags, terminal)]);
  if (warning !== undefined) terminal.note(`${warning}\n`);
}

/** Returns a warning if the nodes at the given URLs belong to more than one cluster. */
async function findDifferentClusters(flags: ConnectionFlags): Promise<string | undefined> {
  const urls = parseUrls(flags);
  if (urls.length < 2) return undefined;
  const fetchFrom = async (url: string): Promise<NodeState> => {
    const client = await connect(flags, [url], STATUS_TIMEOUT_MS);
    return fetchStatus(client).finally(() => client.close());
  };
  const states = await Promise.all(urls.map((url) => undefinedIfFailed(fetchFrom(url))));
  const nodes = states.flatMap((state) =>
    state?.clusterId === undefined ? [] : [{ id: state.id, clusterId: state.clusterId }],
  );
  if (new Set(nodes.map(({ clusterId }) => clusterId)).size < 2) return undefined;
  const names = listed(nodes.map(({ id, clusterId }) => `${id} (${clusterId.slice(0, 8)})`));
  return `These nodes belong to different clusters: ${names}. They share no data, and the status shows only one cluster.`;
}

async function printMemberStates(client: HttpClient, flags: ConnectionFlags, terminal: Terminal): Promise<void> {
  const { term, leader, members } = await fetchMembers(client);
  if (members.length === 0) {
    const state = await fetchStatus(client);
    const nodes = [{ node: state.id, address: '', addresses: [], ...state }];
    printResult(terminal, flags, { term, leader, nodes }, `${state.waiting ?? `${state.id} has no cluster yet.`}\n`);
    return;
  }
  const answers = await Promise.all(members.map((member) => fetchMemberStatus(flags, member)));
  const nodes = members.map(({ node, address, addresses }, at) => ({
    node,
    address,
    addresses,
    ...answers[at],
  }));
  const problems = findProblems(answers.map(stateOf));
  const rows = members.map(({ node, role: membership, addresses }, at) => {
    const state = stateOf(answers[at]);
    if (state === undefined) return [node, answers[at]?.role ?? '', '', '', '', '', '', '', addresses.join(' ')];
    const { firstIndex, lastIndex, commitIndex, lastApplied, keys } = state;
    const log = `${firstIndex}..${lastIndex}`;
    const role =
      state.removed !== undefined ? 'removed' : problems.has(node) ? 'not counted' : roleOf(state, membership);
    const cells = [node, role, state.term, state.leader ?? '-', log, commitIndex, lastApplied, keys];
    return [...cells.map(String), addresses.join(' ')];
  });
  const header = ['node', 'role', 'term', 'leader', 'log', 'committed', 'applied', 'keys', 'address'];
  const voters = members.filter(({ role }) => role === 'voter');
  const isMajorityLost = leader === null && 2 * voters.filter(({ node }) => problems.has(node)).length >= voters.length;
  const refusal = client.hasToken ? 'refuses the token. Check the token in its cluster.yml' : 'requires a token';
  const refusals = members
    .filter((_member, at) => answers[at]?.role === 'unauthorized')
    .map(({ node }) => `${node} answers, but ${refusal}.`);
  const sentences = [...refusals, ...problems.values(), ...(isMajorityLost ? [MAJORITY_LOST] : [])];
  const text = [formatTable([header, ...rows]), ...sentences.map((sentence) => `${sentence}\n`)].join('');
  printResult(terminal, flags, { term, leader, nodes }, text);
}

/** The role in the table. For a follower without a vote it is the membership, such as `learner`. */
function roleOf({ role }: NodeState, membership: string): string {
  return role === 'follower' && membership !== 'voter' ? membership : role;
}

/** Why nodes do not count, as sentences. The peers of a node know better than the node itself whether it is a member. */
function findProblems(states: readonly (NodeState | undefined)[]): ReadonlyMap<NodeId, string> {
  const problems = new Map<NodeId, string>();
  const running = states.filter((state) => state !== undefined);
  for (const { id, waiting, removed } of running) {
    const problem = removed ?? waiting;
    if (problem !== undefined) problems.set(id, problem);
  }
  for (const { peers } of running) {
    for (const { id, problem } of peers) if (problem !== undefined) problems.set(id, problem);
  }
  return problems;
}

/** A frozen member must not delay the status of the others for long. */
const STATUS_TIMEOUT_MS = 3_000;

/** The state of a member, or why it is unknown. */
type MemberStatus = NodeState | { readonly role: 'unreachable' | 'unauthorized' };

async function fetchMemberStatus(flags: ConnectionFlags, member: Member): Promise<MemberStatus> {
  try {
    return await withMember(flags, member, fetchStatus, STATUS_TIMEOUT_MS);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { role: error instanceof UnauthorizedError ? 'unauthorized' : 'unreachable' };
  }
}

function stateOf(status: MemberStatus | undefined): NodeState | undefined {
  return status !== undefined && 'id' in status ? status : undefined;
}

/** A node to add to the cluster. */
interface NewMember {
  readonly node: NodeId;
  readonly voter: boolean;
  /** Undefined: the node announces its addresses itself. */
  readonly addresses?: readonly string[] | undefined;
  readonly force?: boolean;
}

/**
 * Adds a node to the cluster. If `whitewater cluster` runs the nodes and no addresses are given, starts the node's process first.
 * `hasAddress`: the cluster knows an address of the node.
 */
export async function addMember(
  client: HttpClient,
  { node, voter, addresses, force = false }: NewMember,
): Promise<{ readonly wasStarted: boolean; readonly hasAddress: boolean; readonly members: unknown }> {
  const wasStarted = addresses === undefined && (await startProcess(client, node));
  const address = addresses?.length === 1 ? addresses[0] : addresses;
  const body = JSON.stringify({ node, role: voter ? 'voter' : 'learner', address });
  try {
    const response = await requireSuccess(client, {
      method: 'POST',
      path: `/members${force ? '?force=true' : ''}`,
      body,
    });
    const added = parseBody(membersSchema, response.body).members.find((member) => member.node === node);
    const members = parseBody(v.unknown(), response.body);
    return { wasStarted, hasAddress: wasStarted || added?.address !== '', members };
  } catch (error) {
    if (!wasStarted || !(error instanceof CommandError) || error.code !== EXIT.no) throw error;
    throw new CommandError(`Started ${node}, but could not add it: ${error.message}`, EXIT.no);
  }
}

const processesSchema = v.object({
  processes: v.array(v.object({ node: v.string(), status: v.picklist(['up', 'paused', 'down']) })),
});

/** Starts the process of a node. Returns false if it already runs, or if no supervisor runs the nodes. */
async function startProcess(client: HttpClient, node: NodeId): Promise<boolean> {
  const response = await sendRequest(client, { method: 'GET', path: '/processes' });
  if (response.status !== 200) return false;
  const { processes } = parseBody(processesSchema, response.body);
  const status = processes.find((process) => process.node === node)?.status;
  if (status === 'up' || status === 'paused') return false;
  const verb = status === undefined ? 'start' : 'revive';
  await requireSuccess(client, { method: 'POST', path: `/processes/${encodeURIComponent(node)}/${verb}` });
  return true;
}
