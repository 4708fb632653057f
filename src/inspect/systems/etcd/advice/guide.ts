import type { Guide } from '../../../model/guide.ts';
import { change } from '../../../model/step.ts';
import {
  askLeader,
  changedAddress,
  changedScheme,
  listMembers,
  lostPeer,
  rebuild,
  recoverOldData,
  removeMember,
  replaceOrRebuild,
} from './repairs.ts';

export const etcdGuide: Guide = {
  firstTerm: 2,
  products: {
    // RKE2 is built from k3s, so its lines can name both. A host can have any name, so the bare word tells nothing.
    rke2: /^rke2(?:-server)?$|\brke2(?:\[\d+\]|-server\.service| is up| v1\.)|\/rancher\/rke2\/|\+rke2r\d/,
    k3s: /^k3s$|\bk3s(?:\[\d+\]|\.service| is up| v1\.)|\/rancher\/k3s\/|\+k3s\d/,
    'k3s-or-rke2':
      /not a member of the etcd cluster|to etcd cluster \[|duplicate node name found|cluster-reset|Failed to test data store|finish joining etcd|Alarm on etcd |disarm etcd alarms|NOSPACE disarm|Errors present on etcd cluster|\d-k3s\d/,
    kubeadm: /\/etc\/kubernetes\/pki\/etcd\//,
    swarm: /\bmodule=(?:node\/)?raft\b|\/docker\/swarm\/|\bswarmkit\b|\braft_id=/,
  },
  version: /etcd(?: Version: |-version": ?")(\d+)\.(\d+)/,
  productsWithDefaultUrl: ['rke2', 'k3s', 'k3s-or-rke2'],
  askMembers: (setting) => [askLeader(setting), listMembers(setting)],
  lostPeer,
  lostMajority: (setting) => [
    change(
      'If too few members run for a majority, bring others back with their own data and addresses. That loses nothing.',
    ),
    rebuild(setting),
  ],
  changedAddress,
  changedScheme,
  takenAddress: (setting) => [removeMember(setting, 'Remove the old member, then let the new one join.')],
  foundedAgain: recoverOldData,
  damagedData: replaceOrRebuild,
};
