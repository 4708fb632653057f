import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { endOf } from '../program/node-state.ts';
import { commandIn, type Rpc } from '../program/rpc.ts';
import { rpcIn, type Send, sendsOf, type Step } from '../program/step.ts';
import type { Finding } from './exam-rules.ts';
import { isNewer } from './known-entries.ts';
import { placed } from './places.ts';
import { showStuck } from './stall-evidence.ts';
import { explainFollower } from './stuck-follower.ts';

export interface Stall {
  /** The steps since the faults ended. */
  readonly steps: readonly Step[];
  /** All steps of the run, if it began before those. */
  readonly history?: readonly Step[];
  /** The nodes that run and reach each other. */
  readonly nodes: readonly NodeId[];
  readonly majority: number;
  /** The writes of which all nodes should apply one. Empty if only a leader is expected. */
  readonly commands: ReadonlySet<string>;
}

/** Explains why a healthy majority makes no progress. The later half of its steps shows what it keeps doing. */
export function explainStall(stall: Stall): Finding {
  const { steps, nodes } = stall;
  const middleUs = ((steps[0]?.atUs ?? 0) + (steps.at(-1)?.atUs ?? 0)) / 2;
  const sends = steps
    .filter(({ node, atUs }) => nodes.includes(node) && atUs >= middleUs)
    .flatMap(sendsOf)
    .filter(({ to }) => nodes.includes(to));
  const appends = sends.filter(({ rpc }) => rpc.kind === 'append' || rpc.kind === 'snapshot');
  const last = appends.at(-1);
  if (last === undefined) return explainNoLeader(stall, sends);
  const terms = new Set(appends.map(({ rpc }) => rpc.term));
  const disturber = sends.find(({ rpc }) => rpc.kind === 'vote');
  if (terms.size > 2 && disturber !== undefined) {
    const what = `The leader keeps changing: ${disturber.from} starts elections although there is one.`;
    return { rule: 'timer-not-reset', node: disturber.from, what };
  }
  return explainNoCommit(stall, sends, last.from);
}

const isRequest = ({ kind }: Rpc): boolean => kind === 'vote' || kind === 'pre-vote';

/** The first vote that completes a majority. */
function decidingVote(sends: readonly Send[], majority: number): Send | undefined {
  const voters = new Map<string, Set<NodeId>>();
  return sends.find(({ from, to, rpc, request }) => {
    if (rpc.kind !== 'vote-reply' || !rpc.isGranted || request === undefined) return false;
    const key = `${request.term}/${to}`;
    const known = (voters.get(key) ?? new Set([to])).add(from);
    voters.set(key, known);
    return known.size >= majority;
  });
}

function arrivalOf(steps: readonly Step[], send: Send | undefined): Step | undefined {
  return steps.find(({ input }) => input.type === 'message' && input.messageId === send?.flight?.messageId);
}

/** The moment at which a message like these has arrived three times. */
function thirdArrivalUs(steps: readonly Step[], repeats: readonly Send[]): number | undefined {
  return arrivalOf(steps, repeats[2])?.atUs;
}

function explainNoLeader({ steps, nodes, majority }: Stall, sends: readonly Send[]): Finding {
  const requests = sends.filter(({ rpc }) => isRequest(rpc));
  const replies = sends.flatMap(({ from, to, rpc }) => ('isGranted' in rpc ? [{ from, to, rpc }] : []));
  const last = requests.at(-1);
  if (last === undefined) {
    return {
      rule: 'no-election',
      node: nodes[0] ?? '',
      what: `No node leads, and ${listed(nodes)} start no election.`,
    };
  }
  const all = steps.flatMap(sendsOf).filter(({ from, to }) => nodes.includes(from) && nodes.includes(to));
  const sinceLeader = all.slice(all.map(({ rpc }) => rpc.kind).lastIndexOf('append') + 1);
  const vote = decidingVote(sends, majority) && decidingVote(sinceLeader, majority);
  if (vote !== undefined) {
    const what = `${vote.to} gets votes that make a majority with its own in term ${(vote.request ?? vote.rpc).term}, but sends no AppendEntries.`;
    const counted = arrivalOf(steps, vote);
    const place = counted?.reported.role === 'leader' ? undefined : counted?.at;
    return placed({ rule: 'never-leads', node: vote.to, what, untilUs: counted?.atUs }, place);
  }
  const silent = nodes.filter(
    (node) => requests.some(({ to }) => to === node) && !replies.some(({ from }) => from === node),
  );
  const asker = requests.find(({ to }) => silent.includes(to))?.from;
  if (asker !== undefined) {
    const others = silent.filter((node) => node !== asker);
    const what = `${asker} asks for votes, and ${listed(others)} never ${others.length === 1 ? 'answers' : 'answer'}.`;
    const node = others[0] ?? asker;
    const asked = arrivalOf(
      steps,
      sinceLeader.find(({ from, to, rpc }) => from === asker && to === node && isRequest(rpc)),
    );
    const hasEverAnswered = sinceLeader.some(({ from, rpc }) => from === node && 'isGranted' in rpc);
    const shown = showStuck(steps, node, asker, hasEverAnswered ? undefined : asked?.atUs);
    const untilUs = hasEverAnswered ? shown.untilUs : asked?.atUs;
    return placed({ rule: 'no-answer', node, what, ...shown, untilUs }, asked?.at);
  }
  const real = requests.filter(({ rpc }) => rpc.kind === 'vote');
  const terms = [...new Set(real.map(({ rpc }) => rpc.term))];
  if (terms.length === 1) {
    return {
      rule: 'no-election',
      node: last.from,
      what: `${last.from} asks for votes again and again, but stays in term ${terms[0]}.`,
    };
  }
  const refusals = sinceLeader.filter(({ rpc }) => 'isGranted' in rpc && !rpc.isGranted);
  const untilUs = thirdArrivalUs(steps, [...new Map(refusals.map((send) => [send.rpc.term, send])).values()]);
  const candidatesOf = (term: number): number =>
    new Set(real.filter(({ rpc }) => rpc.term === term).map(({ from }) => from)).size;
  if (terms.filter((term) => candidatesOf(term) > 1).length > terms.length / 2) {
    const what = `Term after term, several nodes become candidates at the same moment, and none wins.`;
    return { rule: 'split-votes', node: last.from, what, untilUs };
  }
  return explainRefusals(steps, nodes, sends);
}

