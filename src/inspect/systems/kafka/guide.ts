import type { Guide } from '../../model/guide.ts';
import { type Destruction, look, type Step } from '../../model/step.ts';

const manual = 'https://kafka.apache.org/42/operations/kraft';
const QUORUM = 'kafka-metadata-quorum.sh --bootstrap-server BROKER';
const BROKER = 'BROKER is the host and port of a running broker.';

export const describeQuorum: Step = {
  ...look(
    `Ask for the leader and the voters, which works only while there is a leader. ${BROKER}`,
    `${QUORUM} describe --status`,
  ),
  manual,
};

const safeguards: Omit<Destruction<string>, 'text' | 'loses'> = {
  risk: 'destroys',
  manual,
  copy: { text: 'Copy the metadata folder of each controller: metadata.log.dir, or else the first of log.dirs.' },
  // A leader alone is not enough, because a controller without data can help one that lags to win.
  requires: {
    fact: 'manual-check',
    text: 'The other controllers are a majority, and have all committed metadata.',
    check: {
      text: `Check that a majority of the controllers has a Lag of 0. ${BROKER}`,
      commands: [`${QUORUM} describe --replication`],
    },
  },
};

export function removeController(text: string): Step {
  return {
    ...safeguards,
    text: `${text} ID and DIRECTORY are its node ID and directory ID in the list of voters.`,
    commands: [`${QUORUM} remove-controller --controller-id ID --controller-directory-id DIRECTORY`],
    loses: 'The quorum loses that copy of the metadata. Removing the wrong controller can cost the majority.',
  };
}

export const guide: Guide = {
  firstTerm: 1,
  askMembers: [describeQuorum],
  lostPeer: [
    removeController('If a controller of a dynamic quorum (Kafka 3.9 or newer) is gone for good, remove it.'),
    {
      ...safeguards,
      text: 'If controller.quorum.voters lists it, format and start a new one with the same node.id and address instead. CLUSTER is the cluster.id of the others, and FILE has the settings of the new one.',
      commands: ['kafka-storage.sh format --cluster-id CLUSTER --config FILE'],
      manual: 'https://kafka.apache.org/42/operations/hardware-and-os/',
      loses: 'A controller without data can elect one that lags. Committed metadata is then lost.',
    },
  ],
  lostMajority: [
    {
      ...look(
        'If the missing controllers are gone for good, look for their disks, and keep a copy of each remaining metadata folder. Kafka has no command to regain a majority, and new controllers can elect a leader without your metadata.',
      ),
      manual,
    },
  ],
};
