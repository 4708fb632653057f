// @vitest-environment happy-dom
import { afterEach, describe, expect, test, vi } from 'vitest';
import { leaderOf } from '../../../../src/core/timeline/view/selectors.ts';
import { EventsPanel } from '../../../../src/ui/views/events/events-panel.tsx';
import { ROW_PX } from '../../../../src/ui/views/events/use-wrapped-rows.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

/** A cluster that has elected a leader, with `x=5` committed and applied everywhere. */
async function withKey(part: Parameters<typeof drawScreen>[0]): Promise<TestScreen> {
  screen = await drawScreen(part);
  await screen.playTo(1_000);
  const outcome = screen.control.set('x', '5');
  await screen.playTo(2_000);
  await outcome;
  await screen.frame();
  return screen;
}

const leaderIn = ({ playground }: TestScreen): string => leaderOf(playground.store.getState().view) ?? 'none';

const texts = (elements: Iterable<Element>): readonly (string | null)[] =>
  [...elements].map(({ textContent }) => textContent);

/** Also finds those of a popover. */
const button = (name: string): Element | null =>
  [...document.querySelectorAll('button')].find(({ textContent }) => textContent === name) ?? null;
const fold = (name: string): Element | null =>
  [...document.querySelectorAll('.checkbox')]
    .find(({ textContent }) => textContent.startsWith(name))
    ?.querySelector('button') ?? null;
const rowTexts = (): readonly (string | null)[] => texts(document.querySelectorAll('.event-text'));

