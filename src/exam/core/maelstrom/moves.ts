import { majorityOf } from '../../../core/base/majority.ts';
import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { NotReached } from '../director.ts';
import { explainStall } from '../rules/stall.ts';
import { is } from '../scenarios/moves.ts';
import { type ClientRequest, isServed } from './clients.ts';
import type { Cluster } from './cluster.ts';
import { type Message, type MessageFilter, othersThan } from './envelope.ts';

// The moves of scenarios in real time. No clock can be stopped, so a scenario takes the leader that the nodes elect. A wait that ends in
// vain is no verdict, because the machine may be busy.

/** The key of all requests in an aimed scenario. */
const KEY = 0;

const START_MS = 60_000;

/** How long a move waits for something that needs elections. */
export function patienceMs({ traits }: Cluster): number {
  return Math.max(15_000, 8 * traits.electionMs);
}

/** How long a client waits before it turns to another request. */
export function answerMs({ traits }: Cluster): number {
  return Math.max(200, traits.electionMs / 2);
}

export async function until<Found>(
  cluster: Cluster,
  find: () => Found | undefined | false,
  missing: string,
): Promise<Found> {
  const found = await cluster.waitFor(find, patienceMs(cluster));
  if (found === undefined) throw new NotReached(missing);
  return found;
}

/** Returns a function that finds the first such message that is added to the list from now on. */
export function next(messages: readonly Message[], filter: MessageFilter): () => Message | undefined {
  let place = messages.length;
  return () => {
    for (let message = messages[place]; message !== undefined; message = messages[place]) {
      if (filter(message)) return message;
      place += 1;
    }
    return undefined;
  };
}

export const asksForVotes: MessageFilter = ({ rpc }) => rpc.kind === 'vote' || rpc.kind === 'pre-vote';

export const grants: MessageFilter = ({ rpc }) => rpc.kind === 'vote-reply' && rpc.isGranted;

export function acknowledges(node: NodeId): MessageFilter {
  return ({ from, rpc }) => from === node && rpc.kind === 'append-reply' && rpc.isSuccess;
}

/** Starts or restarts the nodes, and waits until they have answered `init`. */
export async function start(cluster: Cluster, nodes: readonly NodeId[]): Promise<void> {
  for (const node of nodes) cluster.start(node);
  if ((await cluster.waitFor(() => cluster.starting.length === 0, START_MS)) === undefined) {
    throw new NotReached(`${listed(cluster.starting)} did not answer init with init_ok within ${START_MS / 1_000} s`);
  }
}

export interface Roles {
  readonly leader: NodeId;
  readonly term: number;
  /** Two of the other nodes. */
  readonly one: NodeId;
  readonly other: NodeId;
}

/** Waits until one of the nodes leads in a term above `above`, and none of them has shown a later one. */
export async function elect(cluster: Cluster, among = cluster.nodes, above = -1): Promise<Roles> {
  const { recording } = cluster;
  const first = recording.steps.length;
  const isCurrent: MessageFilter = ({ from, rpc }) =>
    rpc.kind === 'append' &&
    rpc.term > above &&
    among.includes(from) &&
    among.every((node) => recording.stateOf(node).term <= rpc.term);
  const append = await cluster.waitFor(next(cluster.sent, isCurrent), patienceMs(cluster));
  if (append === undefined) {
    const steps = recording.steps.slice(first);
    const stall = { steps, nodes: among, majority: majorityOf(cluster.nodes.length), commands: new Set<string>() };
    const hasAppends = steps.some(({ node, after }) => among.includes(node) && after.role === 'leader');
    const sign = hasAppends ? '' : `. ${explainStall(stall).what.slice(0, -1)}`;
    throw new NotReached(`${listed(among)} elected no leader in time${sign}`);
  }
  const [one = '', other = ''] = othersThan([...new Set([...among, ...cluster.nodes])], append.from);
  return { leader: append.from, term: append.rpc.term, one, other };
}

/** Sends a write, and does not wait for its answer. */
export function write(cluster: Cluster, node: NodeId): ClientRequest {
  return cluster.clients.ask(node, { type: 'write', key: KEY, value: cluster.clients.newValue(KEY) });
}

