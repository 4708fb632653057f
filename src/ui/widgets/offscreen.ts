import type { ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import { createInk, type Ink } from './ink.ts';
import { standaloneMarkup } from './standalone-svg.ts';
import { MONO, SANS } from './svg-values.ts';
import type { Theme } from './theme.ts';

/** A place for drawing a picture. It is on the page, but out of sight, because the browser computes the look from the style sheets. */
export interface Offscreen {
  /** It has the colours of the theme. */
  readonly box: HTMLElement;
  readonly ink: Ink;
  /** Returns the content of a drawing's `svg` element as markup that needs no style sheet. */
  readonly render: (drawing: ReactNode) => string;
  readonly dispose: () => void;
}

export async function createOffscreen(theme: Theme, width: number, height: number): Promise<Offscreen> {
  // Texts are measured in them. If the server does not deliver one, the next font that the style names is used.
  // The default text is a space, which the file of every script has.
  await Promise.allSettled([SANS, MONO].map((family) => document.fonts.load(`14px ${family}`, 'a')));
  const box = document.createElement('div');
  const canvas = document.createElement('div');
  box.inert = true;
  box.dataset['theme'] = theme;
  box.style.cssText = `position: fixed; left: -${2 * width}px; top: 0; color: var(--ink)`;
  canvas.style.cssText = `width: ${width}px; height: ${height}px`;
  box.append(canvas);
  document.body.append(box);
  const root = createRoot(canvas);
  const { ink, dispose } = createInk(box, () => undefined);
  return {
    box,
    ink,
    render(drawing) {
      flushSync(() => root.render(drawing));
      const svg = canvas.querySelector('svg');
      return svg === null ? '' : standaloneMarkup(svg);
    },
    dispose() {
      root.unmount();
      dispose();
      box.remove();
    },
  };
}
