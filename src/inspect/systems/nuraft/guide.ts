import type { Guide } from '../../model/guide.ts';
import { type Destruction, look, type Step } from '../../model/step.ts';

const manual = 'https://clickhouse.com/docs/guides/oss/deployment-and-scaling/keeper';
const FOLDERS = 'log_storage_path and snapshot_storage_path';
const PORT = 'HOST and PORT are its address for clients.';

export const askRoles = look(
  `Ask each Keeper server for its role, and check that one is the leader. ${PORT}`,
  'echo mntr | nc HOST PORT',
);

const withLeader: Omit<Destruction<string>, 'text' | 'loses'> = {
  risk: 'destroys',
  manual,
  copy: { text: `Copy the folders ${FOLDERS} of each server.` },
  requires: {
    fact: 'others-have-majority',
    text: 'The other servers have a leader, and are a majority.',
    check: askRoles,
  },
};

function recoverQuorum(condition: string): Step {
  return {
    ...withLeader,
    text: `${condition}, list the intact servers and new ones in raft_configuration on all of them. Send rcvr to the intact server with the newest log. Only then start the new servers, each after the last has become a follower.`,
    commands: ['echo rcvr | nc HOST PORT'],
    requires: {
      fact: 'manual-check',
      text: 'That server has the newest intact log, and the lost servers cannot connect again.',
      check: {
        text: `Ask each intact server for last_log_term and last_log_idx. The higher term is newer, then the higher index. ${PORT}`,
        commands: ['echo lgif | nc HOST PORT'],
      },
    },
    loses: 'Writes that this server lacks are lost, so replicated tables can disagree with Keeper.',
  };
}

export const repairData: readonly Step[] = [
  {
    ...withLeader,
    text: `If the others have a leader, stop this server and empty its folders ${FOLDERS}. Start it again, so that the leader sends the data.`,
    loses:
      'Everything that only this server has is lost. For a single Keeper, that is the metadata of all replicated tables.',
  },
  recoverQuorum('If the intact servers are too few for a majority'),
  {
    ...look('If no server is intact, keep all files, and read which choices remain.'),
    manual: 'https://clickhouse.com/docs/knowledgebase/recovering-from-corrupt-keeper-snapshot',
  },
];

export const guide: Guide = {
  firstTerm: 1,
  askMembers: [askRoles],
  lostPeer: [
    {
      ...withLeader,
      text: 'If a server is gone for good, remove it from raft_configuration on all servers. With enable_reconfiguration, use reconfig in clickhouse-keeper-client instead. Give its replacement a new server_id.',
      loses: 'The cluster loses that copy of its data. Removing the wrong server can cost the majority.',
    },
  ],
  lostMajority: [recoverQuorum('If the missing servers are gone for good')],
};
