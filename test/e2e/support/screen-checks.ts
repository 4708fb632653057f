import axe from 'axe-core';
import type { Page } from 'playwright-core';

/** Waits until fonts are loaded and nothing fades or moves any more. */
export async function settle(page: Page): Promise<void> {
  await page.evaluate(async () => {
    await document.fonts.ready;
    const look = () =>
      [...document.querySelectorAll('.stage [data-node]')].map((node) => node.getAttribute('transform')).join();
    for (let before = '', calm = 0; calm < 3; before = look()) {
      await new Promise(requestAnimationFrame);
      const isFading = document
        .getAnimations()
        .some((one) => one.playState === 'running' && one.effect?.getTiming().iterations === 1);
      calm = look() === before && !isFading ? calm + 1 : 0;
    }
  });
}

/** Returns what axe finds, one line for each element. */
export async function findViolations(page: Page): Promise<readonly string[]> {
  await settle(page);
  // Without the last statement, the value of the script would be sent back.
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(`${axe.source};undefined`);
  return page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run({
      resultTypes: ['violations'],
    });
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id}: ${target.join()} ${failureSummary}`),
    );
  });
}

export interface ScreenFacts {
  /** The names of the controls in the window, without the nodes. */
  readonly controls: readonly string[];
  /** The share of the characters in the window that have 14 px or more. Labels on a canvas are not counted. */
  readonly largeTextShare: number;
  /** Texts and buttons that lie on each other, or reach beyond the side of the window. */
  readonly collisions: readonly string[];
}

export async function measureScreen(page: Page): Promise<ScreenFacts> {
  await settle(page);
  return page.evaluate(() => {
    /** The part of a box that no scrolling or clipping ancestor hides. */
    const visiblePart = (element: Element, box: DOMRect) => {
      let { left, top, right, bottom } = box;
      for (
        let parent: Element | null = element;
        parent !== null && parent !== document.body;
        parent = parent.parentElement
      ) {
        const style = getComputedStyle(parent);
        // Text for screen readers only.
        if (style.clipPath === 'inset(50%)') return undefined;
        if (style.overflow === 'visible' && !/paint|strict/.test(style.contain)) continue;
        const clip = parent.getBoundingClientRect();
        [left, top, right, bottom] = [
          Math.max(left, clip.left),
          Math.max(top, clip.top),
          Math.min(right, clip.right),
          Math.min(bottom, clip.bottom),
        ];
      }
      const isShown =
        right - left > 2 &&
        bottom - top > 2 &&
        element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
      return isShown ? { left, top, right, bottom } : undefined;
    };
    const stickyDepth = (element: Element | null): number =>
      element === null
        ? 0
        : Number(getComputedStyle(element).position === 'sticky') + stickyDepth(element.parentElement);
    const texts: {
      element: Element;
      name: string;
      boxes: NonNullable<ReturnType<typeof visiblePart>>[];
      size: number;
    }[] = [];
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const [element, name] = [node.parentElement, node.textContent?.trim() ?? ''];
      if (element === null || name === '') continue;
      const range = document.createRange();
      range.selectNodeContents(node);
      const boxes = [...range.getClientRects()].flatMap((box) => visiblePart(element, box) ?? []);
      if (boxes.length > 0) texts.push({ element, name, boxes, size: parseFloat(getComputedStyle(element).fontSize) });
    }
    const controls = [...document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex="0"]')]
      .filter((element) => !element.matches('[data-node], [role=tablist]'))
      .map((element) => ({
        element,
        name: element.getAttribute('aria-label') ?? element.textContent,
        boxes: [visiblePart(element, element.getBoundingClientRect()) ?? []].flat(),
      }))
      .filter(({ boxes }) => boxes.length > 0);
    const parts = [...texts, ...controls.filter(({ element }) => element.matches('button:not(.link), a'))];
    const collisions = parts.flatMap((one, place) => [
      ...(one.boxes.some(({ left, right }) => left < 0 || right > innerWidth) ? [`${one.name} leaves the window`] : []),
      ...parts
        .slice(place + 1)
        .filter(({ boxes }) =>
          // The box of a text is higher than its letters.
          boxes.some((a) =>
            one.boxes.some(
              (b) =>
                Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
                Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 6,
            ),
          ),
        )
        .filter(({ element }) => !element.contains(one.element) && !one.element.contains(element))
        // Content scrolls below sticky names and heads.
        .filter(({ element }) => stickyDepth(element) === stickyDepth(one.element))
        .map(({ name }) => `${one.name} | ${name}`),
    ]);
    const isInWindow = ({ boxes }: { boxes: { top: number }[] }) => boxes.some(({ top }) => top < innerHeight);
    const lengthOf = (some: typeof texts) => some.filter(isInWindow).reduce((sum, { name }) => sum + name.length, 0);
    return {
      controls: controls.filter(isInWindow).map(({ name }) => name),
      largeTextShare: lengthOf(texts.filter(({ size }) => size >= 14)) / lengthOf(texts),
      collisions,
    };
  });
}
