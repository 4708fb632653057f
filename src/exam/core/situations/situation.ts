import { majorityOf } from '../../../core/base/majority.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { firstState, type NodeState } from '../program/node-state.ts';
import type { Rpc, RpcOf } from '../program/rpc.ts';
import { type Send, sendsOf, type Step } from '../program/step.ts';

/**
 * The event without which a scenario proves nothing.
 *
 * A script can run to its end and still miss its aim. For example, it holds the first replies to a candidate, and all of
 * them are refusals. So the condition sees only the recorded steps. It knows neither the script nor which node has which
 * part. It describes the test that a node is put to, and leaves the node's reaction to the referee. It may read inferred
 * state, because it can withhold a pass but never cause a failure.
 */
export interface Situation {
  /** A clause in the present tense, without a full stop: "a candidate receives the same vote twice". */
  readonly words: string;
  readonly occursIn: (steps: PlayedSteps) => boolean;
  /** It can also occur after the faults have ended. */
  readonly includesRecovery?: true;
}

export interface PlayedSteps {
  readonly nodes: readonly NodeId[];
  /** From the start of the nodes to the end of the script. */
  readonly steps: readonly Step[];
  /** So many of the first steps are the set-up. The situation must occur after them. */
  readonly setUpSteps: number;
  /** About the longest election timeout. */
  readonly electionMs: number;
}

/** The play as seen from one step. Its functions walk the steps, so a condition calls them after its cheap tests. */
export interface Context extends Pick<PlayedSteps, 'nodes' | 'electionMs'> {
  readonly majority: number;
  /** The steps before this one, with the set-up. With a node, only its steps. */
  readonly earlier: (node?: NodeId) => readonly Step[];
  readonly later: (node?: NodeId) => readonly Step[];
  /** Just before this step. */
  readonly stateOf: (node: NodeId) => NodeState;
}

/** A message that reaches `node`. */
export interface Delivery<Kind extends Rpc['kind']> extends Pick<Step, 'node' | 'before'> {
  readonly from: NodeId;
  readonly rpc: RpcOf<Kind>;
  readonly messageId: string;
  /** For a reply, the term of its request if that is certain. Otherwise the term of the message. */
  readonly term: number;
  readonly step: Step;
}

/** The situation occurs if one step after the set-up meets the condition. */
export function atStep(words: string, isMet: (step: Step, context: Context) => boolean): Situation {
  return {
    words,
    occursIn: (played) =>
      played.steps.some((step, position) => position >= played.setUpSteps && isMet(step, contextAt(played, position))),
  };
}

/** The situation occurs if a message of one of these kinds arrives, and meets the condition. */
export function atDelivery<Kind extends Rpc['kind']>(
  kinds: readonly Kind[],
  words: string,
  isMet: (delivery: Delivery<Kind>, context: Context) => boolean,
): Situation {
  return atStep(words, (step, context) => {
    const delivery = deliveryIn(step, kinds);
    return delivery !== undefined && isMet(delivery, context);
  });
}

/** The situation occurs if a node starts again, and meets the condition. `last` is its last step before that. */
export function atRestart(words: string, isMet: (last: Step, context: Context, start: Step) => boolean): Situation {
  return atStep(words, (step, context) => {
    const last = step.input.type === 'start' ? context.earlier(step.node).at(-1) : undefined;
    return last !== undefined && isMet(last, context, step);
  });
}

export function deliveriesIn<Kind extends Rpc['kind']>(
  steps: readonly Step[],
  ...kinds: readonly Kind[]
): readonly Delivery<Kind>[] {
  return steps.map((step) => deliveryIn(step, kinds)).filter((delivery) => delivery !== undefined);
}

export function sentIn<Kind extends Rpc['kind']>(
  steps: readonly Step[],
  ...kinds: readonly Kind[]
): readonly (Send & { readonly rpc: RpcOf<Kind> })[] {
  return steps.flatMap(sendsOf).filter((send): send is Send & { readonly rpc: RpcOf<Kind> } => isOf(send.rpc, kinds));
}

/** The reason of a scenario that is not reached, without its full stop. */
export function describeMiss({ words }: Pick<Situation, 'words'>): string {
  return `This situation did not occur: ${words}`;
}

function isOf<Kind extends Rpc['kind']>(rpc: Rpc, kinds: readonly Kind[]): rpc is RpcOf<Kind> {
  return kinds.some((kind) => kind === rpc.kind);
}

function deliveryIn<Kind extends Rpc['kind']>(step: Step, kinds: readonly Kind[]): Delivery<Kind> | undefined {
  const { node, before, input } = step;
  if (input.type !== 'message') return undefined;
  const { from, rpc, messageId } = input;
  const term = input.requestTerm ?? rpc.term;
  return isOf(rpc, kinds) ? { node, before, from, rpc, messageId, term, step } : undefined;
}

function contextAt({ nodes, steps, electionMs }: PlayedSteps, position: number): Context {
  return {
    nodes,
    electionMs,
    majority: majorityOf(nodes.length),
    earlier: (node) => stepsOf(node, steps.slice(0, position)),
    later: (node) => stepsOf(node, steps.slice(position + 1)),
    stateOf: (node) => stepsOf(node, steps.slice(0, position)).at(-1)?.after ?? firstState,
  };
}

function stepsOf(node: NodeId | undefined, steps: readonly Step[]): readonly Step[] {
  return node === undefined ? steps : steps.filter((step) => step.node === node);
}
