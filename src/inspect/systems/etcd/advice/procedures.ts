// How each product that holds etcd does the same jobs. `repairs.ts` says when, and at what risk.
import type { Setting } from '../../../model/guide.ts';
import type { Instruction } from '../../../model/step.ts';
import { etcdctl, etcdutlOf, isRancher, manualOf, rancherProgramOf, toolNoteOf } from './tools.ts';

type Job =
  /** Shows whether there is a leader. It works without one. */
  | 'status'
  | 'list'
  /** Needs a cluster that works. */
  | 'backUp'
  | 'copyAll'
  | 'remove'
  /** Removes a member, and adds it again without its data. */
  | 'replace'
  /** Makes a new cluster from the data of one member. */
  | 'rebuild'
  | 'restoreBackup';
type Procedures = Readonly<Record<Job, Instruction<string>>>;

export function proceduresOf(setting: Setting): Procedures {
  if (isRancher(setting)) return ofRancher(setting);
  if (setting.product === 'swarm') return ofSwarm;
  return setting.product === 'kubeadm' ? ofKubeadm(setting) : ofEtcd(setting);
}

// Members that joined one by one have different lists. With the old token, a lost member could return with its old data.
const RESTORE =
  'to each member of the new cluster, and restore it there with its own NAME and PEER_URL. All get the same MEMBERS (NAME=PEER_URL of each, with commas) and the same NEW_TOKEN, a word not used before.';
const BUMP = '--bump-revision 1000000000 --mark-compacted';
const REPLACE =
  'Stop that member. On its machine, take its MEMBER_ID out if it is listed, move its DATA_DIR to a new place OLD_DIR, and add it with its NAME and PEER_URL.';

/** `ending` says how to go on, and `flags` end the command. */
function restoresOf(
  setting: Setting,
  ending: string,
  manual: string,
  flags = '',
): Pick<Procedures, 'rebuild' | 'restoreBackup'> {
  const from = (what: string, file: string): Instruction<string> => ({
    text: `Bring ${what} ${RESTORE} ${ending}${toolNoteOf(setting)}`,
    commands: [
      `${etcdutlOf(setting)} snapshot restore ${file} --data-dir NEW_FOLDER --name NAME --initial-advertise-peer-urls PEER_URL --initial-cluster MEMBERS --initial-cluster-token NEW_TOKEN${flags}`,
    ],
    manual,
  });
  return {
    // A database from a data folder has no hash, unlike a backup.
    rebuild: from('SOURCE, the copy from that one member,', 'SOURCE/member/snap/db --skip-hash-check'),
    restoreBackup: from('its file LAST_BACKUP', 'LAST_BACKUP'),
  };
}

function ofEtcd(setting: Setting): Procedures {
  const list = etcdctl(setting, 'member list -w table');
  const remove = etcdctl(setting, 'member remove MEMBER_ID');
  const manual = manualOf(setting, 'runtime-configuration');
  return {
    status: {
      text: 'Ask all members whether they have a leader. ENDPOINTS are their client URLs, with commas.',
      commands: [etcdctl(setting, 'endpoint status -w table', 'ENDPOINTS')],
      asksForOutput: true,
    },
    list: {
      text: 'List the members. ENDPOINT is the client URL of one that has a leader.',
      commands: [list],
      asksForOutput: true,
    },
    backUp: {
      text: 'Save a backup in a new file BACKUP. ENDPOINT is the client URL of a working member that has your data.',
      commands: [etcdctl(setting, 'snapshot save BACKUP')],
    },
    copyAll: {
      text: 'Stop all members, and copy their data folders: each DATA_DIR to a new folder COPY.',
      commands: ['cp -a DATA_DIR COPY'],
    },
    remove: { text: 'The list has its MEMBER_ID.', commands: [list, remove], manual },
    replace: {
      text: `${REPLACE} Then start it with the settings that the last command prints.`,
      commands: [list, remove, 'mv DATA_DIR OLD_DIR', etcdctl(setting, 'member add NAME --peer-urls=PEER_URL')],
      manual,
    },
    ...restoresOf(
      setting,
      `Then start each on its NEW_FOLDER. For Kubernetes, add ${BUMP}, which old patch releases lack. If k3s, RKE2 or an operator manages this etcd, follow its manual instead.`,
      manualOf(setting, 'recovery'),
    ),
  };
}

function ofKubeadm(setting: Setting): Procedures {
  const plain = ofEtcd(setting);
  const manual = 'https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/';
  return {
    ...plain,
    copyAll: {
      text: 'On all control plane nodes, take etcd.yaml and kube-apiserver.yaml out of /etc/kubernetes/manifests. When the pods have stopped, copy DATA_DIR (by default /var/lib/etcd) to a new folder COPY.',
      commands: ['cp -a DATA_DIR COPY'],
    },
    remove: { ...plain.remove, manual },
    replace: {
      ...plain.replace,
      text: `${REPLACE} It stops when you take etcd.yaml out of /etc/kubernetes/manifests. Put the file back with the --initial-cluster and --initial-cluster-state that the last command prints.`,
      manual,
    },
    ...restoresOf(
      setting,
      'Then set the hostPath of etcd-data in etcd.yaml to NEW_FOLDER, put both files back, and restart the other parts of the control plane. Use the same NEW_FOLDER on all nodes, and set it as etcd.local.dataDir in the ConfigMap kubeadm-config. Otherwise kubeadm upgrade returns to the old data. Old releases of the tool lack the last two flags.',
      manual,
      ` ${BUMP}`,
    ),
  };
}

