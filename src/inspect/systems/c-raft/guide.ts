// The folder of the database also holds the identity of its member, so the advice never says to copy all of it.
import type { Guide, Setting } from '../../model/guide.ts';
import { type Destruction, type Instruction, look, type Step } from '../../model/step.ts';

export const KEEP_IDENTITY =
  'Do not replace or delete local.db or info.yaml, because each member needs its own. Keep cluster.crt and cluster.key, too.';

interface Product {
  readonly listMembers?: string;
  readonly removeMember?: string;
  readonly recover: Instruction<string>;
  readonly raftData: string;
  /** Further steps for the other members after a recovery. */
  readonly afterRecovery?: string;
  /** Replaces these parts of the usual step for a removal. */
  readonly removal?: Pick<Destruction<string>, 'loses' | 'manual'>;
  readonly manual?: string;
}

const GLOBAL = 'Replace only database/global.';
const SEGMENTS = 'remove the old segments, open-* and snapshot-* files, and copy those of the intact member.';
const NEW_MEMBERS = 'also copy cluster.yaml to the other members, and delete their metadata1 and metadata2.';
const BACKEND = '/var/snap/microk8s/current/var/kubernetes/backend';

const products: Readonly<Record<string, Product>> = {
  lxd: {
    listMembers: 'lxc cluster list',
    removeMember: 'lxc cluster remove --force NAME',
    recover: {
      text: 'If several database members remain, use lxd cluster edit instead, and make the lost ones spare.',
      commands: ['sudo lxd cluster recover-from-quorum-loss'],
    },
    raftData: GLOBAL,
    manual: 'https://documentation.ubuntu.com/lxd/en/latest/howto/cluster_recover/',
  },
  incus: {
    listMembers: 'incus cluster list',
    removeMember: 'incus cluster remove --force NAME',
    recover: {
      text: 'Stop incus.socket as well as incus.service on all members. The recovered member must be the first to start.',
      commands: ['sudo incus admin cluster recover-from-quorum-loss'],
    },
    raftData: GLOBAL,
    removal: {
      loses:
        'The cluster forgets that member and what ran on it. Its server must be installed anew before it can run Incus again.',
      manual: 'https://linuxcontainers.org/incus/docs/main/howto/cluster_manage/',
    },
    manual: 'https://linuxcontainers.org/incus/docs/main/howto/cluster_recover',
  },
  microk8s: {
    listMembers: 'microk8s status',
    removeMember: 'microk8s remove-node NAME --force',
    recover: {
      text: 'Before that, take the lost members out of cluster.yaml on all that remain.',
      commands: [
        `sudo /snap/microk8s/current/bin/dqlite -s 127.0.0.1:19001 -c ${BACKEND}/cluster.crt -k ${BACKEND}/cluster.key k8s ".reconfigure ${BACKEND}/ ${BACKEND}/cluster.yaml"`,
      ],
    },
    raftData: `In the folder backend, ${SEGMENTS}`,
    afterRecovery: `Then ${NEW_MEMBERS}`,
    manual: 'https://microk8s.io/docs/restore-quorum',
  },
};

const unknownProduct: Product = {
  recover: {
    text: 'It is recover-from-quorum-loss or cluster edit in LXD and Incus, .reconfigure in MicroK8s, and cluster-recover in Canonical Kubernetes.',
  },
  raftData: `In LXD and Incus, replace only database/global. In MicroK8s and other users of dqlite, ${SEGMENTS}`,
  afterRecovery: `In MicroK8s, ${NEW_MEMBERS}`,
};

const productOf = ({ product = '' }: Setting): Product => products[product] ?? unknownProduct;

function instruct(setting: Setting, text: string, key: 'listMembers' | 'removeMember'): Instruction<string> {
  const command = productOf(setting)[key];
  return command === undefined
    ? {
        text: `${text} Use the line for your product.`,
        commands: Object.values(products).flatMap((product) => product[key] ?? []),
      }
    : { text, commands: [command] };
}

function safeguardsOf({ manual }: Product): Omit<Destruction<string>, 'text'> {
  return {
    risk: 'destroys',
    ...(manual !== undefined && { manual }),
    copy: { text: 'Stop all servers, and back up the database folder of each.' },
    requires: {
      fact: 'manual-check',
      text: 'The member that you recover from is intact and has the newest log. No lost member returns with its old data.',
      check: {
        text: 'Check that this report has the database folders of all remaining members, so that it names the newest log.',
      },
    },
    loses: 'Writes that only the other members have are lost.',
  };
}

export function repairData(setting: Setting): readonly Step[] {
  const product = productOf(setting);
  return [
    {
      ...safeguardsOf(product),
      text: `Give the damaged member the Raft data of the intact member with the newest log. ${product.raftData}`,
    },
    look('Only if no member is intact, look for an older backup. It lacks all later writes.'),
  ];
}

export function recoverQuorum(setting: Setting): readonly Step[] {
  const product = productOf(setting);
  // The recovery ends its log with an entry of term 1: see scripts/upstream-quirks/libraft-recovery-in-term-1.sh.
  const text = [
    'If a majority is gone for good, run the recovery only once, on the member with the newest log.',
    product.recover.text,
    'Then give its Raft data to every other member that remains, or their old logs win elections.',
    'Copy the recovery archive if the command writes one, and otherwise the files.',
    product.raftData,
    product.afterRecovery,
    KEEP_IDENTITY,
  ]
    .filter(Boolean)
    .join(' ');
  return [{ ...safeguardsOf(product), ...product.recover, text }];
}

export const guide: Guide = {
  // MicroK8s often runs in containers of LXD, so it comes first.
  products: {
    microk8s: /\bmicrok8s\.daemon|\/snap\/microk8s\/|:19001\b/,
    incus: /\bincusd\b|\/lib\/incus\//,
    lxd: /^lxd$|\blxd(?:\.daemon|\[\d)|\/(?:snap|lib)\/lxd\//,
  },
  askMembers: (setting) => [
    {
      risk: 'looks',
      ...instruct(setting, 'List the members, which works only while there is a leader.', 'listMembers'),
    },
  ],
  lostPeer: (setting) => [
    {
      ...safeguardsOf(productOf(setting)),
      ...instruct(setting, 'If a member is gone for good, remove it by its NAME.', 'removeMember'),
      copy: { text: 'Back up the database folder of a remaining member.' },
      requires: {
        fact: 'others-have-majority',
        text: 'The other members have a leader, and are a majority.',
        check: instruct(setting, 'Check that the cluster answers without that member.', 'listMembers'),
      },
      loses: 'The cluster forgets that member and what ran on it. The member cannot return with its data.',
      ...productOf(setting).removal,
    },
  ],
  lostMajority: recoverQuorum,
  damagedData: repairData,
};
