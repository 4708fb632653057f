import type { Setting } from '../../model/guide.ts';
import { BAD_HEADER, damagedPages, faultInBolt } from '../bolt-damage.ts';
import { askFor, change, look, type Step } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { gossipKeyMessages } from './gossip-keys.ts';
import { changeAddress, listPeers, removePeer, repairData, replaceServer, writePeersFile } from './guide.ts';

/** Vault begins the error of every type of seal with these. */
const SEAL_SETUP = ['rror parsing Seal configuration', 'rror configuring seal'];
const CHECK_SEAL = look(
  'Read the error of the seal. Check the seal stanza, its credentials and their right to use the key. A transit Vault must run and be unsealed.',
);
const KEEP_SEAL = 'Do not change the Raft data or replace the key of the seal. Only that key can decrypt the data.';

const CHECK_REGIONS = look(
  'Check that all servers have the same region, because bootstrap_expect counts for each region. In the log, the region follows the last dot of a server’s name.',
);

const KEEP_FILES = 'Do not delete raft.db or the snapshots alone. They belong together.';
const KEEP_SNAPSHOTS = 'Do not delete the snapshots. The log no longer has their entries.';

/** A crash of bbolt does not name its file. */
const repairBolt = (setting: Setting): readonly Step[] => [
  look(
    'Continue only if the stack trace names raft. Clients and agents have bbolt files of their own, which are not Raft data.',
  ),
  ...repairData(setting),
];