function ofRancher(setting: Setting): Procedures {
  const product = rancherProgramOf(setting);
  const doubt =
    setting.product === product
      ? ''
      : ' The lines could also be of RKE2. There, write rke2 for k3s, stop with rke2-killall.sh, which kills all pods, and start rke2-server.';
  const [service, manual] =
    product === 'k3s'
      ? ['k3s', 'https://docs.k3s.io/cli/etcd-snapshot']
      : ['rke2-server', 'https://docs.rke2.io/datastore/backup_restore'];
  const folder = `/var/lib/rancher/${product}/server`;
  // The etcd of RKE2 is a pod, which outlives the service.
  const stop = product === 'k3s' ? 'systemctl stop k3s' : 'rke2-killall.sh';
  const killed = product === 'k3s' ? '' : ` ${stop} kills all pods of the server, which can lose their unsaved data.`;
  const start = `systemctl start ${service}`;
  const reset = `Run the reset only there, with the flags of its service but without the setting "server". On each other server, move ${folder}/db away, let "server" name the first one, and start it.`;
  return {
    status: {
      text: 'Ask on each server whether etcd works. The answer "ok" means that it has a majority.',
      commands: ['kubectl get --raw /readyz/etcd'],
    },
    list: { text: 'List the nodes on a server that works.', commands: ['kubectl get nodes -o wide'] },
    backUp: {
      text: `Save a backup on a working server that has your data. Keep ${folder}/token with it.${doubt}`,
      commands: [`${product} etcd-snapshot save`],
    },
    copyAll: {
      text: `Stop all servers, and copy the data and the token of each to a new folder COPY.${killed}${doubt}`,
      commands: [stop, `cp -a ${folder} COPY`],
    },
    remove: {
      text: 'Delete its node NODE on a working server, which takes it out of etcd. NODE is the name of the member without its last part. If a new server has the same node name, stop that one first. If no such node is listed, install etcdctl and use its member remove.',
      commands: ['kubectl get nodes -o wide', 'kubectl delete node NODE'],
      manual,
    },
    replace: {
      text: `Stop that server, delete its node NODE if it is listed, and move its database to a new place OLD_DIR. Run kubectl on a working server, and the other commands on NODE. Before the start, the setting "server" must name a working server, in place of cluster-init.${killed}`,
      commands: [stop, 'kubectl delete node NODE', `mv ${folder}/db OLD_DIR`, start],
      manual,
    },
    rebuild: {
      text: `Its write-ahead log must be intact, too. ${reset}`,
      commands: [`${product} server --cluster-reset`, start],
      manual,
    },
    restoreBackup: {
      text: `Choose a server that has its file LAST_BACKUP, by default in ${folder}/db/snapshots. If S3 is configured, add --etcd-s3=false to restore a local file. ${reset}`,
      commands: [`${product} server --cluster-reset --cluster-reset-restore-path=LAST_BACKUP`, start],
      manual,
    },
  };
}

const SWARM_MANUAL = 'https://docs.docker.com/engine/swarm/admin_guide/';
const COPY_SWARM = [
  'systemctl stop docker.socket docker',
  'cp -a /var/lib/docker/swarm COPY',
  'systemctl start docker',
];
const UNLOCK =
  'With autolock, get the unlock key before you stop Docker, and run docker swarm unlock after each start.';
const REMOVE_MANAGER = ['docker node demote NODE', 'docker node rm NODE'];
const NEW_SWARM = 'docker swarm init --force-new-cluster --advertise-addr ADDRESS:2377';
const LIST_NODES = {
  text: 'List the nodes on each manager. That works only where there is a leader.',
  commands: ['docker node ls'],
};

const ofSwarm: Procedures = {
  status: LIST_NODES,
  list: LIST_NODES,
  backUp: {
    text: `Copy the data of a working manager to a new folder COPY. Its containers stop meanwhile, and the swarm can lack a majority. ${UNLOCK}`,
    commands: COPY_SWARM,
  },
  copyAll: {
    text: `Copy the data of each manager to a new folder COPY. Its containers stop meanwhile. ${UNLOCK}`,
    commands: COPY_SWARM,
  },
  remove: {
    text: 'Run this on a working manager. NODE is the name of the lost one.',
    commands: REMOVE_MANAGER,
    manual: SWARM_MANUAL,
  },
  replace: {
    text: 'Stop Docker on that manager, NODE, and move its /var/lib/docker/swarm away. Run this on a working manager. Then start Docker on NODE, and run there what the last command prints.',
    commands: [...REMOVE_MANAGER, 'docker swarm join-token manager'],
    manual: SWARM_MANUAL,
  },
  rebuild: {
    text: 'Run this only on that manager, with its ADDRESS. Then let the other managers join again.',
    commands: [NEW_SWARM],
    manual: SWARM_MANUAL,
  },
  restoreBackup: {
    text: 'On one manager, stop Docker, put the backup in the place of /var/lib/docker/swarm, and start Docker. Run this there, with its ADDRESS. Then let the other managers join again.',
    commands: [NEW_SWARM],
    manual: SWARM_MANUAL,
  },
};
