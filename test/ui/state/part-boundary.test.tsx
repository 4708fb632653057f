// @vitest-environment happy-dom
import { Activity, type ReactNode, useEffect, useState } from 'react';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createStore, useStore } from 'zustand';
import { useScheduler, useShown } from '../../../src/ui/state/hooks.ts';
import { lazyPart } from '../../../src/ui/state/lazy-part.tsx';
import { PageContext, PartBoundary } from '../../../src/ui/state/part-boundary.tsx';
import { openChapter, openPlace } from '../../../src/ui/state/places.ts';
import { Notices } from '../../../src/ui/views/notices.tsx';
import { act } from '../act.ts';
import { drawScreen, type TestScreen } from '../screen.tsx';

let screen: TestScreen;
let isBroken: boolean;
const reported = vi.fn<(error: unknown) => void>();

beforeEach(() => {
  isBroken = true;
  reported.mockClear();
  vi.stubGlobal('reportError', reported);
});
afterEach(async () => {
  await screen.dispose();
  vi.unstubAllGlobals();
});

async function draw(part: ReactNode): Promise<void> {
  const page = (
    <>
      <Notices />
      {part}
    </>
  );
  screen = await drawScreen(page, undefined, { onCaughtError: () => undefined });
  await screen.frame();
}

function failIfBroken(): void {
  if (isBroken) throw new Error('boom');
}

function InRender() {
  failIfBroken();
  return <i />;
}

function InEffect() {
  useEffect(failIfBroken, []);
  return <i />;
}

function useFailingTask(phase: 'read' | 'draw'): void {
  const scheduler = useScheduler();
  useEffect(
    () =>
      scheduler.add(phase, () => {
        failIfBroken();
        return true;
      }),
    [scheduler, phase],
  );
}

function InDrawing() {
  useFailingTask('draw');
  return <i />;
}

function InReading() {
  useFailingTask('read');
  return <i />;
}

const SENTENCE = 'The part could not be shown because of an error in this page (boom).';
const countDrawn = (): number => screen.root.querySelectorAll('i').length;
const notices = (): readonly string[] => screen.playground.store.getState().notices.map(({ message }) => message);

test.each([InRender, InEffect, InDrawing, InReading])(
  'an error of %o is shown in its box, and reported once a try',
  async (Part) => {
    await draw(
      <PartBoundary name="The part" hasBox>
        <Part />
      </PartBoundary>,
    );
    await screen.playTo(1_000);
    expect(screen.text('[role=alert] .translate')).toBe(SENTENCE);
    expect(notices()).toEqual([]);
    expect(reported.mock.calls).toEqual([[new Error('boom')]]);
    await screen.click(screen.root.querySelector('[role=alert] button'));
    expect(reported).toHaveBeenCalledTimes(2);
    isBroken = false;
    await screen.click(screen.root.querySelector('[role=alert] button'));
    expect(countDrawn()).toBe(1);
  },
);

test('marks without a box draw nothing and share a notice, whose offer draws them all again', async () => {
  const Mark = lazyPart('The part', async () => InRender);
  await Mark.load();
  await draw(
    <b>
      <Mark />
      <Mark />
    </b>,
  );
  expect(screen.root.querySelector('b')?.innerHTML).toBe('');
  expect(notices()).toEqual([SENTENCE]);
  await screen.click(screen.root.querySelector('.notice .link'));
  expect(notices()).toEqual([SENTENCE]);
  isBroken = false;
  await screen.click(screen.root.querySelector('.notice .link'));
  expect(countDrawn()).toBe(2);
  expect(notices()).toEqual([]);
});

test('a part is drawn again for another run, but only three times', async () => {
  await draw(
    <PartBoundary name="The part">
      <InRender />
    </PartBoundary>,
  );
  const { control } = screen;
  for (let run = 1; run <= 5; run += 1) {
    await act(() => control.reset());
    await screen.frame();
    expect(notices()).toEqual([SENTENCE]);
  }
  expect(reported).toHaveBeenCalledTimes(1 + 3);
});

