// @vitest-environment happy-dom
import { act } from 'react';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClockStatus } from '../../src/cluster/cluster-control.ts';
import { ClusterState } from '../../src/ui/cluster-state.tsx';
import { drawScreen, type TestScreen } from './screen.tsx';

let screen: TestScreen;
beforeEach(async () => {
  screen = await drawScreen(<ClusterState />);
  await screen.playTo(1_000);
});
afterEach(() => screen.dispose());

test('an undo that goes back keeps earlier requests waiting, and rejects later ones', async () => {
  const { control } = screen;
  const earlier = control.set('x', '1');
  await act(() => control.restart('n2'));
  const later = control.set('y', '1').catch(String);
  await act(() => control.undo());
  await screen.playTo(4_000);
  expect(await earlier).toMatchObject({ type: 'committed' });
  expect(await later).toContain('Undo went back to before the request');
});

test('an undo says all the way that it goes back, and keeps the breakpoints in sight', async () => {
  const { control, playground } = screen;
  await control.setBreakpoints([{ event: 'became-leader' }]);
  await act(() => control.restart('n2'));
  const clocks: ClockStatus[] = [];
  control.subscribe((update) => 'clock' in update && clocks.push(update.clock));
  await act(() => control.undo());
  expect(new Set(clocks.map(({ breakpoints }) => breakpoints?.length))).toEqual(new Set([1]));
  expect(new Set(clocks.slice(1, -1).map(({ busy }) => busy))).toEqual(new Set(['going back']));
  await screen.frame();
  await act(async () => playground.store.setState(({ clock }) => ({ clock: { ...clock, busy: 'going back' } })));
  await expect.poll(() => screen.text('.cluster-state')).toBe('Going back…');
});
