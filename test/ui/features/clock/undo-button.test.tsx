// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { UndoButton } from '../../../../src/ui/features/clock/undo-button.tsx';
import { describeUndo } from '../../../../src/ui/state/undo-labels.ts';
import { act } from '../../act.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('Undo and Redo keep their places, and name their actions', async () => {
  drawn = await drawScreen(<UndoButton />);
  const buttons = [...drawn.root.querySelectorAll('button')];
  const readNames = () => buttons.map((button) => button.getAttribute('aria-label'));
  expect(readNames()).toEqual(['Nothing to undo', 'Nothing to redo']);
  await act(() => drawn.control.kill('n2'));
  await drawn.click(await drawn.until(() => drawn.root.querySelector('[aria-label="Undo kill n2"]')));
  const redo = await drawn.until(() => drawn.root.querySelector('[aria-label="Redo kill n2"]'));
  expect(readNames()).toEqual(['Nothing to undo', 'Redo kill n2']);
  await drawn.click(redo);
  await drawn.until(() => drawn.root.querySelector('[aria-label="Undo kill n2"]'));
  expect(readNames()).toEqual(['Undo kill n2', 'Nothing to redo']);
});

test('on a real cluster the button names the action that it performs', async () => {
  drawn = await drawScreen(<UndoButton />);
  const playground = drawn.playground.store.getState();
  const clock = { ...playground.clock, real: {} as never, inverse: [{ type: 'revive', node: 'n5' }] as const };
  expect(describeUndo({ ...playground, clock })).toBe('Revive n5');
});
