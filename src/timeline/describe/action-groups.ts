import { listed } from '../../base/text.ts';
import type { NodeId } from '../../raft/types.ts';
import type { TimedAction } from '../run/action.ts';
import { numberOf } from '../run/world.ts';

/** A reload of the page stops the nodes and the clients, and the power returns at the same moment. */
export function isReload(actions: readonly TimedAction[]): boolean {
  const [failure, last] = actions.slice(-2);
  return (
    last?.action.type === 'power-return' &&
    failure?.action.type === 'power-failure' &&
    failure.action.clients &&
    failure.atUs === last.atUs &&
    actions.slice(0, -1).every(({ action }) => action.type === 'power-failure' && action.region === undefined)
  );
}

/** One name for actions that a person knows as one: `Reload`, `Add n6 to n9`, `Kill n1 and n4`. Undefined for a mix. */
export function nameAsOne(actions: readonly TimedAction[]): string | undefined {
  if (isReload(actions)) return 'Reload';
  const added = actions.flatMap(({ action }) => {
    const change = action.type === 'change-membership' ? action.change : undefined;
    return change?.type === 'add-voter' || change?.type === 'add-learner' ? [change.node] : [];
  });
  // A new node is started first, and then added.
  const started = actions.flatMap(({ action }) => (action.type === 'start-node' ? [action.node] : []));
  if (added.length > 0 && added.length + started.length === actions.length) {
    return `Add ${nameNodes([...started, ...added])}`;
  }
  for (const [type, verb] of [
    ['kill', 'Kill'],
    ['revive', 'Revive'],
  ] as const) {
    const nodes = new Set(actions.flatMap(({ action }) => (action.type === type ? [action.node] : [])));
    if (nodes.size > 0 && nodes.size === actions.length) return `${verb} ${nameNodes([...nodes])}`;
  }
  return undefined;
}

function nameNodes(nodes: readonly NodeId[]): string {
  const sorted = [...new Set(nodes)].sort((one, other) => numberOf(one) - numberOf(other));
  if (sorted.length <= 2) return listed(sorted);
  const [first = '', last = ''] = [sorted[0], sorted.at(-1)];
  return numberOf(last) - numberOf(first) === sorted.length - 1 ? `${first} to ${last}` : `${sorted.length} nodes`;
}
