// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { CutControls } from '../../../../src/ui/views/stage/cut-controls.tsx';
import { act } from '../../act.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let screen: TestScreen;
afterEach(() => screen.dispose());

test.each([
  { killed: ['n1', 'n2'], apart: [], buttons: [] },
  { killed: ['n1', 'n2', 'n3'], apart: [], buttons: ['Revive all'] },
  { killed: ['n1', 'n2', 'n3', 'n4', 'n5'], apart: [], buttons: ['Revive all'] },
  { killed: ['n1'], apart: [['n1', 'n2']], buttons: ['Heal'] },
  { killed: ['n3'], apart: [['n1', 'n2']], buttons: ['Revive all', 'Heal'] },
  { killed: ['n3'], apart: [['n1', 'n2'], ['n3']], buttons: ['Heal all'] },
  { killed: ['n1', 'n3', 'n4'], apart: [['n1', 'n2'], ['n3']], buttons: ['Revive all', 'Heal all'] },
])('with $killed down and $apart cut off, the stage offers $buttons', async ({ killed, apart, buttons }) => {
  screen = await drawScreen(<CutControls />);
  await screen.playTo(1_000);
  const { control } = screen;
  if (apart.length > 0) await act(() => control.split(apart));
  for (const node of killed) await act(() => control.kill(node));
  await screen.frame();
  expect([...screen.root.querySelectorAll('button')].map(({ textContent }) => textContent)).toEqual(buttons);
});

test('Revive all leaves a node down that was shut down after its removal', async () => {
  screen = await drawScreen(<CutControls />);
  await screen.playTo(1_000);
  const { control } = screen;
  await act(() => control.removeNode('n2'));
  await screen.playTo(2_000);
  await act(() => control.act({ type: 'kill', node: 'n2', reason: 'removed' }));
  for (const node of ['n3', 'n4']) await act(() => control.kill(node));
  await screen.frame();
  await act(async () => screen.root.querySelector('button')?.click());
  const listDown = async () =>
    (await control.status()).nodes.filter(({ status }) => status === 'down').map(({ id }) => id);
  await expect.poll(listDown).toEqual(['n2']);
});
