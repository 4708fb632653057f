import { expect, it } from 'vitest';
import { frameParts, layOutFrame, parseFrameParts } from '../../../src/ui/state/embed-parts.ts';
import { framePanels } from '../../../src/ui/shell/panel-registry.ts';

const idsOf = (parts: readonly { readonly id: string }[]): readonly string[] => parts.map(({ id }) => id);

it('offers the stage and every panel that a frame can show', () => {
  expect(new Set(idsOf(frameParts))).toEqual(new Set(['ring', 'map', ...idsOf(framePanels)]));
});

it('reads the parts in their order, whatever their case, and ignores repeated and unknown names', () => {
  expect(idsOf(parseFrameParts(' State,runs,LOGS,state'))).toEqual(['state', 'logs']);
});

it.each(['', 'runs', '1'])('shows the stage if "%s" names no part', (value) => {
  expect(idsOf(parseFrameParts(value))).toEqual(['ring']);
});

it('keeps the stage and the diagram apart from the panels', () => {
  const { stage, panels, diagram } = layOutFrame(parseFrameParts('diagram,logs,ring,client'));
  expect([stage?.id, idsOf(panels), diagram?.id]).toEqual(['ring', ['logs', 'client'], 'diagram']);
});
