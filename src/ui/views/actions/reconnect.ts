import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Action, DirectedLink } from '../../../core/run/action.ts';
import { heldUntilUs, isAlone, linkKey, linksBetween, sidesOf } from '../../../core/run/links.ts';
import { type Isolations, listOwnCuts } from '../../../core/timeline/view/isolations.ts';
import { leaderOf } from '../../../core/timeline/view/selectors.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { runningAmong } from '../../../play/cluster-state/network.ts';
import { type ActionItem, actionItem } from './cluster-actions.ts';

/** _Reconnect_ for a node that is alone. It takes back the node's isolation, or else joins the node to one side. */
export function reconnectItem(view: View, node: NodeId): ActionItem {
  const { world } = view;
  const heal = (links: readonly DirectedLink[]): ActionItem =>
    actionItem(view, 'Reconnect', { type: 'heal', links }, 'H');
  const isolations = findIsolations(view);
  const isolated = isolations.nodes;
  const own = isolated.includes(node) ? listOwnCuts(isolations, world, node) : [];
  if (own.length > 0) return { ...heal(own), followUps: keepTroubles(view, own) };
  const item = heal(linksBetween(node, chooseSide(view, node, isolated)));
  const awaited = isolated.filter((other) =>
    listOwnCuts(isolations, world, other).some(({ from, to }) => from === node || to === node),
  );
  if (awaited.length === 0) return item;
  const cause = `${listed(awaited)} ${awaited.length === 1 ? 'is' : 'are'} isolated`;
  return { ...item, reason: `${node} is alone because ${cause}. Reconnect ${listed(awaited, 'or')}.` };
}

/** A real node can refuse its part of an isolation, or a new node can reach it, so only those that are alone count. */
function findIsolations({ isolations, world }: View): Isolations {
  const { nodes = [], cuts = world.cuts } = isolations ?? {};
  return { nodes: world.nodes.filter((id) => nodes.includes(id) && isAlone(world, id)), cuts };
}

/** A heal also ends flapping and clogs, so these actions start them again. */
function keepTroubles({ world, atUs }: View, links: readonly DirectedLink[]): readonly Action[] {
  const groups = new Map<string, Extract<Action, { readonly type: 'flap' | 'clog' }>>();
  const add = (link: DirectedLink, trouble: Extract<Action, { readonly type: 'flap' | 'clog' }>): void => {
    const key = JSON.stringify(trouble);
    groups.set(key, { ...trouble, links: [...(groups.get(key)?.links ?? []), link] });
  };
  for (const link of links) {
    const key = linkKey(link.from, link.to);
    const flap = world.flaps[key];
    if (flap !== undefined) add(link, { type: 'flap', links: [], downMs: flap.downMs, upMs: flap.upMs });
    const forMs = Math.ceil((heldUntilUs(world, key, atUs) - atUs) / 1_000);
    if (forMs > 0) add(link, { type: 'clog', links: [], forMs });
  }
  return [...groups.values()];
}

/**
 * The side that a lone node joins if it has no isolation to take back: not an isolated node, and then the one with most of the nodes of
 * its former side. Among equal ones it is the one with the most running nodes, then the leader's, and then the first.
 */
function chooseSide(view: View, node: NodeId, isolated: readonly NodeId[]): readonly NodeId[] {
  const leader = leaderOf(view);
  const former = view.formerSides?.[node] ?? [];
  const sides = sidesOf(view.world).filter((side) => !side.includes(node));
  const open = keepHighest(sides, (side) => (side.some((id) => isolated.includes(id)) ? 0 : 1));
  const nearest = keepHighest(open, (side) => side.filter((id) => former.includes(id)).length);
  const largest = keepHighest(nearest, (side) => runningAmong(view, side).length);
  const chosen = largest.find((side) => side.some((id) => id === leader)) ?? largest[0] ?? [];
  return view.world.nodes.filter((id) => chosen.includes(id));
}

function keepHighest<Item>(items: readonly Item[], scoreOf: (item: Item) => number): readonly Item[] {
  const highest = Math.max(...items.map(scoreOf));
  return items.filter((item) => scoreOf(item) === highest);
}