/** A voter is right to refuse an older log. It must then ask for votes itself. */
function explainRefusals(steps: readonly Step[], nodes: readonly NodeId[], sends: readonly Send[]): Finding {
  const candidates = nodes.filter((node) => sends.some(({ from, rpc }) => from === node && isRequest(rpc)));
  const asking = `${listed(candidates)} ${candidates.length === 1 ? 'asks' : 'ask'} for votes again and again`;
  const refusals = sends.filter(({ rpc }) => 'isGranted' in rpc && !rpc.isGranted);
  const wrong = refusals.find((refusal) => isGroundless(refusal, steps));
  if (wrong !== undefined) {
    const { from: node, to, at } = wrong;
    const what = `${asking}. ${node} refuses ${to}, although it has shown no other vote in that term and no newer log.`;
    return placed({ rule: 'refuses-vote', node, what, ...showStuck(steps, node, to) }, at);
  }
  const passive = refusals.find(({ from }) => !candidates.includes(from));
  if (passive === undefined) return { rule: 'no-leader', node: candidates[0] ?? '', what: `${asking}, and none wins.` };
  const { from: node, to } = passive;
  const what = `${asking}. ${node} refuses, but starts no election itself.`;
  return { rule: 'no-election', node, what, ...showStuck(steps, node, to) };
}

function mayGrantIn({ rpc, request, possibleRequests }: Send, term: number): boolean {
  const possible = request === undefined ? possibleRequests : [request];
  return rpc.kind === 'vote-reply' && rpc.isGranted && (possible?.some((asked) => asked.term === term) ?? true);
}

function isGroundless(refusal: Send, steps: readonly Step[]): boolean {
  const own = steps.filter(({ node }) => node === refusal.from);
  const earlier = own.slice(0, own.findIndex(({ outputs }) => outputs.includes(refusal)) + 1);
  const { request } = refusal;
  const asked = earlier.filter((step) => rpcIn(step) === request).at(-1);
  if (asked === undefined || request === undefined || refusal.rpc.term > request.term) return false;
  // A grant can leave after the refusal that it has caused.
  const hasVoted =
    earlier.flatMap(sendsOf).some(({ rpc }) => rpc.kind === 'vote' && rpc.term === request.term) ||
    own.flatMap(sendsOf).some((send) => mayGrantIn(send, request.term));
  return (
    !hasVoted && !('last' in request && request.last !== undefined && isNewer(endOf(asked.before.log), request.last))
  );
}

function explainNoCommit(stall: Stall, sends: readonly Send[], leader: NodeId): Finding {
  const { steps, history = steps, nodes, majority, commands } = stall;
  const isWanted = (command: string | undefined): boolean => command !== undefined && commands.has(command);
  const own = (node: NodeId): readonly Step[] => steps.filter((step) => step.node === node);
  const applyOf = (node: NodeId): Step | undefined =>
    own(node).find(({ outputs }) => outputs.some((output) => output.type === 'apply' && isWanted(output.command)));
  const behind = nodes.filter((node) => node !== leader && applyOf(node) === undefined);
  const writeUs = own(leader).find(({ input }) => input.type === 'propose')?.atUs;
  for (const node of behind) {
    const found = explainFollower({ steps, history, sends, leader, node, commands });
    if (found === undefined) continue;
    return { ...found, ...showStuck(steps, node, leader, found.rule === 'never-replicates' ? writeUs : undefined) };
  }
  const appends = own(leader).flatMap((step) =>
    sendsOf(step).flatMap(({ rpc }) => (rpc.kind === 'append' ? [{ ...rpc, atUs: step.atUs }] : [])),
  );
  const [write] = appends.flatMap(({ entries, term, atUs }) =>
    entries.filter((entry) => entry.term === term && isWanted(commandIn(entry))).map(({ index }) => ({ index, atUs })),
  );
  const committed = applyOf(leader) ?? appends.find(({ commit = 0 }) => commit >= (write?.index ?? Infinity));
  const follower = behind[0] ?? nodes.find((node) => node !== leader) ?? leader;
  if (committed !== undefined) {
    const node = applyOf(leader) === undefined ? leader : follower;
    const what = `${leader} has committed a write, but ${node} never applies it.`;
    return { rule: 'never-applies', node, what, ...showStuck(steps, follower, leader, committed.atUs) };
  }
  if (write === undefined) {
    return { rule: 'no-progress', node: leader, what: `${leader} leads, but applies no new write.` };
  }
  const what = `${leader} sends entry ${write.index}, but never commits it, although ${listed(nodes)} reach each other and ${majority} nodes are a majority.`;
  return { rule: 'never-commits', node: leader, what, ...showStuck(steps, follower, leader, write.atUs) };
}
