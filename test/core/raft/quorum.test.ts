import { expect, test } from 'vitest';
import type { Configuration, NodeId } from '../../../src/core/raft/types.ts';
import { RaftCore } from '../../../src/core/raft/core.ts';
import { quorumIndex, countVotes } from '../../../src/core/raft/quorum.ts';
import { below, chance, createRandom, type Random } from '../../../src/core/raft/random.ts';
import { defaultRules } from '../../../src/core/raft/rules.ts';
import { configurationEntry } from './one-node.ts';

const CASES = 50_000;
const ids = Array.from({ length: 9 }, (_, place) => `n${place + 1}`);

/** The core of node `n1` with that configuration. */
function createCore(configuration: Configuration): RaftCore {
  const config = {
    id: 'n1',
    members: [],
    electionTimeoutMinUs: 1,
    electionTimeoutMaxUs: 2,
    heartbeatUs: 1,
    maxEntriesPerAppend: 1,
    maxUncommittedEntries: 1,
    observe: false,
  };
  const entries = [configurationEntry(1, 1, configuration)];
  return new RaftCore(config, { term: 1, votedFor: undefined, entries }, 1, 0, defaultRules);
}

function pickNodes(random: Random, share: number): NodeId[] {
  return ids.filter(() => chance(random, share));
}

/** The same as `quorumIndex`, calculated naively: tries all values from 10 down, and counts the nodes for each. */
function countNaively({ voters, outgoing }: Configuration, valueOf: (id: NodeId) => number): number {
  if (voters.length === 0) return -Infinity;
  const isMajority = (members: readonly NodeId[], minimum: number): boolean =>
    members.length === 0 || 2 * members.filter((id) => valueOf(id) >= minimum).length > members.length;
  for (let minimum = 10; minimum >= 0; minimum--) {
    if (isMajority(voters, minimum) && isMajority(outgoing, minimum)) return minimum;
  }
  throw new Error('No majority has a value of 0 or more.');
}

test(`§5.3, §6 quorumIndex returns the same as a naive count in ${CASES} cases`, () => {
  const random = createRandom(20_261_121, 'quorum');
  const seen = { joint: 0, learners: 0, stranger: 0, empty: 0 };
  for (let round = 0; round < CASES; round++) {
    const voters = pickNodes(random, 0.5);
    const outgoing = chance(random, 0.5) ? pickNodes(random, 0.5) : [];
    const learners = pickNodes(random, 0.3).filter((id) => !voters.includes(id));
    const configuration = { voters, outgoing, learners, autoLeave: false };
    const values = new Map(ids.map((id) => [id, below(random, 11)]));
    const valueOf = (id: NodeId): number => values.get(id) ?? 0;
    const core = createCore(configuration);
    const actual = quorumIndex(core, valueOf('n1'), ({ id }) => valueOf(id));
    const expected = countNaively(configuration, valueOf);
    if (actual !== expected) {
      throw new Error(`${JSON.stringify({ configuration, values: [...values] })}: ${actual}, not ${expected}`);
    }
    if (outgoing.length > 0) seen.joint++;
    if (learners.length > 0) seen.learners++;
    if (!voters.includes('n1') && !outgoing.includes('n1')) seen.stranger++;
    if (voters.length === 0) seen.empty++;
  }
  expect(seen.joint).toBeGreaterThan(10_000);
  expect(seen.learners).toBeGreaterThan(10_000);
  expect(seen.stranger).toBeGreaterThan(10_000);
  expect(seen.empty).toBeGreaterThan(50);
});

test('§5.2, §6 countVotes counts each of the two majorities separately, without learners', () => {
  const core = createCore({
    voters: ['n1', 'n4', 'n5'],
    outgoing: ['n1', 'n2', 'n3', 'n6'],
    learners: ['n7'],
    autoLeave: true,
  });
  const yes = new Set(['n4', 'n2', 'n7', 'n8']);
  const voteOf = ({ id }: { readonly id: NodeId }): number => (yes.has(id) ? 1 : 0);
  expect(countVotes(core, 1, voteOf, 1, false)).toEqual({ votes: 2, needed: 2 });
  expect(countVotes(core, 1, voteOf, 1, true)).toEqual({ votes: 2, needed: 3 });
  expect(countVotes(core, 0, voteOf, 1, true)).toEqual({ votes: 1, needed: 3 });
});

test('a node that knows no voters never has a quorum', () => {
  const core = createCore({ voters: [], outgoing: [], learners: ['n1', 'n2'], autoLeave: false });
  expect(quorumIndex(core, 9, () => 9)).toBe(-Infinity);
});
