import { IF_MAJORITY_LOST, type Recovery } from '../../model/recoveries.ts';
import type { Step } from '../../model/step.ts';

const removeMember: Step = {
  risk: 'destroys',
  text: 'Remove that member, also from partner_addrs in Patroni. LOST is its Raft address, and MEMBER that of a running one.',
  commands: ['syncobj_admin -conn MEMBER -remove LOST'],
  manual: 'https://patroni.readthedocs.io/en/latest/yaml_configuration.html',
  copy: { text: 'Copy the Raft files of each member.' },
  requires: {
    fact: 'others-have-majority',
    text: 'The other members have a leader, and are a majority.',
    check: { text: 'Ask a running MEMBER for its leader.', commands: ['syncobj_admin -conn MEMBER -status'] },
  },
  loses: 'The cluster loses that copy of its data. Removing the wrong member can cost the majority.',
};

const copyNewestLog: Step = {
  risk: 'destroys',
  text: 'Copy the files of the member that you recover from to all others, under their own file names, before you start them. Give new machines the addresses of those that are gone for good.',
  copy: { text: 'Stop all members, and copy the Raft files of each. Stopping Patroni also stops its PostgreSQL.' },
  requires: {
    fact: 'member-has-newest-data',
    text: 'The member that you recover from has the newest log.',
    check: { text: 'Check that this report has the files of all remaining members.' },
  },
  loses:
    'Entries that only the other members have are lost. In Patroni they can hold settings and the name of the primary.',
};

export const recoveries: readonly Recovery[] = [
  { condition: 'If one member is gone for good:', steps: [removeMember] },
  { condition: IF_MAJORITY_LOST, steps: [copyNewestLog] },
];
