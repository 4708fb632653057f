import type { Guide, Setting } from '../../model/guide.ts';
import { change, type Destruction, type Instruction, look, type Step } from '../../model/step.ts';

interface Product {
  readonly listPeers: string;
  /** Shows which servers are alive. The member list does not. */
  readonly showHealth: string | readonly string[];
  /** Shows the Raft index of one server, also without a leader. */
  readonly showIndex: string;
  readonly saveSnapshot: string;
  readonly removePeer: string;
  /** The manuals prefer it to remove-peer for a server that gossip still lists. */
  readonly forceLeave?: string;
  /** Paths are relative to the data folder. */
  readonly raftData: string;
  readonly peersFile: string;
  /** A check to make before a server starts with peers.json. */
  readonly peersNote?: string;
  readonly start: string;
  /** How an emptied server becomes a member again. */
  readonly rejoin?: string;
  readonly manual: string;
}

const products: Readonly<Record<string, Product>> = {
  consul: {
    listPeers: 'consul operator raft list-peers -stale',
    // Consul has `autopilot state` only since 1.9.
    showHealth: ['consul members', 'consul operator raft list-peers'],
    showIndex: 'consul info',
    saveSnapshot: 'consul snapshot save before.snap',
    removePeer: 'consul operator raft remove-peer -id=ID',
    forceLeave: 'If consul members still lists it, first try consul force-leave with its node name.',
    raftData: 'all files',
    peersFile: 'raft/peers.json',
    start: 'start',
    manual: 'https://developer.hashicorp.com/consul/tutorials/operate-consul/recovery-outage',
  },
  nomad: {
    listPeers: 'nomad operator raft list-peers -stale',
    showHealth: 'nomad server members',
    showIndex: 'nomad agent-info',
    saveSnapshot: 'nomad operator snapshot save before.snap',
    removePeer: 'nomad operator raft remove-peer -peer-id=ID',
    forceLeave: 'If nomad server members still lists it, first try nomad server force-leave with that name.',
    // server/keystore stays, because the snapshots of some versions lack its keys.
    raftData: 'server/raft',
    peersFile: 'server/raft/peers.json',
    peersNote: 'Before Nomad 1.9, one of them must have the keys in server/keystore, because Raft does not hold them.',
    start: 'start',
    manual: 'https://developer.hashicorp.com/nomad/docs/manage/outage-recovery',
  },
  vault: {
    listPeers: 'vault operator raft list-peers',
    showHealth: 'vault operator raft autopilot state',
    showIndex: 'vault status',
    saveSnapshot: 'vault operator raft snapshot save before.snap',
    removePeer: 'vault operator raft remove-peer ID',
    raftData: 'both vault.db and raft/',
    peersFile: 'raft/peers.json',
    start: 'start and unseal',
    rejoin: 'Start it, let it join by retry_join or vault operator raft join, and only then unseal it.',
    manual: 'https://developer.hashicorp.com/vault/tutorials/raft/raft-lost-quorum',
  },
};

const sentences = (...texts: readonly (string | undefined)[]): string => texts.filter(Boolean).join(' ');

const productOf = ({ product = '' }: Setting): Product | undefined => products[product];

/** Lines of the library alone do not tell the product, so the reader then chooses the command. */
function instruct(
  setting: Setting,
  text: string,
  commandOf: (product: Product) => string | readonly string[],
): Instruction<string> {
  const product = productOf(setting);
  return product === undefined
    ? { text: `${text} Use the line for your product.`, commands: Object.values(products).flatMap(commandOf) }
    : { text, commands: [product].flatMap(commandOf) };
}

const ask: typeof instruct = (...parts) => ({ ...instruct(...parts), asksForOutput: true });

function manualOf(setting: Setting): { readonly manual?: string } {
  const manual = productOf(setting)?.manual;
  return manual === undefined ? {} : { manual };
}

/** A sealed server of Vault keeps its Raft port closed, so to its peers it looks like one that is gone. */
export const unseal: Step = {
  ...change(
    'Ask each server of Vault for its status, and unseal each one that is initialized and sealed. ADDRESS is the URL of its API. Repeat the second command with another key until it is unsealed. Each start seals it again. With auto-unseal, make its key service work and restart it instead.',
    'vault status -address=ADDRESS',
    'vault operator unseal -address=ADDRESS',
  ),
  manual: 'https://developer.hashicorp.com/vault/docs/concepts/seal',
};

const mayBeVault = ({ product = 'vault' }: Setting): boolean => product === 'vault';

function saveSnapshot(setting: Setting, text: string): Instruction<string> {
  const where = mayBeVault(setting)
    ? 'In Vault, do that on the active server, because it fails on a standby.'
    : undefined;
  return instruct(setting, sentences(text, where), (product) => product.saveSnapshot);
}

