// Values from the manual or the source of each product. No test runs these products.
import { expect, it } from 'vitest';
import { describeSteps } from '../../src/inspect/model/describe-steps.ts';
import { type Advice, stepsOf } from '../../src/inspect/model/guide.ts';
import { guide as dqlite } from '../../src/inspect/systems/c-raft/guide.ts';
import { etcdGuide as etcd } from '../../src/inspect/systems/etcd/advice/guide.ts';
import { guide as hashicorp } from '../../src/inspect/systems/hashicorp/guide.ts';
import { guide as kafka } from '../../src/inspect/systems/kafka/guide.ts';
import { guide as natsGuide } from '../../src/inspect/systems/nats/guide.ts';
import { nats } from '../../src/inspect/systems/nats/nats.ts';
import { ovsdb } from '../../src/inspect/systems/ovsdb/ovsdb.ts';
import { recoveries as patroni } from '../../src/inspect/systems/pysyncobj/guide.ts';
import { guide as rabbitmq, replaceMember } from '../../src/inspect/systems/rabbitmq/guide.ts';

const textOf = (advice: Advice | undefined, product?: string): string =>
  describeSteps(stepsOf(advice, { product })).join('\n');

it.each<readonly [string, string, Advice | undefined, RegExp]>([
  ['consul', 'tries force-leave before remove-peer', hashicorp.lostPeer, /consul force-leave.*remove-peer/s],
  ['nomad', 'tries force-leave before remove-peer', hashicorp.lostPeer, /nomad server force-leave.*remove-peer/s],
  ['nomad', 'keeps the keys that old versions store outside Raft', hashicorp.lostMajority, /1\.9.*server\/keystore/],
  ['vault', 'joins an emptied server before it unseals it', hashicorp.damagedData, /raft join, and only then unseal/],
  ['kubeadm', 'keeps the restored folder in an upgrade', etcd.lostMajority, /etcd\.local\.dataDir.*kubeadm-config/],
  ['rke2', 'warns of killed pods in a reset', etcd.lostMajority, /rke2-killall\.sh kills all pods/],
  ['rke2', 'warns of killed pods in a replacement', etcd.changedAddress, /cluster-init\. rke2-killall\.sh kills/],
  ['k3s-or-rke2', 'warns of killed pods', etcd.lostMajority, /rke2-killall\.sh, which kills all pods/],
  ['rke2', 'turns S3 off to restore a local file', etcd.damagedData, /--etcd-s3=false/],
  ['swarm', 'gets the unlock key before a removal', etcd.lostPeer, /unlock key before you stop Docker/],
  ['swarm', 'gets the unlock key before a recovery', etcd.lostMajority, /unlock key before you stop Docker/],
  ['incus', 'stops the socket that would start the daemon', dqlite.lostMajority, /Stop incus\.socket/],
  ['incus', 'says that a removed server needs a new installation', dqlite.lostPeer, /installed anew/],
  [
    'microk8s',
    'leaves no old Raft file after a recovery',
    dqlite.lostMajority,
    /open-\*.*copy cluster\.yaml.*delete their metadata1 and metadata2/,
  ],
  ['rabbitmq', 'copies a stopped node', [replaceMember], /Stop this node, copy its data folder, and start it again/],
  ['rabbitmq', 'warns of a stop without peers', rabbitmq.lostMajority, /fail to start while its peers are down/],
  ['rabbitmq', 'checks streams before it removes a node', rabbitmq.lostPeer, /stream_status.*forget_cluster_node/s],
  ['nats', 'does not reuse the name of a removed server', natsGuide.lostPeer, /needs another name/],
  [
    'nats',
    'names the rescue request and its time limit',
    natsGuide.lostMajority,
    /\$JS\.API\.META\.RESCUE.*quorum_needed.*5 minutes/,
  ],
])('the advice for %s %s', (product, _, advice, expected) => {
  expect(textOf(advice, product)).toMatch(expected);
});

it.each<readonly [string, Advice | undefined, string]>([
  ['consul', hashicorp.lostMajority, '/consul/tutorials/operate-consul/recovery-outage'],
  ['kafka', kafka.lostPeer, '/operations/hardware-and-os/'],
  ['rabbitmq', rabbitmq.lostPeer, '/docs/clustering#removing-nodes'],
  ['incus', dqlite.lostPeer, '/howto/cluster_manage/'],
  ['nats', natsGuide.lostPeer, '/jetstream/clustering/administration'],
  ['patroni', patroni[0]?.steps, '/yaml_configuration.html'],
])('the advice for %s links to the page that has its command', (product, advice, page) => {
  expect(stepsOf(advice, { product }).at(-1)?.manual).toContain(page);
});

it('keeps the votes of a damaged member of MicroK8s', () => {
  expect(textOf(dqlite.damagedData, 'microk8s')).not.toContain('metadata1');
});

it('looks for the streams of NATS in their own account, because /raftz defaults to the system account', () => {
  expect(nats.caution?.join(' ')).toContain('/raftz?acc=ACCOUNT');
});

it('says what check-cluster of OVSDB accepts', () => {
  expect(ovsdb.caution?.join(' ')).toContain('check-cluster accepts logs that end differently');
});
