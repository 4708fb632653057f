import type { Guide } from '../../model/guide.ts';
import { type Destruction, type Instruction, look, type Step } from '../../model/step.ts';

const manual = 'https://docs.nats.io/jetstream/disaster_recovery';
const copy: Instruction<string> = { text: 'Copy the store_dir of each remaining server.' };

export const reportStreams = look('Check the leader and the replicas of each stream.', 'nats stream report');

// A leader of the metadata proves nothing about the streams.
const requires: Destruction<string>['requires'] = {
  fact: 'manual-check',
  text: 'Each stream of that server has a leader and a majority of current replicas on other servers.',
  check: {
    text: 'In each account, check the leader and the replicas of each stream.',
    commands: ['nats stream report'],
  },
};

export const removeServer: Step = {
  risk: 'destroys',
  text: 'If a server is gone for good, remove it with the system account. NAME is its server_name. A server that replaces it needs another name.',
  commands: ['nats server cluster peer-remove NAME'],
  manual: 'https://docs.nats.io/jetstream/clustering/administration',
  copy,
  requires,
  loses: 'A stream whose only replica was on that server loses its messages.',
};

const listStreams: Instruction<string> = {
  text: 'Check which streams and messages each remaining server has. MONITOR is the address of its monitoring port.',
  commands: ["curl 'http://MONITOR/jsz?accounts=true&streams=true'"],
};

export const guide: Guide = {
  firstTerm: 1,
  askMembers: [look('With the system account, list the servers and their leader.', 'nats server report jetstream')],
  lostPeer: [removeServer],
  lostMajority: [
    {
      risk: 'destroys',
      text: 'If the missing servers are gone for good, lower the quorum of the metadata, which needs NATS 2.15. With the system account, send $JS.API.META.RESCUE with the number of remaining servers as quorum_needed. Remove the lost servers within 5 minutes, because the old quorum then returns.',
      manual: 'https://docs.nats.io/reference/jetstream/api/meta/rescue',
      copy,
      requires: {
        fact: 'manual-check',
        text: 'The lost servers never return, and all remaining ones run.',
        check: listStreams,
      },
      loses: 'Changes of streams and consumers that only the lost servers had are lost.',
    },
    {
      risk: 'destroys',
      text: 'Without that rescue, start new servers under the server_name of the lost ones, one at a time. From NATS 2.12 on, the election can wait until all of them run. A stream without a replica needs a backup.',
      manual,
      copy,
      requires: {
        fact: 'manual-check',
        text: 'The lost servers never return, and all remaining ones run. Before NATS 2.12, servers that are still empty must never be a majority.',
        check: listStreams,
      },
      loses: 'Messages that only the lost servers had are lost. A majority of new servers can erase a whole stream.',
    },
  ],
};