export function listPeers(setting: Setting, text: string): Step {
  return { risk: 'looks', ...ask(setting, text, (product) => product.listPeers) };
}

export function removePeer(setting: Setting, text: string): Destruction<string> {
  return {
    risk: 'destroys',
    ...instruct(setting, `${text} ID is its ID in the member list.`, (product) => product.removePeer),
    ...manualOf(setting),
    copy: saveSnapshot(setting, 'Save a snapshot of the cluster.'),
    requires: {
      fact: 'others-have-majority',
      text: 'The other servers have a leader, and are a majority of the voters.',
      check: ask(
        setting,
        'Check that the other servers are healthy and have a leader.',
        ({ showHealth }) => showHealth,
      ),
    },
    loses: 'The cluster loses that copy of its data. Removing the wrong server can cost the majority.',
  };
}

export function replaceServer(setting: Setting, condition: string): Step {
  const { raftData = 'the Raft data (in Vault also vault.db)', rejoin = 'Start it, and let it join again.' } =
    productOf(setting) ?? {};
  return {
    ...removePeer(
      setting,
      `${condition}, stop the affected server and remove it if it is still listed. Move ${raftData} out of its data folder. ${rejoin}`,
    ),
    copy: saveSnapshot(setting, 'Copy the data folder of the affected server. Save a snapshot on another one.'),
    loses: 'Everything that only that server has is lost.',
  };
}

export function writePeersFile(setting: Setting, condition: string): Step {
  const {
    peersFile = 'raft/peers.json (in Nomad below server/)',
    start = 'start',
    peersNote,
  } = productOf(setting) ?? {};
  return {
    risk: 'destroys',
    text: sentences(
      `${condition}, write the same ${peersFile} into the data folder of each intact server, then ${start} them. List only these servers, each with its node ID and Raft address: [{"id":"ID","address":"HOST:PORT","non_voter":false}].`,
      peersNote,
    ),
    ...manualOf(setting),
    copy: { text: 'Stop all remaining servers, and copy the data folder of each.' },
    requires: {
      fact: 'manual-check',
      text: 'No server leads, and those that you leave out never return with their old data.',
      check: ask(
        setting,
        sentences(
          'Ask each remaining server for its leader and its Raft index. The one with the highest index must stay. So must an intact one that shows no index, because it can have the newest data.',
          mayBeVault(setting) ? 'A sealed server of Vault shows none, so unseal it first.' : undefined,
        ),
        ({ showIndex }) => showIndex,
      ),
    },
    loses: 'Writes that only the other servers had are lost. Entries that were never committed are applied.',
  };
}

export function repairData(setting: Setting): readonly Step[] {
  return [
    replaceServer(setting, 'If the others have a leader'),
    writePeersFile(setting, 'If the intact servers are too few for a majority'),
    look('Only if no server is intact, look for your newest saved snapshot. It lacks all later writes.'),
  ];
}

export function changeAddress(setting: Setting): readonly Step[] {
  return [
    replaceServer(setting, 'If the list keeps the wrong address, and the others have a leader'),
    writePeersFile(setting, 'If the wrong addresses leave no majority'),
  ];
}

export const guide: Guide = {
  firstTerm: 2,
  // The products mention each other, and hosts have any name. So only names of loggers and default ports count.
  products: {
    nomad:
      /^nomad$|==> Starting Nomad|hashicorp\/nomad\/(?:nomad|command)\b|(?:\] +|"@module":")nomad[.:"]|(?:Node at |Address:|\{Voter \S+ )\S+:4647\b/,
    vault:
      /^vault$|==> Vault server|hashicorp\/vault\/(?:vault|physical|command)\b|(?:\] +|"@module":")(?:storage\.raft|ha\.raft|core)[.:"]|storage of type raft|parsing Seal configuration|configuring seal|==> Vault s|(?:Node at |Address:|\{Voter \S+ )\S+:8201\b/,
    consul:
      /^consul$|==> Starting Consul|start Consul server|hashicorp\/consul\/(?:agent|command)\b|(?:\] +|"@module":")(?:agent\.server|consul)[.:"]|server_rejoin_age_max|(?:Node at |Address:|\{Voter \S+ )\S+:8300\b/,
  },
  askMembers: (setting) => [
    listPeers(
      setting,
      setting.product === 'vault'
        ? 'List the members. That needs a leader, so run vault status on each server if it fails.'
        : 'List the members on each server.',
    ),
  ],
  unseal: ({ product }) => (product === 'vault' ? [unseal] : []),
  lostPeer: (setting) => [
    removePeer(setting, sentences('If a server is gone for good, remove it.', productOf(setting)?.forceLeave)),
  ],
  lostMajority: (setting) => [writePeersFile(setting, 'If the missing servers are gone for good')],
  changedAddress: changeAddress,
  damagedData: repairData,
};