export function read(cluster: Cluster, node: NodeId, key = KEY): ClientRequest {
  return cluster.clients.ask(node, { type: 'read', key });
}

/** Waits for the answers, as long as a client would. */
export async function answers(cluster: Cluster, ...requests: readonly ClientRequest[]): Promise<void> {
  await cluster.waitFor(() => requests.every(({ returnedAt }) => returnedAt !== Infinity), answerMs(cluster));
}

/** Repeats a request until one of the nodes executes it. It asks their leader, if the messages show one. */
export async function serve(cluster: Cluster, ask: typeof write, among = cluster.nodes): Promise<ClientRequest> {
  const endMs = cluster.nowMs + patienceMs(cluster);
  const asked: ClientRequest[] = [];
  const stateOf = (node: NodeId): ReturnType<Cluster['recording']['stateOf']> => cluster.recording.stateOf(node);
  while (cluster.nowMs < endMs) {
    const term = Math.max(...among.map((node) => stateOf(node).term));
    const leader = among.find((node) => stateOf(node).role === 'leader' && stateOf(node).term === term);
    const request = ask(cluster, leader ?? among[asked.length % among.length] ?? '');
    asked.push(request);
    await answers(cluster, request);
    const served = await cluster.waitFor(() => asked.find(isServed), answerMs(cluster) / 3);
    if (served !== undefined) return served;
  }
  throw new NotReached(`${listed(among)} served no ${asked[0]?.operation.type ?? 'request'} in time`);
}

/** Elects a leader, and commits a write with it. */
export async function begin(cluster: Cluster): Promise<Roles> {
  await elect(cluster);
  await serve(cluster, write);
  return elect(cluster);
}

/** Waits until the leader has sent a further write. The answer does not matter. */
export async function append(cluster: Cluster, leader: NodeId): Promise<number> {
  const { length } = cluster.recording.stateOf(leader).log.entries;
  write(cluster, leader);
  const lengthNow = (): number => cluster.recording.stateOf(leader).log.entries.length;
  return until(cluster, () => lengthNow() > length && lengthNow(), `${leader} did not send a write to its followers`);
}

/** Gives the node time to act on what it has got, and waits for its next message. It may have nothing to send. */
export async function react(cluster: Cluster, node: NodeId): Promise<void> {
  await cluster.wait(Math.max(100, cluster.traits.electionMs / 10));
  await cluster.waitFor(
    next(cluster.sent, ({ from }) => from === node),
    answerMs(cluster),
  );
}

/** Cuts all nodes off until this one asks for votes, which shows the end of its log. */
export async function showLog(cluster: Cluster, node: NodeId): Promise<void> {
  cluster.connect();
  await until(
    cluster,
    next(cluster.sent, (sent) => sent.from === node && asksForVotes(sent)),
    `${node} did not ask for votes`,
  );
}

/** Lets only the candidate ask, and only the voter hear it, until the voter has answered a request of a new term. */
export async function ask(cluster: Cluster, candidate: NodeId, voter: NodeId): Promise<void> {
  const rival = cluster.hold(is('vote', voter), `The vote requests of ${voter} are lost for a while.`);
  cluster.connect([candidate, voter]);
  let term = Infinity;
  const isNew: MessageFilter = (sent) => {
    if (!is('vote', candidate, voter)(sent) || sent.rpc.term <= cluster.recording.stateOf(voter).term) return false;
    ({ term } = sent.rpc);
    return true;
  };
  const isRefused: MessageFilter = ({ from, rpc }) => from === voter && rpc.kind === 'pre-vote-reply' && !rpc.isGranted;
  const stop = next(cluster.sent, (sent) => isNew(sent) || isRefused(sent));
  const first = await until(cluster, stop, `${candidate} did not ask ${voter} for its vote in a new term`);
  if (isRefused(first)) throw new NotReached(`${voter} refused the pre-vote of ${candidate}, so it got no RequestVote`);
  const answer = next(cluster.sent, (sent) => is('vote-reply', voter, candidate)(sent) && sent.rpc.term >= term);
  await until(cluster, answer, `${voter} did not answer ${candidate}`);
  rival.end();
}
