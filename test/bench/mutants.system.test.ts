import { expect, it } from 'vitest';
import { readLabels } from '../../bench/mutants-labels.ts';
import { drawSample, listMutants } from '../../bench/mutants-source.ts';
import { createJudge } from '../../bench/mutants-verdict.ts';
import { example } from '../exam/subjects.ts';

const mutants = listMutants('examples/raft.ts');
const sources = new Map(mutants.map(({ key, source }) => [key, source]));
const judge = createJudge(example, ['commits-a-write', 'refuses-an-old-candidate']);

it('two samples share no mutant', () => {
  const drawn = [1, 2].flatMap((sample) => drawSample(mutants, sample, 200));
  expect(new Set(drawn.map(({ key }) => key)).size).toBe(400);
});

it('each label belongs to a mutant of the example', () => {
  expect([...readLabels().keys()].filter((key) => !sources.has(key))).toEqual([]);
});

it.each([
  ['caught', 'commit: this.lastApplied += 1; → {}'],
  ['caught', 'advanceCommit: index -= 1 → index += 1'],
  ['incomplete', "onPropose: this.role !== 'leader' → true"],
  ['warned', 'onRequestVote: isCurrent && isFree → isFree'],
  ['passed', 'onAppendEntries: entries.length > 0 → entries.length !== 0'],
  ['passed', 'sendHeartbeats: HEARTBEAT_MS → HEARTBEAT_MS - 1'],
])('the verdict is %s for %s', (type, key) => {
  expect(sources.has(key)).toBe(true);
  expect(judge(sources.get(key) ?? '').type).toBe(type);
});
