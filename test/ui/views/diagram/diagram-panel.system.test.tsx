// @vitest-environment happy-dom
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { DiagramPanel } from '../../../../src/ui/views/diagram/diagram-panel.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

describe('The playhead', () => {
  let screen: TestScreen;
  beforeEach(async () => {
    screen = await drawScreen(<DiagramPanel />);
    await screen.playTo(2_000);
    await screen.frame();
  });
  afterEach(() => screen.dispose());

  const slider = (): Element | null => screen.root.querySelector('[role="slider"]');
  const shown = () => screen.playground.store.getState();

  it('moves by single events with the up and down keys, and stays at its end while live', async () => {
    expect(slider()?.getAttribute('aria-valuetext')).toBe('live');
    await screen.press(slider(), 'ArrowUp');
    expect(shown().cursor).toBeUndefined();
    const { length } = shown().timeline;
    await screen.press(slider(), 'ArrowDown');
    await screen.press(slider(), 'ArrowDown');
    expect(shown().cursor).toBe(length - 3);
    await screen.press(slider(), 'ArrowUp');
    expect(shown().cursor).toBe(length - 2);
    await act(async () => screen.playground.actions.rewind(undefined));
    await screen.playTo(2_100);
    expect(slider()?.getAttribute('aria-valuenow')).toBe('100');
  });

  it('moves in time with the other keys, from the start of the run to its live end', async () => {
    await screen.press(slider(), 'ArrowLeft');
    expect(slider()?.getAttribute('aria-valuetext')).toBe('1.980 virtual seconds');
    await screen.press(slider(), 'Home');
    expect(shown().shownUs).toBe(0);
    await screen.press(slider(), 'PageUp');
    expect(slider()?.getAttribute('aria-valuenow')).toBe('10');
    await screen.press(slider(), 'End');
    expect(shown().cursor).toBeUndefined();
  });

  it('selects the event shown with Enter, and another moment ends the choice', async () => {
    await act(async () => screen.playground.actions.playback.jump('election', -1));
    await screen.press(slider(), 'Enter');
    expect(await screen.until(() => screen.text('.diagram-selected h2'))).toMatch(/becomes the leader of term 1/);
    await screen.press(slider(), 'ArrowLeft');
    expect(screen.root.querySelector('.diagram-selected')).toBeNull();
  });

  it('lists the actions that share a label with the selected one, and selects each of them', async () => {
    // A canvas of happy-dom cannot draw, and labels are placed while it draws.
    const context = new Proxy({}, { get: () => () => ({ width: 50 }), set: () => true });
    const canvas = vi.spyOn(HTMLCanvasElement.prototype, 'getContext').mockReturnValue(context as never);
    onTestFinished(() => canvas.mockRestore());
    await act(async () => {
      await screen.control.act({ type: 'kill', node: 'n4' });
      await screen.control.act({ type: 'revive', node: 'n4' });
      await screen.control.act({ type: 'kill', node: 'n5' });
    });
    await screen.playTo(2_010);
    await act(async () => screen.playground.actions.rewind(shown().timeline.outline.actions[0]?.index));
    await screen.frame();
    await screen.press(slider(), 'Enter');
    await screen.until(() => screen.text('.diagram-merged'));
    const rows = () => [...screen.root.querySelectorAll('.diagram-merged button')];
    expect(rows().map((row) => row.textContent)).toEqual(['2.000 sKill n4', '2.000 sRevive n4', '2.000 sKill n5']);
    await screen.click(rows()[2] ?? null);
    expect(shown().cursor).toBe(shown().timeline.outline.actions[2]?.index);
    expect(rows().map((row) => row.getAttribute('aria-current'))).toEqual(['false', 'false', 'true']);
  });

  it('has a text for screen readers that follows actions, and ends with its cluster', async () => {
    const summary = (): string => screen.text('.diagram > [role="status"]') ?? '';
    await act(async () => screen.control.act({ type: 'kill', node: 'n4' }));
    await screen.frame();
    await screen.until(() => (summary().includes('Kill n4') ? true : undefined));
    await act(async () => screen.control.reset({ nodes: 3 }));
    await screen.frame();
    expect(summary()).not.toContain('Kill n4');
    expect(await screen.until(() => summary() || undefined)).toMatch(/^From 0.000 s to 0.000 s. No leader./);
  });

  it('has a tip that says that there is no leader yet, before an election ends', async () => {
    const electedUs = shown().view.leaderChanges[0]?.electedUs ?? 0;
    await act(async () => screen.playground.actions.playback.goTo(electedUs));
    await screen.frame();
    const electedX = Number(
      /\d+/.exec(screen.root.querySelector<HTMLElement>('.playhead')?.style.transform ?? '')?.[0],
    );
    const tipAt = async (offsetX: number): Promise<string> => {
      const move = Object.defineProperties(new PointerEvent('pointermove', { bubbles: true }), {
        offsetX: { value: offsetX },
        offsetY: { value: 5 },
      });
      await act(async () => screen.root.querySelector('canvas')?.dispatchEvent(move));
      return screen.until(() => document.querySelector('.panel-tip')?.textContent);
    };
    expect(await tipAt(electedX - 2)).toMatch(/No leader until 0\.\d+ s, when n\d is elected in term 1\./);
    expect(await tipAt(electedX + 2)).toMatch(/n\d leads term 1\./);
  });
});
