import { look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { KEEP_IDENTITY, repairData } from './guide.ts';

export const messages: readonly KnownMessage[] = [
  {
    id: 'c-raft-entries-missing',
    words: ['is past last snapshot'],
    meaning: 'The server does not start, because entries are missing between its snapshot and a segment file.',
    steps: repairData,
    isFatal: true,
    isDataDamaged: true,
    avoid: KEEP_IDENTITY,
    weight: 'cause',
  },
  {
    id: 'c-raft-segment-short',
    words: ['entries (expected'],
    pattern: /load closed segment/,
    meaning: 'The server does not start, because a segment file lacks entries. A full disk can cause that.',
    steps: (setting) => [look('Check the free space.'), ...repairData(setting)],
    isFatal: true,
    isDataDamaged: true,
    avoid: KEEP_IDENTITY,
    weight: 'cause',
  },
  {
    id: 'c-raft-file-damaged',
    words: ['load closed segment', 'load open segment', 'LZ4F_decompress'],
    pattern:
      /load (?:closed|open) segment .*(?:preamble|checksum|corrupt|short read|format version)|raft_start\(\).*LZ4F_decompress/,
    meaning:
      'The server does not start, because a segment or snapshot file is damaged. This often follows a power cut or a hard reset.',
    steps: repairData,
    isFatal: true,
    isDataDamaged: true,
    avoid: KEEP_IDENTITY,
    weight: 'cause',
  },
];
