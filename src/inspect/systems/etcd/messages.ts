import { change, look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { BAD_HEADER, damagedPages, faultInBolt } from '../bolt-damage.ts';
import { compareHashes, freeQuota, mendCorruption } from './advice/alarms.ts';
import {
  askLeader,
  changedAddress,
  joinTwoClusters,
  listMembers,
  rejoinAfterReset,
  removeMember,
  replaceMember,
  replaceOrRebuild,
  startFixedRelease,
} from './advice/repairs.ts';
import { DISARMED_WORDS, QUOTA, QUOTA_DISARMED, QUOTA_WORDS } from './facts.ts';

const BRING_BACK = 'To bring it back, add it as a new member.';
const KEEP_FILES = 'Do not delete single files from the data folder. Copy the whole folder before any repair.';
const CHECK_NAME = look(
  'Check the spelling of that name, and look it up on the machine or in the container of the member. In Kubernetes, the headless service needs publishNotReadyAddresses.',
);
const KEEP_DATA = 'Do not delete the data folder, because the data is not at fault.';

/** Every Go program writes the same errors about TLS, so the line must also be about a connection of etcd, and not one to a proxy. */
function matchConnectionError({ source }: RegExp): RegExp {
  return new RegExp(
    String.raw`(?:rafthttp|etcdserver|etcd-endpoints|rejected connection|prober detected|health check for peer|peer-id|:23(?:79|80)\b)(?!.*proxyconnect ).*(?:${source})`,
  );
}

/** Warnings, errors and panics of etcd 2 to 3.6, with those of its Raft library and of bbolt. */
export const etcdMessages: readonly KnownMessage[] = [
  // Data on disk
  {
    id: 'etcd-log-lost',
    words: [') is out of range'],
    pattern: /tocommit\(\d+\) is out of range/,
    meaning:
      'The log of this member is shorter than what it had confirmed before. Its data was deleted, replaced or not kept on disk.',
    steps: (setting) => [
      look('Check that the data folder is the right one, and survives a restart.'),
      ...replaceOrRebuild(setting),
    ],
    avoid: 'Do not start an emptied member under its old ID, because the leader counts on the entries that it had.',
    isFatal: true,
    isDataDamaged: true,
    weight: 'cause',
  },
  {
    id: 'etcd-database-behind-snapshot',
    words: [
      'recover v3 backend',
      'recovering backend from',
      'find database snapshot',
      '[SNAPSHOT-INDEX]',
      'not match with snapshot',
    ],
    pattern:
      /failed to recover v3 backend from snapshot|recovering backend from snapshot error|failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\])|does not match with snapshot \(index/,
    meaning:
      'The member does not start because its database is older than its last snapshot. A power cut or an incomplete copy can leave it so.',
    steps: replaceOrRebuild,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    weight: 'cause',
  },
  {
    id: 'etcd-database-missing',
    words: ['of the backend is missing'],
    pattern: /database file \(.*\) of the backend is missing/,
    meaning: 'The data folder has a write-ahead log, but the database member/snap/db is missing.',
    steps: replaceOrRebuild,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    weight: 'cause',
  },
  { ...damagedPages, id: 'etcd-database-damaged', steps: replaceOrRebuild, avoid: KEEP_FILES },
  { ...faultInBolt, id: 'etcd-database-fault', steps: replaceOrRebuild, avoid: KEEP_FILES },
  {
    id: 'etcd-database-unreadable',
    words: ['failed to open database', 'cannot open database at'],
    pattern: new RegExp(`(?:failed to open database|cannot open database at).*snap/db.*${BAD_HEADER}`),
    meaning: 'The database member/snap/db has no valid header or is cut short.',
    steps: replaceOrRebuild,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    weight: 'cause',
  },
  {
    // Fixed releases write "[wal] max entry size limit exceeded", also in the line that reports their repair.
    id: 'etcd-wal-entry-limit',
    words: ['wal: max entry size limit'],
    pattern: /wal: max entry size limit exceeded/,
    meaning:
      'etcd refuses a record of its write-ahead log as too long. Old releases do so for a last record that was cut short, and for a very large one. The log can also be damaged.',
    steps: (setting) => [...startFixedRelease(setting), ...replaceOrRebuild(setting)],
    avoid: KEEP_FILES,
    isFatal: true,
    about: 'data',
    weight: 'cause',
  },
  {
    id: 'etcd-wal-damaged',
    words: ['crc mismatch', 'cannot be repaired', 'failed to repair WAL', '[wal] max entry', 'wal: slice bounds'],
    pattern:
      /wal(?:pb)?: crc mismatch|(?:read WAL,|wal error.*|WAL error.*) cannot be repaired|failed to repair WAL|discovery failed.*\[wal\] max entry size|wal: slice bounds out of range/,
    meaning: 'The write-ahead log is damaged, and etcd cannot read past the damage.',
    steps: replaceOrRebuild,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    isOnlyLogDamaged: true,
    weight: 'cause',
  },
  {
    id: 'etcd-wal-missing',
    words: ['wal: file not found', 'wal: snapshot ', 'wal: file sequence', 'state.commit '],
    pattern:
      /wal: (?:file not found|snapshot (?:not found|mismatch)|file sequence numbers)|state\.commit \d+ is out of range/,
    meaning:
      'The write-ahead log and the snapshots do not fit together. Files are missing, or they are from different times.',
    steps: replaceOrRebuild,
    avoid: KEEP_FILES,
    isFatal: true,
    isDataDamaged: true,
    isOnlyLogDamaged: true,
    weight: 'cause',
  },
  {
    id: 'etcd-snapshot-damaged',
    words: ['snap file is corrupt', 'corrupted snapshot file', 'broken snap file', 'read empty snapshot'],
    pattern: /snap file is corrupt|corrupted snapshot file|renamed to a broken snap file|failed to read empty snapshot/,
    meaning: 'A snapshot file is damaged or empty. etcd sets it aside and tries an older one.',
    steps: [look('Check the disk for errors. If the member does not start, the lines after this one say why.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-corrupt-disarmed',
    words: ['alarm disarmed'],
    pattern: /CORRUPT/,
    meaning: 'The CORRUPT alarm was disarmed. That repairs nothing.',
    steps: (setting) => [compareHashes(setting)],
    weight: 'noise',
  },
  {
    id: 'etcd-data-differs',
    lastsUntil: 'etcd-corrupt-disarmed',
    words: [
      'found data inconsistency',
      'found different hash',
      'hash mismatch',
      'mismatched hashes',
      'corrupt cluster',
      'alarm:CORRUPT',
      '"alarm":"CORRUPT',
      'alarm CORRUPT',
    ],
    pattern:
      /found data inconsistency with peers|found different hash values|(?:found|Detected compaction) hash mismatch|mismatched hashes \d|etcdserver: corrupt cluster|alarm\W+CORRUPT/,
    meaning:
      'The check for corruption found members with different data. While the CORRUPT alarm is on, etcd refuses reads and writes.',
    steps: mendCorruption,
    avoid: 'Do not disarm the alarm before the member with the wrong data is replaced.',
    weight: 'cause',
  },
  {
    id: 'etcd-data-locked',
    words: ['flocked by another', 'another etcd process', 'file already locked'],
    pattern: /db file is flocked by another process|another etcd process is using|fileutil: file already locked/,
    meaning: 'Another process holds a lock on the data folder, or a large database takes long to open.',
    steps: [look('Look for a second etcd process or container that uses the same data folder.')],
    weight: 'cause',
  },
  {
    id: 'etcd-data-not-writable',
    words: [
      'cannot access data dir',
      'cannot access member dir',
      'cannot write to member',
      'cannot write to WAL',
      'list data directory',
      'error listing data dir',
      'db: permission denied',
    ],
    pattern:
      /cannot (?:access (?:data|member)|write to (?:member|WAL)) directory|failed to list data directory|error listing data dir|snap\/db: permission denied/,
    meaning: 'etcd cannot read or write its data folder.',
    steps: [look('Check the owner and the mode of the folder, and that its volume is mounted, writable and not full.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-write-failed',
    words: ['failed to save Raft', 'save state and entries', 'failed to commit tx', 'cannot commit tx'],
    pattern:
      /failed to save Raft (?:hard state|snapshot)|raft save state and entries|failed to commit tx"|cannot commit tx \(/,
    meaning: 'A write to the disk failed, so etcd stopped.',
    steps: [look('Check the free space of the volume, and the kernel log for I/O errors.')],
    avoid: KEEP_FILES,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-quota-disarmed',
    words: DISARMED_WORDS,
    pattern: QUOTA_DISARMED,
    meaning: 'An alarm was disarmed, and NOSPACE no longer blocks writes.',
    steps: [look('Check the size of the database, because the alarm returns at the quota.')],
    weight: 'noise',
  },
  {
    id: 'etcd-quota',
    lastsUntil: 'etcd-quota-disarmed',
    words: QUOTA_WORDS,
    pattern: QUOTA,
    meaning:
      'The database has reached its quota, so etcd accepts only reads and deletes. The disk itself may have room.',
    steps: freeQuota,
    avoid: 'Do not defragment all members at once, because a member answers nothing meanwhile.',
    weight: 'cause',
  },

  // Membership
  {
    id: 'etcd-already-bootstrapped',
    about: 'identity',
    words: ['already been bootstrapped'],
    pattern: /member \w+ has already been bootstrapped/,
    meaning:
      'The member started with an empty data folder as part of a new cluster, but the cluster already knows its ID.',
    steps: (setting) => [
      look(
        'Check that the data folder is the right one, and that its volume is mounted. Continue only if the old data is gone.',
      ),
      ...replaceOrRebuild(setting),
    ],
    avoid:
      'Do not just set --initial-cluster-state=existing, because the leader counts on the entries that the old ID had.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-other-cluster',
    about: 'identity',
    words: ['cluster ID mismatch'],
    meaning:
      'Members of different clusters call each other. One of them may have been started with the data of an older cluster, or as a new cluster.',
    steps: joinTwoClusters,
    avoid:
      'Do not empty a member before you know which cluster has the data. A single member can have it while the others form a new, empty cluster. Two clusters cannot be merged, and a member that has data ignores new --initial-cluster flags.',
    weight: 'cause',
  },
  {
    id: 'etcd-removed',
    canFollowFrom: {
      trouble: 'proxy',
      meaning:
        'The member stops, because etcd takes the HTTP status 403 for its removal. A web proxy can have sent that status, so it may still be a member.',
    },
    about: 'identity',
    words: ['permanently removed from', 'data-dir used by this'],
    pattern: /member has been permanently removed from the cluster|data-dir used by this member must be removed/,
    meaning:
      'This member stops, because it was told that it was removed from the cluster. A removed ID can never return. If the peer URLs use http, the status 403 of a web proxy causes the same line.',
    steps: (setting) => [
      look(
        'Look for its ID in etcdctl member list of another member. If it is still listed, it was not removed, and needs no repair. Then check HTTP_PROXY and NO_PROXY in the environment of its service.',
      ),
      replaceMember(setting, 'If its ID is no longer listed, you can add it as a new member.'),
    ],
    avoid: 'Do not start it with --force-new-cluster, because that makes a second cluster.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-removed-peer',
    words: ['from removed member', 'it was removed'],
    pattern: /reject(?:ed Raft)? message from removed member|rejected (?:the )?stream from .* it was removed/,
    meaning: 'A member that was removed still runs and calls this one.',
    steps: (setting) => [change('Stop that member.'), replaceMember(setting, BRING_BACK)],
    weight: 'symptom',
  },
  {
    id: 'etcd-unknown-peer',
    words: ['failed to find member', 'failed to find remote peer', 'ID mismatch'],
    pattern:
      /failed to find (?:member \w+|remote peer) in cluster|ignored streaming request; ID mismatch|streaming request ignored \(ID mismatch/,
    meaning:
      'This member and one that calls it have different member lists. That is normal for a moment after a change of members.',
    steps: [look('If it goes on, compare etcdctl member list on both.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-member-count',
    words: ['member count is unequal'],
    meaning: 'The member cannot join because --initial-cluster has another number of members than the running cluster.',
    steps: (setting) => [
      listMembers(setting),
      change(
        'If the new member is not listed, run etcdctl member add. Give --initial-cluster exactly the listed members.',
      ),
      removeMember(setting),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-peer-urls-differ',
    words: ['unmatched member while', 'no match found for existing'],
    pattern: /unmatched member while checking PeerURLs|PeerURLs: no match found for existing member/,
    meaning: 'The member cannot join because a peer URL of the running cluster matches none in --initial-cluster.',
    steps: [
      look('Compare the flag with etcdctl member list, also schemes and ports. Every host name in it must resolve.'),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-join-unreachable',
    canFollowFrom: { trouble: 'proxy' },
    words: ['cannot fetch cluster info'],
    pattern: /cannot fetch cluster info from peer urls/,
    meaning: 'The member has no data and tries to join an existing cluster, but no peer gave it the member list.',
    steps: [
      look(
        'Check that the others run, and that this server reaches their peer port (2380 by default) with a valid certificate.',
      ),
    ],
    avoid: 'Do not switch to --initial-cluster-state=new while the cluster exists.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-change-refused',
    words: [
      'etcdserver: unhealthy',
      'not enough started members',
      'not enough healthy members',
      'breaks active quorum',
      'not healthy for reconfigure',
    ],
    pattern:
      /etcdserver: unhealthy cluster|not enough (?:started|healthy) members|reconfigure breaks active quorum|not healthy for reconfigure/,
    meaning:
      'etcd refused a change of members because some members are not connected, so the change could cost the majority.',
    steps: (setting) => [
      askLeader(setting),
      change(
        'If a member that does not answer is down, start it. Otherwise check the network to it. etcd accepts a change once all have been connected for 5 seconds.',
      ),
      removeMember(setting),
    ],
    avoid: 'Do not turn off --strict-reconfig-check to force the change.',
    weight: 'cause',
  },
  {
    id: 'etcd-peer-url-exists',
    about: 'identity',
    words: ['Peer URLs already exists', 'peerURL exists'],
    pattern: /etcdserver: Peer URLs already exists|membership: peerURL exists/,
    meaning: 'A member with this peer URL is already listed, often from an earlier try or a rebuilt server.',
    steps: (setting) => [
      listMembers(setting),
      removeMember(setting, 'If the member with that URL no longer exists, remove it before you add the new one.'),
    ],
    weight: 'cause',
  },
  {
    id: 'etcd-upgrade-learners',
    words: ['too many learner members'],
    // A refused request to add a learner has the prefix `etcdserver:`, or is only a warning.
    pattern: /(?:fatal|panic|bootstrap failed).*membership: too many learner members/,
    meaning:
      'The member does not start because its member list has too many learners. After an upgrade to 3.6, that is a known bug, which turns promoted voters into learners again.',
    steps: [
      look('Check whether this is the first start of 3.6. If not, compare --max-learners on all members.'),
      {
        ...change(
          'If it is, copy the data folder, and go back to 3.5 while other members still run 3.5. Bring all members to 3.5.26 or later, and only then to 3.6.',
        ),
        manual: 'https://etcd.io/blog/2025/upgrade_from_3.5_to_3.6_issue/',
      },
    ],
    avoid: 'Do not remove a member, because those learners can be voters.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-v2-content',
    words: ['disallowed custom content'],
    pattern: /detected disallowed custom content in v2store/,
    meaning: 'The member does not start because it holds data of the v2 API, which etcd 3.6 no longer supports.',
    steps: [
      {
        ...change(
          'Copy the data folder, and start the member with 3.5.26 or a later 3.5, without --v2-deprecation. Find out which program uses the v2 data, and migrate it before the upgrade.',
        ),
        manual: 'https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/',
      },
    ],
    avoid:
      'Do not remove the member, because the others have the same data. A backup by etcdctl snapshot save lacks the v2 data.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-too-many-learners',
    words: ['too many learner members'],
    pattern: /too many learner members in cluster/,
    meaning: 'Another server is still joining as a learner. By default etcd allows one at a time.',
    steps: (setting) => [
      look('Find the learner with etcdctl member list. Check that it runs, and that the leader reaches its peer URL.'),
      removeMember(setting, 'If the learner is gone for good, remove it.'),
    ],
    weight: 'cause',
  },
  {
    id: 'etcd-learner-behind',
    words: ['which is in sync with leader', 'learner is not ready', 'not supported for learner'],
    pattern:
      /learner member which is in sync with leader|promote learner: learner is not ready|(?:rpc|RPC) not supported for learner/,
    meaning: 'A new member is still a learner. It cannot vote until it has caught up and is promoted.',
    steps: [look('If this lasts, check that the learner runs and that the leader reaches its peer URL.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-forced-new-cluster',
    about: 'founding',
    words: ['forcing restart'],
    pattern: /forcing restart (?:of )?member/,
    meaning: 'The member started with --force-new-cluster, which removes all other members from its list.',
    steps: (setting) => [
      change('Take that flag out of its settings before the next start.'),
      rejoinAfterReset(setting),
    ],
    avoid: 'Do not start the others with their old data, because they can go on as a second cluster.',
    weight: 'symptom',
  },

  // Settings
  {
    id: 'etcd-name-unresolved',
    endsWithLeader: true,
    words: ['failed resolving host', 'failed to resolve URL Host', 'netutil: could not resolve host'],
    meaning: 'The member cannot finish its start until the host name in a peer URL resolves.',
    steps: [CHECK_NAME],
    avoid: KEEP_DATA,
    weight: 'cause',
  },
  {
    id: 'etcd-own-name-unresolved',
    words: ['to match --initial-cluster'],
    pattern: /\(lookup /,
    meaning: 'The member does not start, because the host name in its own peer URL does not resolve.',
    steps: [CHECK_NAME],
    avoid: KEEP_DATA,
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-own-entry-differs',
    words: [
      'find local name',
      'but missing from --initial',
      'to match --initial-cluster',
      '--initial-cluster must include',
    ],
    pattern:
      /couldn't find local name|but missing from --initial-|to match --initial-cluster|--initial-cluster must include/,
    meaning: 'The name or the peer URL of this member does not match its entry in --initial-cluster.',
    steps: [look('Compare --name and --initial-advertise-peer-urls with that entry. Host names in them must resolve.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-bad-flags',
    words: ['failed to verify flags', 'error verifying flags', 'is shadowed by'],
    pattern:
      /failed to verify flags|error verifying flags|environment variable .*is shadowed by corresponding command-line flag/,
    meaning: 'etcd rejects its settings: one is invalid, or is given both as a flag and as an environment variable.',
    steps: [change('Correct the setting that the line names, in the unit file, the environment file or the manifest.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-port-in-use',
    words: ['bind: address already'],
    pattern: /(?::23(?:79|80): |(?:etcdmain|embed\/etcd\.go).*)bind: address already in use/,
    meaning: 'Another process already listens on a port of etcd.',
    steps: [look('Find it with ss -ltnp. It is often a second etcd, from a package or an old container.')],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-address-not-local',
    words: ['bind: cannot assign'],
    pattern: /(?::23(?:79|80): |(?:etcdmain|embed\/etcd\.go).*)bind: cannot assign requested address/,
    meaning: 'etcd is set to listen on an address that this server does not have. The address may have changed.',
    steps: (setting) => [
      look('Compare --listen-peer-urls and --listen-client-urls with the output of ip address.'),
      ...changedAddress(setting),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-discovery-used',
    words: ['discovery token was already', 'registered with discovery'],
    pattern: /discovery token was already used|registered with discovery service token/,
    meaning:
      'The discovery token already has a member of this name or ID. A token serves only the first start of one cluster.',
    steps: [
      look('Check the name and the data folder.'),
      change('Use a new token for a new cluster, and etcdctl member add for an existing one.'),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'etcd-version',
    words: [
      'determined cluster version',
      'incompatible with current running',
      'version incompatib',
      'member is not compatible',
    ],
    pattern:
      /lower than determined cluster version|incompatible with current running cluster|(?:server|request) version incompatib|cluster version of remote member is not compatible/,
    meaning: 'The version of etcd on a member does not fit the version of the cluster.',
    steps: [
      look('Compare etcd --version on all members.'),
      change('Upgrade by one minor version at a time. Before 3.6, bring all members to 3.5.26 or later.'),
    ],
    avoid: 'Do not start an older etcd on newer data without the downgrade procedure.',
    weight: 'cause',
  },

  // TLS
  {
    id: 'etcd-certificate-expired',
    words: ['certificate has expired', 'expired certificate'],
    pattern: matchConnectionError(/certificate has expired|expired certificate/),
    meaning: 'A certificate has expired or is not valid yet, so connections fail.',
    steps: [
      change(
        'Check the clocks, and the dates of the peer, server and client certificates with openssl x509 -noout -dates. Renew those that expired.',
      ),
    ],
    avoid: KEEP_DATA,
    weight: 'cause',
  },
  {
    id: 'etcd-certificate-address',
    words: ['certificate is valid for', 'match any of DNSNames', 'contain any IP SANs'],
    pattern: matchConnectionError(/certificate is valid for|does not match any of DNSNames|contain any IP SANs/),
    meaning: 'The certificate of a member is not valid for the address that it uses, so connections fail.',
    steps: [
      change(
        'Compare its subject alternative names with the address in the line. Issue it again with that address, or correct the address.',
      ),
    ],
    avoid: KEEP_DATA,
    weight: 'cause',
  },
  {
    id: 'etcd-certificate-authority',
    words: ['by unknown authority', 'unknown certificate authority'],
    pattern: matchConnectionError(/signed by unknown authority|unknown certificate authority/),
    meaning: 'One side of a connection does not trust the authority that signed the certificate of the other.',
    steps: [
      look(
        'Check that --peer-trusted-ca-file and --trusted-ca-file name the authority that signed the certificates, on every member.',
      ),
    ],
    avoid: KEEP_DATA,
    weight: 'cause',
  },
  {
    id: 'etcd-certificate-usage',
    words: ['incompatible key usage'],
    pattern: matchConnectionError(/incompatible key usage/),
    meaning: 'A certificate is not allowed for its role. etcd uses its certificates both as a server and as a client.',
    steps: [change('Issue it with the extended key usages serverAuth and clientAuth.')],
    weight: 'cause',
  },
  {
    id: 'etcd-certificate-refused',
    words: ['tls: bad certificate', 'provide a certificate'],
    pattern: matchConnectionError(/tls: bad certificate|client didn't provide a certificate/),
    meaning:
      'A TLS handshake failed because a certificate was refused or missing. The side that refused it logs the reason.',
    steps: [
      look('Read the log of the other side. Check the dates, the addresses and the authority of both certificates.'),
    ],
    weight: 'symptom',
  },
  {
    id: 'etcd-scheme-differs',
    words: ['look like a TLS handshake', 'HTTP response to HTTPS', 'oversized record'],
    pattern: matchConnectionError(
      /does not look like a TLS handshake|HTTP response to HTTPS client|oversized record received/,
    ),
    meaning: 'One side of a connection uses TLS and the other does not.',
    steps: [
      look(
        'Compare http and https in the endpoints of clients and in etcdctl member list. Only etcdctl member update changes a listed peer URL.',
      ),
    ],
    isOfPeerScheme: (line) => !/client endpoint|etcd-endpoints|:2379\b/.test(line),
    weight: 'symptom',
  },

  // Load
  {
    id: 'etcd-slow-disk',
    words: ['slow fdatasync', 'sync duration of'],
    pattern: /slow fdatasync|sync duration of \S+ expected/,
    meaning: 'The disk took more than a second to sync the write-ahead log. The member confirms no entry meanwhile.',
    steps: [
      change(
        'Check etcd_disk_wal_fsync_duration_seconds, and what else writes to that disk. Give etcd a dedicated SSD.',
      ),
    ],
    weight: 'cause',
  },
  {
    id: 'etcd-late-heartbeat',
    words: ['failed to send out heartbeat', 'server is likely overloaded'],
    pattern: /failed to send out heartbeat on time|etcdserver: server is likely overloaded/,
    meaning: 'The leader sent its heartbeats late. etcd measures only the delay, not its reason.',
    steps: [look('Check the latency of the disk first, then the load on the CPU.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-blocked',
    words: ['A tick missed to fire'],
    meaning: 'The Raft loop of the member was blocked for many heartbeat intervals.',
    steps: [look('Check the load on the CPU, swapping and the latency of the disk.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-read-index',
    words: ['waiting for ReadIndex', 'waiting for read index', 'out-of-date read index'],
    pattern:
      /waiting for ReadIndex response took too long|timed out waiting for read index response|ignored out-of-date read index/,
    meaning: 'Reads wait for a leader to confirm that it has a majority. There is no leader, or it answers slowly.',
    steps: (setting) => [askLeader(setting), look('If there is a leader, check its disk and the network.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-not-published',
    words: ['failed to publish local', 'publish error: '],
    pattern: /failed to publish local member|publish error: etcdserver/,
    meaning:
      'The member has started but has not applied its first entry, so it serves no clients. It can lack a leader, or be behind.',
    steps: [
      look(
        'If it has no leader, check that a majority of the members run and reach each other on their peer URLs. If it has one, check whether it is still catching up.',
      ),
    ],
    weight: 'symptom',
  },
  {
    id: 'etcd-request-timeout',
    words: ['etcdserver: request timed'],
    pattern: /etcdserver: request timed out/,
    meaning: 'A request was not committed and applied in time. The cluster has no leader, or it is slow.',
    steps: [look('Look for elections and slow syncs in the logs of etcd at that time.')],
    avoid: 'Do not assume that the write failed, because it can still commit.',
    weight: 'symptom',
  },
  {
    id: 'etcd-leader-changed',
    words: ['etcdserver: leader changed'],
    meaning: 'A read failed because the leader changed while it waited.',
    steps: [look('Try the read again. If it happens often, the log of the former leader shows why.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-buffer-full',
    words: ['buffer is full'],
    pattern: /dropped .* since .*(?:sending|receiving) buffer is full/,
    meaning:
      'Raft messages were dropped because a queue is full. A peer that is down or slow causes this too, not only the network.',
    steps: [look('Check that the peer runs. Then check its load and the network to it.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-apply-backlog',
    words: ['etcdserver: too many requests'],
    meaning: 'The member refuses writes because more than 5,000 committed entries wait to be applied.',
    steps: [look('Look for a client that writes too much, for many leases that expire at once, and for a slow disk.')],
    weight: 'cause',
  },
  {
    id: 'etcd-request-too-large',
    words: ['request is too large'],
    pattern: /etcdserver: request is too large/,
    meaning: 'A request is larger than --max-request-bytes, which is 1.5 MiB by default, so etcd has refused it.',
    steps: [change('Store a smaller value, or raise the limit on all members.')],
    weight: 'symptom',
  },
  {
    id: 'etcd-file-limit',
    words: ['of the file descriptor', 'of file descriptors'],
    pattern: /80%+ of (?:the file descriptor limit is|file descriptors are) used/,
    meaning: 'etcd is close to its limit of open files. At the limit it can open neither connections nor log files.',
    steps: [change('Look for a client that leaks connections, and raise LimitNOFILE.')],
    weight: 'cause',
  },
  {
    id: 'etcd-clocks',
    words: ['clock difference', 'high clock drift'],
    pattern: /clock difference against peer|prober found high clock drift/,
    meaning:
      'The clocks of two members differ by more than a second, or a probe was that slow. Elections do not depend on the time of day.',
    steps: [look('Check the time synchronization (NTP) on both servers.')],
    weight: 'symptom',
  },

  // Harmless
  {
    id: 'etcd-range-advice',
    words: ['avoid queries with large range'],
    meaning: 'Old versions of etcd advise against large ranges after each delay, whatever its reason.',
    steps: [look('Read the length of the delay in the line before it.')],
    weight: 'noise',
  },
  {
    id: 'etcd-compacted',
    words: ['revision has been compacted'],
    pattern: /required revision has been compacted/,
    meaning: 'A client asked for a revision that compaction has removed. It has to read the current state again.',
    steps: [look('Nothing needs to be done unless one client keeps failing.')],
    weight: 'noise',
  },
  {
    id: 'etcd-client-left',
    words: ['gRPC stream'],
    pattern: /failed to (?:receive|send) .*(?:watch|lease keepalive) .* gRPC stream/,
    meaning: 'The connection of a client ended during a watch or the renewal of a lease.',
    steps: [look('If it happens often, read the log of that client.')],
    weight: 'noise',
  },
  {
    id: 'etcd-port-probe',
    words: ['rejected connection'],
    pattern: /rejected connection.*error\W+EOF"/,
    meaning:
      'A caller closed its connection before the TLS handshake ended. Health checks that only open the port do that.',
    steps: [look('If the caller is a member or a real client, read its log.')],
    weight: 'noise',
  },
  {
    id: 'etcd-start-advice',
    words: [
      'found invalid file',
      'server on single port',
      'simple token is not',
      'recommended permission is',
      '--logger=capnslog',
    ],
    pattern:
      /found invalid file.* under data dir|http and grpc server on single port|simple token is not cryptographically|recommended permission is|Deprecated '--logger/,
    meaning: 'etcd gives this advice about its setup at every start.',
    steps: [look('If the member does not start, look at the lines after it.')],
    weight: 'noise',
  },
];
