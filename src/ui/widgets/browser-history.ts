/*
 * The browser's Back button can close a dialog only if the dialog has an entry in the history. A page cannot remove that entry
 * safely, because `history.back()` is asynchronous and would race with the place that the dialog opens. So the entry stays, and the
 * next dialog uses it again. It and the entry below it count as one: they share their address, and Back and Forward pass both.
 */

interface PairedEntry {
  readonly pair: number;
  readonly isUpper: boolean;
}

const openDialogs = new Set<() => void>();
/** The entry shown, because `popstate` does not say which one was left. */
let shown: { readonly entry: PairedEntry | undefined; readonly address: string } | undefined;

function readEntry(): PairedEntry | undefined {
  const state = history.state as Partial<PairedEntry> | null;
  return state?.pair === undefined ? undefined : { pair: state.pair, isUpper: state.isUpper === true };
}

function noteEntry(): void {
  shown = { entry: readEntry(), address: location.href };
}

export function pushAddress(address: string): void {
  history.pushState(null, '', address);
  noteEntry();
}

export function replaceAddress(address: string | URL): void {
  history.replaceState(history.state, '', address);
  noteEntry();
}

/** Call it before anything else listens to `popstate`, because it corrects the address. */
export function startBrowserHistory(): void {
  noteEntry();
  addEventListener('popstate', () => {
    const entry = readEntry();
    if (entry !== undefined && entry.pair === shown?.entry?.pair && entry.isUpper !== shown.entry.isUpper) {
      replaceAddress(shown.address);
      if (openDialogs.size === 0) history.go(entry.isUpper ? 1 : -1);
    }
    noteEntry();
    for (const close of openDialogs) close();
  });
}

/** Lets Back close a dialog, until the returned function is called. A frame leaves the history to the page around it. */
export function closeOnBack(close: () => void): () => void {
  if (shown !== undefined && window.parent === window && readEntry()?.isUpper !== true) {
    const pair = Date.now();
    history.replaceState({ pair, isUpper: false } satisfies PairedEntry, '');
    history.pushState({ pair, isUpper: true } satisfies PairedEntry, '');
    noteEntry();
  }
  openDialogs.add(close);
  return () => void openDialogs.delete(close);
}
