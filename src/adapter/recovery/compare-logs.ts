import { isDeepStrictEqual } from 'node:util';
import type { Recovered } from '../../core/driver/ports.ts';
import { KvStateMachine } from '../../core/kv/state-machine.ts';
import { readSnapshot } from '../../core/kv/store-snapshot.ts';
import { emptyLogPlace, Log } from '../../core/raft/log.ts';
import { type Configuration, type DiskId, isVoter, membersOf, type NodeId } from '../../core/raft/types.ts';
import { copyText } from '../server/node/copy-text.ts';

/** The content of a node's disk. */
export interface SurvivingDisk {
  readonly folder: string;
  readonly node: NodeId;
  /** The name of the disk. Undefined if its owner record has none, as in the format of commit a315414. */
  readonly disk: DiskId | undefined;
  /** The members with which the cluster was created. Undefined if the disk does not name them. */
  readonly firstMembers: Configuration | undefined;
  /** Its snapshot is checked. It stays encoded and so outside the heap, which may have room for only one store. */
  readonly state: Recovered;
  /** Why the disk may lack entries that the node had acknowledged. Undefined for an intact disk. */
  readonly damage: string | undefined;
  /** Its node has run with an older copy of the disk. It may have elected a leader that lacked committed entries. */
  readonly hasRunAsCopy?: boolean;
}

/** A disk, with what all disks together prove about its log. */
export interface ComparedDisk {
  readonly disk: SurvivingDisk;
  readonly log: Log;
  /** All entries up to this one were committed. Later ones may have been. */
  readonly committedIndex: number;
  /** The entries after this one were never committed, which the other disks prove. */
  readonly usableIndex: number;
  /** The latest configuration does not name this disk: it was replaced, or its node was removed. */
  readonly isReplaced: boolean;
}

export interface Comparison {
  readonly disks: readonly ComparedDisk[];
  /** The disk whose log a new cluster should continue. */
  readonly best: ComparedDisk;
  /** The voters whose disks are not here, or are damaged. Undefined if the disks do not tell who the voters are. */
  readonly missingVoters: readonly NodeId[] | undefined;
  /** A majority of the voters' disks is here, so the best log holds every committed entry (§5.4.3). */
  readonly isComplete: boolean;
  /** The nodes of the intact disks can elect a leader. Even a majority cannot if a learner with the best log has missed its promotion. */
  readonly canElectLeader: boolean;
  /** Two disks with different entries that were both committed. Raft prevents that unless a disk was emptied or replaced by a copy. */
  readonly conflict: readonly [SurvivingDisk, SurvivingDisk] | undefined;
  /** A node that has run with an older copy of its disk. That breaks leader completeness (§5.4.3), so every entry may have been committed. */
  readonly forkedBy: NodeId | undefined;
}

/**
 * Compares the logs of a cluster's surviving disks. No disk holds the commit index, so this proves from the logs which entries were
 * committed, and which ones never were. What it cannot prove stays open: those entries may have been acknowledged. Needs at least one
 * disk.
 */
export function compareLogs(disks: readonly SurvivingDisk[]): Comparison {
  const survivors = disks.map((disk) => new Survivor(disk));
  const voters = new SurvivingVoters(survivors);
  for (const survivor of survivors) {
    survivor.committedIndex = Math.max(
      survivor.provenIndex(),
      voters.sameTermIndex(survivor),
      voters.electableIndex(survivor),
    );
  }
  // A log that agrees with the committed part of another log holds committed entries too.
  for (const one of survivors) {
    const shared = survivors.map((other) => Math.min(other.committedIndex, sureMatchIndex(one.log, other.log)));
    one.committedIndex = Math.max(...shared);
  }
  // A log can end with a higher term and still lack committed entries, if the voters that elected its leader are lost (Figure 8).
  const mostCommitted = Math.max(...survivors.map(({ committedIndex }) => committedIndex));
  const best = survivors
    .filter(({ committedIndex }) => committedIndex === mostCommitted)
    .reduce((one, other) => (other.isNewerThan(one) ? other : one));
  const forkedBy = disks.find(({ hasRunAsCopy }) => hasRunAsCopy === true)?.node;
  const found = { ...voters.findVoters(best), ...(forkedBy !== undefined && { isComplete: false }) };

  const compare = (survivor: Survivor): ComparedDisk => {
    const { disk, log, committedIndex } = survivor;
    const matches = survivors.flatMap((other) => {
      const match = matchIndex(log, other.log);
      // In a majority, the most up-to-date log has all committed entries (§5.4.3). The others have no more of them.
      return match < other.committedIndex || (other === best && found.isComplete) ? [match] : [];
    });
    const possibleIndex = forkedBy === undefined ? Math.min(voters.possibleIndex(survivor), ...matches) : log.lastIndex;
    const usableIndex = Math.max(committedIndex, possibleIndex);
    const last = best.configurations.at(-1);
    const isMember =
      last === undefined || (membersOf(last).includes(disk.node) && last.disks?.[disk.node] === disk.disk);
    return { disk, log, committedIndex, usableIndex, isReplaced: !isMember };
  };
  return {
    disks: survivors.map(compare),
    best: compare(best),
    ...found,
    canElectLeader: voters.canElectLeader(),
    conflict: findConflict(survivors),
    forkedBy,
  };
}

