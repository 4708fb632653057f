import { describe, expect, it } from 'vitest';
import { compareLogs, estimateLosses, type SurvivingDisk } from '../../../src/adapter/recovery/compare-logs.ts';
import { KvStateMachine } from '../../../src/core/kv/state-machine.ts';
import { SnapshotWriter } from '../../../src/core/kv/store-snapshot.ts';
import { type Configuration, configurationOf, type Entry, type NodeId } from '../../../src/core/raft/types.ts';

const three = configurationOf(['n1', 'n2', 'n3']);
const five = configurationOf(['n1', 'n2', 'n3', 'n4', 'n5']);

/** An entry of a log: its term, or a configuration in that term. */
type Written = number | readonly [term: number, configuration: Configuration];

/** A command that sets its own key: k2.3 for entry 2 of term 3. Equal places have equal entries, as in Raft. */
function entryOf(written: Written, index: number): Entry {
  if (typeof written !== 'number') return { type: 'configuration', index, term: written[0], configuration: written[1] };
  const operation = { type: 'set', key: `k${index}.${written}`, value: 'x' } as const;
  const command = { client: `c${written}`, sequence: index, firstUnanswered: index, operation };
  return { type: 'command', index, term: written, command };
}

interface Options {
  readonly members?: Configuration;
  /** The node's term. Default: that of its last entry. */
  readonly term?: number;
  /** The snapshot replaces the entries up to this one. */
  readonly snapshot?: number;
  readonly damage?: string;
}

function diskOf(node: NodeId, log: readonly Written[], options: Options = {}): SurvivingDisk {
  const { members = three, snapshot: compacted = 0, damage } = options;
  const entries = log.map((written, at) => entryOf(written, at + 1));
  const last = entries[compacted - 1];
  const store = new KvStateMachine();
  for (const entry of entries.slice(0, compacted)) store.apply(entry);
  const data = new SnapshotWriter(store.save()).step() ?? new Uint8Array();
  const place = last && { index: last.index, term: last.term };
  return {
    folder: `data/${node}`,
    node,
    disk: undefined,
    firstMembers: members,
    state: {
      term: options.term ?? entries.at(-1)?.term ?? 0,
      votedFor: undefined,
      atUs: 1,
      entries: entries.slice(compacted),
      ...(place && { base: place, snapshot: { ...place, configuration: members, data } }),
    },
    damage,
  };
}

/** For each node, the committed and the usable index; and what the comparison says as a whole. */
function compare(...disks: readonly SurvivingDisk[]) {
  const { best, missingVoters, isComplete, conflict, disks: compared } = compareLogs(disks);
  const logs = Object.fromEntries(
    compared.map(({ disk, committedIndex, usableIndex }) => [disk.node, [committedIndex, usableIndex]]),
  );
  const losses = Object.fromEntries(
    estimateLosses(compared).map(({ compared: { disk }, losesCommitted, losesUncertain }) => [
      disk.node,
      [losesCommitted.keys.join(' '), losesUncertain.keys.join(' ')],
    ]),
  );
  return { best: best.disk.node, missingVoters, isComplete, isSplit: conflict !== undefined, logs, losses };
}

