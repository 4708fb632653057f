import type { NodeId } from '../../raft/types.ts';
import type { DirectedLink } from '../../run/action.ts';
import { isAlone, linkKey, linksBetween, sideOf } from '../../run/links.ts';
import { changeWorld, type World } from '../../run/world.ts';
import type { ActionEvent } from '../events/event.ts';

/**
 * The cuts of a world do not tell why a link is cut, and two isolations can cut the same link. So the view keeps the network twice:
 * the world has all cuts, and `cuts` here has those that the same actions would have made without the isolations of `nodes`. Taking
 * back one isolation heals the links that neither those cuts nor another isolation cover.
 */
export interface Isolations {
  readonly nodes: readonly NodeId[];
  readonly cuts: ReadonlySet<string>;
  /** The nodes whose isolation was taken back. Undo on a real cluster isolates such a node again with a `cut`. */
  readonly returned: readonly NodeId[];
}

const keyOf = ({ from, to }: DirectedLink): string => linkKey(from, to);

/** The links that are cut only because of the isolation of this node. */
export function listOwnCuts({ nodes, cuts }: Isolations, world: World, node: NodeId): readonly DirectedLink[] {
  const others = world.nodes.filter((id) => id !== node && !nodes.includes(id));
  return linksBetween(node, others).filter((link) => !cuts.has(keyOf(link)));
}

/** A real cluster carries out a command in parts. Each part names the whole command, so the later ones change nothing here. */
export function followIsolations(
  known: Isolations | undefined,
  { action: part, command, isInitial }: ActionEvent,
  before: World,
  after: World,
): Isolations | undefined {
  const action = command?.action ?? part;
  if (before.cuts === after.cuts && action.type !== 'start-node') return known;
  const { nodes = [], returned = [] } = known ?? {};
  const present = known !== undefined && nodes.length > 0 ? known : { nodes, returned, cuts: before.cuts };
  const isolate = (node: NodeId): Isolations =>
    nodes.includes(node)
      ? present
      : { ...present, nodes: [...nodes, node], returned: returned.filter((id) => id !== node) };
  if (action.type === 'isolate' && isInitial !== true) return isolate(action.node);
  if (known === undefined) return undefined;
  switch (action.type) {
    case 'cut': {
      const isOwn = (node: NodeId): boolean => action.links.every(({ from, to }) => from === node || to === node);
      const again = command?.isUndo && [...nodes, ...returned].find(isOwn);
      if (again !== undefined && isAlone(changeWorld(before, action, 0), again)) return isolate(again);
      return withCuts(present, action.links);
    }
    case 'heal':
      return action.links && heal(present, before, action.links);
    case 'start-node':
      return addNode(present, before, action.node, action.cutFrom ?? []);
    default:
      return undefined;
  }
}

function withCuts(known: Isolations, links: readonly DirectedLink[]): Isolations {
  return { ...known, cuts: new Set([...known.cuts, ...links.map(keyOf)]) };
}

/** A heal ends the isolation of each node that it touches. Unless it takes that isolation back, the rest of it stays as plain cuts. */
function heal(known: Isolations, world: World, links: readonly DirectedLink[]): Isolations {
  const healed = new Set(links.map(keyOf));
  const touched = known.nodes.filter((node) => links.some(({ from, to }) => from === node || to === node));
  const returned = touched.filter((node) => {
    const own = listOwnCuts(known, world, node);
    return own.length === healed.size && own.every((link) => healed.has(keyOf(link)));
  });
  const rest = touched.flatMap((node) => (returned.includes(node) ? [] : linksBetween(node, world.nodes)));
  return {
    nodes: known.nodes.filter((node) => !touched.includes(node)),
    cuts: new Set([...withCuts(known, rest).cuts].filter((key) => !healed.has(key))),
    returned: [...known.returned, ...returned],
  };
}

/** Without its isolation, a node would reach a new node that starts on its side. A new node that does reach it ends that isolation. */
function addNode(known: Isolations, world: World, added: NodeId, cutFrom: readonly NodeId[]): Isolations {
  const nodes = known.nodes.filter((node) => cutFrom.includes(node));
  const ended = known.nodes.flatMap((node) => (nodes.includes(node) ? [] : linksBetween(node, world.nodes)));
  const network = { nodes: world.nodes, cuts: known.cuts };
  const reached = new Set(world.nodes.flatMap((id) => (cutFrom.includes(id) ? [] : sideOf(network, id))));
  const apart = cutFrom.filter((id) => !nodes.includes(id) || !reached.has(id));
  return { ...withCuts(known, [...ended, ...linksBetween(added, apart)]), nodes };
}
