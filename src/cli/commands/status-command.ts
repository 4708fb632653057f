import { majorityOf } from '../../core/base/majority.ts';
import { listed } from '../../core/base/text.ts';
import {
  addConnectionOptions,
  connect,
  type ConnectionFlags,
  fetchMembers,
  fetchStatus,
  type NodeState,
  parseUrls,
  undefinedIfFailed,
  withClient,
} from '../client/connection.ts';
import { fetchMemberStatus, stateOf, STATUS_TIMEOUT_MS } from '../client/member-status.ts';
import { type AddCommand, printResult, type Terminal } from '../terminal/terminal.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { HttpClient } from '../../adapter/server/net/http-client.ts';
import { describeReplacedDisk } from '../../adapter/server/node/disk-problems.ts';
import { formatTable } from '../../core/base/table.ts';

const statusJson =
  '{"term":3,"leader":"n1","nodes":[…]}, with leader null if there is none. Each node has "node" and "address", and either the fields of GET /status or a "role" of "unreachable" or "unauthorized".';

/** `whitewater status`. */
export const addStatusCommand: AddCommand = (program, terminal, exit) => {
  const command = program.command('status').description('Show the state of all nodes');
  addConnectionOptions(command, statusJson).action(async (flags: ConnectionFlags) => {
    exit(await withClient(flags, terminal, (client) => printStatus(client, flags, terminal)));
  });
};

const MAJORITY_LOST =
  'The voters that still count are too few to elect a leader, and only a leader can re-admit nodes. Run whitewater recover instead.';
/** An unfinished membership change can block elections, and only the logs show that. */
const LEADER_NEEDED =
  'Only a leader can re-admit nodes. If none is elected, stop all nodes and run whitewater recover, which says whether they can elect one.';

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
  const silent = members
    .filter(({ role }, at) => role === 'voter' && answers[at]?.role === 'unreachable')
    .map(({ node }) => node);
  const isLeaderNeeded =
    leader === null && !isMajorityLost && silent.length === 0 && voters.some(({ node }) => problems.has(node));
  const uncounted = voters.filter(({ node }) => problems.has(node) && !silent.includes(node)).length;
  const refusal = client.hasToken ? 'refuses the token. Check the token in its cluster.yml' : 'requires a token';
  const refusals = members
    .filter((_member, at) => answers[at]?.role === 'unauthorized')
    .map(({ node }) => `${node} answers, but ${refusal}.`);
  // The process that the peers have kept still counts, so its row does not change.
  const peers = answers.flatMap((answer) => stateOf(answer)?.peers ?? []);
  const duplicates = peers.flatMap(({ duplicate }) => duplicate ?? []);
  const timings = answers.flatMap((answer) => stateOf(answer)?.timingWarnings ?? []);
  const sentences = [
    ...refusals,
    ...timings,
    ...duplicates,
    ...problems.values(),
    ...(isLeaderNeeded ? [LEADER_NEEDED] : []),
    ...(isMajorityLost ? [MAJORITY_LOST] : describeSilentMajority(voters.length, silent, uncounted)),
  ];
  const text = [formatTable([header, ...rows]), ...sentences.map((sentence) => `${sentence}\n`)].join('');
  printResult(terminal, flags, { term, leader, nodes }, text);
}

/** `uncounted` voters answer, but do not count. */
function describeSilentMajority(voters: number, silent: readonly NodeId[], uncounted: number): readonly string[] {
  const missing = majorityOf(voters) - (voters - silent.length - uncounted);
  if (missing <= 0 || silent.length === 0) return [];
  const needed = `${missing < silent.length ? `${missing} of ` : ''}${listed(silent)}`;
  return [
    uncounted === 0
      ? `No majority of the voters answers this command. If they are down, ${needed} must return.`
      : `The voters that answer this command and count are no majority. If the others are down, ${needed} must return before a leader can re-admit a node.`,
  ];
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
  for (const { id, cluster = '' } of listReplaced(running)) problems.set(id, describeReplacedDisk(id, cluster));
  for (const { peers } of running) {
    for (const { id, problem } of peers) if (problem !== undefined) problems.set(id, problem);
  }
  return problems;
}

/** A leader reports replaced disks itself. Without one, they are those that a later configuration than their own does not name. */
function listReplaced(running: readonly NodeState[]): readonly NodeState[] {
  if (running.some(({ role }) => role === 'leader')) return [];
  const indexOf = ({ configurationIndex = 0 }: NodeState): number => configurationIndex;
  const [latest] = running.toSorted((one, other) => indexOf(other) - indexOf(one));
  if (latest?.clusterId === undefined) return [];
  return running.filter((state) => {
    const named = latest.configuration?.disks?.[state.id];
    const isOtherDisk = named !== undefined && named !== state.disk;
    return isOtherDisk && state.clusterId === latest.clusterId && indexOf(state) < indexOf(latest);
  });
}
