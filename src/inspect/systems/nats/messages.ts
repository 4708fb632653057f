import { change, look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { removeServer, reportStreams } from './guide.ts';

const restart = change(
  'Fix that, and copy the store folder. Then restart the server. Its streams with memory storage survive only on other replicas.',
);

export const messages: readonly KnownMessage[] = [
  {
    id: 'nats-stalled',
    words: ['NO quorum, stalled'],
    meaning: 'A stream or consumer could not reach a majority of its replicas, so it took no writes.',
    steps: [look('Check the servers of the replicas that are offline.', 'nats stream report'), removeServer],
    weight: 'symptom',
  },
  {
    id: 'nats-disabled',
    words: ['resources, will be DISABLED', 'space, will be DISABLED'],
    meaning: 'A write to the store failed, so the server turned JetStream off.',
    steps: [look('Check the free space, the limits of JetStream and the error before this line.'), restart],
    avoid: 'Do not delete files in the store folder to make room.',
    lastsUntil: 'nats-started',
    weight: 'cause',
  },
  {
    id: 'nats-no-routes',
    words: ['Waiting for routing to be established'],
    meaning: 'The server has no route to another one yet. That is normal just after a start.',
    steps: [look('If it goes on, check the routes in the cluster block.')],
    weight: 'noise',
  },
  {
    id: 'nats-rebuild',
    words: ['Stream state outdated', 'from index errored: prior state file'],
    meaning: 'The server rebuilds an index, because it was not shut down in order.',
    steps: [look('Check why the process ended.')],
    weight: 'noise',
  },
  {
    id: 'nats-files-gone',
    about: 'data',
    words: ['no such file or directory'],
    pattern: /\] RAFT \[/,
    meaning: 'A file or the folder of this Raft group is gone. It may have been removed while the server ran.',
    steps: [
      look(
        'Find out whether the stream or consumer was deleted then, or whether something else removes files in the store folder.',
      ),
    ],
    weight: 'cause',
  },
  {
    id: 'nats-log-damaged',
    about: 'data',
    words: ['malformed or corrupt message'],
    pattern: /RAFT \[/,
    meaning: 'The server found a damaged entry in the Raft log of the group that the line names.',
    steps: [look('Check the storage of this server.'), reportStreams],
    lastsUntil: 'nats-started',
    avoid: 'Do not restart the server before you have a copy of its store folder.',
    weight: 'cause',
  },
  {
    id: 'nats-write-failed',
    words: ['Critical write error'],
    pattern: /(?:RAFT|Filestore) \[/,
    meaning: 'A write failed, so the Raft group or the store that the line names has stopped on this server.',
    steps: [
      look('Read the error in the line. Check the free space, the permissions and the health of the disk.'),
      reportStreams,
      restart,
    ],
    avoid: 'Do not restart the server before you have a copy of its store folder.',
    lastsUntil: 'nats-started',
    weight: 'cause',
  },
  {
    id: 'nats-not-permitted',
    words: ['disabling JetStream'],
    pattern: /permission denied/,
    meaning: 'The server has no permission to write to its store, so it turned JetStream off.',
    steps: [look('Check the owner and the permissions of store_dir, and that its volume is not read-only.'), restart],
    lastsUntil: 'nats-started',
    weight: 'cause',
  },
  {
    id: 'nats-removed',
    about: 'identity',
    words: ['JetStream being DISABLED'],
    meaning: 'The server was removed from the cluster, so it turned JetStream off.',
    steps: [look('Find out whether that was intended.'), reportStreams],
    lastsUntil: 'nats-started',
    weight: 'cause',
  },
  {
    id: 'nats-started',
    words: ['Starting JetStream'],
    meaning: 'JetStream has started.',
    steps: [],
    isHidden: true,
    weight: 'noise',
  },
];
