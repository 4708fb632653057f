import { entryRange } from '../../../core/timeline/describe/words.ts';
import type { MemberDisk } from '../../model/evidence.ts';
import { IF_MAJORITY_LOST, type Recovery } from '../../model/recoveries.ts';
import { change } from '../../model/step.ts';
import { rebuild } from './advice/repairs.ts';

const rebuilding = rebuild({});
/** Data folders do not show which product runs etcd. */
const OTHER_PRODUCTS =
  'In place of this restore, k3s and RKE2 use --cluster-reset, and Docker Swarm uses docker swarm init --force-new-cluster.';

export const recovery: Recovery = {
  condition: IF_MAJORITY_LOST,
  steps: [
    change(
      'If a majority of the members can still start with their own data, start them. They elect a leader and keep every confirmed entry.',
    ),
    { ...rebuilding, text: `${rebuilding.text} ${OTHER_PRODUCTS}` },
  ],
};

/**
 * A restore keeps only what the database has applied, which can be 100 ms behind. `etcd --force-new-cluster` keeps only entries up to the
 * stored commit index, which is behind after a crash. With 3.5.30, both have lost a confirmed write.
 */
export function describeRescue(
  member: string,
  { applied = 0, commit = Infinity, lastIndex }: MemberDisk,
): string | undefined {
  const describeLoss = (command: string, kept: number): readonly string[] =>
    kept >= lastIndex
      ? []
      : [`${command} ${member} can drop ${entryRange(kept + 1, lastIndex)}, which clients may count on.`];
  const losses = [
    // Without the database, the files do not tell what it has applied.
    ...(applied === 0 ? [] : describeLoss('A restore from the database of', applied)),
    ...describeLoss('--force-new-cluster on', commit),
  ];
  return losses.length === 0 ? undefined : losses.join(' ');
}
