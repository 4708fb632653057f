// @vitest-environment happy-dom
import { expect, onTestFinished, test } from 'vitest';
import { RequestList } from '../../../../src/ui/views/requests/request-list.tsx';
import { hasStaleAnswer } from '../../../../src/ui/views/requests/stale-answer.ts';
import { drawScreen } from '../../screen.tsx';

test('a stale read has another mark than a linearizable one', async () => {
  const screen = await drawScreen(<RequestList />);
  onTestFinished(() => screen.dispose());
  const { control } = screen;
  void control.set('x', '1');
  await screen.playTo(1_000);
  void control.get('x', { mode: 'read-index' });
  void control.get('x', { mode: 'stale' });
  await screen.playTo(1_300);
  const hasTick = [...screen.root.querySelectorAll('.request > svg')].map((mark) =>
    mark.matches('.lucide-circle-check'),
  );
  expect(hasTick).toEqual([false, true, true]);

  // The write is entry 2, so a read that saw only entry 1 has missed it.
  const { view } = screen.playground.store.getState();
  const read = view.requests.get(1);
  if (read?.outcome?.type !== 'committed') throw new Error('The read has no answer.');
  expect(hasStaleAnswer({ ...read, outcome: { ...read.outcome, index: 1 } }, view)).toBe(true);
});
