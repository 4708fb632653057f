// @vitest-environment happy-dom
import type { ReactNode } from 'react';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { details, findLabel } from '../../../src/play/narration/names/story-terms.ts';
import { type Emphasis, EmphasisContext, NO_EMPHASIS } from '../../../src/ui/state/emphasis.ts';
import { LogsPanel } from '../../../src/ui/views/logs/logs-panel.tsx';
import { PlainData } from '../../../src/ui/views/logs/plain-data.tsx';
import { PlainRequests } from '../../../src/ui/views/requests/plain-requests.tsx';
import { headlineOf } from '../../../src/play/narration/moment/headline.ts';
import { emptyRoom, layOut, stageLayoutOf } from '../../../src/ui/views/stage/layout.ts';
import { drawMessages, drawTimers } from '../../../src/ui/views/stage/motion.ts';
import { guidedRoomOf } from '../../../src/ui/views/stage/room.ts';
import { Stage, StageDrawing } from '../../../src/ui/views/stage/stage.tsx';
import type { DrawingContext } from '../../../src/ui/widgets/svg-context.ts';
import { drawScreen, type TestScreen } from '../screen.tsx';
import { Drawing } from './stage/drawing.tsx';
import { act } from '../act.ts';
import { WriteBadge } from '../../../src/ui/views/stage/node-mark.tsx';

await StageDrawing.load();

await WriteBadge.load();

const LABEL = 'Ann pays 5 for a large coffee';
const labels = { 'ann=5': LABEL };

