import { MAX_TERM_STEP } from '../../core/raft/message.ts';
import type { Identity } from '../../core/storage/codec.ts';
import { entryRange } from '../../core/timeline/describe/words.ts';
import { type Choice, type ComparedDisk, type Comparison, type Loss, matchIndex } from './compare-logs.ts';
import { type LeftOut, nameOf } from './read-disks.ts';
import { listed, pluralize, shown } from '../../core/base/text.ts';
import { formatTable } from '../../core/base/table.ts';

/** The most keys that a sentence names. */
const MAX_SHOWN_KEYS = 5;

/** The content of a cluster's surviving data folders. */
export interface Survey {
  readonly identity: Identity;
  readonly comparison: Comparison;
  /** One for each disk, the best first. */
  readonly choices: readonly Choice[];
  readonly leftOut: readonly LeftOut[];
  /** Some of the folders that are left out belong to other clusters. */
  readonly hasOtherClusters: boolean;
}

/** The survey for `--json`. */
export function reportOf({ identity, comparison, choices, leftOut }: Survey): Readonly<Record<string, unknown>> {
  const { missingVoters, isComplete, conflict, forkedBy } = comparison;
  return {
    cluster: identity.cluster,
    clusterId: identity.clusterId ?? null,
    best: comparison.best.disk.folder,
    complete: isComplete,
    missingVoters: missingVoters ?? null,
    ...(conflict && { conflict: conflict.map(({ folder }) => folder) }),
    ...(forkedBy !== undefined && { forkedBy }),
    disks: choices.map(({ compared: { disk, log, committedIndex, usableIndex, isReplaced }, keyCount, ...losses }) => ({
      folder: disk.folder,
      node: disk.node,
      lastTerm: log.lastTerm,
      lastIndex: log.lastIndex,
      committedIndex,
      usableIndex,
      keys: keyCount,
      ...(disk.damage !== undefined && { damage: disk.damage }),
      ...(isReplaced && { replaced: true }),
      loses: { acknowledged: losses.losesCommitted, perhaps: losses.losesUncertain },
    })),
    leftOut,
  };
}

/** The survey as text. */
export function describeSurvey({ identity, comparison, choices, leftOut }: Survey): string {
  const { best } = comparison;
  const rows = choices.map(({ compared: { disk, log, committedIndex }, keyCount }) =>
    [disk.folder, disk.node, log.lastTerm, log.lastIndex, committedIndex, keyCount].map(String),
  );
  const lines = [
    ...leftOut.map(({ folder, reason }) => `${folder} is left out. ${reason}`),
    ...choices.flatMap((choice) => describeBranch(choice, best)),
    '',
    `${best.disk.folder} holds the most. ${describeCompleteness(comparison)}`,
    ...choices.map((choice) => describeLosses(choice, choices.length)).filter((line) => line !== ''),
  ];
  const header = ['folder', 'node', 'last term', 'last entry', 'surely committed', 'keys'];
  return `Cluster ${nameOf(identity)}\n${formatTable([header, ...rows])}${lines.map((line) => `${line}\n`).join('')}`;
}

/** Damage of a disk, and entries with which its log differs from the best one. */
function describeBranch({ compared }: Choice, best: ComparedDisk): readonly string[] {
  const { disk, log, usableIndex, isReplaced } = compared;
  const { folder, damage, node } = disk;
  const lines = damage === undefined ? [] : [`${folder} may lack its last entries. ${damage}`];
  if (isReplaced) lines.push(`${folder} is no longer in use: the disk was replaced, or ${node} was removed.`);
  const { term } = disk.state;
  if (term > MAX_TERM_STEP) {
    lines.push(`${folder} is in term ${term}, which no cluster reaches by elections. A new cluster starts again at 1.`);
  }
  const match = matchIndex(log, best.log);
  if (match < log.lastIndex) {
    const range = entryRange(match + 1, log.lastIndex);
    lines.push(`${folder} has another branch of the log: its ${range} differ from ${best.disk.folder}.`);
  }
  if (usableIndex < log.lastIndex) {
    const range = entryRange(usableIndex + 1, log.lastIndex);
    lines.push(`${folder} has ${range} that were never committed. A new cluster does not get them.`);
  }
  return lines;
}

function describeCompleteness(comparison: Comparison): string {
  const { disks, missingVoters, isComplete, canElectLeader, conflict, forkedBy } = comparison;
  if (forkedBy !== undefined) {
    const problem = `But ${forkedBy} has run with an older copy of its disk, so each folder may hold acknowledged writes that the others lack.`;
    return `${problem} Do not start the nodes again. Choose one folder with --from.`;
  }
  if (conflict !== undefined) {
    const [one, other] = conflict.map(({ folder }) => folder);
    return `But ${one} and ${other} hold different committed entries, so a disk was emptied or replaced. Choose one with --from.`;
  }
  if (missingVoters === undefined) {
    return 'The disks do not name the members, so nothing tells whether the missing disks held more.';
  }
  if (isComplete) {
    const all = 'It has every acknowledged write.';
    if (disks.some(({ disk }) => disk.state.term > MAX_TERM_STEP)) return all;
    if (!canElectLeader) {
      return `${all} But these nodes cannot elect a leader, because a membership change is unfinished. Start the missing voters with their disks, or create a new cluster.`;
    }
    return `${all} These disks are a majority, so you can also start their nodes again and need no new cluster.`;
  }
  const holders = `The disks of ${listed(missingVoters)} are missing or damaged`;
  return `${holders}. They may hold acknowledged writes that no folder here has.`;
}

function describeLosses({ compared, losesCommitted, losesUncertain }: Choice, count: number): string {
  const { folder } = compared.disk;
  const lacks = [
    ...(losesCommitted.entries > 0 ? [describeLoss(losesCommitted, 'acknowledged')] : []),
    ...(losesUncertain.entries > 0 ? [describeLoss(losesUncertain, 'perhaps acknowledged')] : []),
  ];
  if (lacks.length > 0) return `${folder} lacks ${lacks.join(' and ')}.`;
  return count === 1 ? '' : `${folder} lacks nothing that the others hold.`;
}

/** `12 acknowledged entries (3 keys: a, b, c)`. */
function describeLoss({ entries, keyCount, keys }: Loss, kind: string): string {
  const names = keys.slice(0, MAX_SHOWN_KEYS).map(shown);
  const list = names.length === 0 ? '' : `: ${names.join(', ')}${keyCount > names.length ? ', …' : ''}`;
  return `${pluralize(entries, `${kind} entry`, `${kind} entries`)} (${pluralize(keyCount, 'key')}${list})`;
}
