import { createElement, findElement } from './elements.ts';
import { createSearch, type Hit, type Search, titleOf } from './search-index.ts';
import { shortcutKeyOf } from '../widgets/keyboard.ts';

async function loadSearch(root: string): Promise<Search> {
  const response = await fetch(`${root}manual/passages.json`);
  return createSearch(await response.json());
}

function renderHit(hit: Hit, root: string): HTMLElement {
  const { address, excerpt } = hit;
  return createElement(
    'a',
    { href: root + address },
    createElement('strong', {}, titleOf(hit)),
    createElement('span', {}, ...excerpt.map((part, at) => (at % 2 === 0 ? part : createElement('mark', {}, part)))),
  );
}

/** The texts load when the search first opens. `?search=WORDS` opens it at once. */
export function startSearch(root: string): void {
  const dialog = findElement('dialog');
  const input = findElement('input');
  const results = findElement('div', '.results');
  const status = findElement('p', '[role=status]');
  let loaded: Promise<Search> | undefined;

  const update = async (): Promise<void> => {
    if (loaded === undefined) status.textContent = 'Loading…';
    loaded ??= loadSearch(root);
    try {
      const hits = (await loaded)(input.value);
      results.replaceChildren(...hits.map((hit) => renderHit(hit, root)));
      results.scrollTop = 0;
      status.textContent = hits.length > 0 || input.value.trim() === '' ? '' : 'Nothing was found. Try other words.';
    } catch {
      loaded = undefined;
      status.textContent = 'The search could not be loaded. Check that the server of this page still runs.';
    }
  };
  const open = (): void => {
    dialog.showModal();
    input.select();
    void update();
  };

  findElement('button', '.open-search').addEventListener('click', open);
  addEventListener('keydown', (event) => {
    if (dialog.open || shortcutKeyOf(event) !== (event.ctrlKey || event.metaKey ? 'k' : '/')) return;
    event.preventDefault();
    open();
  });
  input.addEventListener('input', () => void update());
  results.addEventListener('click', () => dialog.close());
  dialog.addEventListener('click', ({ target }) => {
    if (target === dialog) dialog.close();
  });
  dialog.addEventListener('keydown', (event) => {
    const links = [...results.querySelectorAll('a')];
    // While the focus is in the field, the first link is the chosen one.
    const chosen = Math.max(
      0,
      links.findIndex((link) => link === event.target),
    );
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) {
      event.preventDefault();
      (links[chosen + step] ?? input).focus();
    } else if (event.key === 'Enter' && event.target === input) {
      event.preventDefault();
      void update().then(() => results.querySelector('a')?.click());
    } else if (event.key.length === 1 || event.key === 'Backspace') input.focus();
  });

  const question = new URLSearchParams(location.search).get('search');
  if (question === null) return;
  input.value = question.slice(0, input.maxLength);
  open();
}
