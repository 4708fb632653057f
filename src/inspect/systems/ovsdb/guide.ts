import type { Guide } from '../../model/guide.ts';
import { look, type Step } from '../../model/step.ts';

const manual = 'https://www.openvswitch.org/support/dist-docs/ovsdb.7.html';

export function showStatus(text: string): Step {
  return look(
    `${text} SOCKET is the control socket of a server, and DB is a name such as OVN_Northbound.`,
    'ovs-appctl -t SOCKET cluster/status DB',
  );
}

export function kickServer(text: string): Step {
  return {
    risk: 'destroys',
    text: `${text} Use its ID, the control SOCKET of the leader, and the name of the database as DB.`,
    commands: ['ovs-appctl -t SOCKET cluster/kick DB ID'],
    manual,
    copy: { text: 'Copy the database file of the leader.' },
    requires: {
      fact: 'others-have-majority',
      text: 'The other servers have a leader, and are a majority.',
      check: showStatus('Check that the other servers have a leader.'),
    },
    loses: 'That server can never return with its database file. Removing the wrong one can cost the majority.',
  };
}

export const guide: Guide = {
  askMembers: [showStatus('Ask each server for its leader and its members.')],
  lostPeer: [kickServer('If a server is gone for good, remove it.')],
  lostMajority: [
    {
      risk: 'destroys',
      text: 'If the missing servers are gone for good, stop the rest, and make a new cluster from the newest database FILE. Start its server with new.db in place of FILE, and add the others with ovsdb-tool join-cluster. ADDRESS is its Raft address, as in tcp:HOST:PORT.',
      commands: [
        'ovsdb-tool cluster-to-standalone standalone.db FILE',
        'ovsdb-tool create-cluster new.db standalone.db ADDRESS',
      ],
      manual,
      copy: { text: 'Copy the database file of each remaining server.' },
      requires: {
        fact: 'manual-check',
        text: 'That file has the newest log and no discarded entries, and the lost servers never return.',
        check: { text: 'Add the database files of all remaining servers to this report, which then compares them.' },
      },
      loses: 'Writes that the file lacks are lost. Entries that were discarded or never committed are applied.',
    },
  ],
  changedAddress: [
    kickServer(
      'If a server must keep its new address, remove it. Then add it with a new file from ovsdb-tool join-cluster.',
    ),
  ],
};
