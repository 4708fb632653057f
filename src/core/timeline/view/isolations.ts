import type { NodeId } from '../../raft/types.ts';
import { type Action, type DirectedLink, movedBy } from '../../run/action.ts';
import { isAlone, linkKey, linksBetween, sideOf } from '../../run/links.ts';
import { changeWorld, isSameData, type World } from '../../run/world.ts';
import type { ActionEvent } from '../events/event.ts';

/**
 * The cuts of a world do not tell why a link is cut, and two isolations can cut the same link. So the view keeps the network twice:
 * the world has all cuts, and `cuts` here has those that the same actions would have made without the isolations of `nodes`. Taking
 * back one isolation heals the links that neither those cuts nor another isolation cover.
 */
export interface Isolations {
  readonly nodes: readonly NodeId[];
  readonly cuts: ReadonlySet<string>;
}

/**
 * _Undo_ rewinds a simulated cluster, and the isolations with it. On a real cluster it is a command of cuts and heals, which do not tell
 * what they stand for. So the view keeps the state before each command, and returns to the last one if an _Undo_ restores its cuts.
 */
export interface IsolationHistory extends Isolations {
  readonly steps: readonly Step[];
  /** The command that has returned to this state. */
  readonly undoId?: string;
}

interface Step {
  readonly commandId: string;
  readonly action: Action;
  readonly worldCuts: ReadonlySet<string>;
  readonly isolations: Isolations;
}

const MAX_STEPS = 100;
const noIsolations: Isolations = { nodes: [], cuts: new Set() };

const keyOf = ({ from, to }: DirectedLink): string => linkKey(from, to);

/** The links that are cut only because of the isolation of this node. */
export function listOwnCuts({ nodes, cuts }: Isolations, world: World, node: NodeId): readonly DirectedLink[] {
  const others = world.nodes.filter((id) => id !== node && !nodes.includes(id));
  return linksBetween(node, others).filter((link) => !cuts.has(keyOf(link)));
}

export function followIsolations(
  known: IsolationHistory | undefined,
  event: ActionEvent,
  before: World,
  after: World,
): IsolationHistory | undefined {
  const { command } = event;
  const isChanged = before.cuts !== after.cuts;
  if (!isChanged && event.action.type !== 'start-node') return known;
  const begun = known?.steps.find(({ commandId }) => commandId === command?.id);
  const isLaterPart = begun !== undefined;
  // A gesture is judged by the world before it, which only its first part sees.
  if (isLaterPart && command?.moved !== undefined) return known;
  // A late part must not undo a newer command.
  if (isLaterPart && begun !== known?.steps.at(-1) && isSameData(begun.action, command?.action)) return known;
  const isolations = known?.nodes.length ? { nodes: known.nodes, cuts: known.cuts } : { nodes: [], cuts: before.cuts };
  const next = changeIsolations(isolations, event, before);
  if (known === undefined) return next.nodes.length === 0 ? undefined : { ...next, steps: [] };
  const { steps } = known;
  if (command === undefined || !isChanged) return { ...known, ...next };
  if (command.isUndo !== true) {
    if (isLaterPart) return { ...next, steps };
    const step = { commandId: command.id, action: command.action, worldCuts: before.cuts, isolations };
    return { ...next, steps: [...steps, step].slice(-MAX_STEPS) };
  }
  if (command.id === known.undoId) return known;
  const last = steps.at(-1);
  const { cuts } = changeWorld(before, command.action, 0);
  const isBack = last?.worldCuts.size === cuts.size && [...cuts].every((key) => last.worldCuts.has(key));
  return isBack ? { ...last.isolations, steps: steps.slice(0, -1), undoId: command.id } : { ...next, steps };
}

/** A real cluster carries out a command in parts. Each part names the whole command, so the later ones change nothing here. */
function changeIsolations(known: Isolations, event: ActionEvent, world: World): Isolations {
  const action = event.command?.action ?? event.action;
  const moved = event.command?.moved ?? movedBy(action);
  if (moved !== undefined && !isReturn(known, world, action, moved)) return moveAway(known, world, action, moved);
  switch (action.type) {
    case 'isolate':
      if (event.isInitial === true) return noIsolations;
      return known.nodes.includes(action.node) ? known : { ...known, nodes: [...known.nodes, action.node] };
    case 'cut':
      return withCuts(
        known,
        action.links.filter((link) => isPlainCut(known, event, world, link)),
      );
    case 'heal':
      return action.links === undefined ? noIsolations : heal(known, world, action.links);
    case 'start-node':
      return addNode(known, world, action.node, action.cutFrom ?? []);
    default:
      return noIsolations;
  }
}

