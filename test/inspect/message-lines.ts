// A line for each known message, by its ID.

export const etcdLines = {
  'etcd-log-lost':
    'panic: tocommit(731) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?',
  'etcd-database-behind-snapshot':
    "C | etcdserver: recovering backend from snapshot error: database snapshot file path error: snap: snapshot file doesn't exist",
  'etcd-database-missing': 'C | etcdmain: database file (/data/member/snap/db) of the backend is missing',
  'etcd-database-damaged': 'panic: freepages: failed to get all reachable pages (page 77: multiple references)',
  'etcd-database-fault': 'fatal error: fault [signal SIGBUS: bus error] in go.etcd.io/bbolt.(*Tx).page',
  'etcd-database-unreadable': 'C | mvcc/backend: cannot open database at /data/member/snap/db (invalid database)',
  'etcd-wal-entry-limit': '{"level":"fatal","msg":"discovery failed","error":"wal: max entry size limit exceeded"}',
  'etcd-wal-damaged': '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}',
  'etcd-wal-missing': 'C | etcdserver: open wal error: wal: file not found',
  'etcd-snapshot-damaged': '{"level":"warn","msg":"snap file is corrupt","path":"/data/member/snap/2-9.snap"}',
  'etcd-corrupt-disarmed': '{"msg":"alarm disarmed","alarm":"CORRUPT"}',
  'etcd-data-differs':
    '{"level":"error","msg":"checkInitialHashKV failed","error":"a1 found data inconsistency with peers"}',
  'etcd-data-locked': '{"level":"info","msg":"db file is flocked by another process, or taking too long"}',
  'etcd-data-not-writable': 'C | etcdmain: cannot access data directory: mkdir /data: permission denied',
  'etcd-write-failed':
    '{"level":"fatal","msg":"failed to save Raft hard state and entries","error":"input/output error"}',
  'etcd-quota-disarmed': 'I | etcdserver: alarm disarmed action:DEACTIVATE memberID:7 alarm:NOSPACE',
  'etcd-quota': 'Error: etcdserver: mvcc: database space exceeded',
  'etcd-already-bootstrapped': 'C | etcdmain: member a1 has already been bootstrapped',
  'etcd-other-cluster': 'E | rafthttp: request cluster ID mismatch (got c1 want c2)',
  'etcd-removed':
    '{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}',
  'etcd-removed-peer': 'W | rafthttp: rejected the stream from peer b2 since it was removed',
  'etcd-unknown-peer': 'E | rafthttp: failed to find member b2 in cluster c1',
  'etcd-member-count': 'C | etcdmain: error validating peerURLs {ClusterID:c1 Members:[]}: member count is unequal',
  'etcd-peer-urls-differ':
    'C | etcdmain: error validating peerURLs {ClusterID:c1 Members:[]}: unmatched member while checking PeerURLs',
  'etcd-join-unreachable':
    'C | etcdmain: cannot fetch cluster info from peer urls: could not retrieve cluster information from the given urls',
  'etcd-change-refused': 'Error: etcdserver: unhealthy cluster',
  'etcd-peer-url-exists': 'Error: etcdserver: Peer URLs already exists',
  'etcd-upgrade-learners':
    '{"level":"fatal","msg":"discovery failed","error":"membership: too many learner members in cluster"}',
  'etcd-v2-content':
    '{"level":"error","msg":"illegal v2store content","error":"detected disallowed custom content in v2store for stage --v2-deprecation=write-only"}',
  'etcd-too-many-learners': 'Error: etcdserver: too many learner members in cluster',
  'etcd-learner-behind': 'Error: etcdserver: can only promote a learner member which is in sync with leader',
  'etcd-forced-new-cluster': 'I | etcdserver: forcing restart of member a1 in cluster c1 at commit index 40',
  'etcd-name-unresolved': 'W | pkg/netutil: failed resolving host m1.test:2380 (no such host); retrying in 1s',
  'etcd-own-name-unresolved':
    'C | etcdmain: failed to resolve http://m1:2380 to match --initial-cluster=m1=http://m1:2380 (lookup m1: no such host)',
  'etcd-own-entry-differs': 'C | etcdmain: couldn\'t find local name "m4" in the initial cluster configuration',
  'etcd-bad-flags':
    "E | etcdmain: error verifying flags, expected IP in URL for binding (http://m1.example.test:2380). See 'etcd --help'.",
  'etcd-port-in-use': 'C | etcdmain: listen tcp 192.0.2.1:2380: bind: address already in use',
  'etcd-address-not-local': 'C | etcdmain: listen tcp 192.0.2.1:2380: bind: cannot assign requested address',
  'etcd-discovery-used': '{"level":"warn","msg":"failed to bootstrap; discovery token was already used"}',
  'etcd-version':
    'C | etcdserver/membership: cluster cannot be downgraded (current version: 3.2.9 is lower than determined cluster version: 3.3).',
  'etcd-certificate-expired':
    'W | rafthttp: health check for peer b2 could not connect: x509: certificate has expired or is not yet valid',
  'etcd-certificate-address':
    'W | rafthttp: health check for peer b2 could not connect: x509: certificate is valid for 192.0.2.9, not 192.0.2.2',
  'etcd-certificate-authority':
    'W | rafthttp: health check for peer b2 could not connect: x509: certificate signed by unknown authority',
  'etcd-certificate-usage':
    'I | embed: rejected connection from "192.0.2.2:40100" (error "x509: certificate specifies an incompatible key usage", ServerName "")',
  'etcd-certificate-refused':
    'I | embed: rejected connection from "192.0.2.2:40100" (error "remote error: tls: bad certificate", ServerName "")',
  'etcd-scheme-differs':
    'I | embed: rejected connection from "192.0.2.2:40100" (error "tls: first record does not look like a TLS handshake", ServerName "")',
  'etcd-slow-disk': 'W | wal: sync duration of 2.5s, expected less than 1s',
  'etcd-late-heartbeat': 'W | etcdserver: server is likely overloaded',
  'etcd-blocked': 'W | raft: a1 A tick missed to fire. Node blocks too long!',
  'etcd-read-index': '{"level":"warn","msg":"waiting for ReadIndex response took too long, retrying"}',
  'etcd-not-published': 'E | etcdserver: publish error: etcdserver: request timed out',
  'etcd-request-timeout': 'Error: etcdserver: request timed out',
  'etcd-leader-changed': 'Error: etcdserver: leader changed',
  'etcd-buffer-full':
    'W | rafthttp: dropped internal raft message to b2 since sending buffer is full (bad/overloaded network)',
  'etcd-apply-backlog': 'Error: etcdserver: too many requests',
  'etcd-request-too-large': 'Error: etcdserver: request is too large',
  'etcd-file-limit': '{"level":"warn","msg":"80% of file descriptors are used","used":900,"limit":1024}',
  'etcd-clocks': 'W | rafthttp: the clock difference against peer b2 is too high [4.2s > 1s]',
  'etcd-range-advice': 'W | etcdserver: avoid queries with large range/delete range!',
  'etcd-compacted': 'Error: etcdserver: mvcc: required revision has been compacted',
  'etcd-client-left': '{"level":"warn","msg":"failed to receive watch request from gRPC stream"}',
  'etcd-port-probe': 'I | embed: rejected connection from "192.0.2.8:40100" (error "EOF", ServerName "")',
  'etcd-start-advice': 'W | auth: simple token is not cryptographically signed',
  'k3s-not-listed':
    'level=info msg="Failed to test data store connection: this server is a not a member of the etcd cluster. Found [m1-0a=https://192.0.2.1:2380], expect: m1-0a=192.0.2.9"',
  'k3s-duplicate-name':
    'level=fatal msg="etcd cluster join failed: duplicate node name found, please use a unique name for this node"',
  'k3s-other-token': 'level=fatal msg="bootstrap data already found and encrypted with different token"',
  'k3s-newer-files':
    'level=fatal msg="/data/server/cred/passwd newer than datastore and could cause a cluster outage."',
  'k3s-removed': 'level=info msg="tombstone file has been detected, removing data dir to rejoin the cluster"',
  'k3s-reset-done': 'level=info msg="Etcd is running, restart without --cluster-reset flag now."',
  'k3s-etcd-not-ready': 'level=info msg="Failed to test data store connection: context deadline exceeded"',
  'k3s-join-timeout': 'level=fatal msg="etcd cluster join failed: context deadline exceeded"',
  'k3s-lease-lost': 'level=fatal msg="leaderelection lost for k3s"',
  'k3s-datastore-silent': 'level=fatal msg="failed to reconcile with temporary etcd: context deadline exceeded"',
};

