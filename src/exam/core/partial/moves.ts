import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, NotReached } from '../director.ts';
import { sendsOf, type Step } from '../program/step.ts';

// Moves that read no message. They rely on the roles that nodes report, on applied entries, and on who sends to whom.

/** Returns the leader of these connected nodes, once it has been the only one for a while. */
export function findLeader(director: Director, nodes: readonly NodeId[], timeouts: number): NodeId | undefined {
  let earlier: NodeId | undefined;
  for (let round = 0; round < 2 * timeouts; round += 1) {
    const steps = director.watch();
    director.wait(director.subject.electionMs / 2);
    const [leader, rival] = nodes.filter((node) => seemsToLead(director, node, nodes, steps()));
    if (leader !== undefined && leader === earlier && rival === undefined) return leader;
    earlier = rival === undefined ? leader : undefined;
  }
  return undefined;
}

export function awaitLeader(director: Director, nodes: readonly NodeId[]): NodeId {
  const leader = findLeader(director, nodes, 12);
  if (leader === undefined) throw new NotReached('No node became the leader');
  return leader;
}

/** Without reported roles, the traffic tells: a follower sends only to its leader, and a candidate only once in a timeout. */
function seemsToLead(director: Director, node: NodeId, nodes: readonly NodeId[], steps: readonly Step[]): boolean {
  if (director.play.machineOf(node).reportsRole) {
    const { role, term } = director.stateOf(node);
    return role === 'leader' && nodes.every((other) => director.stateOf(other).term <= term);
  }
  const sends = steps.filter((step) => step.node === node).flatMap(sendsOf);
  return director.nodes.every((other) => other === node || sends.filter(({ to }) => to === other).length > 1);
}

/** Returns true once each of the nodes has applied one of the commands. */
export function awaitApplied(
  director: Director,
  nodes: readonly NodeId[],
  commands: readonly string[],
  timeouts: number,
): boolean {
  const waiting = new Set(nodes);
  const isLast = ({ node, outputs }: Step): boolean => {
    if (outputs.some((output) => output.type === 'apply' && commands.includes(output.command ?? ''))) {
      waiting.delete(node);
    }
    return waiting.size === 0;
  };
  return director.play.steps.some(isLast) || director.waitFor(isLast, timeouts * director.subject.electionMs);
}

/** Gives writes to the leader, and returns true once the nodes have applied the last one. */
export function commitWrites(director: Director, leader: NodeId, nodes: readonly NodeId[], count = 1): boolean {
  const commands = Array.from({ length: count }, () => director.write(leader));
  return awaitApplied(director, nodes, commands.slice(-1), 1 + count / 2);
}

/** The leader of a cluster of three, and its followers. */
export function awaitRoles(director: Director): readonly [leader: NodeId, first: NodeId, second: NodeId] {
  const leader = awaitLeader(director, director.nodes);
  const [first = leader, second = leader] = director.nodes.filter((node) => node !== leader);
  return [leader, first, second];
}