function findConflict(survivors: readonly Survivor[]): Comparison['conflict'] {
  for (const one of survivors) {
    const other = survivors.find(
      ({ log, committedIndex }) => matchIndex(one.log, log) < Math.min(one.committedIndex, committedIndex),
    );
    if (other !== undefined) return [one.disk, other.disk];
  }
  return undefined;
}

/**
 * The last index up to which two logs can agree (§5.3). Where one log is compacted, the entries of the other count as equal if their
 * terms allow it.
 */
export function matchIndex(one: Log, other: Log): number {
  const [longer, shorter] = one.base.index <= other.base.index ? [one, other] : [other, one];
  const { base } = shorter;
  if (longer.termAt(base.index) !== base.term) {
    return Math.min(longer.lastIndex, base.index - 1, longer.firstIndexFrom(base.term + 1) - 1);
  }
  let index = Math.min(one.lastIndex, other.lastIndex);
  while (index > base.index && one.termAt(index) !== other.termAt(index)) index -= 1;
  // Equal terms mean equal entries, unless a disk was emptied and its node took part in elections again.
  if (isDeepStrictEqual(one.entryAt(index), other.entryAt(index)) || index === base.index) return index;
  let same = base.index;
  while (isDeepStrictEqual(one.entryAt(same + 1), other.entryAt(same + 1))) same += 1;
  return same;
}

/** Like {@link matchIndex}, but without entries that may differ. */
function sureMatchIndex(one: Log, other: Log): number {
  const match = matchIndex(one, other);
  const [longer, shorter] = one.base.index <= other.base.index ? [one, other] : [other, one];
  const { base } = shorter;
  // Below the last compacted entry, only entries of the same leader are certainly the same.
  return match >= base.index || longer.termAt(match) === base.term ? match : longer.base.index;
}

/** One disk and its log. */
class Survivor {
  readonly disk: SurvivingDisk;
  readonly log: Log;
  committedIndex = 0;
  /** The configurations that the disk knows, in the order of the log. */
  readonly configurations: readonly Configuration[];

  constructor(disk: SurvivingDisk) {
    this.disk = disk;
    const { entries, base = emptyLogPlace, snapshot } = disk.state;
    this.log = new Log(entries.slice(), base);
    const first = snapshot?.configuration ?? disk.firstMembers;
    const later = entries.flatMap((entry) =>
      entry.type === 'configuration' && entry.index > (snapshot?.index ?? 0) ? [entry.configuration] : [],
    );
    this.configurations = first === undefined ? later : [first, ...later];
  }

  /** The last one, and the one before it, because the last one may never have been committed. */
  get activeConfigurations(): readonly Configuration[] {
    return this.configurations.slice(-2);
  }

  /** §5.4.1: the later last term is newer. If the terms are equal, the longer log is. */
  isNewerThan({ log }: Survivor): boolean {
    const { lastTerm, lastIndex } = this.log;
    return lastTerm > log.lastTerm || (lastTerm === log.lastTerm && lastIndex > log.lastIndex);
  }

  /** The last entry that this disk alone proves to be committed. */
  provenIndex(): number {
    const { log } = this;
    const { entries, snapshot } = this.disk.state;
    // Snapshots contain only committed entries (§7).
    let proven = snapshot?.index ?? 0;
    let previousChange = 0;
    for (const { type, index, term } of entries) {
      if (type !== 'configuration') continue;
      // A leader changes the members only after it has committed an entry of its own term, and the previous change (thesis 4.1).
      const ownFirst = log.base.term === term ? log.base.index : Math.min(log.firstIndexFrom(term), index - 1);
      proven = Math.max(proven, ownFirst, previousChange);
      previousChange = index;
    }
    return proven;
  }
}

/** Finds out what the disks of voters prove together. Damaged disks prove nothing, because they may have forgotten entries. */
class SurvivingVoters {
  readonly #survivors: readonly Survivor[];
  /** Otherwise a missing disk can hold anything, even a later configuration with another majority. */
  readonly #hasAllVoters: boolean;

