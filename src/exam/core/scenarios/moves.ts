import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, type MessageFilter, NotReached } from '../director.ts';
import { commandIn, lastIndexIn, type Rpc } from '../program/rpc.ts';
import { sendsOf, type Step } from '../program/step.ts';
import { logAfter } from '../situations/logs.ts';
import type { Subject } from '../subject.ts';

// The parts of scenarios. A move that cannot succeed throws `NotReached`.

/** Matches messages of a kind. Without `from` or `to`, those of all nodes. */
export function is(kind: Rpc['kind'], from?: NodeId, to?: NodeId | readonly NodeId[]): MessageFilter {
  const receivers = to === undefined ? undefined : [to].flat();
  return (message) =>
    message.rpc.kind === kind && (from ?? message.from) === message.from && (receivers?.includes(message.to) ?? true);
}

/** Matches AppendEntries that is no heartbeat. */
export function carriesEntries(from: NodeId, to?: NodeId): MessageFilter {
  return (message) =>
    is('append', from, to)(message) && message.rpc.kind === 'append' && message.rpc.entries.length > 0;
}

export function receives(filter: MessageFilter): (step: Step) => boolean {
  return ({ node, input }) => input.type === 'message' && filter({ from: input.from, to: node, rpc: input.rpc });
}

export function sends(filter: MessageFilter): (step: Step) => boolean {
  return (step) => sendsOf(step).some(filter);
}

export const asksForVotes = sends((message) => is('vote')(message) || is('pre-vote')(message));

/** Matches the steps that begin an election from now on. A node may repeat a request of an earlier one at any time. */
export function startsElection({ play }: Director): (step: Step) => boolean {
  const earlier = new Set(
    play.steps
      .flatMap(sendsOf)
      .filter(is('vote'))
      .map(({ from, rpc }) => `${from}/${rpc.term}`),
  );
  return (step) =>
    sendsOf(step).some(
      ({ from, rpc }) =>
        (rpc.kind === 'pre-vote' || (rpc.kind === 'vote' && !earlier.has(`${from}/${rpc.term}`))) &&
        rpc.term >= step.before.term,
    );
}

export function applies(node: NodeId, command: string | undefined): (step: Step) => boolean {
  return (step) =>
    step.node === node && step.outputs.some((output) => output.type === 'apply' && output.command === command);
}

/** `missing` says what did not happen. */
export function need(isReached: boolean, missing: string): void {
  if (!isReached) throw new NotReached(missing);
}

/** A node may wait for the reply to a lost request before it sends the next one. In the Go lab that takes 2.5 s. */
const LOST_CALL_MS = 3_000;

/** How long a move waits for one event. */
export function patienceMsOf({ electionMs }: Subject): number {
  return Math.max(LOST_CALL_MS, 5 * electionMs);
}

export function until(director: Director, isMet: (step: Step) => boolean, missing: string): void {
  need(director.waitFor(isMet, patienceMsOf(director.subject)), missing);
}

/** Some leaders send to a follower that is behind only after a write. So the leader gets one if the step does not come by itself. */
export function untilPrompted(
  director: Director,
  leader: NodeId,
  isMet: (step: Step) => boolean,
  missing: string,
): void {
  if (director.waitFor(isMet, patienceMsOf(director.subject))) return;
  const steps = director.watch();
  director.write(leader);
  if (!steps().some(isMet)) until(director, isMet, missing);
}

/** Lets a few messages go back and forth. */
export function exchange(director: Director): void {
  director.wait(4 * director.latencyMs);
}

/** The most rounds of {@link settle}. A slow leader repairs one entry in each. */
const MAX_ROUNDS = 200;

/** Plays until the leaders have sent nothing new for two heartbeats. */
export function settle(director: Director): void {
  const seen = new Set<string>();
  const isNew = ({ node, input }: Step): boolean => {
    if (input.type !== 'message' || input.rpc.kind !== 'append') return false;
    const key = [node, input.rpc.term, input.rpc.prev?.index, lastIndexIn(input.rpc), input.rpc.commit].join();
    return seen.size < seen.add(key).size;
  };
  const quietMs = 2 * director.subject.heartbeatMs + 3 * director.latencyMs;
  let rounds = 0;
  while (rounds < MAX_ROUNDS && director.waitFor(isNew, quietMs)) rounds += 1;
}

/** Runs the node's clock until it asks for votes. Returns the term. */
export function campaign(director: Director, node: NodeId): number {
  const { term } = director.stateOf(node);
  const filter: MessageFilter = (message) => is('vote', node)(message) && message.rpc.term > term;
  director.runClocks(node);
  until(director, sends(filter), `${node} did not ask for votes`);
  director.runClocks();
  return director.stateOf(node).term;
}

/** Makes the node the leader of a new term, with these voters. The other nodes are cut off, and only its clock runs. */
export function elect(director: Director, node: NodeId, voters: readonly NodeId[] = director.nodes): void {
  const { electionMs } = director.subject;
  const others = voters.filter((voter) => voter !== node);
  const highest = Math.max(0, ...director.play.steps.map(({ after }) => (after.role === 'leader' ? after.term : 0)));
  const isElected = (): boolean => {
    director.connect([node, ...others]);
    director.runClocks(node);
    return director.waitFor(
      (step) => step.node === node && step.after.role === 'leader' && step.after.term > highest,
      5 * electionMs,
    );
  };
  if (!isElected()) {
    restartOldLeader(director, node);
    // A node that has just heard from a leader may ignore candidates (§6), and time has stood still for the voters.
    director.connect();
    director.runClocks(...others);
    director.wait(2 * electionMs);
    if (!isElected()) {
      // An old leader among the voters may ignore candidates for ever.
      for (const voter of others) restartOldLeader(director, voter);
      need(isElected(), `${node} was not elected by ${listed(others)}`);
    }
  }
  exchange(director);
}

