import { change } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { forgetNode, replaceMember } from './guide.ts';

const KEEP_FILES = 'Do not delete the queue, or single segment or WAL files. They hold confirmed messages.';

export const messages: readonly KnownMessage[] = [
  {
    id: 'rabbitmq-forced',
    about: 'founding',
    words: ['Forcing cluster change'],
    meaning:
      'A rescue command made this node the only member of a Raft group. Its log lacks the entries that only other nodes had.',
    steps: [change('Add members again on each other NODE.', 'rabbitmq-queues grow NODE all')],
    weight: 'cause',
  },
  {
    id: 'rabbitmq-segment-damaged',
    words: ['ra_log_segment_crc_check_failure'],
    meaning:
      'The member on this node has crashed on a checksum failure in a segment of its log. It no longer takes part in its group.',
    steps: [replaceMember],
    avoid: KEEP_FILES,
    isDataDamaged: true,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'rabbitmq-segment-short',
    words: ['ra_log_segment_unexpected_eof'],
    meaning:
      'The member on this node has crashed, because a segment of its log ends too early. It no longer takes part in its group.',
    steps: [replaceMember],
    avoid: KEEP_FILES,
    isDataDamaged: true,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'rabbitmq-wal-damaged',
    words: ['wal_checksum_validation_failure'],
    meaning:
      'The node does not start, because of a checksum failure in its write-ahead log. All its quorum queues share that log.',
    steps: [
      forgetNode(
        'On another node, remove this one. Then let it join with an empty data folder, and run rabbitmq-queues grow for it.',
      ),
    ],
    avoid: KEEP_FILES,
    isDataDamaged: true,
    isFatal: true,
    weight: 'cause',
  },
];
