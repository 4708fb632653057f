/**
 * Vite adds the style sheets of a part as links, and never asks for one twice, even if it has failed. This module asks again. The new
 * link takes the place of the old one, because the order of the sheets decides which rule wins.
 */

interface Attempt {
  readonly link: HTMLLinkElement;
  /** Set while the link loads. Resolves when it has loaded or failed. */
  settled?: Promise<unknown>;
  /** Like `settled`, but with a time limit. */
  settledOrLate?: Promise<unknown>;
}

/** The longest wait for a sheet that may belong to another part, in real milliseconds. A machine that is gone does not even refuse. */
const MAX_WAIT_MS = 1_000;

/** By address. A sheet stays here until it has loaded. */
const failed = new Map<string, Attempt>();

export function watchStyleSheets(): void {
  // The event does not bubble.
  document.head.addEventListener(
    'error',
    ({ target: link }) => {
      if (link instanceof HTMLLinkElement && link.rel === 'stylesheet') failed.set(link.href, { link });
    },
    { capture: true },
  );
}

/** The addresses of the style sheets that have failed, and have not loaded since. */
export function listFailedStyles(): readonly string[] {
  return [...failed.keys()];
}

/** Loads all failed style sheets again. Rejects only if one of the `needed` addresses fails again, so that the other parts still load. */
export async function reloadFailedStyles(needed: readonly string[] = []): Promise<void> {
  await Promise.all(
    [...failed].map(async ([href, attempt]) => {
      const { settled, settledOrLate } = attempt.settled === undefined ? reload(attempt.link) : attempt;
      await (needed.includes(href) ? settled : settledOrLate);
    }),
  );
  if (needed.some((href) => failed.has(href))) throw new Error('A style sheet could not be loaded.');
}

function reload(dead: HTMLLinkElement): Attempt {
  const { rel, href, crossOrigin } = dead;
  const link = Object.assign(document.createElement('link'), { rel, crossOrigin, href });
  const settled = new Promise((resolve) => {
    link.addEventListener('load', () => resolve(failed.delete(href)));
    link.addEventListener('error', resolve);
  });
  const late = new Promise((resolve) => setTimeout(resolve, MAX_WAIT_MS));
  const attempt = { link, settled, settledOrLate: Promise.race([settled, late]) };
  failed.set(href, attempt);
  dead.replaceWith(link);
  return attempt;
}
