import { entryRange } from '../../../timeline/describe/words.ts';
import type { MemberDisk } from '../../evidence.ts';

/** A database from a data folder has no hash, unlike a backup. */
const RESTORE = 'etcdutl snapshot restore COPY/member/snap/db --skip-hash-check --data-dir NEW_FOLDER';
const FOR_KUBERNETES = 'For Kubernetes, add --bump-revision 1000000000 --mark-compacted.';
const BACKUP_LAST = 'Restore a backup only if no intact member is newer, because a backup lacks all later writes.';

/** The next step for a member whose data is damaged. */
export const REPLACE_OR_REBUILD = [
  'If the others have a majority, remove the member and add it again with an empty data folder.',
  'Otherwise stop all members, copy their data folders, and rebuild the cluster from the newest intact member.',
  `Restore its copy on each member, with the --name and --initial-* flags of that member: ${RESTORE}.`,
  'That loses the last writes if they are only in the write-ahead log.',
  FOR_KUBERNETES,
  'In k3s and RKE2, run --cluster-reset on the intact member instead.',
  BACKUP_LAST,
].join(' ');

export const recoverySteps: readonly string[] = [
  'If the cluster has lost its majority:',
  '  If a majority of the members can still start, start them. They elect a leader and keep every confirmed entry.',
  '  Otherwise stop all members, copy their data folders, and rebuild the cluster from the newest intact member.',
  '  Restore its copy on each member, with the --name and --initial-* flags of that member:',
  `    ${RESTORE}`,
  `  ${FOR_KUBERNETES} Before etcd 3.5, the tool is etcdctl.`,
  '  In k3s and RKE2, run --cluster-reset on the intact member instead. In Docker Swarm, run docker swarm init --force-new-cluster there.',
  `  ${BACKUP_LAST}`,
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
