// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { UndoButton } from '../../../../src/ui/features/clock/undo-button.tsx';
import { describeUndo } from '../../../../src/ui/state/undo-labels.ts';
import { act } from '../../act.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('Undo names the last action, and Redo is there only after it', async () => {
  drawn = await drawScreen(<UndoButton />);
  await act(() => drawn.control.kill('n2'));
  const undo = await drawn.until(() => drawn.root.querySelector('.undo'));
  expect(undo.textContent).toBe('Undo kill n2');
  expect(drawn.root.querySelector('.redo')).toBeNull();
  await drawn.click(undo);
  const redo = await drawn.until(() => drawn.root.querySelector('[aria-label="Redo kill n2"]'));
  expect(drawn.root.querySelector('.undo')).toBeNull();
  await drawn.click(redo);
  await drawn.until(() => drawn.root.querySelector('.undo'));
  expect(drawn.root.querySelector('.redo')).toBeNull();
});

test('on a real cluster the button names the action that it performs', async () => {
  drawn = await drawScreen(<UndoButton />);
  const playground = drawn.playground.store.getState();
  const clock = { ...playground.clock, real: {} as never, inverse: [{ type: 'revive', node: 'n5' }] as const };
  expect(describeUndo({ ...playground, clock })).toBe('Revive n5');
});
