import type { Guide } from '../../model/guide.ts';
import { type Destruction, look, type Step } from '../../model/step.ts';

const manual = 'https://www.rabbitmq.com/docs/quorum-queues';

function showQueue(text: string): Step {
  return look(
    `${text} QUEUE is the name of the queue, and VHOST its virtual host.`,
    'rabbitmq-queues quorum_status --vhost VHOST QUEUE',
  );
}

export const replaceMember: Step = {
  risk: 'destroys',
  text: 'Delete the member of QUEUE in VHOST on this NODE, and add it again. The leader then sends it the messages.',
  commands: [
    'rabbitmq-queues delete_member --vhost VHOST QUEUE NODE',
    'rabbitmq-queues add_member --vhost VHOST QUEUE NODE',
  ],
  manual,
  copy: {
    text: 'Stop this node, copy its data folder, and start it again. Its other queues need a majority without it meanwhile.',
  },
  // The same damage is often on several nodes, so an earlier leader proves nothing.
  requires: {
    fact: 'manual-check',
    text: 'The other members of the queue have a leader, and are a majority.',
    check: showQueue('Check that the other members run and have a leader.'),
  },
  loses: 'Messages that only this member has are lost.',
};

export function forgetNode(text: string): Destruction<string> {
  return {
    risk: 'destroys',
    text: `${text} NODE is its name, as in rabbit@HOST.`,
    commands: ['rabbitmqctl forget_cluster_node NODE'],
    manual: 'https://www.rabbitmq.com/docs/clustering#removing-nodes',
    copy: {
      text: 'Export the definitions, and copy the data folder of that node if it still exists.',
      commands: ['rabbitmqctl export_definitions definitions.json'],
    },
    // One queue with a leader proves nothing about the others.
    requires: {
      fact: 'manual-check',
      text: 'Each quorum queue and stream has a leader and a majority on the other nodes.',
      check: showQueue(
        'Check for each queue that the other members have a leader. For a stream, use rabbitmq-streams stream_status.',
      ),
    },
    loses:
      'The classic queues of that node are deleted with their messages. So is its copy of each quorum queue and stream.',
  };
}

export const guide: Guide = {
  askMembers: [showQueue('Ask for the leader and the members.')],
  lostPeer: [forgetNode('If a node is gone for good, remove it.')],
  lostMajority: [
    {
      risk: 'destroys',
      text: 'If most members of a queue are gone for good, the manual says to delete the queue and declare it again. To keep its messages, first try this internal function on the node with its newest log. It makes that node the only member.',
      commands: [
        `rabbitmqctl eval 'rabbit_quorum_queue:force_shrink_member_to_current_member(<<"VHOST">>, <<"QUEUE">>).'`,
      ],
      manual,
      copy: {
        text: 'Copy the data folder of each remaining node. Only the copy of a stopped node is reliable, but a stopped node can fail to start while its peers are down.',
      },
      requires: {
        fact: 'manual-check',
        text: 'That node has the newest log of the queue, and the lost nodes never return.',
        check: showQueue('Compare the terms and log indexes of the remaining members.'),
      },
      loses:
        'Messages that this node lacks are lost, and acknowledged ones can return. Deleting the queue loses all its messages.',
    },
  ],
};
