import type { Frame, Page } from 'playwright-core';

/**
 * A stand-in for the translator of Chrome, which runs in the page. Shortly after a text appears, it replaces the text node with `<font>`
 * elements. The words stay English. The nearest class `translate` or `notranslate` decides, and it leaves out code, fields and drawings.
 * It reports an error if the page later changes anything in an element that it has translated, because that leaves old words or throws.
 */
export function startTranslator(): void {
  const DELAY_MS = 30;
  const WRAPPER: string = 'font';
  const translated = new WeakSet<Node>();
  const isOffered = (element: Element): boolean =>
    element.closest('head, font, code, svg, script, style, textarea, select, [contenteditable]') === null &&
    element.closest('.translate, .notranslate')?.classList.contains('notranslate') !== true;
  const reportChange = (node: Node): void =>
    reportError(new Error(`The page changed a translated text: ${node.textContent}`));
  const replacedTexts = new MutationObserver((changes) => {
    for (const { target } of changes) reportChange(target);
  });

  let timer: number | undefined;
  const page = new MutationObserver((changes) => {
    for (const { target } of changes) if (translated.has(target)) reportChange(target);
    timer ??= window.setTimeout(translate, DELAY_MS);
  });
  function translate(): void {
    timer = undefined;
    const texts: Text[] = [];
    const walker = document.createTreeWalker(document, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) texts.push(walker.currentNode as Text);
    for (const text of texts) {
      const parent = text.parentElement;
      if (parent === null || text.data.trim() === '' || !isOffered(parent)) continue;
      const [outer, inner] = [document.createElement(WRAPPER), document.createElement(WRAPPER)];
      inner.textContent = text.data;
      outer.append(inner);
      text.replaceWith(outer);
      translated.add(parent);
      replacedTexts.observe(text, { characterData: true });
    }
    // These changes are the translator's own.
    page.takeRecords();
  }
  page.observe(document, { childList: true, subtree: true, characterData: true });
}

/** The texts on the screen that the stand-in has translated, as one string. */
export function readTranslated(page: Page | Frame, selector = 'body'): Promise<string> {
  return page.evaluate(
    (within) =>
      [...document.querySelectorAll(`:is(${within}) font > font`)]
        .filter((font) => font.checkVisibility())
        .map(({ textContent }) => textContent)
        .join(''),
    selector,
  );
}
