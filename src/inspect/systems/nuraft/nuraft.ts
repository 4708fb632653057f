import type { SystemReader } from '../../model/evidence.ts';
import { readLogsOnly } from '../../facts/history/read-history.ts';
import { facts } from './facts.ts';
import { guide } from './guide.ts';
import { messages } from './messages.ts';

/** Reads the logs of NuRaft, as in ClickHouse Keeper. */
export const nuraft: SystemReader = {
  name: 'nuraft',
  title: 'NuRaft (ClickHouse Keeper)',
  words: ['is elected as leader for term', '[VOTE INIT]', '[BECOME FOLLOWER]', 'INIT RAFT SERVER'],
  read: readLogsOnly,
  facts,
  messages,
  guide,
};
