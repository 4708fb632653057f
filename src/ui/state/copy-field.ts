import { commandKey } from './shortcuts.ts';

/** Copies the text of a field. Rejects if the browser refuses that, and selects the text so that a person can copy it. */
export async function copyField(field: HTMLTextAreaElement | HTMLInputElement | null): Promise<void> {
  if (field === null) return;
  try {
    await navigator.clipboard.writeText(field.value);
  } catch (error) {
    // Pages from other machines have no clipboard without HTTPS.
    field.focus();
    field.select();
    // oxlint-disable-next-line typescript/no-deprecated
    if ('execCommand' in document && document.execCommand('copy')) return;
    throw new Error(`The browser does not let this page copy. The text is selected: press ${commandKey('C')}.`, {
      cause: error,
    });
  }
}
