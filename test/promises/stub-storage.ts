import { vi } from 'vitest';

interface StorageFile {
  readonly origins: readonly { readonly localStorage: readonly { readonly name: string; readonly value: string }[] }[];
}

/** Gives the page a localStorage with the items of Playwright's `storageState`, or an empty one. `vi.unstubAllGlobals` removes it. */
export function stubStorage(json = '{"origins":[]}'): Map<string, string> {
  const { origins } = JSON.parse(json) as StorageFile;
  const items = new Map(origins.flatMap((origin) => origin.localStorage.map(({ name, value }) => [name, value])));
  vi.stubGlobal('localStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items) });
  return items;
}
