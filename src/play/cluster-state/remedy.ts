import { isVoter, type NodeId } from '../../core/raft/types.ts';
import type { Action } from '../../core/run/action.ts';
import { linksAmong, linkState, sidesOf } from '../../core/run/links.ts';
import { worldAfter, losesAll, type World } from '../../core/run/world.ts';
import { presentConfiguration } from '../../core/timeline/view/membership.ts';
import type { NodeView, View } from '../../core/timeline/view/view.ts';
import { endOfLog } from './elections.ts';
import { isRunning } from './network.ts';
import { canVoteAgain, hasLateMessages, hasVotedFor, judgeByRaft } from './progress.ts';
import type { ViewContext } from './view-context.ts';
import { isFit } from './timing.ts';

/** The steps after which the cluster commits again. All of them are needed. With stopped timers, a person may also have to start an election. */
export interface Remedy {
  readonly healsCuts: boolean;
  /** Some links lose every message. */
  readonly endsLoss: boolean;
  /** Any `count` of these nodes must be revived or resumed. */
  readonly nodes: readonly NodeId[];
  readonly count: number;
}

const known = new WeakMap<World, { readonly facts: string; readonly remedy: Remedy | undefined }>();

/** Finds a small remedy by trying it on the facts. Undefined if none is sure to help. */
export function findRemedy(context: ViewContext): Remedy | undefined {
  const { world } = context.view;
  const facts = summarize(context);
  if (known.get(world)?.facts !== facts) known.set(world, { facts, remedy: searchRemedy(context) });
  return known.get(world)?.remedy;
}

/**
 * What a remedy depends on, apart from the world. A search in a large cluster takes longer than a frame, and without a quorum most
 * events are failed elections. Those change only votes, timers and terms, and a term matters only by whether it exceeds a leader's.
 * A vote matters only if the candidate could not get it again.
 */
function summarize(context: ViewContext): string {
  const { view, nowUs } = context;
  const nodes = Object.values(view.nodes);
  const leaders = nodes.filter(({ role }) => role === 'leader');
  return JSON.stringify([
    hasLateMessages(context, nodes),
    linksAmong(view.world.nodes).filter(({ from, to }) => linkState(view.world, from, to, nowUs) !== undefined),
    nodes.map((node) => [
      leaders.map(({ id, term }) => [id, node.term > term]),
      [endOfLog(node), node.base.index, node.commitIndex, node.configuration],
      [node.halted, node.diskId, node.isRemoved, isFit(context, node)],
      listOldVoters(context, node),
    ]),
  ]);
}

/** Those who voted for a candidate, and could not do so now. */
function listOldVoters(context: ViewContext, candidate: NodeView): readonly NodeId[] {
  if (candidate.role !== 'candidate') return [];
  const { view } = context;
  return Object.values(view.nodes)
    .filter((voter) => voter !== candidate && hasVotedFor(voter, candidate))
    .filter((voter) => !isRunning(view, voter) || !canVoteAgain(context, voter, candidate))
    .map(({ id }) => id);
}

function searchRemedy(context: ViewContext): Remedy | undefined {
  const { view } = context;
  const { world } = view;
  const configuration = presentConfiguration(view);
  const stopped = world.nodes.filter((id) => canReturn(view, id));
  const voters = stopped.filter((id) => isVoter(configuration, id));
  const hasCuts = world.cuts.size > 0;
  const hasLoss = linksAmong(world.nodes).some(({ from, to }) => losesAll(world, from, to));
  const repairs = [
    { healsCuts: false, endsLoss: false },
    { healsCuts: false, endsLoss: true },
    { healsCuts: true, endsLoss: false },
    { healsCuts: true, endsLoss: true },
  ].filter(({ healsCuts, endsLoss }) => (hasCuts || !healsCuts) && (hasLoss || !endsLoss));
  const ofLinks = repairs.slice(1).find((repair) => helps(context, repair, []));
  if (ofLinks !== undefined) return { ...ofLinks, nodes: [], count: 0 };
  for (const repair of repairs) {
    const pool = [voters, stopped].find((nodes) => nodes.length > 0 && helps(context, repair, nodes));
    if (pool !== undefined) return { ...repair, ...chooseNodes(pool, (nodes) => helps(context, repair, nodes)) };
  }
  return undefined;
}

/** A node does not start from a damaged or swapped disk, stops again on a full one, and does not count with an emptied one. */
function canReturn({ world, nodes }: View, id: NodeId): boolean {
  const machine = world.machines[id];
  if (machine?.diskId !== undefined && machine.diskId !== nodes[id]?.diskId) return false;
  if (machine === undefined || machine.status === 'up') return false;
  return machine.drive === id && machine.writes === 'kept' && machine.damage.every(({ type }) => type === 'torn-write');
}

/** The most choices of several nodes that are tried one by one. */
const MAX_CHOICES = 12;

/** Offers a choice among the nodes if every choice works. Otherwise it names nodes that are enough. */
function chooseNodes(
  pool: readonly NodeId[],
  works: (nodes: readonly NodeId[]) => boolean,
): Pick<Remedy, 'nodes' | 'count'> {
  // A trial that works costs the most, so the search starts with few nodes.
  let enough = pool.map((_, place) => pool.slice(0, place + 1)).find(works) ?? pool;
  for (const id of enough.toReversed()) {
    const fewer = enough.filter((other) => other !== id);
    if (fewer.length > 0 && works(fewer)) enough = fewer;
  }
  const choices = enough.reduce((product, _, place) => (product * (pool.length - place)) / (place + 1), 1);
  const isAnyEnough = (enough.length === 1 || choices <= MAX_CHOICES) && listChoices(pool, enough.length).every(works);
  return { nodes: isAnyEnough ? pool : enough, count: enough.length };
}

function listChoices(pool: readonly NodeId[], count: number): readonly (readonly NodeId[])[] {
  if (count === 0) return [[]];
  if (count > pool.length) return [];
  return pool.flatMap((id, place) => listChoices(pool.slice(place + 1), count - 1).map((rest) => [id, ...rest]));
}

type Repair = Pick<Remedy, 'healsCuts' | 'endsLoss'>;

function helps(context: ViewContext, { healsCuts, endsLoss }: Repair, nodes: readonly NodeId[]): boolean {
  const { view, nowUs } = context;
  const actions: Action[] = nodes.map((node) => ({
    type: view.world.machines[node]?.status === 'paused' ? 'resume' : 'revive',
    node,
  }));
  actions.push({ type: 'set-elections', isManual: false });
  if (healsCuts) actions.push({ type: 'heal', links: undefined });
  if (endsLoss) actions.push({ type: 'set-links', links: undefined, quality: { loss: 0 } });
  const world = worldAfter(view.world, actions, nowUs);
  const repaired = { ...context, view: { ...view, world } };
  return sidesOf(world).some((side) => judgeByRaft(repaired, side).type === 'can');
}