test('a failed chapter does not keep the next one from opening', async () => {
  await draw(
    <PartBoundary name="The part" hasBox>
      <InRender />
    </PartBoundary>,
  );
  isBroken = false;
  await act(async () => openChapter('elections'));
  expect(countDrawn()).toBe(1);
  await act(async () => openPlace('play'));
});

test('a part gets its first request once, also if its place is hidden and shown again', async () => {
  const modes = createStore<'hidden' | 'visible'>(() => 'visible');
  const open = vi.fn<() => void>();
  function Dialog() {
    useShown('help', open);
    return null;
  }
  function Place() {
    return (
      <Activity mode={useStore(modes)}>
        <PartBoundary name="The part" firstRequest="help">
          <Dialog />
        </PartBoundary>
      </Activity>
    );
  }
  await draw(<Place />);
  for (const mode of ['hidden', 'visible'] as const) await act(async () => modes.setState(mode));
  expect(open).toHaveBeenCalledTimes(1);
});

test.each(['rendering', 'an effect'])(
  'a dialog with an error in %s fails once a request, and then opens',
  async (where) => {
    function Dialog() {
      const [isOpen, setOpen] = useState(false);
      if (where === 'rendering') failIfBroken();
      // It keeps the next effect from listening, so the request stays unanswered.
      useEffect(failIfBroken, []);
      useShown('help', () => setOpen(true));
      return isOpen && <u />;
    }
    const Lazy = lazyPart('The part', async () => Dialog);
    await draw(<Lazy load="on-request" requests={['help']} />);
    const ask = (): Promise<void> => act(async () => screen.playground.actions.show('help'));
    await ask();
    await screen.until(() => notices()[0]);
    await ask();
    expect(notices()).toEqual([`${SENTENCE} Try to open it again.`]);
    expect(reported).toHaveBeenCalledTimes(2);
    isBroken = false;
    await ask();
    expect(screen.root.querySelector('u')).not.toBeNull();
    expect(notices()).toEqual([]);
  },
);

test('a menu that fails is closed, and opens again', async () => {
  const Menu = lazyPart<{ isOpen: boolean }>('The part', async () => (props) => props.isOpen && <InRender />);
  await Menu.load();
  function Opener() {
    const [isOpen, setOpen] = useState(false);
    return (
      <>
        <button type="button" aria-label="More" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)} />
        <Menu isOpen={isOpen} isNeeded={isOpen} onFailed={() => setOpen(false)} />
      </>
    );
  }
  await draw(<Opener />);
  const button = screen.root.querySelector('[aria-label=More]');
  await screen.click(button);
  expect(button?.getAttribute('aria-expanded')).toBe('false');
  isBroken = false;
  await screen.click(button);
  expect(countDrawn()).toBe(1);
  expect(reported).toHaveBeenCalledTimes(1);
});

test('a part that fails while it is hidden says so when it is shown', async () => {
  const modes = createStore<'hidden' | 'visible'>(() => 'hidden');
  function Place() {
    return (
      <Activity mode={useStore(modes)}>
        <PartBoundary name="The part">
          <InRender />
        </PartBoundary>
      </Activity>
    );
  }
  await draw(<Place />);
  expect(notices()).toEqual([]);
  await act(async () => modes.setState('visible', true));
  expect(notices()).toEqual([SENTENCE]);
  expect(reported).toHaveBeenCalledTimes(1);
});

test('a part with a playground of its own says in the notices of the page that it failed', async () => {
  const page = await drawScreen(undefined);
  await draw(
    <PageContext value={page.playground}>
      <PartBoundary name="The part">
        <InRender />
      </PartBoundary>
    </PageContext>,
  );
  expect(page.playground.store.getState().notices).toMatchObject([{ message: SENTENCE }]);
  expect(notices()).toEqual([]);
  await page.dispose();
});
