import { beforeEach, expect, it } from 'vitest';
import { listOf, outcomeFor } from '../subjects.ts';
import { hasGo, NO_GO, placeOf, subjectWith } from './labs.ts';
import { mistakes } from './mistakes.ts';
import { examineLab } from './outcomes.ts';
import { timingMistakes } from './slow-service.ts';

beforeEach(({ skip }) => skip(!hasGo(), NO_GO));

it.each([...mistakes, ...timingMistakes])('names $name', async ({ scenario, rule, edits, at }) => {
  const files = subjectWith(edits);
  const outcomes = await examineLab(files, [scenario]);
  expect(outcomes, JSON.stringify(outcomes)).toMatchObject({ [scenario]: outcomeFor(rule) });
  if (at !== undefined) expect(listOf(outcomes, 'failed').join().replaceAll('\\', '/')).toContain(placeOf(files, at));
});
