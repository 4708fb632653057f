/** The `keyCode` of a key that an input method has taken. */
const INPUT_METHOD_CODE = 229;

/**
 * Safari ends a composition before it sends the key that confirms it, so only the code tells. The keyboards of Android give that
 * code to ordinary letters too, but no name.
 */
// oxlint-disable-next-line typescript/no-deprecated -- Safari has no other sign.
function belongsToInputMethod({ isComposing, keyCode, key }: KeyboardEvent): boolean {
  return isComposing || (keyCode === INPUT_METHOD_CODE && key !== 'Unidentified');
}

function hideFromPage(event: KeyboardEvent): void {
  if (belongsToInputMethod(event)) event.stopImmediatePropagation();
}

/**
 * Keeps the keys with which a person composes text, as in Japanese, from all handlers of the page and of its libraries. So no handler
 * needs a check of its own. Call it before any other code listens to keys.
 */
export function guardInputMethod(): void {
  addEventListener(
    'keydown',
    (event) => {
      const { target } = event;
      // CodeMirror follows the composition itself, so its keys stop after it has seen them.
      if (target instanceof HTMLElement && target.isContentEditable) target.addEventListener('keydown', hideFromPage);
      else hideFromPage(event);
    },
    true,
  );
}

/** Characters of scripts such as Cyrillic, Greek, Arabic or Thai. */
const OTHER_SCRIPT = /^[^\p{sc=Latin}\p{sc=Common}]+$/u;

const signsByCode: Readonly<Record<string, string>> = {
  Comma: ',',
  Period: '.',
  Slash: '/',
  Minus: '-',
  Equal: '=',
  Digit0: '0',
};

/**
 * Returns the key that a shortcut compares. A character of another script counts as the one at its place on a US keyboard, so the
 * Russian я is z. Latin layouts keep their characters, wherever they have them.
 */
export function shortcutKeyOf(event: Pick<KeyboardEvent, 'key' | 'code' | 'shiftKey' | 'altKey'>): string {
  const { key, code, shiftKey, altKey } = event;
  // Arabic and Persian layouts have only this question mark.
  if (key === '؟') return '?';
  // With Option, the Latin layouts of a Mac type Greek letters.
  if (altKey || !OTHER_SCRIPT.test(key)) return key;
  const letter = /^Key(.)$/.exec(code)?.[1];
  return (shiftKey ? letter : (letter?.toLowerCase() ?? signsByCode[code])) ?? key;
}
