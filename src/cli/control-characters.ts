/** They mark dim text until it is cleaned. They are random, so that no stored text contains them. */
const [dimStart, dimEnd] = [crypto.randomUUID(), crypto.randomUUID()];

/** Marks text that {@link cleanForTerminal} dims. */
export function dimText(text: string): string {
  return dimStart + text + dimEnd;
}

/** Replaces control characters with escape sequences such as \n, so that text stays on its line. */
export function escapeControls(text: string): string {
  return text.replace(/\p{Cc}/gu, escapeCharacter);
}

/** Replaces what could control a terminal, such as stored escape codes. Keeps line ends and tabs. */
export function cleanForTerminal(text: string): string {
  return text
    .replace(/[^\P{Cc}\n\t]/gu, escapeCharacter)
    .replaceAll(dimStart, '\u001b[2m')
    .replaceAll(dimEnd, '\u001b[22m');
}

function escapeCharacter(character: string): string {
  const escaped = JSON.stringify(character).slice(1, -1);
  return escaped === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}` : escaped;
}
