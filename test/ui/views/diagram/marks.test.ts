import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import {
  isMarked,
  joinParts,
  type Mark,
  nameLabel,
  nameMark,
  nameMarks,
} from '../../../../src/ui/views/diagram/marks.ts';

it('counts crashes apart from the actions of a person', () => {
  const marks = ['kill', 'crash', 'crash'].map((type, index) => ({ index, atUs: 0, action: { type, node: 'n1' } }));
  expect(nameMarks(marks as Mark[]).map(({ name }) => name)).toEqual(['Kill n1', '2 crashes']);
});

it.each([
  [[['n1'], ['n2']], 'Split into 3 groups'],
  [[['n1'], ['n2', 'n3']], 'Split off n1'],
  [[['n1']], 'Split off n1'],
  [[['n2', 'n3']], 'Split into 2 groups'],
  [
    [
      ['n1', 'n2'],
      ['n2', 'n3'],
    ],
    'Split into 2 groups',
  ],
])('names the nodes or counts the groups of a split of three nodes into %j', (groups, name) => {
  const timeline = new Timeline({ ...defaultRunConfig, nodes: 3 });
  timeline.append([{ atUs: 0, actor: 'world', event: { type: 'action', action: { type: 'split', groups } } }]);
  expect(timeline.outline.actions.map(nameMark)).toEqual([name]);
});

it('calls lost and regained contact neither a crash nor a revival', () => {
  const timeline = new Timeline({ ...defaultRunConfig, nodes: 3 });
  const actions = [
    { type: 'crash', node: 'n1', reason: 'No answer.', isUnreachable: true },
    { type: 'crash', node: 'n2', reason: 'No answer.', isUnreachable: true },
    { type: 'kill', node: 'n3' },
    ...['n1', 'n2', 'n3'].map((node) => ({ type: 'revive', node }) as const),
  ] as const;
  timeline.append(actions.map((action) => ({ atUs: 0, actor: 'world', event: { type: 'action', action } })));
  const marks = timeline.outline.actions;
  // A page that has just opened cannot know when a node stopped answering.
  expect(marks.map(nameMark)[0]).toBe('n1 is not heard');
  expect(marks.slice(3).map(nameMark)).toEqual(['n1 answers again', 'n2 answers again', 'Revive n3']);
  expect(nameMarks(marks).map(({ name }) => name)).toEqual(['2 actions', '2 lost contacts', '2 reconnections']);
});

it('names the fault among several actions and a write, and counts the rest', () => {
  const marks = [
    { action: { type: 'revive', node: 'n1' }, isFault: false },
    { action: { type: 'kill', node: 'n2' }, isFault: true },
    { text: 'a=1' },
  ];
  expect(nameLabel(marks as Mark[]).map(({ name }) => name)).toEqual(['Kill n2', '2 more']);
});

it('gives a command to a real cluster one mark, however many nodes report a part of it', () => {
  const timeline = new Timeline({ ...defaultRunConfig, nodes: 3 });
  const command = { id: 'c1', action: { type: 'isolate', node: 'n1' } } as const;
  const parts = ['n2', 'n3'].map((from) => ({ type: 'cut', links: [{ from, to: 'n1' }] }) as const);
  timeline.append(parts.map((action, atUs) => ({ atUs, actor: 'world', event: { type: 'action', action, command } })));
  const { actions } = timeline.outline;
  expect(actions.map(isMarked)).toEqual([true, false]);
  expect(joinParts(actions).map(nameMark)).toEqual(['Isolate n1']);
});