describe('the events', () => {
  test('open on elections, requests and commits, and call the person "you"', async () => {
    const drawn = await withKey(<EventsPanel />);
    const leader = leaderIn(drawn);
    expect(rowTexts()).toContain(`${leader} leads term 1`);
    expect(rowTexts().slice(-4)).toEqual([
      `${leader} commits entry 1`,
      'You submit request r1: set x to 5',
      `${leader} commits entry 2`,
      'Your request r1 committed at index 2: x holds 5',
    ]);
    await drawn.control.kill(leader);
    await drawn.playTo(2_001);
    expect(rowTexts().at(-1)).toBe(`You kill ${leader}`);
  });

  test('keep the focus in the explanation when a step replaces the focused term', async () => {
    const drawn = await withKey(<EventsPanel />);
    const { actions, store } = drawn.playground;
    await act(async () => actions.rewind(store.getState().timeline.outline.actions.at(-1)?.index));
    await drawn.frame();
    const term = await drawn.until(() => drawn.root.querySelector<HTMLElement>('.explained .glossary-term'));
    await act(async () => term.focus());
    await act(async () => actions.playback.step(1));
    await drawn.until(() => (term.isConnected ? undefined : true));
    expect(document.activeElement?.className).toBe('explained');
  });

  test('count the folded details and heartbeats, and show each with one switch', async () => {
    const drawn = await withKey(<EventsPanel />);
    const rowCount = (): number =>
      Number([...document.querySelectorAll('.event')].at(-1)?.getAttribute('aria-posinset'));
    const [details = 0, heartbeats = 0] = texts(drawn.root.querySelectorAll('.events-folds .note')).map((text) =>
      Number(text?.replaceAll(/\D/g, '')),
    );
    const main = rowCount();
    expect(main + details + heartbeats).toBe(drawn.playground.store.getState().timeline.length);
    await drawn.click(fold('Details'));
    expect(rowCount()).toBe(main + details);
    await drawn.click(fold('Heartbeats'));
    expect(rowCount()).toBe(main + details + heartbeats);
  });

  test('a search also finds folded details, and the person by both names', async () => {
    const drawn = await withKey(<EventsPanel />);
    const search = drawn.root.querySelector('[type=search]');
    await drawn.type(search, 'next index');
    expect(rowTexts().at(-1)).toMatch(/matches up to 2, next index 3/);
    for (const text of ['you submit', 'c1 submits']) {
      await drawn.type(search, text);
      expect(rowTexts()).toEqual(['You submit request r1: set x to 5']);
    }
  });

  test('have a button that exports them', async () => {
    const drawn = await withKey(<EventsPanel />);
    const listener = vi.fn<() => void>();
    drawn.playground.onShow('export-events', listener);
    await drawn.click(button('Export'));
    expect(listener).toHaveBeenCalledOnce();
  });

  test('events are described with the section of their rule, and heartbeats are hidden and counted', async () => {
    const { root } = await withKey(<EventsPanel />);
    const shown = texts(root.querySelectorAll('.event-text'));
    expect(shown.length).toBeGreaterThan(5);
    expect(shown.some((text) => text?.includes('sets its timer') === true)).toBe(false);
    expect(texts(root.querySelectorAll('.event-section')).some((text) => text?.startsWith('§') === true)).toBe(true);
    expect(root.textContent).toMatch(/Heartbeats [1-9][\d,]* folded/);
  });

  test('an event keeps its element when the list is scrolled, so that a click on it is not lost', async () => {
    const drawn = await withKey(<EventsPanel />);
    await drawn.click(fold('Details'));
    const list = drawn.root.querySelector('.events');
    const rows = [...drawn.root.querySelectorAll('.event')];
    const positions = rows.map((row) => row.getAttribute('data-position'));
    // happy-dom has no layout.
    Object.defineProperty(list, 'scrollHeight', { value: 1e6 });
    await act(async () => {
      if (list !== null) list.scrollTop = (Number(rows[0]?.getAttribute('aria-posinset')) - 3) * ROW_PX;
      list?.dispatchEvent(new Event('scroll'));
    });
    expect(drawn.root.querySelector('.event')).not.toBe(rows[0]);
    expect(rows[0]?.isConnected).toBe(true);
    expect(rows.map((row) => row.getAttribute('data-position'))).toEqual(positions);
  });

  test('a click selects the event that was pressed, even if the list moves before the release', async () => {
    const drawn = await withKey(<EventsPanel />);
    const row = drawn.root.querySelector('.event');
    const position = Number(row?.getAttribute('data-position'));
    await act(async () => {
      row?.dispatchEvent(new MouseEvent('mousedown', { bubbles: true, detail: 1 }));
      // Another row is under the pointer by now, so the browser sends the click to the list.
      drawn.root.querySelector('.events')?.dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 1 }));
    });
    expect(drawn.playground.store.getState().cursor).toBe(position);
  });

  test('a click on an event shows the cluster just after it', async () => {
    const drawn = await withKey(<EventsPanel />);
    const row = drawn.root.querySelector('.event');
    const position = Number(row?.getAttribute('data-position'));
    await drawn.click(row);
    const { cursor, view } = drawn.playground.store.getState();
    expect(cursor).toBe(position);
    expect(view.eventCount).toBe((cursor ?? 0) + 1);
  });

  test('no other event is highlighted while a folded one is explained, and the up arrow skips none', async () => {
    const drawn = await withKey(<EventsPanel />);
    const { actions, store } = drawn.playground;
    const last = Number([...drawn.root.querySelectorAll('.event')].at(-1)?.getAttribute('data-position'));
    await act(async () => actions.rewind(store.getState().timeline.length - 1));
    expect(drawn.text('.explained')).toContain('Not in the list');
    expect(drawn.root.querySelector('.events')?.getAttribute('aria-activedescendant')).toBeNull();
    await drawn.press(drawn.root.querySelector('.events'), 'ArrowUp');
    expect(store.getState().cursor).toBe(last);
  });

  test('the search finds words that are apart', async () => {
    const drawn = await withKey(<EventsPanel />);
    await drawn.type(drawn.root.querySelector('[type=search]'), 'n1 term 1 votes');
    expect(drawn.text('.events')).toMatch(/n1 votes for n\d in term 1/);
  });

  test('a pause explains no hidden event, but a step does', async () => {
    const drawn = await withKey(<EventsPanel />);
    for (const command of ['play', 'pause'] as const) {
      await drawn.control[command]();
      await drawn.frame();
    }
    expect(drawn.text('.explained')).toMatch(/^Click an event/);
    await drawn.control.step();
    await drawn.frame();
    expect(drawn.text('.explained')).toContain('Not in the list');
  });

  test('the election of a removed leader after a restart is explained', async () => {
    const drawn = await withKey(<EventsPanel />);
    const leader = leaderIn(drawn);
    await drawn.control.removeNode(leader);
    await drawn.playTo(4_000);
    await drawn.control.restart(leader);
    await drawn.playTo(4_050);
    await drawn.playTo(5_000);
    await drawn.type(drawn.root.querySelector('[type=search]'), `${leader} becomes a candidate`);
    await drawn.click([...drawn.root.querySelectorAll('.event')].at(-1) ?? null);
    expect(drawn.text('.explained')).toMatch(/was removed, but .*§4\.2\.3/);
  });

  test('the last event of a jump, a folded heartbeat, is explained, and leads to its cause', async () => {
    const drawn = await withKey(<EventsPanel />);
    const { actions, store } = drawn.playground;
    expect(store.getState().clock.playing).toBe(false);
    expect(drawn.text('.explained')).toMatch(/^What if…n\d .* Not in the list\./);
    const { timeline } = store.getState();
    let applied = timeline.length - 1;
    while (applied > 0 && timeline.at(applied)?.event.type !== 'applied') applied -= 1;
    await act(async () => actions.rewind(applied));
    expect(drawn.text('.explained')).toMatch(/(n\d) applies entry 2: x = 5\. .*Cause: \1 commits entry 2$/);
    await drawn.click(drawn.root.querySelector('.cause'));
    const { cursor = 0 } = store.getState();
    expect(timeline.at(cursor)?.event.type).toBe('commit-advanced');
  });

  test('arrow keys move between shown events, and after the last one back to live', async () => {
    const drawn = await withKey(<EventsPanel />);
    const list = drawn.root.querySelector('.events');
    const cursor = () => drawn.playground.store.getState().cursor;
    await drawn.press(list, 'ArrowUp');
    const last = cursor();
    await drawn.press(list, 'ArrowUp');
    expect(cursor()).toBeLessThan(last ?? 0);
    await drawn.press(list, 'ArrowDown');
    expect(cursor()).toBe(last);
    await drawn.press(list, 'ArrowDown');
    expect(cursor()).toBeUndefined();
  });

  test('the filters for kinds and nodes can be combined', async () => {
    const drawn = await withKey(<EventsPanel />);
    await drawn.click(button('Filter'));
    await drawn.click(button('Elections'));
    await drawn.click(button('n2'));
    await drawn.frame();
    expect([...new Set(rowTexts().map((text) => text?.split(' ')[0]))]).toEqual(['n2']);
    expect(drawn.text('.event-text')).toMatch(/vote|term|election|leads|follow/);
  });

  test('the filter "You" has the actions and the requests of the person', async () => {
    const drawn = await withKey(<EventsPanel />);
    await drawn.control.isolate('n1');
    await drawn.playTo(2_001);
    await drawn.click(button('Filter'));
    await drawn.click(button('You'));
    expect(rowTexts().map((text) => text?.split(' ', 2).join(' '))).toEqual([
      'You submit',
      'Your request',
      'You isolate',
    ]);
    expect(button('Filter (1)')).not.toBeNull();
  });

  test('says that no event matches', async () => {
    const drawn = await withKey(<EventsPanel />);
    await drawn.type(drawn.root.querySelector('input[type="search"]'), 'no such words');
    for (let frames = 0; frames < 20 && drawn.text('.empty') !== undefined; frames++) {
      if (drawn.text('.empty')?.startsWith('No event') === true) break;
      await drawn.frame();
    }
    expect(drawn.text('.empty')).toBe('No event matches the filter.');
  });
});