describe('the views of a story', () => {
  let screen: TestScreen;
  afterEach(() => screen.dispose());

  const now = () => screen.playground.store.getState();
  const all = (selector: string) => [...screen.root.querySelectorAll(selector)];
  const texts = (selector: string) => all(selector).map(({ textContent }) => textContent);
  const nodes = (selector: string) => all(selector).map((element) => element.getAttribute('data-node'));

  /** Draws a cluster that has committed `ann=5` at index 2, and returns its leader. */
  async function draw(parts: ReactNode, emphasis: Partial<Emphasis> = {}): Promise<string> {
    screen = await drawScreen(<EmphasisContext value={{ ...NO_EMPHASIS, ...emphasis }}>{parts}</EmphasisContext>);
    await screen.playTo(1_000);
    void screen.control.set('ann', '5');
    await screen.playTo(1_300);
    return (await screen.control.status()).leader ?? '';
  }

  /** Returns the texts on the canvas, and whether it has timers. */
  function drawCanvas(emphasis: Partial<Emphasis>) {
    const words: string[] = [];
    const methods = { fillText: (text: string) => words.push(text), measureText: () => ({ width: 60 }) };
    const context = new Proxy(methods, {
      get: (known, name): unknown => Reflect.get(known, name) ?? vi.fn<() => void>(),
    }) as unknown as DrawingContext;
    const { view, shownUs: nowUs } = now();
    const layout = stageLayoutOf(view, emptyRoom({ x: 0, y: 0, width: 900, height: 600 }));
    const moment = { view, layout, nowUs, isStepwise: false, ink: String, emphasis: { ...NO_EMPHASIS, ...emphasis } };
    drawMessages(context, moment, () => undefined);
    return { words, hasTimers: drawTimers(context, moment) };
  }

  test.each([
    [
      'a story',
      () => (
        <>
          <Stage isGuided />
          <LogsPanel isGuided />
        </>
      ),
    ],
    [
      'Play',
      () => (
        <>
          <Drawing />
          <LogsPanel />
        </>
      ),
    ],
  ])('point at a node and an entry in %s', async (_place, Parts) => {
    await draw(<Parts />, {
      point: [
        { type: 'node', node: 'n1' },
        { type: 'entry', index: 2, nodes: ['n2'] },
      ],
    });
    expect(all('.node-pointer')).toHaveLength(1);
    expect(nodes('.log-row:has(.log-pointer)')).toEqual(['n2']);
    expect(all('.log-cell[data-pointed]').map(({ id }) => id)).toEqual(['log-n2-2']);
  });

  test('name only the pointed message in plain words', async () => {
    const leader = await draw(<Drawing />);
    const findHeartbeat = () => now().view.messages.find(({ from }) => from === leader);
    for (let atMs = 1_305; findHeartbeat() === undefined; atMs += 5) await screen.playTo(atMs);
    const target = {
      type: 'message',
      messageType: 'append-entries',
      from: leader,
      to: findHeartbeat()?.to ?? '',
    } as const;
    expect(drawCanvas({}).words).toEqual([]);
    expect(drawCanvas({ point: [target] }).words).toEqual(['Heartbeat']);
  });

  test('do not point at a message that was lost earlier', async () => {
    const leader = await draw(<Drawing />);
    await screen.control.isolate(leader);
    await screen.playTo(1_360);
    await screen.control.kill(leader);
    await screen.playTo(1_390);
    expect(now().view.messages.some(({ from }) => from === leader)).toBe(true);
    expect(
      drawCanvas({ point: [{ type: 'message', messageType: 'append-entries', from: leader }] }).words,
    ).not.toContain('Heartbeat');
  });

  test('have no word and no mark of hidden details, also for screen readers', async () => {
    await draw(
      <>
        <Drawing />
        <LogsPanel isGuided />
        <PlainRequests />
      </>,
      { hide: details },
    );
    expect(all('.node')).toHaveLength(5);
    expect(screen.root.textContent + JSON.stringify(headlineOf(now(), details))).not.toMatch(
      /leader|follower|term|commit/i,
    );
    expect(all('[data-role], .role-mark, .log-term, .node-track, .log-commit, [data-state=locked]')).toEqual([]);
    expect([drawCanvas({}).hasTimers, drawCanvas({ hide: ['timers'] }).hasTimers]).toEqual([true, false]);
  });

  test('show the whole label of a write in cells, badges, requests and chips', async () => {
    await draw(
      <>
        <Drawing isGuided />
        <LogsPanel isGuided />
        <PlainRequests />
        <PlainData />
      </>,
      { labels },
    );
    expect(texts('[data-index="2"] .log-text')).toEqual(Array(5).fill(LABEL));
    expect(texts('.write-label')).toEqual(Array(5).fill(LABEL));
    expect(texts('.state-row')).toEqual(['ann55555']);
    expect(texts('.request')).toEqual([`${LABEL} is safe: 5 of 5 nodes have it on disk.`]);
    void screen.control.set('ann', '5');
    await screen.playTo(1_302);
    expect(drawCanvas({ labels }).words).toEqual([LABEL]);
    await screen.playTo(1_500);
  });

  test('keep an overwritten entry struck out, however long ago that was', async () => {
    const old = await draw(<LogsPanel isGuided />);
    await screen.control.isolate(old);
    void screen.control.set('bob', '9', { node: old });
    await screen.playTo(2_500);
    await screen.control.heal();
    await screen.playTo(6_000);
    expect(texts(`[data-node=${old}] .log-cell[data-index="3"] .log-text`)).toEqual(['no-op', 'bob=9']);
  });

  test('let a node answer a question, and neither select it nor open its menu', async () => {
    await draw(<Stage isGuided />);
    const node = screen.root.querySelector('[data-node=n2]');
    await screen.press(node, 'Enter');
    node?.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true }));
    expect(now().selection).toBeUndefined();
    const pickNode = vi.fn<(node: string) => void>();
    await act(async () => screen.playground.store.setState({ pickNode }));
    await screen.press(node, 'Enter');
    expect(pickNode.mock.calls).toEqual([['n2']]);
  });

  test.each(['isolate', 'pauseNode'] as const)(
    'never say "No leader" beside a crowned node after %s',
    async (fault) => {
      const old = await draw(<Drawing />);
      await screen.control[fault](old);
      const headlines = new Set<string>();
      for (let atMs = 1_310; atMs < 1_750; atMs += 20) {
        await screen.playTo(atMs);
        const { title, detail } = headlineOf(now());
        if (all('[data-role=leader]').length > 0) headlines.add(`${title}: ${detail}`);
      }
      expect([...headlines].join('\n')).not.toContain('No leader');
      expect([...headlines].join('\n')).toContain('Electing a new leader');
    },
  );
});

test('a command that is the name of a property of all objects has no label', () => {
  expect(findLabel(labels, 'constructor')).toBeUndefined();
});

test.each([
  [3, 24],
  [5, 24],
  [9, 18],
])('%i nodes on the stage of a phone have a radius of at least %i px', (count, radius) => {
  const ids = Array.from({ length: count }, (_, place) => `n${place + 1}`);
  expect(layOut(ids, [], ['c1'], guidedRoomOf(390, 260, false)).nodeRadius).toBeGreaterThanOrEqual(radius);
});
