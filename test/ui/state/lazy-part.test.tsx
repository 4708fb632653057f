// @vitest-environment happy-dom
import type { FunctionComponent } from 'react';
import { afterEach, expect, test } from 'vitest';
import { useShown } from '../../../src/ui/state/hooks.ts';
import { lazyPart } from '../../../src/ui/state/lazy-part.tsx';
import { drawScreen, type TestScreen } from '../screen.tsx';
import { act } from '../act.ts';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

interface Waiting<Part> {
  readonly resolve: (part: Part) => void;
  readonly reject: (error: Error) => void;
}

/** A server that answers or fails on demand. */
function server<Part>(part: Part) {
  const waiting: Waiting<Part>[] = [];
  const settle = async (how: (one: Waiting<Part>) => void): Promise<void> => {
    await act(async () => {
      for (const one of waiting.splice(0)) how(one);
    });
    await screen?.frame();
  };
  return {
    fetchPart: (): Promise<Part> =>
      new Promise((resolve, reject) => {
        waiting.push({ resolve, reject });
      }),
    asked: () => waiting.length,
    answer: () => settle((one) => one.resolve(part)),
    fail: () => settle((one) => one.reject(new Error('Failed to fetch'))),
  };
}

const Words: FunctionComponent = () => <p className="words">here it is</p>;
const notices = (): readonly string[] =>
  (screen?.playground.store.getState().notices ?? []).map(({ message }) => message);

test('a part whose code does not load shows a message in its place, and loads at another try', async () => {
  const source = server(Words);
  const Part = lazyPart('The logs', source.fetchPart);
  screen = await drawScreen(<Part showsLoadFailure placeholder={<p className="placeholder" />} />);
  expect(screen.root.querySelector('.placeholder')).not.toBeNull();
  await screen.frame();
  await source.fail();
  expect(screen.text('[role="alert"] p')).toBe(
    'The logs could not be loaded from the server of this page: try again, or reload the page.',
  );
  expect(source.asked()).toBe(0);
  await screen.click(screen.root.querySelector('[role="alert"] button'));
  expect(source.asked()).toBe(1);
  await source.answer();
  expect(screen.text('.words')).toBe('here it is');
  expect(screen.root.querySelector('[role="alert"]')).toBeNull();
  expect(notices()).toEqual([]);
});

test('a part loads once, and is then drawn at once', async () => {
  const source = server(Words);
  const Part = lazyPart('The logs', source.fetchPart);
  const loads = Promise.all([Part.load(), Part.load()]);
  expect(source.asked()).toBe(1);
  await source.answer();
  await loads;
  screen = await drawScreen(<Part />);
  expect(screen.text('.words')).toBe('here it is');
});

test('a request before a part is loaded loads it, reports a failure in a notice, and is passed on to the part', async () => {
  let shown = 0;
  const Dialog: FunctionComponent = () => {
    useShown('network', () => (shown += 1));
    return null;
  };
  const source = server(Dialog);
  const Part = lazyPart('Network and disks', source.fetchPart);
  screen = await drawScreen(<Part load="on-request" requests={['network']} />);
  const { actions } = screen.playground;
  expect(source.asked()).toBe(0);
  await act(async () => actions.show('network'));
  await source.fail();
  expect(notices()).toEqual([
    'Network and disks could not be loaded from the server of this page: try again, or reload the page.',
  ]);
  await act(async () => actions.show('network'));
  expect(source.asked()).toBe(1);
  await source.answer();
  expect(shown).toBe(1);
});

test('a failure is reported only if a person waits for the part', async () => {
  const source = server(Words);
  const Part = lazyPart('The menu', source.fetchPart);
  let failures = 0;
  const draw = (isNeeded: boolean) => <Part isNeeded={isNeeded} onFailed={() => (failures += 1)} />;
  screen = await drawScreen(draw(false));
  await source.fail();
  expect(notices()).toEqual([]);
  expect(failures).toBe(0);
  await screen.dispose();
  screen = await drawScreen(draw(true));
  await source.fail();
  expect(notices()).toHaveLength(1);
  expect(failures).toBe(1);
});
