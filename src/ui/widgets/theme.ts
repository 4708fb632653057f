import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { recall, remember } from './memory.ts';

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

/** Code that draws on a canvas subscribes to this store. The colours of the new theme hold when it is called. */
export const themeStore = createStore<ThemeState>()(() => ({ choice: 'system', theme: 'light' }));

function applyTheme(choice: ThemeChoice): void {
  const theme = choice !== 'system' ? choice : matchMedia(DARK_SYSTEM).matches ? 'dark' : 'light';
  document.documentElement.dataset['theme'] = theme;
  themeStore.setState({ choice, theme });
}

/** Applies the stored choice, and follows the system from then on. */
export function startTheme(): void {
  const stored = recall('theme');
  applyTheme(stored === 'light' || stored === 'dark' ? stored : 'system');
  matchMedia(DARK_SYSTEM).addEventListener('change', () => applyTheme(themeStore.getState().choice));
}

export function chooseTheme(choice: ThemeChoice): void {
  remember('theme', choice);
  applyTheme(choice);
}

export function useTheme(): ThemeState {
  return useStore(themeStore);
}
