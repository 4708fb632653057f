/**
 * Copies a text that is not ready yet. Resolves to false if there is none, or if the browser refuses.
 * Call it before any `await`, because Safari lets a page start to copy only while it handles a click or a key.
 */
export async function copyWhenReady(pending: Promise<string | undefined>): Promise<boolean> {
  const blob = pending.then((text) => {
    if (text === undefined) throw new Error('There is nothing to copy.');
    return new Blob([text], { type: 'text/plain' });
  });
  const write = async (): Promise<void> =>
    'ClipboardItem' in globalThis
      ? navigator.clipboard.write([new ClipboardItem({ 'text/plain': blob })])
      : navigator.clipboard.writeText(await (await blob).text());
  try {
    await Promise.all([blob, write()]);
    return true;
  } catch {
    return false;
  }
}
