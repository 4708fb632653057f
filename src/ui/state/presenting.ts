import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { webStorage } from '../../play/control/browser/stored-names.ts';
import { replaceAddress } from '../widgets/browser-history.ts';

/** Code that draws on a canvas subscribes to this store. */
export const presentingStore = createStore<boolean>()(() => false);

function applyPresenting(isOn: boolean): void {
  document.documentElement.toggleAttribute('data-presenting', isOn);
  presentingStore.setState(isOn, true);
}

/** Presents if the address has `?present`, or if this tab presented before a reload. A frame follows its address alone. */
export function startPresenting(): void {
  const fields = new URLSearchParams(location.search);
  applyPresenting(fields.has('present') || (!fields.has('embed') && webStorage.presenting.read() === 'true'));
}

/** Turns the large type and lines for a projector on or off. */
export function setPresenting(isOn: boolean): void {
  webStorage.presenting.write(String(isOn));
  const url = new URL(location.href);
  if (!isOn && url.searchParams.has('present')) {
    url.searchParams.delete('present');
    replaceAddress(url);
  }
  applyPresenting(isOn);
}

export function usePresenting(): boolean {
  return useStore(presentingStore);
}
