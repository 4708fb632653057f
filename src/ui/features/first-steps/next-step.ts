import type { NodeId } from '../../../raft/types.ts';
import { sidesOf } from '../../../timeline/run/links.ts';
import { leaderOf } from '../../../timeline/view/selectors.ts';
import type { View } from '../../../timeline/view/view.ts';

/** The steps for a first visitor, in their order. The browser stores these names. */
export const steps = ['write', 'kill', 'revive', 'split', 'learn'] as const;

export type Step = (typeof steps)[number];

/** Returns the steps that a person has taken between two views, however they did it. */
export function stepsTaken(before: View, after: View): readonly Step[] {
  const statusOf = (view: View, id: NodeId): string | undefined => view.world.machines[id]?.status;
  const changed =
    after.world === before.world ? [] : after.world.nodes.filter((id) => statusOf(before, id) !== statusOf(after, id));
  const last = after.requests.last();
  const taken: Readonly<Record<Step, boolean>> = {
    write: last !== before.requests.last() && last?.outcome?.type === 'committed' && last.operation.type !== 'get',
    kill: changed.some((id) => statusOf(after, id) === 'down'),
    revive: changed.some((id) => statusOf(before, id) === 'down'),
    split: sidesOf(after.world).length > sidesOf(before.world).length,
    learn: false,
  };
  return steps.filter((step) => taken[step]);
}

/** A step, and the node that it is about. */
export interface Offer {
  readonly step: Step;
  readonly node?: NodeId;
}

/** Returns the next hint. There is none while the cluster is busy with the last one, so that a person watches that. */
export function nextOffer(view: View, done: readonly string[]): Offer | undefined {
  const leader = leaderOf(view);
  const { nodes, machines, cuts } = view.world;
  const isCalm =
    view.leadership.state === 'leader' &&
    cuts.size === 0 &&
    (view.requests.last()?.outcome !== undefined || view.requests.isEmpty());
  if (leader === undefined || !isCalm) return undefined;
  const down = nodes.find((id) => machines[id]?.status === 'down');
  if (!done.includes('write')) return { step: 'write' };
  if (down !== undefined && !done.includes('revive')) return { step: 'revive', node: down };
  if (!done.includes('kill') && nodes.length > 2) return { step: 'kill', node: leader };
  if (!done.includes('split') && nodes.length > 1) return { step: 'split' };
  return done.includes('learn') ? undefined : { step: 'learn' };
}
