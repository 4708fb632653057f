import { change, look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { askRoles, repairData } from './guide.ts';

const KEEP_FILES =
  'Do not delete single changelogs or snapshots, and do not empty several servers at once. Both can lose data.';

export const messages: readonly KnownMessage[] = [
  {
    id: 'nuraft-removed',
    about: 'identity',
    words: ['this node has been removed, stepping down', 'from the cluster, will step down itself'],
    meaning: 'This server is no longer in the member list of the cluster.',
    steps: [look('Compare raft_configuration and server_id on all servers.')],
    weight: 'cause',
  },
  {
    id: 'nuraft-log-damaged',
    words: ['must be log corruption'],
    meaning: 'A committed entry in the Raft log of this server is empty.',
    steps: repairData,
    isDataDamaged: true,
    isFatal: true,
    avoid: KEEP_FILES,
    weight: 'cause',
  },
  {
    id: 'nuraft-pre-vote-rejected',
    words: ['[PRE-VOTE] rejected by quorum', 'too many pre-vote rejections'],
    meaning: 'A majority hears from a leader, but this server does not.',
    steps: [look('Check that the leader reaches this server at the address in the member list.')],
    weight: 'cause',
  },
  {
    id: 'nuraft-not-active',
    words: ['because the server is not active yet', 'Keeper server rejected the connection'],
    meaning: 'Keeper turned a client away. It does so while it starts, has no leader or is far behind.',
    steps: [askRoles],
    weight: 'symptom',
  },
  {
    id: 'nuraft-same-term-leader',
    about: 'identity',
    words: ['Request from another leader'],
    meaning:
      'This leader got entries from a leader of the same term. It may be calling itself, because its ID and its address do not belong together.',
    steps: [look('Check that server_id on each server is the ID of its own host in raft_configuration.')],
    weight: 'cause',
  },
  // Older versions drop the log and go on.
  {
    id: 'nuraft-log-dropped',
    about: 'data',
    words: ['Some records were lost, last'],
    pattern: /Hopefully will/,
    meaning: 'Keeper found a gap in its log. It goes on without the later entries, and needs them from a leader.',
    steps: [askRoles],
    avoid: KEEP_FILES,
    endsWithLeader: true,
    weight: 'cause',
  },
  {
    id: 'nuraft-entries-missing',
    words: ['Some records were lost, last'],
    meaning:
      'Keeper does not start, because entries are missing between its snapshot and its changelogs, or between two changelogs.',
    steps: [
      look('Check that the folders of the log and of the snapshots are both mounted, and have not changed.'),
      ...repairData,
    ],
    avoid: KEEP_FILES,
    isDataDamaged: true,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'nuraft-log-not-applied',
    words: ['Failed to preprocess stored log'],
    meaning: 'Keeper stopped, because it could not apply an entry of its log. Usually its stored data is damaged.',
    steps: [
      look('Read the error in the line. A lack of memory or an older version needs no repair of the data.'),
      ...repairData,
    ],
    avoid: KEEP_FILES,
    isDataDamaged: true,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'nuraft-snapshot-unreadable',
    about: 'data',
    words: ['to load from latest snapshot'],
    meaning:
      'Keeper does not start, because it cannot load its newest snapshot. That is damaged, or from a newer version.',
    steps: [
      look('Read the error in the line.'),
      change('After a downgrade, run the newer version again.'),
      ...repairData,
    ],
    avoid: KEEP_FILES,
    isFatal: true,
    weight: 'cause',
  },
];
