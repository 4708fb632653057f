import { look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { kickServer, showStatus } from './guide.ts';

export const messages: readonly KnownMessage[] = [
  {
    id: 'ovsdb-truncated',
    words: ['entries from end of log'],
    meaning: 'A server dropped entries at the end of its log, because they were never committed.',
    steps: [look('Check that clients repeated the writes that got no answer.')],
    weight: 'symptom',
  },
  {
    id: 'ovsdb-misrouted',
    about: 'identity',
    words: ['misrouted message'],
    pattern: /\(addressed to /,
    meaning:
      'The cluster still counts an old ID as a member, but the server there lost its data and joined again under another ID.',
    steps: [kickServer('Remove the old member that the message is addressed to.')],
    weight: 'cause',
  },
  {
    id: 'ovsdb-not-synced',
    words: ['past last synced index'],
    meaning: 'A server held messages back, because entries were not on its disk yet.',
    steps: [look('Check whether the disk was full or slow.')],
    weight: 'symptom',
  },
  {
    id: 'ovsdb-file-damaged',
    about: 'data',
    words: ['bytes starting at offset'],
    pattern: /error reading|syntax error: /,
    meaning:
      'A server found its database file damaged. It started all the same, and forgot all that follows the damage, even its votes.',
    steps: [showStatus('Check that it has caught up with the leader.')],
    weight: 'cause',
  },
  {
    id: 'ovsdb-probe-unanswered',
    words: ['no response to inactivity probe'],
    meaning: 'The server closed a connection, because the client or peer was silent.',
    steps: [look('If it repeats, check the load on both sides, and the interval of the probe.')],
    weight: 'noise',
    isGeneric: true,
  },
];