export const hashicorpLines = [
  ['no-known-peers', '[WARN]  nomad.raft: no known peers, aborting election'],
  ['not-a-voter', '[WARN]  storage.raft: not part of stable configuration, aborting election'],
  [
    'duplicate-member',
    '[ERROR] nomad: failed to add raft peer: error="found duplicate address in configuration: 192.0.2.4:4647"',
  ],
  ['no-voter-left', '[ERROR] nomad: failed to reconcile: error="need at least one voter in configuration: {[]}"'],
  ['not-advertisable', '[ERROR] cannot open transport: local bind address is not advertisable'],
  [
    'loopback-member',
    '[INFO]  raft: initial configuration: index=9 servers="[{Suffrage:Voter ID:a Address:127.0.0.1:8201} {Suffrage:Voter ID:b Address:b.test:8201}]"',
  ],
  ['wildcard-address', '[INFO]  raft: entering follower state: follower="Node at [::]:8201 [Follower]" leader='],
  [
    'already-bootstrapped',
    '[ERROR] agent.server: Failed to bootstrap cluster: error="bootstrap only works on new clusters"',
  ],
  [
    'fallback-address',
    '[WARN]  agent.server.raft: unable to get address for server, using fallback address: id=b fallback=192.0.2.4:8300',
  ],
  [
    'no-pre-vote',
    '[ERROR] raft: target does not support pre-vote RPC, treating as granted: target="{Voter b 192.0.2.4:8300}"',
  ],
  ['log-suffix-cleared', '[WARN]  raft: clearing log suffix: from=71 to=73'],
  [
    'follower-behind',
    '[WARN]  raft: appendEntries rejected, sending older logs: peer="{Voter b 192.0.2.4:8300}" next=12',
  ],
  ['entry-compacted', '[ERROR] raft: failed to get log: index=31 error="log not found"'],
  ['log-has-gap', 'panic: log not found'],
  ['log-write-failed', '[ERROR] raft: failed to append to logs: error="write raft.db: input/output error"'],
  ['term-write-failed', 'panic: failed to save current term: write raft.db: read-only file system'],
  ['store-damaged', 'Error initializing storage of type raft: invalid database'],
  ['store-pages-damaged', 'panic: page 12 already freed'],
  ['store-fault', 'fatal error: fault in github.com/boltdb/bolt.(*Cursor).search'],
  ['raft-store-inaccessible', 'Failed to start Raft: open /data/raft/raft.db: permission denied'],
  [
    'server-metadata-damaged',
    '[ERROR] agent: startup error: error="error reading server metadata: unexpected end of JSON input"',
  ],
  ['snapshot-refused', '[ERROR] raft: failed to restore snapshot: error="object missing primary index"'],
  ['snapshot-too-new', '[ERROR] raft: failed to restore snapshot: error="Unrecognized msg type 41"'],
  [
    'snapshots-unreadable',
    '[ERROR] agent: Error starting agent: error="Failed to start Raft: failed to load any existing snapshots"',
  ],
  ['snapshot-not-restored', '[ERROR] nomad.raft: failed to restore snapshot: error="unknown record type 61"'],
  ['snapshot-postponed', '[ERROR] raft: failed to take snapshot: error="nothing new to snapshot"'],
  ['snapshot-not-taken', '[ERROR] raft: failed to take snapshot: error="failed to create snapshot: permission denied"'],
  ['snapshot-not-sent', '[ERROR] raft: failed to receive whole snapshot: received="4096 / 90112"'],
  ['write-in-doubt', '[ERROR] nomad: failed to wait for barrier: error="leadership lost while committing log"'],
  ['queue-timeout', '[ERROR] agent.server: failed to wait for barrier: error="timed out enqueuing operation"'],
  ['not-the-leader', '[WARN]  agent.server.coordinate: Batch update failed: error="node is not the leader"'],
  ['caller-gone', '[ERROR] raft-net: failed to flush response: error="write: broken pipe"'],
  [
    'peer-certificate-dates',
    '[ERROR] nomad.rpc: failed TLS handshake: error="x509: certificate has expired or is not yet valid"',
  ],
  ['request-unreadable', '[ERROR] raft-net: failed to decode incoming command: error="unknown rpc type 71"'],
  [
    'peers-file-invalid',
    '[ERROR] agent: Error starting agent: error="Failed to start Raft: recovery failed to parse peers.json: unexpected EOF"',
  ],
  [
    'peers-file-without-data',
    '[ERROR] agent: Error starting agent: error="recovery failed: refused to recover cluster with no initial state"',
  ],
  ['peers-file-used', '[INFO]  agent.server: found peers.json file, recovering Raft configuration...'],
  [
    'two-bootstrap-servers',
    "[ERR] consul: 'a' and 'b' are both in bootstrap mode. Only one node should be in bootstrap mode, not adding Raft peer.",
  ],
  [
    'expect-differs',
    '[ERROR] nomad: peer has a conflicting expect value. All nodes should expect the same number: member=b',
  ],
  [
    'rpc-connection-limit',
    '[ERROR] nomad.rpc: rejecting client for exceeding maximum RPC connections: remote_addr=192.0.2.4:40001 limit=100',
  ],
  [
    'offline-too-long',
    '[ERROR] agent: startup error: error="refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max (72h0m0s)"',
  ],
  [
    'node-id-conflict',
    "[WARN]  agent: join failed: error=\"Member 'b' has conflicting node ID '11aa' with member 'a'\"",
  ],
  [
    'leader-not-tracked',
    '[ERROR] agent: Coordinate update error: error="Raft leader not found in server lookup mapping"',
  ],
  ['leader-setup-failed', '[ERROR] agent.server: failed to establish leadership: error="CA provider is not reachable"'],
  ['entry-unknown', 'panic: failed to apply request: []byte{0x3d, 0x81}'],
  [
    'autopilot-removal',
    '[INFO]  nomad.autopilot: Attempting removal of failed server node: id=b address=192.0.2.4:4647',
  ],
  [
    'server-health-unknown',
    '[WARN]  agent: error getting server health from server: server=b error="context deadline exceeded"',
  ],
  [
    'join-certificate',
    '[ERROR] core: failed to get raft challenge: error="error during raft bootstrap init call: x509: certificate has expired"',
  ],
  ['join-no-challenge', '[ERROR] core: failed to retry join raft cluster: retry=2s err="failed to get raft challenge"'],
  [
    'join-other-seal',
    '[ERROR] core: failed to join raft cluster: error="error decrypting challenge: cipher: message authentication failed"',
  ],
  [
    'join-awaits-unseal',
    '[ERROR] core: failed to retry join raft cluster: retry=2s err="waiting for unseal keys to be supplied"',
  ],
  ['seal-unreachable', 'Error parsing Seal configuration: dial tcp 192.0.2.7:8200: i/o timeout'],
  ['seal-not-set-up', 'Error configuring seal "awskms": AccessDeniedException'],
  ['seal-unhealthy', '[WARN]  core.autoseal: seal wrapper health check failed: seal_name=transit'],
  ['no-cluster-address', 'Cluster address must be set when using raft storage'],
  ['store-locked', 'Error initializing storage of type raft: failed to create fsm: failed to open bolt file: timeout'],
  ['store-not-mapped', 'Error initializing storage of type raft: failed to open bolt file: invalid argument'],
  [
    'store-inaccessible',
    'Error initializing storage of type raft: failed to create fsm: failed to open bolt file: open /srv/v/vault.db: permission denied',
  ],
  ['audit-disk-full', '[ERROR] audit: backend failed to log request: error="write /a.log: no space left on device"'],
  ['audit-failed', '[ERROR] core: failed to audit request: path=kv/a'],
  ['active-setup-failed', '[ERROR] core: post-unseal setup failed: error="failed to setup audit table"'],
  ['became-standby', '[WARN]  core: leadership lost, stopping active operation'],
  ['no-active-server', '* local node not active but active cluster node not found'],
  ['forwarded-to-standby', '[WARN]  core.cluster-listener: no TLS config found for ALPN: ALPN=["req_fw_sb-act_v1"]'],
  ['gossip-key-missing-there', '[ERR] memberlist: Encryption is configured but remote state is not encrypted'],
  ['gossip-key-missing-here', '[ERR] memberlist: Remote state is encrypted and encryption is not configured'],
  ['gossip-key-differs', '[ERR] memberlist: No installed keys could decrypt the message'],
  ['suspected', '[WARN]  agent.server.memberlist.lan: memberlist: Refuting a suspect message (from: b)'],
  ['gossip', '[INFO]  memberlist: Suspect b has failed, no acks received'],
  ['client-tls', '[INFO]  http: TLS handshake error from 192.0.2.90:50112: EOF'],
] as const;

