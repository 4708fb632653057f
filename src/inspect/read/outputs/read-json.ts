import * as v from 'valibot';
import { healthRow, readErrors, type Row, toHex } from './observation.ts';
import { readCells } from './read-cells.ts';
import { readAgentInfo, readVaultStatus } from './read-self.ts';

/** Marks a number that was too long for a double, and is now a string. With `--hex`, etcdctl writes strings itself. */
const DECIMAL = '#';

const id = v.union([
  v.pipe(
    v.number(),
    v.transform((value) => value.toString(16)),
  ),
  v.pipe(
    v.string(),
    v.regex(/^#?\d{17,20}$|^#\d{16}$/),
    v.transform((value) => toHex(value.replace(DECIMAL, ''))),
  ),
  v.pipe(v.string(), v.regex(/^[\da-f]{1,16}$/)),
]);
const text = v.optional(v.string());
const texts = v.optional(v.array(v.string()), []);
const flag = v.optional(v.boolean());
const count = v.optional(v.number());

// All keys are in lower case and without underscores, because the versions and products spell them differently.
const statuses = v.array(
  v.object({
    endpoint: v.string(),
    status: v.object({
      header: v.object({ clusterid: id, memberid: id, revision: count }),
      version: text,
      dbsize: count,
      leader: v.optional(id, 0),
      raftindex: count,
      raftterm: count,
      raftappliedindex: count,
      errors: texts,
      islearner: flag,
    }),
  }),
);
const hashes = v.array(
  v.object({
    endpoint: v.string(),
    hashkv: v.object({
      header: v.object({ clusterid: id, memberid: id, revision: v.number() }),
      hash: v.number(),
      compactrevision: count,
      hashrevision: count,
    }),
  }),
);
const healths = v.array(v.object({ endpoint: v.string(), health: v.boolean(), error: text }));
const memberList = v.object({
  members: v.array(v.object({ id, name: text, peerurls: v.array(v.string()), clienturls: texts, islearner: flag })),
});
const alarmList = v.object({ alarms: v.array(v.object({ memberid: v.optional(id), alarm: v.picklist([1, 2]) })) });
const noAlarms = v.strictObject({ header: v.optional(v.unknown()) });
const peerList = v.object({
  servers: v.array(
    v.object({ id: text, node: text, nodeid: text, address: v.string(), leader: v.boolean(), voter: v.boolean() }),
  ),
});
const vaultStatus = v.object({
  initialized: v.boolean(),
  sealed: v.boolean(),
  storagetype: text,
  clusterid: text,
  removedfromcluster: flag,
  haenabled: flag,
  isself: flag,
  leaderaddress: text,
  leaderclusteraddress: text,
  raftcommittedindex: count,
});
const agentInfo = v.object({
  member: v.object({ name: text }),
  stats: v.record(v.string(), v.record(v.string(), v.string())),
});
const vaultPeers = v.object({ config: v.unknown() });
const vaultAnswer = v.object({ data: v.looseObject({}) });
const pilotedServer = v.object({
  id: v.string(),
  name: text,
  address: text,
  healthy: v.boolean(),
  status: text,
  nodestatus: text,
  serfstatus: text,
  leader: flag,
  voter: flag,
  lastterm: count,
  lastindex: count,
});
const autopilot = v.object({
  healthy: v.boolean(),
  servers: v.union([v.array(pilotedServer), v.record(v.string(), pilotedServer)]),
});
const gossip = v.array(
  v.object({
    name: v.string(),
    status: v.string(),
    leader: flag,
    tags: v.object({ role: v.literal('nomad'), region: text }),
  }),
);

/** Returns no rows if the text is not the JSON of a known command. An empty alarm list can be told only by its command line. */
export function readJson(json: string, isAlarmList: boolean): readonly (Row | undefined)[] {
  const normalized = json.replaceAll(
    /("(?:[^"\\]|\\.)*")(\s*:)?|-?\d[\d.e+-]*/g,
    (token, string?: string, colon?: string) => {
      if (string === undefined) return /^\d{16,}$/.test(token) ? `"${DECIMAL}${token}"` : token;
      return colon === undefined ? token : token.toLowerCase().replaceAll('_', '');
    },
  );
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson()), normalized);
  if (!parsed.success) return [];
  if (isAlarmList && v.is(noAlarms, parsed.output)) return [{ command: 'alarms', alarms: [] }];
  return (
    readEtcd(parsed.output) ?? readHashes(parsed.output) ?? readSelf(parsed.output) ?? readHashicorp(parsed.output)
  );
}

