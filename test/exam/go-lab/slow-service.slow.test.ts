import { beforeEach, expect, it } from 'vitest';
import type { Program } from '../../../src/exam/core/program/protocol.ts';
import { countingClock, type Edits, example, holdingService, listOf, outcomesOf, programOf } from '../subjects.ts';
import { scaled } from '../../support/scale.ts';
import { hasGo, NO_GO, subjectWith } from './labs.ts';
import { loadLab } from './load-lab.ts';
import { patientLabs, staleSnapshotCall, timingMistakes } from './slow-service.ts';

beforeEach(({ skip }) => skip(!hasGo(), NO_GO));

const load = (edits: Edits): Promise<Program> => loadLab(subjectWith(edits));

it.each(Object.entries(patientLabs))('accuses no lab that %s', async (_, edits) => {
  const checks = [...holdingService, 'saves-before-it-votes', 'saves-before-it-acknowledges', 'random-faults'];
  const outcomes = outcomesOf(await load(edits), { checks, randomRuns: scaled(10), explained: ['applies-again'] });
  const isFine = (id: string): boolean => {
    const outcome = outcomes[id];
    return outcome?.type === 'passed' || (outcome?.type === 'warned' && outcome.rule === 'applies-again');
  };
  expect(checks.filter(isFine), listOf(outcomes, 'failed').join()).toEqual(checks);
});

it('tells the hold in the steps of a shrunk failure', async () => {
  const { edits, scenario } = staleSnapshotCall;
  const outcome = outcomesOf(await load(edits), { checks: [scenario], budgetMs: 100 }, countingClock())[scenario];
  const steps = outcome?.type === 'failed' ? outcome.failure?.steps : undefined;
  expect(steps?.map(({ text }) => text).join(' ')).toMatch(
    /n3 stores? entr.* The service of n3 is held after entry 1\..* n3 installs a snapshot/,
  );
});

it('says that an entry comes after a snapshot', async () => {
  const edits = timingMistakes.find(({ name }) => name === 'a snapshot that overtakes a batch')?.edits ?? [];
  const outcomes = outcomesOf(await load(edits), {
    checks: ['installs-during-a-batch'],
    explained: ['applies-out-of-order'],
  });
  expect(listOf(outcomes, 'failed').join()).toContain('applies entry 3 after a snapshot up to entry 6.');
});

it('finds a late Snapshot in random runs', async () => {
  const outcomes = outcomesOf(await load(staleSnapshotCall.edits), {
    checks: ['random-faults'],
    randomRuns: 60,
    explained: ['program-fails'],
  });
  expect(listOf(outcomes, 'failed').join()).toMatch(/service.*index out of range.*snapshot\.go/);
});

it('holds no service of a program without threads', () => {
  const outcomes = outcomesOf(programOf(example), { checks: holdingService });
  expect(Object.values(outcomes)).toMatchObject(holdingService.map(() => ({ why: 'not-applicable' })));
});