/** Messages of hashicorp/raft, Consul, Nomad and Vault that the shared facts do not explain. */
export const messages: readonly KnownMessage[] = [
  // The library: members and elections
  {
    id: 'no-known-peers',
    canFollowFrom: { trouble: 'gossip-key' },
    endsWithLeader: true,
    words: ['no known peers'],
    pattern: /no known peers[,.] [Aa]borting election/,
    meaning:
      'The server had no member list, so it started no election. It had neither formed a cluster nor been added to one.',
    steps: ({ product }) => [
      look(
        'Check that the join addresses work, and that as many servers run as bootstrap_expect says. If it was a member before, check its data folder.',
      ),
      ...(product === 'nomad' ? [CHECK_REGIONS] : []),
    ],
    avoid: 'Do not bootstrap this server if the cluster exists. That makes a second cluster.',
    weight: 'cause',
  },
  {
    id: 'not-a-voter',
    about: 'identity',
    endsWithLeader: true,
    isOfOwnEntry: true,
    words: ['stable configuration'],
    pattern: /not part of (?:a )?stable configuration/,
    meaning:
      'The server hears no leader, and its own member list does not have its ID as a voter. So it starts no election.',
    steps: (setting) => [
      listPeers(
        setting,
        'Compare its ID, address and port with the member list. It is not promoted yet, was removed, or has a new ID.',
      ),
    ],
    weight: 'cause',
  },
  {
    id: 'duplicate-member',
    about: 'identity',
    words: ['found duplicate'],
    pattern: /found duplicate (?:ID|address) in configuration/,
    meaning: 'A member list was refused, because two servers in it have the same ID or the same address.',
    steps: (setting) => [
      listPeers(setting, 'Find the two entries. Each server needs its own ID and address.'),
      removePeer(setting, 'If a server has returned with a new ID, remove its old entry.'),
    ],
    avoid: 'Do not clone a data folder with its node-id file.',
    weight: 'cause',
  },
  {
    id: 'no-voter-left',
    about: 'identity',
    words: ['at least one voter'],
    pattern: /[Nn]eed at least one voter in configuration/,
    meaning:
      'A member list was refused, because it would have no voter. This happens when the only server gets another address or ID.',
    steps: (setting) => [
      listPeers(setting, 'Compare the address and ID of the server with the member list.'),
      change('Give it the listed ones again.'),
      writePeersFile(setting, 'If you cannot'),
    ],
    weight: 'cause',
  },
  {
    id: 'not-advertisable',
    words: ['not advertisable'],
    pattern: /local bind address is not advertisable/,
    meaning: 'Raft does not start, because it has only an address such as 0.0.0.0, which other servers cannot call.',
    steps: [change('Set an advertise address that the other servers can reach.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'loopback-member',
    words: ['nitial configuration', 'pdating configuration'],
    pattern:
      /\[(?=\{Suffrage:[^"]*Address:(?!127\.|localhost|0\.0\.0\.0|\[::)[\w[])[^"]*?Address:(?:127\.|localhost:|0\.0\.0\.0:|\[::1?\]:)/,
    meaning: 'A member is listed with a local address, such as 127.0.0.1. Other machines cannot reach it there.',
    steps: (setting) => [change('Give that member an address that the others can reach.'), ...changeAddress(setting)],
    weight: 'cause',
  },
  {
    id: 'wildcard-address',
    words: ['Node at 0.0.0.0', 'Node at [::]'],
    pattern: /Node at \S+ \[/,
    meaning: 'The server calls itself 0.0.0.0 or [::], which does not tell one member from another.',
    steps: (setting) => [
      listPeers(setting, 'Compare the addresses in the member list with those that the servers have now.'),
    ],
    weight: 'symptom',
  },
  {
    id: 'already-bootstrapped',
    words: ['bootstrap only works'],
    pattern: /bootstrap only works on new clusters/,
    meaning: 'The server was told to form a new cluster, but it has Raft data. It keeps its stored member list.',
    steps: [change('Change members through the leader, because the start options no longer change them.')],
    weight: 'noise',
  },
  {
    id: 'fallback-address',
    words: ['using fallback address'],
    pattern: /[Uu]nable to get address for ser?ver.*using fallback address/,
    meaning: 'The server knows no current address for a member, so it calls the one in the member list.',
    steps: [look('Check whether that member is down, or has returned with a new ID.')],
    weight: 'symptom',
  },
  {
    id: 'no-pre-vote',
    words: ['not support pre-vote'],
    pattern: /target does not support pre-vote RPC/,
    meaning: 'A member runs a version without pre-vote. Its pre-vote counts as granted.',
    steps: [change('Finish the upgrade of all servers.')],
    weight: 'noise',
  },

  // The library: the log and snapshots
  {
    id: 'log-suffix-cleared',
    words: ['learing log suffix'],
    pattern: /[Cc]learing log suffix/,
    meaning:
      'A server dropped the end of its log, because a new leader had other entries. No client was told that the dropped ones were stored.',
    steps: [look('Look for the reason why the leader changed. The log needs no repair.')],
    weight: 'symptom',
  },
  {
    id: 'follower-behind',
    words: ['sending older logs'],
    pattern: /[Aa]ppendEntries (?:to .* )?rejected, sending older logs/,
    meaning: 'A follower lacks entries, so the leader sends older ones. This is normal after a restart or a join.',
    steps: [look('Read the log of the follower if the same index repeats for minutes.')],
    weight: 'noise',
  },
  {
    id: 'entry-compacted',
    words: ['ailed to get log'],
    pattern: /[Ff]ailed to get log(?! entry)\b.*log not found/,
    meaning: 'An entry is not in the log. On a leader this is normal: it sends a snapshot to the follower instead.',
    steps: [
      change('If one snapshot follows another, raise the number of trailing logs, so that the follower can catch up.'),
    ],
    weight: 'noise',
  },
  {
    id: 'log-has-gap',
    words: ['panic: log not found', 'ailed to get last log'],
    pattern: /panic: log not found|failed to get last log at index/,
    meaning: 'The server cannot read an entry that it needs. Its log is damaged, or does not continue its snapshot.',
    steps: repairData,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    weight: 'cause',
  },
  {
    id: 'log-write-failed',
    words: ['ailed to commit logs', 'ailed to append to logs', 'ailed to persist vote'],
    pattern: /[Ff]ailed to (?:commit logs|append to logs|persist vote)/,
    meaning: 'The server could not write to its Raft store. A leader steps down then, and a follower confirms nothing.',
    steps: [look('Read the error in the line. Check the free space, the permissions and the health of the disk.')],
    avoid: 'Do not delete files in the raft folder to make room.',
    weight: 'cause',
    isGeneric: true,
  },
  {
    id: 'term-write-failed',
    words: ['ailed to save current term'],
    pattern: /failed to save current term/,
    meaning: 'The server stopped, because it could not store a new term.',
    steps: [look('Read the error in the line. Check the free space, the permissions and the health of the disk.')],
    avoid: 'Do not delete files in the raft folder to make room.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'store-damaged',
    words: ['ailed to start Raft', 'storage of type raft'],
    pattern: new RegExp(BAD_HEADER),
    meaning:
      'The server does not start, because raft.db is damaged: it has no valid header, or is cut short. In Vault, the file can also be vault.db.',
    steps: repairData,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    weight: 'cause',
  },
  { ...damagedPages, id: 'store-pages-damaged', steps: repairBolt, avoid: KEEP_FILES },
  { ...faultInBolt, id: 'store-fault', steps: repairBolt, avoid: KEEP_FILES },
  {
    id: 'raft-store-inaccessible',
    words: ['ailed to start Raft', 'storage of type raft'],
    pattern: /raft\.db: (?:permission denied|read-only)/,
    meaning: 'The server does not start, because it cannot write to raft.db.',
    steps: [look('Check the owner and the mode of that file, and that its volume is writable.')],
    avoid: 'Do not delete the data folder, because the data is not at fault.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'server-metadata-damaged',
    words: ['reading server metadata'],
    pattern: /error reading server metadata: (?:unexpected end of JSON|invalid character|(?:unexpected )?EOF)/,
    meaning:
      'Consul does not start, because server_metadata.json is empty or damaged. That file only says when the server last ran.',
    steps: [
      change(
        'Move server_metadata.json out of the data folder, check that the disk has room, and start the server. It then skips the check of server_rejoin_age_max once.',
      ),
    ],
    avoid: 'Do not touch the raft folder, because the Raft data is not at fault.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'snapshot-refused',
    words: ['ailed to restore snapshot'],
    pattern: /object missing primary index|missing value for index/,
    meaning:
      'This version cannot restore the snapshot, because it refuses a record in it. That usually follows an upgrade.',
    steps: [
      change(
        'After an upgrade, copy the data folder, and run the earlier version again. Upgrade no other server, because they have the same records.',
      ),
      look('Look for this error in the upgrade notes of each version in between.'),
    ],
    avoid: KEEP_SNAPSHOTS,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'snapshot-too-new',
    words: ['ailed to restore snapshot'],
    pattern: /Unrecognized (?:msg|snapshot) type/,
    meaning:
      'The snapshot has a type of record that this server does not know. A newer version or another edition usually wrote it.',
    steps: [change('Run the same version and edition as the server that wrote it.')],
    avoid: KEEP_SNAPSHOTS,
    weight: 'cause',
  },
  {
    id: 'snapshots-unreadable',
    about: 'data',
    words: ['any existing snapshots', 'the available snapshots'],
    pattern: /failed to (?:load any existing|restore any of the available) snapshots/,
    meaning:
      'The server does not start, because it could restore none of its snapshots. They are damaged, or from a version that it cannot read.',
    steps: (setting) => [
      look('Read the error before this line.'),
      change('After an upgrade or a downgrade, copy the data folder, and run the version from before again.'),
      ...repairData(setting),
    ],
    avoid: KEEP_SNAPSHOTS,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'snapshot-not-restored',
    words: ['ailed to restore snapshot'],
    pattern: /[Ff]ailed to restore snapshot/,
    meaning: 'The server could not load a snapshot into its state.',
    steps: [
      look('Read the error in the line, and compare the versions of the servers.'),
      change('If it began with an upgrade, copy the data folder, and run the earlier version again.'),
    ],
    avoid: KEEP_SNAPSHOTS,
    weight: 'cause',
    isGeneric: true,
  },
  {
    id: 'snapshot-postponed',
    words: ['take snapshot now', 'nothing new to snapshot'],
    pattern: /cannot take snapshot now, wait until|nothing new to snapshot/,
    meaning:
      'The server took no snapshot, because it has applied no entry since its start or the last change of members.',
    steps: [change('Try again after the next write.')],
    weight: 'noise',
  },
  {
    id: 'snapshot-not-taken',
    words: ['ailed to take snapshot'],
    pattern: /[Ff]ailed to take snapshot(?!.*shutdown)/,
    meaning: 'The server could not take a snapshot. Its log grows until one succeeds.',
    steps: [look('Read the error in the line. Check the free space and the permissions of the snapshots folder.')],
    weight: 'cause',
    isGeneric: true,
  },
  {
    id: 'snapshot-not-sent',
    words: ['ailed to send snapshot', 'ailed to install snapshot', 'ailed to copy snapshot', 'receive whole snapshot'],
    pattern: /[Ff]ailed to (?:send snapshot to|(?:install|copy|receive whole) snapshot)/,
    meaning:
      'A follower needs a snapshot from the leader, and the transfer failed. The follower stays behind until one succeeds.',
    steps: [
      look(
        'Check that the follower runs and has free space. After a timeout, check the size of the snapshot and the speed of the link.',
      ),
    ],
    weight: 'symptom',
    isGeneric: true,
  },
  {
    id: 'write-in-doubt',
    words: ['lost while committing'],
    pattern: /leadership lost while committing log/,
    meaning: 'The leader stepped down during a write. The next leader can still commit that write.',
    steps: [look('Look for the reason in the Raft lines just before this one.')],
    avoid: 'Do not assume that the write failed. Read the value before you repeat it.',
    weight: 'symptom',
  },
  {
    id: 'queue-timeout',
    words: ['enqueuing operation'],
    pattern: /timed out enqueuing operation/,
    meaning: 'Raft was too busy to accept a request in time. The request was not added to the log.',
    steps: [look('Check the disk latency of the leader first, then its CPU and the rate of writes.')],
    weight: 'symptom',
  },
  {
    id: 'not-the-leader',
    words: ['node is not the leader'],
    pattern: /node is not the leader/,
    meaning:
      'A request that needs the leader ran on a server that does not lead. This is normal just after the leader has changed.',
    steps: [look('Look for the reason why the leader changed.')],
    ifLasting: {
      meaning:
        'For minutes, work that needs the leader ran on a server that does not lead. It may still act as the active server.',
      steps: [
        look('Ask each server whether it is the active one.'),
        change('If two say so, restart the one that is not the Raft leader.'),
      ],
    },
    weight: 'symptom',
    isGeneric: true,
  },
  {
    id: 'caller-gone',
    words: ['ailed to flush response'],
    pattern: /[Ff]ailed to flush response.*(?:broken pipe|connection reset)/,
    meaning: 'A caller closed its connection before the server had answered.',
    steps: [look('If it repeats, check whether this server answers late, because of its disk or its load.')],
    weight: 'noise',
    isGeneric: true,
  },
  {
    id: 'peer-certificate-dates',
    words: ['certificate has expired or is not yet valid'],
    pattern: /(?:raft|\.rpc)(?:-net)?[:"]/,
    meaning: 'The certificate of a server or agent has expired, or is not valid yet.',
    steps: [
      look('Compare the dates of the certificates and their CA with the clocks of the servers.'),
      change('Renew what has expired.'),
    ],
    avoid: 'Do not delete the data folder, because the data is not at fault.',
    weight: 'cause',
    isGeneric: true,
  },
  {
    id: 'request-unreadable',
    words: ['decode incoming command'],
    pattern: /[Ff]ailed to decode incoming command/,
    meaning:
      'The server could not read a request on its Raft port. The connection broke, or the caller speaks another protocol.',
    steps: [
      look(
        'If it repeats, compare the TLS settings and versions of the servers, and look for health checks on that port.',
      ),
    ],
    weight: 'symptom',
  },

  // Recovery with peers.json
  {
    id: 'peers-file-invalid',
    words: ['parse peers.json'],
    pattern: /recovery failed to parse peers\.json/,
    meaning: 'Raft does not start, because peers.json is not a valid member list.',
    steps: (setting) => [
      look(
        'Check the form of the file. Raft protocol 3 needs objects with id and address, and not a list of addresses.',
      ),
      writePeersFile(setting, 'If you still need the recovery'),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'peers-file-without-data',
    words: ['with no initial state'],
    pattern: /refused to recover cluster with no initial state/,
    meaning: 'The server found peers.json, but it has no Raft data to recover.',
    steps: [
      look('Check the path of the data folder.'),
      change('Start a new server without that file, and let it join.'),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'peers-file-used',
    about: 'founding',
    words: ['found peers.json', 'raft recovery initiated'],
    pattern: /found peers\.json file, recovering|raft recovery initiated/,
    meaning:
      'The server began to replace its member list by peers.json. That recovery also applies entries that were not committed.',
    steps: [look('Check that all remaining servers got the same file.')],
    avoid: 'Do not write peers.json at every start.',
    weight: 'symptom',
  },

  // Consul and Nomad
  {
    id: 'two-bootstrap-servers',
    about: 'founding',
    words: ['bootstrap mode'],
    pattern: /both in bootstrap mode|existing peer is in bootstrap mode|has bootstrap mode\. Expect disabled/,
    meaning:
      'A server is in bootstrap mode, so it forms a cluster alone. That conflicts with the bootstrap setting of another server.',
    steps: (setting) => [
      listPeers(
        setting,
        'Ask each server for its members. If the lists differ, there are two clusters already, and no setting joins them.',
      ),
      change(
        'Turn bootstrap off, and give all servers the same bootstrap_expect. A value of 1 also means bootstrap mode.',
      ),
    ],
    avoid: 'Do not empty a server before you know which cluster has the data. Two clusters cannot be merged.',
    weight: 'cause',
  },
  {
    id: 'expect-differs',
    words: ['conflicting expect value'],
    pattern: /has a conflicting expect value/,
    meaning: 'The servers have different values of bootstrap_expect, so this one does not form a new cluster.',
    steps: [change('Set the same value on all servers.')],
    weight: 'cause',
  },
  {
    id: 'rpc-connection-limit',
    words: ['maximum RPC connections', 'rpc_max_conns_per_client exceeded'],
    meaning:
      'The server rejected a connection, because the caller’s address already had as many as rpc_max_conns_per_client allows. Raft calls count, too.',
    steps: [
      look(
        'Compare the number of connections from the caller’s address with rpc_max_conns_per_client, on each server.',
      ),
      change('Close the connections that are not needed, or raise that limit.'),
    ],
    // The caller can be a client.
    weight: 'symptom',
  },
  {
    id: 'offline-too-long',
    words: ['refusing to rejoin'],
    pattern: /refusing to rejoin cluster because server has been offline/,
    meaning: 'Consul does not start, because the server was offline for longer than server_rejoin_age_max.',
    steps: (setting) => [
      change('If all servers were offline, or this is the only one, raise server_rejoin_age_max and start it again.'),
      replaceServer(setting, 'If the others have a leader'),
    ],
    avoid: 'Do not wipe the data folder if it is the only copy, although the message suggests it.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'node-id-conflict',
    about: 'identity',
    words: ['conflicting node ID'],
    pattern: /has conflicting node ID/,
    meaning: 'Two agents have the same node ID, so one of them cannot join.',
    steps: [look('Look for a node-id file that was copied with a machine image.'), change('Give the copy its own ID.')],
    weight: 'cause',
  },
  {
    id: 'leader-not-tracked',
    canFollowFrom: { trouble: 'gossip-key' },
    words: ['Raft has a leader', 'Raft leader not found'],
    pattern: /Raft has a leader but other tracking|Raft leader not found in server lookup/,
    meaning:
      'Raft has a leader, but gossip has no healthy server at its address. So this server cannot forward requests.',
    steps: [
      askFor(
        'Compare the gossip members with the Raft member list. Check the gossip port, 8301 by default, for TCP and UDP.',
        'consul members',
        'consul operator raft list-peers -stale',
      ),
    ],
    avoid: 'Do not use peers.json. The cluster has a leader.',
    weight: 'cause',
  },
  {
    id: 'leader-setup-failed',
    words: ['establish leadership'],
    pattern: /failed to establish leadership[:"](?!.*(?:leadership lost|not the leader))/,
    meaning: 'The server won the election, but it could not start the tasks of a leader.',
    steps: [
      look('Read the error in the line. If it comes from stored data or shared settings, the next leader fails too.'),
    ],
    weight: 'cause',
    isGeneric: true,
  },
  {
    id: 'entry-unknown',
    words: ['panic: failed to apply'],
    pattern: /panic: failed to apply request: \[\]byte/,
    meaning:
      'The server stopped at a type of entry that it does not know. A newer version or another edition usually wrote it.',
    steps: [change('Run the same version and edition as the newest server.')],
    avoid: 'Do not downgrade a server on the same data folder.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'autopilot-removal',
    words: ['ttempting removal of'],
    pattern: /Attempting removal of (?:failed|stale) server/,
    meaning:
      'Autopilot began to remove a server that it takes for dead. A server that is cut off does not learn of its removal.',
    steps: (setting) => [
      listPeers(setting, 'Check whether the server is still a member.'),
      setting.product === 'vault'
        ? replaceServer(setting, 'If it should be one again')
        : change('Let it join again if it should be one.'),
    ],
    weight: 'symptom',
  },
  {
    id: 'server-health-unknown',
    words: ['getting server health', 'retrieving server health'],
    pattern: /error getting server health|failed retrieving server health/,
    meaning: 'Autopilot got no status from a server.',
    steps: [look('Check that the server runs and that its RPC port is reachable.')],
    weight: 'symptom',
  },

  // Vault
  {
    id: 'join-certificate',
    endsWithLeader: true,
    words: ['raft bootstrap init call'],
    pattern: /raft bootstrap init call.*(?:x509: |tls: |HTTP response to HTTPS)/,
    meaning: 'The server cannot join, because TLS to the API of the other server fails.',
    steps: [
      look(
        'Check the scheme of leader_api_addr, leader_ca_cert_file and leader_tls_servername in retry_join against that listener.',
      ),
    ],
    avoid: 'Do not turn off the verification of certificates.',
    weight: 'cause',
  },
  {
    id: 'join-no-challenge',
    endsWithLeader: true,
    words: ['get raft challenge', 'raft bootstrap init call'],
    pattern: /failed to get raft challenge|raft bootstrap init call/,
    meaning: 'The server asked to join, and no active Vault server accepted the request.',
    steps: [
      askFor(
        'Ask the server at the join ADDRESS. It must be reachable, initialized and unsealed, and know a leader.',
        'vault status -address=ADDRESS',
      ),
    ],
    avoid: 'Do not run vault operator init on more than one server. Each run makes a separate cluster.',
    weight: 'symptom',
  },
  {
    id: 'join-other-seal',
    endsWithLeader: true,
    words: ['decrypting challenge'],
    pattern: /raft.*error decrypting challenge/,
    meaning: 'The server cannot join, because its seal could not decrypt the challenge of the leader.',
    steps: [change('Use the unseal keys of the cluster, or the same auto-unseal key as the leader.')],
    weight: 'cause',
  },
  {
    id: 'join-awaits-unseal',
    endsWithLeader: true,
    words: ['waiting for unseal keys'],
    pattern: /waiting for unseal keys to be supplied/,
    meaning: 'The server has reached the cluster, and it needs the unseal keys to finish joining.',
    steps: [change('Unseal this server with the keys of the cluster.', 'vault operator unseal')],
    avoid: 'Do not run vault operator init on it. That makes a separate cluster.',
    weight: 'cause',
  },
  {
    id: 'seal-unreachable',
    words: SEAL_SETUP,
    pattern: /^(?!.*\[WARN\]).*(?:dial tcp|i\/o timeout|deadline exceeded|Timeout exceeded|connection reset)/,
    meaning:
      'Vault does not start, because it cannot reach a service that its seal needs. That service is no Raft member.',
    steps: [
      look(
        'Check that the service in the line runs, and that this machine can reach it. Vault can start once it answers.',
      ),
    ],
    avoid: KEEP_SEAL,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'seal-not-set-up',
    words: SEAL_SETUP,
    pattern: /^(?!.*\[WARN\])/,
    meaning:
      'Vault does not start, because it cannot set up its seal: a transit Vault, a key service or an HSM. That is no fault of Raft.',
    steps: [CHECK_SEAL],
    avoid: KEEP_SEAL,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'seal-unhealthy',
    words: ['seal backend may be unreachable', 'seal wrapper health check failed'],
    meaning: 'A test of the seal service has failed. Vault needs that service to unseal itself after a start.',
    steps: [CHECK_SEAL],
    avoid: 'Do not restart Vault before the seal service works again.',
    weight: 'symptom',
  },
  {
    id: 'no-cluster-address',
    words: ['when using raft storage'],
    pattern: /[Cc]luster address must be set when using raft storage/,
    meaning: 'Vault does not start, because it has no address for Raft.',
    steps: [change('Set cluster_addr to an address that the other servers can reach.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'store-locked',
    words: ['open bolt file'],
    pattern: /failed to open bolt file: timeout/,
    meaning: 'Vault could not lock vault.db, usually because another process has it open.',
    steps: [look('Look for a second Vault process or container with the same data folder.')],
    avoid: 'Do not delete vault.db. It holds the data.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'store-not-mapped',
    words: ['open bolt file', 'ailed to start Raft'],
    pattern: /(?:failed to open bolt file|ailed to start Raft): (?:invalid argument|no such device)(?! or address)/,
    meaning:
      'The server does not start, because it cannot open its Raft database. A known cause is a file system without mmap, such as a folder that is shared with a virtual machine.',
    steps: [
      look('Check which file system holds the data folder.'),
      change(
        'If it is a shared or a network folder, copy the data folder to a local disk, and start the server there.',
      ),
    ],
    avoid: 'Do not delete the database. This error does not say that it is damaged.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'store-inaccessible',
    words: ['open bolt file'],
    pattern: /failed to open bolt file: .*vault\.db.*(?:permission denied|no such file|read-only)/,
    meaning: 'Vault does not start, because its data folder is missing or not writable.',
    steps: [look('Check that the path of the Raft storage exists, and that the user of Vault can write there.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'audit-disk-full',
    // The error can be on a line of its own, below the message.
    words: ['file for sink', 'backend failed to log re', 'failed to audit re'],
    pattern: /no space left on device/,
    meaning: 'Vault could not write its audit log. It refuses each request that no audit device can record.',
    steps: [
      change(
        'Free space on the volume of the audit log that the line names, and keep its records elsewhere. If you rotate that file, send SIGHUP to Vault, so that it opens the new one.',
      ),
    ],
    avoid: 'Do not restart Vault for this. Without auto-unseal, it is sealed after a start.',
    weight: 'cause',
  },
  {
    id: 'audit-failed',
    words: ['failed to audit re'],
    meaning: 'Vault could not record a request or its response on any audit device, so that request failed.',
    steps: [look('Read the error in or below the line, and check the audit device that it names.')],
    weight: 'symptom',
  },
  {
    id: 'active-setup-failed',
    words: ['post-unseal setup failed'],
    pattern: /post-unseal setup failed(?!.*(?:leadership lost|not the leader|context canceled))/,
    meaning: 'Vault could not load what it needs to become active, such as its mounts or audit devices.',
    steps: [
      look('Read the error in the line. If it comes from stored data or shared settings, the next leader fails too.'),
    ],
    weight: 'cause',
    isGeneric: true,
  },
  {
    id: 'became-standby',
    words: ['leadership lost, stopping active'],
    meaning:
      'Vault became a standby, because it lost the leadership. The "pre-seal teardown" that follows does not seal or stop it.',
    steps: [look('Look for the reason in the lines of the storage just before this one.')],
    weight: 'symptom',
    isGeneric: true,
  },
  {
    id: 'no-active-server',
    words: ['active cluster node not found'],
    pattern: /local node not active but active cluster node not found/,
    meaning: 'A standby server knows no active Vault server, so it cannot forward requests.',
    steps: [
      askFor('Ask each server for its state. A majority of the voters must run and be unsealed.', 'vault status'),
    ],
    weight: 'symptom',
  },
  {
    id: 'forwarded-to-standby',
    words: ['config found for ALPN'],
    pattern: /no TLS config found for ALPN/,
    meaning:
      'A caller asked for a cluster service that this server does not run now. Usually it takes a standby for the active server.',
    steps: [
      look(
        'If it lasts, check that each cluster_addr leads to its own server, and not to a load balancer or to loopback.',
      ),
    ],
    avoid: 'Do not replace the certificates of the listener. The cluster port does not use them.',
    weight: 'symptom',
  },

  // Lines that are not about Raft
  ...gossipKeyMessages,
  {
    id: 'suspected',
    words: ['memberlist: Refuting a '],
    meaning: 'Other agents suspected that this one had failed, because they got no answer to their gossip in time.',
    steps: [look('Check the memory and the CPU of this machine, then its gossip port, for TCP and UDP.')],
    minCount: 3,
    weight: 'symptom',
    isGeneric: true,
  },
  {
    id: 'gossip',
    words: ['memberlist: '],
    pattern:
      /\bmemberlist: (?:Suspect|Marking|Refuting an alive|Was able to|Failed (?:fallback|UDP|TCP|ping)|Push\/Pull)/,
    meaning: 'Gossip lost contact with an agent. It uses a different port than Raft, and it does not elect the leader.',
    steps: [look('If the agent runs, check its load and the gossip port, for TCP and UDP.')],
    weight: 'noise',
    isGeneric: true,
  },
  {
    id: 'client-tls',
    words: ['TLS handshake error'],
    pattern: /http: TLS handshake error from/,
    meaning: 'A caller of the HTTP API did not finish the TLS handshake. Raft uses another port.',
    steps: [look('Look at the caller, which is often a health check or a client without the CA certificate.')],
    weight: 'noise',
    isGeneric: true,
  },
];
