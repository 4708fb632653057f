/** Lets a feature open files of any kind. It cannot call their readers, because those belong to other features. */
type Listener = (files: readonly File[]) => void;

const listeners = new Set<Listener>();

/** Opens the files as if a person had dropped them on the page. */
export function requestOpen(files: readonly File[]): void {
  for (const listener of listeners) listener(files);
}

/** Returns the function that removes the listener. */
export function onOpenRequest(listener: Listener): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
