// @vitest-environment happy-dom
import { expect, onTestFinished, test } from 'vitest';
import { RequestList } from '../../../../src/ui/views/requests/request-list.tsx';
import { drawScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

test('a write that two leaders have appended is called logged twice and applied once', async () => {
  const screen = await drawScreen(<RequestList />);
  onTestFinished(() => screen.dispose());
  const { control } = screen;
  void control.set('x', '1');
  await screen.playTo(1_000);
  expect(screen.text('.request-details')).toMatch(/^committed/);
  const { leader = '' } = await control.status();
  await act(async () => {
    void control.set('y', '1');
    await control.cut(
      ['n1', 'n2', 'n3', 'n4', 'n5'].filter((id) => id !== leader).map((from) => ({ from, to: leader })),
    );
  });
  await screen.playTo(1_100);
  await act(() => control.kill(leader));
  await screen.playTo(4_000);
  expect(screen.text('.request-details')).toMatch(/^logged twice, applied once; committed/);
});