function readEtcd(value: unknown): readonly Row[] | undefined {
  // `jq '.[]'` prints each status alone.
  const read = v.safeParse(statuses, [value].flat());
  if (read.success) {
    return read.output.map(({ endpoint, status: { header, ...status } }) => ({
      command: 'status',
      endpoints: [endpoint],
      id: header.memberid,
      clusterId: header.clusterid,
      revision: header.revision,
      version: status.version,
      sizeBytes: status.dbsize,
      term: status.raftterm ?? 0,
      index: status.raftindex ?? 0,
      appliedIndex: status.raftappliedindex,
      isVoter: status.islearner !== true,
      isLeader: status.leader === header.memberid,
      // etcd 3.3 reports neither an applied index nor errors.
      ...((status.raftappliedindex !== undefined || status.errors.length > 0) && readErrors(status.errors.join(' '))),
      ...(status.leader === '0' ? { hasNoLeader: true } : { leaderId: status.leader, hasNoLeader: false }),
    }));
  }
  if (v.is(healths, value)) return value.map(({ endpoint, health, error = '' }) => healthRow(endpoint, health, error));
  const list = v.safeParse(memberList, value);
  if (list.success) {
    return list.output.members.map((member) => ({
      command: 'members',
      id: member.id,
      ...(member.name ? { name: member.name } : { absence: 'unstarted' }),
      address: member.peerurls[0],
      endpoints: member.clienturls,
      isVoter: member.islearner !== true,
    }));
  }
  const active = v.safeParse(alarmList, value);
  if (!active.success) return undefined;
  return [
    {
      command: 'alarms',
      alarms: active.output.alarms.map(({ memberid, alarm }) => ({
        id: memberid,
        type: alarm === 1 ? 'NOSPACE' : 'CORRUPT',
      })),
    },
  ];
}

function readHashes(value: unknown): readonly Row[] | undefined {
  const read = v.safeParse(hashes, [value].flat());
  if (!read.success) return undefined;
  return read.output.map(({ endpoint, hashkv: { header, hash, compactrevision = 0, hashrevision } }) => ({
    command: 'hashes',
    endpoints: [endpoint],
    id: header.memberid,
    clusterId: header.clusterid,
    hash,
    revision: hashrevision ?? header.revision,
    compactRevision: compactrevision,
  }));
}

function readSelf(value: unknown): readonly (Row | undefined)[] | undefined {
  if (v.is(agentInfo, value)) {
    const row = readAgentInfo(value.stats);
    return [row && { ...row, name: value.member.name === '' ? undefined : value.member.name }];
  }
  if (!v.is(vaultStatus, value)) return undefined;
  return [
    readVaultStatus({
      initialized: String(value.initialized),
      sealed: String(value.sealed),
      'storage type': value.storagetype,
      'cluster id': value.clusterid,
      'removed from cluster': String(value.removedfromcluster),
      ...(value.haenabled === true && { 'ha mode': value.isself === true ? 'active' : 'standby' }),
      'ha cluster': value.leaderclusteraddress,
      'active node address':
        value.leaderaddress === undefined || value.leaderaddress === '' ? '<none>' : value.leaderaddress,
      'raft committed index': String(value.raftcommittedindex),
    }),
  ];
}

function readHashicorp(value: unknown): readonly (Row | undefined)[] {
  if (v.is(autopilot, value)) {
    return Object.values(value.servers).map((server) =>
      readCells('autopilot', {
        id: server.id,
        name: server.name,
        address: server.address,
        healthy: String(server.healthy),
        status: server.status ?? (server.leader === true ? 'leader' : server.voter === true ? 'voter' : 'non-voter'),
        'node status': server.nodestatus ?? server.serfstatus,
        'last term': String(server.lastterm),
        'last index': String(server.lastindex),
      }),
    );
  }
  if (v.is(peerList, value)) {
    return value.servers.map(({ node, nodeid, leader, voter, ...server }) =>
      readCells('peers', {
        id: server.id,
        address: server.address,
        node: node ?? nodeid,
        state: leader ? 'leader' : 'follower',
        voter: String(voter),
      }),
    );
  }
  if (v.is(gossip, value)) {
    return value.map(({ name, status, leader, tags }) =>
      readCells('gossip', { name, status, leader: String(leader), region: tags.region }),
    );
  }
  if (v.is(vaultAnswer, value)) return readHashicorp(value.data);
  return v.is(vaultPeers, value) ? readHashicorp(value.config) : [];
}