  constructor(survivors: readonly Survivor[]) {
    this.#survivors = survivors.filter(({ disk }) => disk.damage === undefined);
    const active = this.#survivors.flatMap(({ activeConfigurations }) => activeConfigurations);
    this.#hasAllVoters =
      active.length > 0 &&
      active.every((configuration) =>
        [...configuration.voters, ...configuration.outgoing].every((node) => this.#find(configuration, node)),
      );
  }

  /**
   * The last entry that a majority took from the leader of its current term. None of these voters has voted since, so every later
   * leader has the entry (§5.4.2). An entry of an earlier term proves nothing, however many disks hold it (Figure 8).
   */
  sameTermIndex({ disk, log, activeConfigurations }: Survivor): number {
    const { term } = disk.state;
    if (log.lastTerm !== term || activeConfigurations.length === 0) return 0;
    const indexes = activeConfigurations.map((configuration) =>
      quorumValue(configuration, (node) => {
        const voter = this.#find(configuration, node);
        if (voter?.disk.state.term !== term || voter.log.lastTerm !== term) return 0;
        return sureMatchIndex(log, voter.log);
      }),
    );
    return Math.min(...indexes);
  }

  /** The last entry that every node has which could still win an election. Known only with the disks of all voters. */
  electableIndex({ log }: Survivor): number {
    if (!this.#hasAllVoters) return 0;
    const electable = this.#survivors.filter((candidate) =>
      candidate.activeConfigurations.some(
        (configuration) =>
          isVoter(configuration, candidate.disk.node) &&
          quorumValue(configuration, (node) =>
            this.#find(configuration, node)?.isNewerThan(candidate) === true ? 0 : 1,
          ) === 1,
      ),
    );
    return electable.length === 0 ? 0 : Math.min(...electable.map((candidate) => sureMatchIndex(log, candidate.log)));
  }

  /** Returns true if some node would start an election, and a quorum of its configuration would vote for it (§5.4.1). */
  canElectLeader(): boolean {
    return this.#survivors.some((candidate) => {
      const { activeConfigurations, disk } = candidate;
      const last = activeConfigurations.at(-1);
      // The disk does not name the members, so nothing speaks against it.
      if (last === undefined) return true;
      // After a restart, a removed voter does not know whether its removal is committed (thesis 4.2.2).
      const canCampaign = activeConfigurations.some(
        (configuration) => isVoter(configuration, disk.node) && this.#find(configuration, disk.node) === candidate,
      );
      const voteOf = (node: NodeId): number => (this.#find(last, node)?.isNewerThan(candidate) === false ? 1 : 0);
      return canCampaign && quorumValue(last, voteOf) === 1;
    });
  }

  /** The last entry of a log that a majority holds, or may have held if disks are missing. */
  possibleIndex({ log, activeConfigurations }: Survivor): number {
    if (!this.#hasAllVoters || activeConfigurations.length === 0) return log.lastIndex;
    const indexes = activeConfigurations.map((configuration) =>
      quorumValue(configuration, (node) => {
        const voter = this.#find(configuration, node);
        return voter === undefined ? 0 : matchIndex(log, voter.log);
      }),
    );
    return Math.max(...indexes);
  }

  /** Which voters are missing, if the log of `best` names the members. */
  findVoters(best: Survivor): Pick<Comparison, 'missingVoters' | 'isComplete'> {
    const active = best.activeConfigurations;
    const last = active.at(-1);
    if (last === undefined) return { missingVoters: undefined, isComplete: false };
    const isMissing = (configuration: Configuration, node: NodeId): boolean =>
      this.#find(configuration, node) === undefined;
    const voters = [...new Set([...last.voters, ...last.outgoing])];
    return {
      missingVoters: voters.filter((node) => isMissing(last, node)),
      isComplete: active.every(
        (configuration) => quorumValue(configuration, (node) => (isMissing(configuration, node) ? 0 : 1)) === 1,
      ),
    };
  }

  /** The disk of a voter. Of several copies the latest counts. */
  #find({ disks }: Configuration, node: NodeId): Survivor | undefined {
    return this.#survivors
      .filter(({ disk }) => disk.node === node && disk.disk === disks?.[node])
      .reduce<Survivor | undefined>(
        (latest, one) => (latest === undefined || one.disk.state.atUs > latest.disk.state.atUs ? one : latest),
        undefined,
      );
  }
}

/** The highest value that a majority has reached, in a joint configuration a majority of the old and of the new voters (§6). */
function quorumValue({ voters, outgoing }: Configuration, valueOf: (node: NodeId) => number): number {
  const majorityValue = (nodes: readonly NodeId[]): number =>
    nodes.map(valueOf).sort((one, other) => other - one)[Math.floor(nodes.length / 2)] ?? 0;
  const incoming = majorityValue(voters);
  return outgoing.length === 0 ? incoming : Math.min(incoming, majorityValue(outgoing));
}

