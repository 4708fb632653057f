import type { SystemReader } from '../../model/evidence.ts';
import { readLogsOnly } from '../../facts/history/read-history.ts';
import { facts } from './facts.ts';
import { guide } from './guide.ts';
import { messages } from './messages.ts';

/** Reads the logs of the controller quorum of Kafka 3 and 4. */
export const kafka: SystemReader = {
  name: 'kafka',
  title: 'Kafka (KRaft)',
  words: ['Completed transition to '],
  read: readLogsOnly,
  facts,
  messages,
  guide,
};
