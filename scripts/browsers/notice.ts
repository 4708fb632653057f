import { createHash } from 'node:crypto';
import type { Plugin } from 'vite';
import { oldest, OLDEST_IN_WORDS } from './oldest.ts';

export const TOO_OLD = `This browser is too old for Whitewater, which needs at least ${OLDEST_IN_WORDS} (iOS ${oldest.safari}).`;

/**
 * In ES5, because an old browser cannot even parse the page's modules. `isWellFormed` came with the oldest Safari that we support,
 * `:has` with the oldest Firefox, and `subgrid` with the oldest Chrome.
 * The sentence replaces #root, without which the page does not start.
 */
const source = `if (!(''.isWellFormed && CSS.supports('selector(:has(a))') && CSS.supports('grid-template-columns', 'subgrid'))) {
  document.body.innerHTML = '<p class="start-message" role="alert">${TOO_OLD}</p>';
}
`;

/** Named like the other assets, so that browsers keep it. */
const FILE = `assets/browser-check-${createHash('sha256').update(source).digest('hex').slice(0, 8)}.js`;

/** Makes the page show one sentence in a browser that is too old. It is a file, because the page's policy allows no inline script. */
export function oldBrowserNotice(): Plugin {
  return {
    name: 'old-browser-notice',
    apply: 'build',
    generateBundle() {
      this.emitFile({ type: 'asset', fileName: FILE, source });
    },
    // Deferred scripts and modules run in the order of their tags.
    transformIndexHtml: (html) => html.replace('<script', `<script defer src="./${FILE}"></script>\n    <script`),
  };
}