/**
 * Not every part of an isolation names its command: a node can fall silent before it answers, or report its part when the page finds it.
 * A link of an isolated node that is still open can only wait for such a part.
 */
function isPlainCut({ nodes }: Isolations, event: ActionEvent, world: World, link: DirectedLink): boolean {
  if (event.command !== undefined || !(nodes.includes(link.from) || nodes.includes(link.to))) return true;
  return event.isInitial !== true && world.cuts.has(keyOf(link));
}

function withCuts(known: Isolations, links: readonly DirectedLink[]): Isolations {
  return { ...known, cuts: new Set([...known.cuts, ...links.map(keyOf)]) };
}

/** A heal ends the isolation of each node that it touches. Unless it takes that isolation back, the rest of it stays as plain cuts. */
function heal(known: Isolations, world: World, links: readonly DirectedLink[]): Isolations {
  const healed = new Set(links.map(keyOf));
  const touched = known.nodes.filter((node) => links.some(({ from, to }) => from === node || to === node));
  const returned = touched.filter((node) => isTakenBack(known, world, node, healed));
  const rest = touched.flatMap((node) => (returned.includes(node) ? [] : linksBetween(node, world.nodes)));
  return {
    nodes: known.nodes.filter((node) => !touched.includes(node)),
    cuts: new Set([...withCuts(known, rest).cuts].filter((key) => !healed.has(key))),
  };
}

function isTakenBack(known: Isolations, world: World, node: NodeId, healed: ReadonlySet<string>): boolean {
  const own = listOwnCuts(known, world, node);
  return own.length === healed.size && own.every((link) => healed.has(keyOf(link)));
}

/** A drag that does exactly the same as _Reconnect_ takes no node away, so the other isolated nodes keep their links to that node. */
function isReturn(known: Isolations, world: World, action: Action, moved: readonly NodeId[]): boolean {
  if (action.type !== 'heal' || !moved.every((id) => isAlone(world, id))) return false;
  const healed = new Set(action.links?.map(keyOf));
  return known.nodes.some((node) => isTakenBack(known, world, node, healed));
}

/**
 * The groups of a gesture do not tell where an isolated node belongs: on the side n4 n5, a loop around n4 and a loop around n5 give the
 * same groups. `moved` tells it. A node that is still alone stays isolated, keeps its earlier cuts, and loses its links to the moved
 * nodes. It also loses those to each node whose isolation the gesture ends, because that node is now on the side of a moved one. So
 * its return joins no nodes that the gesture has parted. All other links are as the gesture leaves them.
 */
function moveAway(known: Isolations, world: World, action: Action, moved: readonly NodeId[]): Isolations {
  const after = changeWorld(world, action, 0);
  const nodes = known.nodes.filter((node) => isAlone(after, node));
  const gone = [...moved, ...known.nodes.filter((node) => !nodes.includes(node))];
  const covered = new Set(nodes.flatMap((node) => linksBetween(node, world.nodes)).map(keyOf));
  const cuts = new Set([...after.cuts].filter((key) => !covered.has(key) || known.cuts.has(key)));
  return withCuts(
    { nodes, cuts },
    nodes.flatMap((node) => linksBetween(node, gone)),
  );
}

/** Without its isolation, a node would reach a new node that starts on its side. A new node that does reach it ends that isolation. */
function addNode(known: Isolations, world: World, added: NodeId, cutFrom: readonly NodeId[]): Isolations {
  const nodes = known.nodes.filter((node) => cutFrom.includes(node));
  const ended = known.nodes.flatMap((node) => (nodes.includes(node) ? [] : linksBetween(node, world.nodes)));
  const network = { nodes: world.nodes, cuts: withCuts(known, ended).cuts };
  const reached = new Set(world.nodes.flatMap((id) => (cutFrom.includes(id) ? [] : sideOf(network, id))));
  const apart = cutFrom.filter((id) => !nodes.includes(id) || !reached.has(id));
  return { ...withCuts(known, [...ended, ...linksBetween(added, apart)]), nodes };
}