export const otherLines: Record<string, string> = {
  'kafka-cluster-id': 'ERROR [RaftManager id=4] Unexpected error INCONSISTENT_CLUSTER_ID in VOTE response',
  'kafka-voter-key': 'Unexpected error INVALID_VOTER_KEY in VOTE response',
  'kafka-voter-set': 'ERROR [RaftManager id=4] Unexpected error INCONSISTENT_VOTER_SET in VOTE response',
  'kafka-unknown-host': 'java.net.UnknownHostException: c5.example',
  'kafka-not-registered': 'ERROR Shutting down because we were unable to register with the controller quorum.',
  'nuraft-same-term-leader': 'Receive AppendEntriesRequest from another leader (7) with same term',
  'nuraft-removed': '[PRE-VOTE DONE] this node has been removed, stepping down',
  'nuraft-log-damaged': 'empty log at idx 81, must be log corruption',
  'nuraft-pre-vote-rejected': '[PRE-VOTE] rejected by quorum, count 3',
  'nuraft-not-active': 'KeeperTCPHandler: Ignoring user request, because the server is not active yet',
  'c-raft-entries-missing': 'closed segment 0000000000000900-0000000000000950 is past last snapshot snapshot-2-800-77',
  'c-raft-file-damaged':
    'raft_start(): io: load closed segment 0000000000000001-0000000000000040: data checksum mismatch',
  'c-raft-segment-short': 'load closed segment 0000000000000900-0000000000000950: found 12 entries (expected 51)',
  'ovsdb-truncated': 'raft|INFO|4c1d truncating 2 entries from end of log',
  'ovsdb-probe-unanswered': 'reconnect|ERR|tcp:192.0.2.2:6643: no response to inactivity probe after 5 seconds',
  'ovsdb-misrouted': "misrouted message (addressed to 4c1d but we're 90ab)",
  'ovsdb-not-synced': 'message index 12 is past last synced index 9',
  'ovsdb-file-damaged': 'I/O error: nb.db: error reading 90 bytes starting at offset 400 (End of file)',
  'rabbitmq-forced': "queue 'jobs' in vhost '/': Forcing cluster change.",
  'nats-stalled': "[WRN] JetStream cluster stream 'A > B' has NO quorum, stalled.",
  'nats-log-damaged': '[ERR] RAFT [aaaaAAAA - _meta_] Critical write error: malformed or corrupt message',
  'nats-files-gone': '[ERR] RAFT [aaaaAAAA - _meta_] Resource not found: open tav.idx: no such file or directory',
  'nats-disabled': '[ERR] JetStream out of File resources, will be DISABLED',
  'nats-no-routes': '[WRN] Waiting for routing to be established...',
  'nats-rebuild': '[WRN] Filestore [B] Stream state outdated, last block has additional entries, will rebuild',
  'kafka-leader-not-voter':
    'java.lang.IllegalStateException: Cannot transition to Follower with leaderId=7 and epoch=5 since it is not one of the voters [1, 2, 3]',
  'kafka-voters-changed':
    'java.lang.IllegalStateException: Configured voter set: [1, 2, 3] is different from the voter set read from the state file: [1].',
  'kafka-other-identity':
    'java.lang.RuntimeException: Invalid cluster.id in: /data/meta.properties. Expected a, but read b',
  'nats-write-failed': '[ERR] RAFT [aaaaAAAA - _meta_] Critical write error: input/output error',
  'nats-not-permitted': '[ERR] File system permission denied while writing, disabling JetStream',
  'nats-removed': '[ERR] JetStream being DISABLED, our server was removed from the cluster',
  'nats-started': '[INF] Starting JetStream',
  'nuraft-log-dropped':
    '<Error> KeeperLogStore: Some records were lost, last committed log index 4, smallest available log index on disk 90. Hopefully will receive missing records from leader.',
  'nuraft-entries-missing':
    '<Error> Application: Code: 246. DB::Exception: Some records were lost, last committed log index 4, smallest available log index on disk 90.',
  'nuraft-log-not-applied': '<Error> Failed to preprocess stored log, aborting to avoid inconsistent state',
  'nuraft-snapshot-unreadable': 'DB::Exception: Failure to load from latest snapshot with index 700',
  'rabbitmq-segment-damaged':
    "queue 'jobs' in vhost '/': terminating with ra_log_segment_crc_check_failure in state recover",
  'rabbitmq-segment-short':
    "queue 'jobs' in vhost '/': terminating with ra_log_segment_unexpected_eof in state recover",
  'rabbitmq-wal-damaged': '[error] Process <0.9.0> exited with reason: wal_checksum_validation_failure',
  'not-in-own-list': "node default_group:192.0.2.4:8107 can't do pre_vote as it is not in 192.0.2.5:8107",
};
