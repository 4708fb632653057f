// The folder of the database also holds the identity of its member, so the advice never says to copy all of it.

const STOP_AND_BACK_UP = 'Stop all servers, and back up the database folder of each.';
const RAFT_DATA =
  'In LXD and Incus, replace only database/global. In MicroK8s and other users of dqlite, remove the old segments and snapshot-* files, and copy those of the intact member.';

export const KEEP_IDENTITY =
  'Do not replace or delete local.db or info.yaml, because each member needs its own. Keep cluster.crt and cluster.key, too.';

/** The next step for a member whose data is damaged. */
export const COPY_RAFT_DATA = [
  STOP_AND_BACK_UP,
  'Then give this member the Raft data of the intact member with the newest log.',
  RAFT_DATA,
  'Restore an older backup only if no member is intact.',
].join(' ');

export const recoverySteps: readonly string[] = [
  'If the cluster has lost its majority:',
  `  ${STOP_AND_BACK_UP}`,
  '  Run recover-from-quorum-loss, cluster edit or cluster-recover only once, and on a member with the newest log. It keeps the log of the server where it runs.',
  '  Then give its Raft data to every other member that remains. Otherwise their old logs win elections, because the recovery ends its log with an entry of term 1.',
  '  If the command writes a recovery archive, copy that as the command says. Otherwise copy the files:',
  `    ${RAFT_DATA}`,
  `  ${KEEP_IDENTITY}`,
];
