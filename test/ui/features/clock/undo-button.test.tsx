// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { UndoButton } from '../../../../src/ui/features/clock/undo-button.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('the page says before and after an undo that it goes back in time', async () => {
  drawn = await drawScreen(<UndoButton />);
  await drawn.playTo(1_000);
  await act(() => drawn.control.removeNode('n2'));
  await drawn.playTo(2_000);
  const undo = await drawn.until(() => drawn.root.querySelector('.undo:not([disabled])'));
  expect(undo.textContent).toContain('back to 1.000 s');
  await drawn.click(undo);
  const notice = await drawn.until(() => drawn.playground.store.getState().notices[0]);
  expect(notice.message).toContain('went back to 1.000 s');
});
