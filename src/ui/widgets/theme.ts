import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { webStorage } from '../../play/control/browser/stored-names.ts';

export type Theme = 'light' | 'dark';
/** `system` follows the setting of the operating system. */
export type ThemeChoice = Theme | 'system';

export const themeChoices: readonly { readonly value: ThemeChoice; readonly label: string }[] = [
  { value: 'light', label: 'Light' },
  { value: 'dark', label: 'Dark' },
  { value: 'system', label: 'System' },
];

interface ThemeState {
  readonly choice: ThemeChoice;
  readonly theme: Theme;
}

const DARK_SYSTEM = '(prefers-color-scheme: dark)';
const FORCED_COLORS = '(forced-colors: active)';

/** Code that draws on a canvas subscribes to this store. The colours of the new theme hold when it is called. */
export const themeStore = createStore<ThemeState>()(() => ({ choice: 'system', theme: 'light' }));

function applyTheme(choice: ThemeChoice): void {
  const theme = choice === 'system' ? systemTheme() : choice;
  markRoot(theme, matchMedia(FORCED_COLORS).matches);
  themeStore.setState({ choice, theme });
}

function systemTheme(): Theme {
  return matchMedia(DARK_SYSTEM).matches ? 'dark' : 'light';
}

/** With forced colours the system chooses the ground, so the hues must be those of the system's theme. */
function markRoot(theme: Theme, isForced: boolean): void {
  document.documentElement.dataset['theme'] = isForced ? systemTheme() : theme;
  document.documentElement.toggleAttribute('data-forced-colors', isForced);
}

/** Calls `read` while the page has the colours of its theme, so that forced colours do not get into a saved picture. */
export function readUnforced<Result>(read: () => Result): Result {
  if (!document.documentElement.hasAttribute('data-forced-colors')) return read();
  const { theme } = themeStore.getState();
  markRoot(theme, false);
  try {
    return read();
  } finally {
    markRoot(theme, true);
  }
}

/** Applies the stored choice, and follows the system from then on. */
export function startTheme(): void {
  const stored = webStorage.theme.read();
  applyTheme(stored === 'light' || stored === 'dark' ? stored : 'system');
  for (const query of [DARK_SYSTEM, FORCED_COLORS]) {
    matchMedia(query).addEventListener('change', () => applyTheme(themeStore.getState().choice));
  }
}

export function chooseTheme(choice: ThemeChoice): void {
  webStorage.theme.write(choice);
  applyTheme(choice);
}

export function useTheme(): ThemeState {
  return useStore(themeStore);
}
