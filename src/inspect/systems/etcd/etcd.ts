import {
  damageIn,
  type Evidence,
  type EvidenceFile,
  type EvidenceFiles,
  groupByFolder,
  labelOf,
  labelsOf,
  type MemberDisk,
  type MemberEvidence,
  renameMembers,
  type SourceLine,
  type SystemReader,
} from '../../model/evidence.ts';
import { etcdGuide } from './advice/guide.ts';
import { ownNamesIn } from '../../facts/facts-in.ts';
import { listLeaders } from '../../facts/history/list-leaders.ts';
import { readHistory } from '../../facts/history/read-history.ts';
import { etcdFacts } from './facts.ts';
import { k3sFacts } from './k3s-facts.ts';
import { k3sMessages } from './k3s-messages.ts';
import { etcdMessages } from './messages.ts';
import { describeRescue, recovery } from './recovery.ts';
import { isWal, type ReadWal, readWal } from './wal.ts';
import * as v from 'valibot';
import { bigEndian, bucketsIn, checkLength, readBucket, UNREADABLE } from '../../read/disks/bolt.ts';

/** The names of a member that has only its ID in most lines. */
interface Known {
  name?: string;
  /** The folders and files that it came from. */
  readonly labels: Set<string>;
}

/** Tells the system of a few pasted lines without facts. RabbitMQ writes `wal:` too, after the ID of a process. */
const OWN_PACKAGE = /\b(?:rafthttp|etcdserver|etcdmain|(?<!> )wal)(?:: |\/\w+\.go:)/;

const OWN_DATABASE = /(?:^|\/)snap\/db$/;
const DAMAGED_DATABASE = { isDamaged: true, danger: 'its database, which holds the keys, is damaged.' } as const;

/** Reads etcd 3.3 to 3.7 and Docker Swarm: logs in every form, and the write-ahead logs of data folders. */
export const etcd: SystemReader = {
  name: 'etcd',
  title: 'etcd or Docker Swarm',
  titlesByProduct: {
    k3s: 'etcd in k3s',
    rke2: 'etcd in RKE2',
    'k3s-or-rke2': 'etcd in k3s or RKE2',
    kubeadm: 'etcd in kubeadm',
    swarm: 'Docker Swarm',
  },
  words: [
    'became leader',
    'became follower',
    'became candidate',
    'vote request',
    'MsgVote request',
    'MsgVote for ',
    'MsgVote from ',
    'MsgVoteResp ',
    // newRaft a1 [peers: [], term: 1
    ' [peers: [',
    'embed: name',
    'starting an etcd server',
    'starts to transfer',
    'removed member',
    'signal, shutting',
    'signal; shutting',
    'stepped down to follower',
    'message with higher term',
    'slow fdatasync',
    'sync duration of',
    'failed to send out heartbeat',
  ],
  read,
  isReadInParts: isDatabase,
  cutElection: /\b[0-9a-f]{1,16} became leader(?! at term \d)/,
  facts: [...etcdFacts, ...k3sFacts],
  messages: [...etcdMessages, ...k3sMessages],
  guide: etcdGuide,
  recoveries: [recovery],
  describeRescue,
};

