// The script of the manual's static pages, which scripts/manual writes.
import '@fontsource-variable/inter/wght.css';
import '@fontsource-variable/jetbrains-mono/wght.css';
import '../widgets/tokens.css';
import '../widgets/base.css';
import './layout.css';
import './article.css';
import './search-dialog.css';
import { webStorage } from '../../play/control/browser/stored-names.ts';
import { chooseTheme, startTheme, themeChoices, themeStore } from '../widgets/theme.ts';
import { addCopyButton } from './copy-button.ts';
import { createElement, findElement } from './elements.ts';
import { startSearch } from './search-dialog.ts';
import { guardInputMethod } from '../widgets/keyboard.ts';

startTheme();
guardInputMethod();
// The playground is in another tab.
addEventListener('storage', () => {
  const stored = themeChoices.find(({ value }) => value === webStorage.theme.read());
  if (stored !== undefined && stored.value !== themeStore.getState().choice) chooseTheme(stored.value);
});

addEventListener('DOMContentLoaded', startPage);

function startPage(): void {
  findElement('button', '.switch-theme').addEventListener('click', () =>
    chooseTheme(themeStore.getState().theme === 'dark' ? 'light' : 'dark'),
  );
  const opener = findElement('button', '.open-pages');
  opener.addEventListener('click', () => {
    opener.setAttribute('aria-expanded', String(document.body.classList.toggle('shows-pages')));
    revealCurrentPage();
  });
  revealCurrentPage();
  for (const block of document.querySelectorAll('pre')) addCopyButton(block);
  for (const picture of document.querySelectorAll<HTMLImageElement>('article :not(a) > img')) {
    const link = createElement('a', { href: picture.src, title: 'Open in full size' });
    picture.replaceWith(link);
    link.append(picture);
  }
  startSearch(document.documentElement.dataset['root'] ?? '');
}

function revealCurrentPage(): void {
  const pages = findElement('nav', '.pages');
  pages.scrollTop = (pages.querySelector<HTMLElement>('[aria-current]')?.offsetTop ?? 0) - pages.clientHeight * 0.7;
}
