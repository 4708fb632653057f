import { describe, expect, it } from 'vitest';
import {
  isQuorum,
  MAX_MEMBERS,
  findDisjointQuorum,
} from '../../../../src/core/check/invariants/configuration-safety.ts';
import { type Configuration, configurationOf } from '../../../../src/core/raft/types.ts';

const of = (...voters: string[]): Configuration => configurationOf(voters);
const jointly = (voters: string[], outgoing: string[]): Configuration => ({ ...configurationOf(voters), outgoing });

describe('A quorum (§6)', () => {
  it('is more than half of the voters, and an empty configuration has none', () => {
    expect(isQuorum(of('n1', 'n2', 'n3', 'n4'), new Set(['n1', 'n2']))).toBe(false);
    expect(isQuorum(of('n1', 'n2', 'n3', 'n4'), new Set(['n1', 'n2', 'n4']))).toBe(true);
    expect(isQuorum(of('n1', 'n2', 'n3'), new Set(['n1', 'n4', 'n5']))).toBe(false);
    expect(isQuorum(of(), new Set(['n1']))).toBe(false);
  });

  it('is a majority of both voter sets in a joint configuration', () => {
    const joint = jointly(['n3', 'n4', 'n5'], ['n1', 'n2', 'n3']);
    expect(isQuorum(joint, new Set(['n3', 'n4']))).toBe(false);
    expect(isQuorum(joint, new Set(['n2', 'n3', 'n4']))).toBe(true);
  });

  it('overlaps with each quorum of the next configuration if one voter changes, but not if two do', () => {
    expect(findDisjointQuorum(of('n1', 'n2', 'n3'), of('n1', 'n2', 'n3', 'n4'))).toBeUndefined();
    expect(findDisjointQuorum(of('n1', 'n2', 'n3', 'n4'), of('n1', 'n2', 'n3'))).toBeUndefined();
    const some = findDisjointQuorum(of('n1', 'n2', 'n3'), of('n1', 'n2', 'n3', 'n4', 'n5'));
    expect(some?.length).toBe(2);
  });

  it('overlaps with each quorum of the next configuration if a joint configuration is in between', () => {
    const [before, next] = [
      ['n1', 'n2', 'n3'],
      ['n3', 'n4', 'n5'],
    ];
    expect(findDisjointQuorum(of(...before), jointly(next, before))).toBeUndefined();
    expect(findDisjointQuorum(jointly(next, before), of(...next))).toBeUndefined();
    expect(findDisjointQuorum(of(...before), of(...next))).toBeDefined();
  });

  it('is not searched for among more members than the limit', () => {
    const many = Array.from({ length: MAX_MEMBERS + 1 }, (_, place) => `n${place + 1}`);
    expect(findDisjointQuorum(of('n1'), of('n2', ...many.slice(2, -1)))).toBeDefined();
    expect(findDisjointQuorum(of(...many), of('n1'))).toBeUndefined();
  });
});
