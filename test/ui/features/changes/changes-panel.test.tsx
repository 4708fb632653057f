// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { ChangesPanel } from '../../../../src/ui/features/changes/changes-panel.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('the changes name the last action of the person, and a crash as no action of theirs', async () => {
  drawn = await drawScreen(<ChangesPanel />);
  await drawn.playTo(1_000);
  await act(() => drawn.control.kill('n1'));
  await drawn.playTo(1_100);
  expect(drawn.text('.changes-list > p')).toBe('You: kill n1.');
  const reason = "n2's worker has not answered for 30 s.";
  await act(() => drawn.control.act({ type: 'crash', node: 'n2', reason }));
  await drawn.playTo(1_200);
  expect(drawn.text('.changes-list > p')).toBe("Crash of n2: n2's worker has not answered for 30 s.");
});
