import { entryRange } from '../../../timeline/describe/words.ts';
import type { MemberDisk } from '../../evidence.ts';

/** A database from a data folder has no hash, unlike a backup. */
export const RESTORE = 'etcdutl snapshot restore COPY/member/snap/db --skip-hash-check --data-dir NEW_FOLDER';

const REBUILD: readonly string[] = [
  'Otherwise stop all members, copy their data folders, and rebuild the cluster from the newest intact member. A member counts as intact if only its write-ahead log is damaged.',
  'Restore COPY, the copy of that one folder, on each member. That loses the last writes if they are only in the write-ahead log.',
  `  ${RESTORE}`,
  // Members that joined one by one have different lists. With the old token, a lost member could return with its old data.
  'Give each member its own --name and --initial-advertise-peer-urls. Give all the same --initial-cluster, which lists them all, and the same new --initial-cluster-token. Then start each on its NEW_FOLDER.',
  'For Kubernetes, add --bump-revision 1000000000 --mark-compacted. Before etcd 3.5, the tool is etcdctl.',
  'In k3s and RKE2, run --cluster-reset on the intact member instead. Start it without the flag, and let the others join with an empty server/db.',
  'In Docker Swarm, run docker swarm init --force-new-cluster on the intact manager instead, and let the other managers join again.',
  'Restore a backup only if no intact member is newer, because a backup lacks all later writes.',
];

/** The next step for a member whose data is damaged. */
export const REPLACE_OR_REBUILD = [
  'If the others have a majority, remove the member and add it again with an empty data folder.',
  ...REBUILD,
].join('\n');

export const recoverySteps: readonly string[] = [
  'If the cluster has lost its majority:',
  '  If a majority of the members can still start with their own data, start them. They elect a leader and keep every confirmed entry.',
  ...REBUILD.map((step) => `  ${step}`),
];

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
