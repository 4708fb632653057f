import { expect, it } from 'vitest';
import { type Mark, nameMarks } from '../../../../src/ui/views/diagram/marks.ts';

it('counts crashes apart from the actions of a person', () => {
  const marks = ['kill', 'crash', 'crash'].map((type, index) => ({ index, atUs: 0, action: { type, node: 'n1' } }));
  expect(nameMarks(marks as Mark[]).map(({ name }) => name)).toEqual(['Kill n1', '2 crashes']);
});
