import { change, look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { describeQuorum, removeController } from './guide.ts';

export const messages: readonly KnownMessage[] = [
  {
    id: 'kafka-cluster-id',
    about: 'identity',
    words: ['INCONSISTENT_CLUSTER_ID in '],
    meaning: 'Two nodes have different cluster IDs, so they reject each other.',
    steps: [look('Compare cluster.id in meta.properties on all nodes. All must be formatted with the same ID.')],
    avoid: 'Do not format a node that holds the only copy of the metadata.',
    weight: 'cause',
  },
  {
    id: 'kafka-voter-set',
    about: 'identity',
    words: ['INCONSISTENT_VOTER_SET in '],
    meaning: 'Two nodes disagree about which nodes are voters.',
    steps: [look('Compare controller.quorum.voters and node.id on all nodes.')],
    weight: 'cause',
  },
  {
    id: 'kafka-unknown-host',
    words: ['java.net.UnknownHostException'],
    meaning: 'A host name could not be resolved.',
    steps: [
      look(
        'Check the names in controller.quorum.voters. In Kubernetes, the headless service needs publishNotReadyAddresses.',
      ),
    ],
    isGeneric: true,
    weight: 'symptom',
  },
  {
    id: 'kafka-not-registered',
    words: ['unable to register with the controller quorum'],
    meaning: 'The broker shut down, because no active controller registered it in time.',
    steps: [
      look('Check that a majority of the controllers runs, and that the broker reaches their controller listeners.'),
    ],
    isFatal: true,
    weight: 'symptom',
  },
  {
    id: 'kafka-voter-key',
    about: 'identity',
    words: ['sent a voter key', 'INVALID_VOTER_KEY in '],
    meaning:
      'A node has another node ID or directory ID than the list of voters holds, so it cannot vote. Formatting its storage again causes that.',
    steps: [
      describeQuorum,
      look('Compare the voters with the meta.properties of that node.'),
      removeController(
        'If its directory ID has changed, remove the old voter. Run add-controller on that node once it has caught up.',
      ),
    ],
    avoid: 'Do not format another controller.',
    weight: 'cause',
  },
  {
    id: 'kafka-leader-not-voter',
    words: ['not one of the voters'],
    pattern: /Cannot transition to Follower/,
    meaning:
      'The node stopped, because the leader is not in its list of voters. Its controller.quorum.voters differs from that of the controllers.',
    steps: [
      change(
        'Correct controller.quorum.voters on this node, so that it is the same as on the leader. Then start the node again.',
      ),
      describeQuorum,
    ],
    avoid: 'Do not format its storage, because the data is not at fault.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'kafka-voters-changed',
    words: ['Configured voter set'],
    pattern: /different from the voter set/,
    meaning: 'The node does not start, because controller.quorum.voters differs from the voters that it has stored.',
    steps: [
      look('Compare the two lists in the line with the setting on the controllers.'),
      change(
        'If the setting was changed to add or drop controllers, undo that. A static quorum cannot change its voters safely.',
      ),
    ],
    avoid: 'Do not delete quorum-state on a controller, although the message suggests it. It holds the vote.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'kafka-other-identity',
    about: 'identity',
    words: ['Invalid cluster.id in', 'Stored node id '],
    pattern: /meta\.properties/,
    meaning: 'The node does not start, because a data folder has another cluster ID or node ID than expected.',
    steps: [
      look('Compare meta.properties in each data folder with the settings. Check that the right volumes are mounted.'),
    ],
    avoid: 'Do not delete meta.properties or format the folder before you know whose data it holds.',
    isFatal: true,
    weight: 'cause',
  },
];