/** Like {@link elect}, but a node that leads already keeps its term. So its entries continue the term of a snapshot. */
export function lead(director: Director, node: NodeId, voters: readonly NodeId[] = director.nodes): void {
  if (director.stateOf(node).role !== 'leader') return elect(director, node, voters);
  director.connect([node, ...voters.filter((voter) => voter !== node)]);
  director.runClocks(node);
}

export function writeMany(director: Director, node: NodeId, count: number): readonly string[] {
  return Array.from({ length: count }, () => director.write(node));
}

/** Writes, and plays until the leader has applied the writes and its followers know. */
export function commit(director: Director, leader: NodeId, count: number): void {
  const steps = director.watch();
  const appliesLast = applies(leader, writeMany(director, leader, count).at(-1));
  settle(director);
  if (!steps().some(appliesLast)) until(director, appliesLast, `${leader} did not commit a write`);
}

/** Plays until the follower has that write. In a minority, a leader with check-quorum may not outlast {@link settle}. */
export function awaitCopy(director: Director, follower: NodeId, command: string | undefined): void {
  const hasCopy = ({ node }: Step): boolean =>
    node === follower &&
    logAfter(director.play.steps.filter((step) => step.node === node)).entries.some(
      (entry) => commandIn(entry) === command,
    );
  director.waitFor(hasCopy, patienceMsOf(director.subject));
  exchange(director);
}

/** The node takes the writes alone, so they are not committed. */
export function writeAlone(director: Director, node: NodeId, count: number): void {
  director.connect();
  writeMany(director, node, count);
  director.wait(director.subject.heartbeatMs + director.latencyMs);
}

/** Runs the clock of the candidate until the voter gets its request in a term that is new to the voter. */
export function ask(director: Director, candidate: NodeId, voter: NodeId): void {
  const { term } = director.stateOf(voter);
  const isRequest: MessageFilter = (message) =>
    is('vote', candidate, voter)(message) || is('pre-vote', candidate, voter)(message);
  director.connect([candidate, voter]);
  director.runClocks(candidate);
  if (director.stateOf(candidate).role === 'leader') {
    director.waitFor(({ node, after }) => node === candidate && after.role !== 'leader', director.subject.electionMs);
    restartOldLeader(director, candidate);
  }
  until(
    director,
    receives((message) => isRequest(message) && message.rpc.term > term),
    `${candidate} did not ask ${voter} for its vote`,
  );
  exchange(director);
}

/** Cuts all nodes off, and runs the clocks of these until each asks for votes. A request names the end of the log. */
export function showLogs(director: Director, ...nodes: readonly NodeId[]): void {
  const steps = director.watch();
  const isElection = startsElection(director);
  director.connect();
  director.runClocks(...nodes);
  for (const node of nodes) {
    const showsLog = (step: Step): boolean =>
      step.node === node &&
      isElection(step) &&
      (step.reported.log !== undefined || sendsOf(step).some(({ rpc }) => 'last' in rpc && rpc.last !== undefined));
    if (!steps().some(showsLog)) {
      until(director, showsLog, `${node} did not name its last entry in a request for votes`);
    }
  }
}

export function usesPreVote(director: Director): boolean {
  return director.play.steps.some(sends(is('pre-vote')));
}

/** A node may ignore candidates while it has a leader (§6). With pre-vote, its timeout can pass without a new term. */
export function forgetLeader(director: Director, ...nodes: readonly NodeId[]): void {
  if (!usesPreVote(director)) return;
  const silence = director.drop(({ from, to }) => nodes.includes(from) || nodes.includes(to));
  exchange(director);
  director.runClocks(...nodes);
  director.wait(director.subject.electionMs);
  director.runClocks();
  silence.end();
}

/** Followers may ignore a leader of an earlier term without an answer. Then only a restart lets it campaign. */
function restartOldLeader(director: Director, node: NodeId): void {
  if (director.subject.has.crashes && director.stateOf(node).role === 'leader') restart(director, node);
}

export function restart(director: Director, ...nodes: readonly NodeId[]): void {
  for (const node of nodes) director.act({ type: 'restart', node });
  director.wait(1);
}

/**
 * The node will crash in its next step that saves. Returns a function that waits for the crash, and starts the node again.
 * If that step saves more than once, the scenario is played once for each save.
 */
export function crashInSave(director: Director, node: NodeId): () => void {
  const steps = director.watch();
  const { failingSave } = director;
  director.act({
    type: 'set-disk',
    nodes: [node],
    writes: 'fail-next',
    ...(failingSave !== undefined && { failingSave }),
  });
  return () => {
    if (!steps().some(({ isCutShort }) => isCutShort)) {
      until(director, ({ isCutShort }) => isCutShort, `${node} did not save`);
    }
    director.wait(2 * director.latencyMs);
    director.act({ type: 'revive', node });
    director.wait(1);
  };
}
