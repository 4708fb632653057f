// @vitest-environment happy-dom
import { useRef } from 'react';
import { expect, it, onTestFinished } from 'vitest';
import { useTypeToWrite } from '../../../src/ui/features/client/use-type-to-write.ts';
import { useClockKeys } from '../../../src/ui/state/clock-keys.ts';
import { act } from '../act.ts';
import { drawScreen } from '../screen.tsx';

const ignoreSpace = (): void => undefined;

function Keys() {
  const input = useRef<HTMLInputElement>(null);
  useTypeToWrite(input);
  useClockKeys(ignoreSpace);
  return (
    <>
      <input ref={input} />
      <div role="slider" aria-label="Playhead" aria-valuenow={0} />
      <div className="node-toolbar" />
    </>
  );
}

/** A paused cluster with a leader. Keys go to the element of `selector`. */
async function open(selector = 'body') {
  const screen = await drawScreen(<Keys />);
  onTestFinished(() => screen.dispose());
  await screen.playTo(1_000);
  const { store, actions } = screen.playground;
  let nowMs = 0;
  return {
    store,
    actions,
    /** A number is a pause in milliseconds. */
    press: async (...keys: readonly (string | number)[]): Promise<void> => {
      for (const key of keys) {
        if (typeof key === 'number') {
          nowMs += key;
          continue;
        }
        const event = new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true });
        Object.defineProperty(event, 'timeStamp', { value: nowMs });
        await act(() => document.querySelector(selector)?.dispatchEvent(event));
      }
    },
    isInBox: (): boolean => document.activeElement === screen.root.querySelector('input'),
    lastNotice: (): string | undefined => store.getState().notices.at(-1)?.message,
  };
}

it.each([
  ['.', 'body'],
  [',', 'body'],
  ['k', '.node-toolbar'],
  ['0', '[role=slider]'],
])('a write starts two seconds after the shortcut “%s”, but not earlier', async (shortcut, selector) => {
  const { press, isInBox, lastNotice } = await open(selector);
  await press(shortcut, 2_000, '5');
  expect([isInBox(), lastNotice()]).toEqual([true, undefined]);
  document.querySelector('input')?.blur();
  await press(shortcut, 1_999, '5');
  expect(isInBox()).toBe(false);
  expect(lastNotice()).toContain(`“${shortcut}” is a shortcut`);
});

it.each([
  ['a second shortcut', ['.', 1_500, '.', 1_500, 'e']],
  ['Shift', ['.', 1_500, 'Shift', 1_500, 'E']],
  ['a dropped character', ['.', 'e', 60_000, 'n', 60_000, 'v']],
])('the line of a shortcut continues after %s', async (_, keys) => {
  const { press, isInBox } = await open();
  await press(...keys);
  expect(isInBox()).toBe(false);
  await press('Enter');
  expect(isInBox()).toBe(true);
});

it.each([
  [[',', 'a'], 'body'],
  [[',', ',', '.', ',', 'a'], 'body'],
  [['E', 'x'], '[role=slider]'],
])('the dropped line %j leaves the playhead where it was, in the present and in the past', async (keys, selector) => {
  const { store, actions, press, lastNotice } = await open(selector);
  for (const cursor of [undefined, undefined, store.getState().timeline.length - 20]) {
    await act(() => actions.rewind(cursor));
    await press(...keys, '=', '1', 'Enter');
    expect(store.getState().cursor).toBe(cursor);
    expect(lastNotice()).toContain('the playhead is back where it was');
  }
});

it('a dropped line keeps the steps before its pause', async () => {
  const { store, press } = await open();
  await press(',', ',');
  const { cursor } = store.getState();
  expect(cursor).toBeDefined();
  await press(2_000, ',', 'a');
  expect(store.getState().cursor).toBe(cursor);
});

it('a dropped line takes back a step that has waited for a rebuilt run', async () => {
  const { store, actions, press, lastNotice } = await open();
  await actions.outOfSight(() => press(',', 'a'));
  await expect.poll(lastNotice).toContain('the playhead is back');
  expect(store.getState().cursor).toBeUndefined();
});

it('the notice does not claim to take back a step of the live cluster', async () => {
  const { press, lastNotice } = await open();
  await press('.', 'e');
  expect(lastNotice()).toContain('so what follows is ignored. Type it again');
});