function read({ files, logs, facts }: EvidenceFiles): readonly Evidence[] {
  const known = new Map<string, Known>();
  const about = (id: string): Known => {
    const found = known.get(id) ?? { labels: new Set() };
    known.set(id, found);
    return found;
  };
  const databases = new Map(
    files.flatMap((file) => readDatabase(file) ?? []).map((database) => [database.path, database]),
  );
  for (const { names } of databases.values()) for (const [id, name] of names) about(id).name = name;
  const disks: ReadWal[] = [];
  const wals = groupByFolder(files.filter(isWal)).map((segments) => ({ segments, path: segments[0]?.path ?? '' }));
  const labelByPath = labelsOf(wals.map(({ path }) => path));
  for (const { segments, path } of wals) {
    const read = readWal(segments);
    const ownDatabase = path.replace(/wal\/[^/]*$/, 'snap/db');
    const database = databases.get(ownDatabase);
    const damage = database?.problem;
    const isEndUnknown = read.disk.problem !== undefined;
    const problem = read.disk.problem ?? damage;
    const disk = {
      ...read.disk,
      applied: database?.index ?? 0,
      problem,
      isEndUnknown,
      ...(damage && DAMAGED_DATABASE),
    };
    disks.push({ ...read, disk });
    about(read.id).labels.add(labelByPath(path));
    databases.delete(ownDatabase);
  }
  /** The first start of each ID, and its removal. */
  const [starts, removals] = [new Map<string, SourceLine>(), new Map<string, SourceLine>()];
  for (const { path, label, lines } of logs) {
    let [id, name]: (string | undefined)[] = [];
    for (const line of lines) {
      for (const fact of facts.get(line)?.facts ?? []) {
        if (fact.type === 'self') [id, name] = [fact.id ?? id, fact.name ?? name];
        if (fact.type === 'removes' && !removals.has(fact.peer)) removals.set(fact.peer, { path, line: line.number });
        if (fact.type !== 'starts' || fact.isBeforeRaft === true || id === undefined) continue;
        about(id).labels.add(label);
        if (name !== undefined) about(id).name = name;
        if (!starts.has(id)) starts.set(id, { path, line: line.number });
      }
    }
  }
  const { elections, events, peers } = readHistory(logs, facts, {
    writerOf: (log) => ownNamesIn(log, facts).id ?? log.label,
    isById: true,
  });
  const count = disks.length + databases.size + starts.size + elections.length + events.length;
  if (count === 0 && !logs.some(({ lines }) => lines.some(({ text }) => OWN_PACKAGE.test(text)))) return [];
  const labelFor = (id: string): string => {
    const { name, labels = new Set<string>() } = known.get(id) ?? {};
    const [only] = labels;
    return name ?? (labels.size === 1 ? only : undefined) ?? id;
  };
  // A member that was emptied and added again has the same name and another ID. Its disk is that of the later one.
  const present = new Map([...known.keys(), ...disks.map(({ id }) => id)].map((id) => [labelFor(id), id]));
  const nodeFor = (id: string): string =>
    (present.get(labelFor(id)) ?? id) === id ? labelFor(id) : `${labelFor(id)} (${id})`;
  const snapshots = [...databases.values()].map((database) => snapshotOf(database, disks));
  const clusters = [...new Set(disks.map(({ cluster }) => cluster))];
  // Without a name in the lines, the label can be that of a file with the lines of several members.
  const identities = [...new Set([...starts.keys()].flatMap((id) => known.get(id)?.name ?? []))].flatMap((label) => {
    const ids = [...starts].flatMap(([id, seen]) => (known.get(id)?.name === label ? [{ id, seen }] : []));
    const removed = ids.flatMap(({ id }) => {
      const seen = removals.get(id);
      return seen === undefined ? [] : [{ id, seen }];
    });
    return ids.length < 2 ? [] : [{ label, ids, removed: removed[0] }];
  });
  const namesById = new Map(
    [...present].flatMap(([label, id]) =>
      known.get(id)?.name !== undefined || disks.some((disk) => disk.id === id) ? [[id, label]] : [],
    ),
  );
  const clusterOf = (id: string): string | undefined => disks.find((disk) => disk.id === id)?.cluster ?? clusters[0];
  const evidenceOf = (cluster: string | undefined): Evidence => ({
    members: [
      ...disks.flatMap(({ id, disk, ...other }) => (other.cluster === cluster ? [{ label: labelFor(id), disk }] : [])),
      ...(cluster === clusters[0] ? snapshots : []),
    ],
    namesById,
    identities: identities.filter(({ ids }) => ids.some(({ id }) => clusterOf(id) === cluster)),
    elections: listLeaders(
      elections.filter(({ label }) => clusterOf(label) === cluster),
      winnersOf(disks.filter((disk) => disk.cluster === cluster)),
      labelFor,
    ),
    peers: clusters.length < 2 ? peers.map(nodeFor) : [],
    events: events.filter(({ member }) => clusterOf(member) === cluster).map((event) => renameMembers(event, nodeFor)),
  });
  if (clusters.length < 2) return [evidenceOf(clusters[0])];
  return clusters.map((cluster) => ({ group: `cluster ${cluster}`, ...evidenceOf(cluster) }));
}

/** A database without the log beside it, such as a backup. */
function snapshotOf({ path, index, term, problem }: ReadDatabase, disks: readonly ReadWal[]): MemberEvidence {
  const lastTerm = term ?? disks.flatMap(({ disk }) => disk.terms.get(index) ?? [])[0] ?? 0;
  const disk: MemberDisk = {
    term: undefined,
    commit: index,
    lastIndex: index,
    lastTerm,
    terms: new Map(),
    commandAt: () => undefined,
    isEndUnknown: problem !== undefined || OWN_DATABASE.test(path),
    problem,
    ...(problem !== undefined && DAMAGED_DATABASE),
  };
  return { label: labelOf(path), disk };
}

/** The candidates that got the votes on the disks, in terms with entries. Terms in which the votes differ are left out. */
function winnersOf(disks: readonly ReadWal[]): ReadonlyMap<number, string> {
  const winners = new Map<number, string>();
  const split = new Set<number>();
  for (const { votes } of disks) {
    for (const [term, id] of votes) {
      if ((winners.get(term) ?? id) !== id) split.add(term);
      winners.set(term, id);
    }
  }
  for (const term of split) winners.delete(term);
  return winners;
}

// The database of a member, `member/snap/db`, which is also what `etcdctl snapshot save` writes.

interface ReadDatabase {
  readonly path: string;
  /** The names of all members by their IDs, in hexadecimal digits. */
  readonly names: ReadonlyMap<string, string>;
  /** The last entry that it has applied. Version 3.4 does not store its term. */
  readonly index: number;
  readonly term: number | undefined;
  readonly problem: MemberDisk['problem'];
}

const memberSchema = v.pipe(v.string(), v.parseJson(), v.object({ name: v.optional(v.string(), '') }));

function isDatabase(file: EvidenceFile): boolean {
  const buckets = bucketsIn(file);
  return buckets.includes('key') && buckets.includes('meta');
}

/** Returns undefined if the file is something else. */
function readDatabase(file: EvidenceFile): ReadDatabase | undefined {
  const { path } = file;
  const names = new Map<string, string>();
  if (!isDatabase(file)) {
    return OWN_DATABASE.test(path)
      ? { path, names, index: 0, term: undefined, problem: { path, text: UNREADABLE } }
      : undefined;
  }
  const meta = new Map<string, number>();
  let problem: MemberDisk['problem'];
  const decoder = new TextDecoder();
  try {
    for (const [key, value] of readBucket(file, 'meta')) {
      // The other values are JSON.
      if (value.length === 8) meta.set(decoder.decode(key), bigEndian(value));
    }
    for (const [key, value] of readBucket(file, 'members')) {
      const { name } = v.parse(memberSchema, decoder.decode(value));
      if (name !== '') names.set(decoder.decode(key), name);
    }
    checkLength(file);
  } catch (error) {
    problem = damageIn(file.path, error);
  }
  return { path, names, index: meta.get('consistent_index') ?? 0, term: meta.get('term'), problem };
}