/** The most keys that a loss names. */
const MAX_NAMED_KEYS = 1_000;

/** Writes that a disk lacks, and the keys that they changed. */
export interface Loss {
  readonly entries: number;
  readonly keyCount: number;
  /** The first of these keys. */
  readonly keys: readonly string[];
}

/** A new cluster that continues the log of this disk. */
export interface Choice {
  readonly compared: ComparedDisk;
  /** The number of keys after all entries that can have been committed. */
  readonly keyCount: number;
  /** Committed entries that only other disks hold. Clients have an answer to them, or would have got one. */
  readonly losesCommitted: Loss;
  /** Entries that only other disks hold and that may have been committed. */
  readonly losesUncertain: Loss;
}

/** Finds out for each disk what it lacks in comparison with the others. */
export function estimateLosses(disks: readonly ComparedDisk[]): readonly Choice[] {
  const replays = disks.map(replay);
  return replays.map((chosen) => ({
    compared: chosen.compared,
    keyCount: chosen.keyCount,
    ...lossesOf(
      chosen,
      replays.filter((other) => other !== chosen),
    ),
  }));
}

interface Replay {
  readonly compared: ComparedDisk;
  readonly keyCount: number;
  /** The key that the entry at an index changed. */
  readonly changedKeys: ReadonlyMap<number, string>;
}

function replay(compared: ComparedDisk): Replay {
  const changedKeys = new Map<number, string>();
  const { size } = buildStore(compared, (index, key) => changedKeys.set(index, key));
  return { compared, keyCount: size, changedKeys };
}

/** The store after all entries that can have been committed. */
export function buildStore(
  { disk, usableIndex }: ComparedDisk,
  onChange?: (index: number, key: string) => void,
): KvStateMachine {
  const read = disk.state.snapshot && readSnapshot(disk.state.snapshot.data);
  if (read !== undefined && 'error' in read) {
    throw new Error(`The snapshot of ${disk.folder} is damaged: ${read.error}.`);
  }
  const store = read === undefined ? new KvStateMachine() : KvStateMachine.restore(read.state);
  for (const entry of disk.state.entries) {
    if (entry.index <= store.lastApplied || entry.index > usableIndex) continue;
    const { change } = store.apply(entry);
    if (change !== undefined) onChange?.(entry.index, change.key);
  }
  return store;
}

function lossesOf(chosen: Replay, others: readonly Replay[]): Pick<Choice, 'losesCommitted' | 'losesUncertain'> {
  const committedKeys = new Set<string>();
  const uncertainKeys = new Set<string>();
  /** By index and term, because several disks can hold the same entry. */
  const uncertainEntries = new Set<string>();
  let committedEntries = 0;
  let store: KvStateMachine | undefined;
  for (const { compared, changedKeys } of others) {
    const { disk, log, committedIndex, usableIndex } = compared;
    const match = matchIndex(chosen.compared.log, log);
    committedEntries = Math.max(committedEntries, committedIndex - match);
    const { snapshot } = disk.state;
    const snapshotIndex = snapshot?.index ?? 0;
    // The entries themselves are gone, but the values tell.
    if (snapshot !== undefined && match < snapshotIndex) {
      store ??= buildStore(chosen.compared);
      addDifferentKeys(committedKeys, snapshot.data, store);
    }
    for (let index = Math.max(match, snapshotIndex) + 1; index <= usableIndex; index++) {
      const key = changedKeys.get(index);
      if (index > committedIndex) uncertainEntries.add(`${index} ${log.termAt(index) ?? 0}`);
      if (key !== undefined) (index > committedIndex ? uncertainKeys : committedKeys).add(key);
    }
  }
  return {
    losesCommitted: lossOf(committedEntries, [...committedKeys]),
    losesUncertain: lossOf(uncertainEntries.size, [...uncertainKeys.difference(committedKeys)]),
  };
}

function lossOf(entries: number, keys: readonly string[]): Loss {
  return { entries, keyCount: keys.length, keys: keys.slice(0, MAX_NAMED_KEYS).map(copyText) };
}

/** Adds the keys whose values differ between a snapshot and a store. */
function addDifferentKeys(keys: Set<string>, snapshot: Uint8Array, store: KvStateMachine): void {
  readSnapshot(snapshot, (key, value) => {
    // Without the copy, a decoded key can keep the values around it in memory.
    if (store.get(key) !== value) keys.add(copyText(key));
  });
  // A second pass, so that the two sets never both hold all keys.
  const onlyInStore = new Set<string>();
  for (const [key] of store.entries()) if (!keys.has(key)) onlyInStore.add(key);
  readSnapshot(snapshot, (key) => onlyInStore.delete(key));
  for (const key of onlyInStore) keys.add(key);
}
