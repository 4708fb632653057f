import { IF_MAJORITY_LOST } from '../../model/recoveries.ts';
import { majorityOf } from '../../../core/base/majority.ts';
import { groupById } from '../../read/logs/group-logs.ts';
import { type Evidence, type EvidenceFiles, labelsOf, type LogFile, type SystemReader } from '../../model/evidence.ts';
import { ownNamesIn } from '../../facts/facts-in.ts';
import type { FactsByLine } from '../../facts/read-facts.ts';
import { listLeaders } from '../../facts/history/list-leaders.ts';
import { readHistory } from '../../facts/history/read-history.ts';
import { nameServer } from '../fact-row.ts';
import { dataFolders, type ReadFolder, readFolder } from './disk.ts';
import { facts as factRows } from './facts.ts';
import { guide, recoverQuorum } from './guide.ts';
import { messages } from './messages.ts';

/** Reads canonical/raft, as in dqlite, LXD, MicroK8s and Incus: data folders, and logs if tracing was on. */
export const cRaft: SystemReader = {
  name: 'c-raft',
  title: 'canonical/raft or cowsql/raft (Incus, LXD, MicroK8s or dqlite)',
  words: [
    'current_term:',
    'start election for term',
    'convert to leader',
    'remote term',
    'unable to contact majority',
    'vote granted to',
    'vote_granted:',
    'disrupt_leader:',
  ],
  read,
  facts: factRows,
  messages,
  silentEnds: 'a shutdown, a crash or SIGKILL',
  guide,
  recoveries: [{ condition: IF_MAJORITY_LOST, steps: recoverQuorum({}) }],
};

function read({ files, logs, facts }: EvidenceFiles): readonly Evidence[] {
  const disks = dataFolders(files).map((folder): Disk => {
    const found = readFolder(folder);
    // Clusters can have the same IDs, since they are often 1, 2 and 3.
    return { ...found, path: folder[0]?.path ?? '', ids: new Set(found.servers.map(({ address }) => address)) };
  });
  const clusters = groupById(disks);
  if (clusters.length < 2) return readCluster(disks, logs, facts);
  // Canonical Kubernetes has two databases on each server. The logs do not tell which one they are about.
  return clusters.flatMap((cluster) =>
    readCluster(cluster, [], facts).map((evidence) => ({
      ...evidence,
      group: cluster[0]?.path.split('/').at(-2) ?? '',
    })),
  );
}

interface Disk extends ReadFolder {
  readonly path: string;
  /** The addresses of the members. */
  readonly ids: ReadonlySet<string>;
}

function readCluster(disks: readonly Disk[], logs: readonly LogFile[], facts: FactsByLine): readonly Evidence[] {
  const labelByPath = labelsOf(disks.map(({ path }) => path));
  const labels = new Map(
    disks.flatMap(({ id, path }) => (id === undefined ? [] : [[nameServer(id), labelByPath(path)]])),
  );
  const writerOf = (log: LogFile): string => {
    const { name } = ownNamesIn(log, facts);
    // The name of a single file tells nothing about its server.
    const label = (logs.length + disks.length === 1 ? name : undefined) ?? log.label;
    if (name !== undefined) labels.set(name, label);
    return label;
  };
  const { elections, events } = readHistory(logs, facts, { writerOf, timeOf });
  if (disks.length === 0 && events.length === 0) return [];
  const addresses = new Map(
    disks.flatMap(({ servers }) => servers.map(({ id, address }) => [nameServer(id), address])),
  );
  const labelFor = (name: string): string => labels.get(name) ?? addresses.get(name) ?? name;
  const stored = [...winnersOf(disks)].map(([term, id]) => [term, nameServer(id)] as const);
  return [
    {
      members: disks.map(({ path, disk }) => ({ label: labelByPath(path), disk })),
      elections: listLeaders(elections, stored, labelFor),
      events: events.map(({ change: { vote, ...change }, ...event }) => ({
        ...event,
        // A vote for a server without a log would add a node to the drawing.
        change: { ...change, ...(vote !== undefined && labels.has(vote) && { vote: labelFor(vote) }) },
      })),
    },
  ];
}

/** The library logs Unix nanoseconds. */
function timeOf(text: string): string | undefined {
  const [, ms, microseconds] = /\bLIBRAFT +(\d{10,14})(\d{3})\d{3} /.exec(text) ?? [];
  return ms === undefined ? undefined : new Date(Number(ms)).toISOString().replace('Z', `${microseconds}Z`);
}

/** The servers that a majority voted for in a term with entries, and the one that started the cluster alone. */
function winnersOf(folders: readonly ReadFolder[]): ReadonlyMap<number, string> {
  const winners = new Map<number, string>();
  for (const { founder, vote, disk, servers } of folders) {
    if (founder !== undefined) winners.set(1, founder);
    const { term } = disk;
    if (vote === undefined || term === undefined || disk.lastTerm !== term) continue;
    const votes = folders.filter((other) => other.disk.term === term && other.vote === vote).length;
    if (votes >= majorityOf(servers.filter(({ isVoter }) => isVoter).length)) winners.set(term, vote);
  }
  return winners;
}