describe('A comparison of surviving logs', () => {
  it('proves nothing from one log of three, which may hold acknowledged writes and may lack some', () => {
    expect(compare(diskOf('n1', [1, 1, 1]))).toEqual({
      best: 'n1',
      missingVoters: ['n2', 'n3'],
      isComplete: false,
      isSplit: false,
      logs: { n1: [0, 3] },
      losses: { n1: ['', ''] },
    });
  });

  it('counts entries of the current term that a majority holds as committed (§5.4.2)', () => {
    expect(compare(diskOf('n1', [1, 1, 1]), diskOf('n2', [1, 1]))).toMatchObject({
      best: 'n1',
      missingVoters: ['n3'],
      isComplete: true,
      logs: { n1: [2, 3], n2: [2, 2] },
      losses: { n1: ['', ''], n2: ['', 'k3.1'] },
    });
  });

  it('does not count entries of an earlier term that a majority holds (Figure 8)', () => {
    expect(compare(diskOf('n1', [1, 1], { term: 3 }), diskOf('n2', [1, 1], { term: 3 }))).toMatchObject({
      logs: { n1: [0, 2], n2: [0, 2] },
    });
  });

  const figure8 = (s1: readonly number[], s2: readonly number[], s3: readonly number[]): readonly SurvivingDisk[] => [
    diskOf('n1', s1, { members: five, term: 4 }),
    diskOf('n2', s2, { members: five, term: 4 }),
    diskOf('n3', s3, { members: five, term: 4 }),
    diskOf('n4', [1], { members: five }),
    diskOf('n5', [1, 3], { members: five }),
  ];

  it('leaves the entry of Figure 8 (c) open, which a majority holds and S5 could still overwrite', () => {
    expect(compare(...figure8([1, 2, 4], [1, 2], [1, 2]))).toMatchObject({
      best: 'n1',
      isComplete: true,
      // Only S1 has entry 3, so it was never committed.
      logs: { n1: [1, 2], n2: [1, 2], n3: [1, 2], n4: [1, 1], n5: [1, 1] },
      losses: { n1: ['', ''], n5: ['', 'k2.2'] },
    });
  });

  it('counts the entry of Figure 8 (e) as committed, because one of the leader’s own term follows it', () => {
    expect(compare(...figure8([1, 2, 4], [1, 2, 4], [1, 2, 4]))).toMatchObject({
      logs: { n1: [3, 3], n2: [3, 3], n3: [3, 3], n4: [1, 1], n5: [1, 1] },
      losses: { n1: ['', ''], n5: ['k2.2 k3.4', ''] },
    });
  });

  it('shows both branches of Figure 8 as perhaps acknowledged if the majority is lost', () => {
    const [, s2, , , s5] = figure8([1, 2, 4], [1, 2], [1, 2]);
    if (s2 === undefined || s5 === undefined) throw new Error('A disk is missing.');
    expect(compare(s2, s5)).toMatchObject({
      best: 'n5',
      isComplete: false,
      logs: { n2: [0, 2], n5: [0, 2] },
      losses: { n2: ['', 'k2.3'], n5: ['', 'k2.2'] },
    });
  });

  it('prefers a log with a committed entry to one that ends with a higher term but lacks it', () => {
    const s2 = diskOf('n2', [1, 2], { members: five, snapshot: 2 });
    const s5 = diskOf('n5', [1, 3], { members: five });
    expect(compare(s5, s2)).toMatchObject({
      best: 'n2',
      logs: { n2: [2, 2], n5: [0, 1] },
      losses: { n2: ['', ''], n5: ['k2.2', ''] },
    });
  });

  it('compares the values of keys if the entries are compacted', () => {
    expect(compare(diskOf('n1', [1, 1, 1, 1, 1], { snapshot: 4 }), diskOf('n2', [1, 1]))).toMatchObject({
      best: 'n1',
      logs: { n1: [4, 5], n2: [2, 2] },
      losses: { n1: ['', ''], n2: ['k3.1 k4.1', 'k5.1'] },
    });
  });

  it('counts what precedes a membership change as committed (thesis 4.1)', () => {
    const log = [1, 2, 2, [2, configurationOf(['n1', 'n2', 'n3', 'n4'])], 2] as const;
    expect(compare(diskOf('n1', log))).toMatchObject({ logs: { n1: [2, 5] }, missingVoters: ['n2', 'n3', 'n4'] });
  });

  it('needs both majorities of a joint configuration (§6)', () => {
    const joint = { voters: ['n4', 'n5', 'n6'], outgoing: ['n1', 'n2', 'n3'], learners: [], autoLeave: true };
    const log = [1, 1, [1, joint], 1] as const;
    const old = [diskOf('n1', log), diskOf('n2', log)];
    expect(compare(...old)).toMatchObject({ isComplete: false, logs: { n1: [1, 4] } });
    const both = [...old, diskOf('n4', log), diskOf('n5', log)];
    expect(compare(...both)).toMatchObject({ isComplete: true, logs: { n1: [4, 4] } });
  });

  it('proves nothing from a disk that may have forgotten entries, or is not the voter’s', () => {
    const intact = diskOf('n1', [1, 1]);
    const other = { ...diskOf('n2', [1, 1]), disk: 'another' };
    expect(compare(intact, diskOf('n2', [1, 1], { damage: 'old' }))).toMatchObject({ logs: { n1: [0, 2] } });
    expect(compare(intact, other)).toMatchObject({ missingVoters: ['n2', 'n3'], logs: { n1: [0, 2] } });
  });

  it('proves what was committed in spite of a poisoned term if all disks are there', () => {
    const term = Number.MAX_SAFE_INTEGER;
    const disks = ['n1', 'n2', 'n3'].map((node) => diskOf(node, node === 'n1' ? [1, 1, 1] : [1, 1], { term }));
    expect(compare(...disks)).toMatchObject({ logs: { n1: [2, 2], n2: [2, 2] } });
  });

  it('reports two histories that were both committed, which happens if disks are emptied', () => {
    const old = diskOf('n3', [1, 1, 2, [2, configurationOf(['n1', 'n2', 'n3', 'n4'])]]);
    expect(compare(diskOf('n1', [1, 1, 1]), diskOf('n2', [1, 1, 1]), old)).toMatchObject({ isSplit: true });
  });

  it('knows no voters if the disks do not name them', () => {
    expect(compare({ ...diskOf('n1', [1, 1]), firstMembers: undefined })).toMatchObject({
      missingVoters: undefined,
      isComplete: false,
    });
  });
});

describe('The nodes of a majority of disks', () => {
  const added: Configuration = { ...three, learners: ['n4'], joining: ['n4'] };
  const n1 = diskOf('n1', [1, [1, added], [1, configurationOf(['n1', 'n2', 'n3', 'n4'])]]);
  const n3 = diskOf('n3', [1, [1, added]]);
  const withNoOp = (node: NodeId): SurvivingDisk => diskOf(node, [1, [1, added], 2]);

  it.each([
    [
      'cannot elect a leader if only a learner that missed its promotion has the best log',
      [n1, n3, withNoOp('n4')],
      false,
    ],
    ['can elect a leader with the missing voter', [n1, withNoOp('n2'), n3, withNoOp('n4')], true],
    ['can elect a leader if a voter has the best log too', [n1, withNoOp('n3'), withNoOp('n4')], true],
    ['can elect a leader that needs no vote of the learner', [diskOf('n1', [1, [1, added]]), n3, withNoOp('n4')], true],
  ])('%s', (_, disks, canElectLeader) => {
    expect(compareLogs(disks)).toMatchObject({ isComplete: true, canElectLeader });
  });
});
