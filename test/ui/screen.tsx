import type { ReactNode } from 'react';
import { createRoot, type RootOptions } from 'react-dom/client';
import { vi } from 'vitest';
import { createSimulatedCluster } from '../support/simulated-cluster.ts';
import type { ClusterControl } from '../../src/play/control/cluster-control.ts';
import { PlaygroundContext } from '../../src/ui/state/hooks.ts';
import { type WiredPlayground, wirePlayground } from '../../src/ui/state/playground.ts';
import { eventually } from '../support/eventually.ts';
import { createFrameScheduler } from '../../src/ui/state/frame-scheduler.ts';
import { act } from './act.ts';

/** A part of the screen with a simulated cluster, drawn in happy-dom. The test controls the time. */
export interface TestScreen {
  readonly control: ClusterControl;
  readonly playground: WiredPlayground;
  readonly root: HTMLElement;
  /** Advances to that virtual time in milliseconds, and draws a frame. */
  playTo(virtualMs: number): Promise<void>;
  /** Draws a frame. */
  frame(): Promise<void>;
  type(field: Element | null, text: string): Promise<void>;
  press(target: Element | null, key: string, options?: KeyboardEventInit): Promise<void>;
  click(target: Element | null): Promise<void>;
  text(selector: string): string | undefined;
  /** Draws frames until `find` returns something. */
  until<Found>(find: () => Found | null | undefined): Promise<Found>;
  dispose(): Promise<void>;
}

/** The size of every element, because happy-dom has no layout. */
const WIDTH = 700;
const HEIGHT = 240;
/** The real time between two frames: longer than any part of the screen waits before it draws again. */
const FRAME_MS = 1_000;

/** Reports the size of an element once, as a browser does at the start. That of happy-dom reports nothing. */
class InitialResizeObserver {
  readonly #report: () => void;

  constructor(callback: ResizeObserverCallback) {
    this.#report = () => callback([], this);
  }

  observe(): void {
    queueMicrotask(this.#report);
  }

  unobserve(): void {}

  disconnect(): void {}
}

/** `cluster` is the seed of a simulated cluster, or another cluster. */
export async function drawScreen(
  part: ReactNode,
  cluster: number | ClusterControl = 7,
  options?: RootOptions,
): Promise<TestScreen> {
  Object.assign(globalThis, { ResizeObserver: InitialResizeObserver });
  for (const [name, value] of Object.entries({
    offsetWidth: WIDTH,
    offsetHeight: HEIGHT,
    clientWidth: WIDTH,
    clientHeight: HEIGHT,
  })) {
    Object.defineProperty(HTMLElement.prototype, name, { configurable: true, get: () => value });
  }
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const waiting: FrameRequestCallback[] = [];
  const control = typeof cluster === 'number' ? createSimulatedCluster({ seed: cluster }) : cluster;
  const playground = wirePlayground(
    control,
    createFrameScheduler((callback) => waiting.push(callback)),
  );
  const container = document.createElement('div');
  document.body.append(container);
  const root = createRoot(container, options);
  await act(async () => root.render(<PlaygroundContext value={playground}>{part}</PlaygroundContext>));

  const frame = async (): Promise<void> => {
    nowMs += FRAME_MS;
    await act(async () => {
      for (const callback of waiting.splice(0)) callback(nowMs);
      await new Promise((resolve) => {
        requestAnimationFrame(() => resolve(undefined));
      });
    });
  };
  const fire = async (target: Element | null, event: Event): Promise<void> => {
    if (target === null) throw new Error('The element does not exist.');
    await act(async () => {
      target.dispatchEvent(event);
    });
    await frame();
  };
  return {
    control,
    playground,
    root: container,
    frame,
    async playTo(virtualMs) {
      await act(() => control.advanceTo(virtualMs));
      await frame();
    },
    async type(field, text) {
      if (!(field instanceof HTMLInputElement)) throw new Error('The text field does not exist.');
      // React listens to the native setter.
      Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')?.set?.call(field, text);
      await fire(field, new Event('input', { bubbles: true }));
    },
    press: (target, key, options = {}) =>
      fire(target, new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true, ...options })),
    click: (target) => fire(target, new MouseEvent('click', { bubbles: true, cancelable: true })),
    text: (selector) => container.querySelector(selector)?.textContent ?? undefined,
    until: (find) =>
      eventually('the screen shows it', async () => {
        const found = find() ?? undefined;
        if (found === undefined) await frame();
        return found;
      }),
    async dispose() {
      await act(async () => root.unmount());
      playground.dispose();
      await control.dispose();
      container.remove();
      clock.mockRestore();
    },
  };
}
