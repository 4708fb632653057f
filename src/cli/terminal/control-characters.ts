import { escapeControls } from '../../core/base/escape-controls.ts';

/** They mark styled text until it is cleaned. They are random, so that no stored text contains them. */
const [dimStart, dimEnd] = [crypto.randomUUID(), crypto.randomUUID()];
const [blackStart, blackEnd] = [crypto.randomUUID(), crypto.randomUUID()];

/** From the table of 256 colours, because themes change the first 16. */
const BLACK_ON_WHITE = '\u001b[38;5;16;48;5;231m';

/** Marks text that {@link cleanForTerminal} dims. */
export function dimText(text: string): string {
  return dimStart + text + dimEnd;
}

/** Marks text that {@link cleanForTerminal} shows in black on white. */
export function markBlackOnWhite(text: string): string {
  return blackStart + text + blackEnd;
}

/** Replaces what could control a terminal, such as stored escape codes. Keeps line ends and tabs. */
export function cleanForTerminal(text: string): string {
  return text
    .replace(/[^\P{Cc}\n\t]/gu, escapeControls)
    .replaceAll(dimStart, '\u001b[2m')
    .replaceAll(dimEnd, '\u001b[22m')
    .replaceAll(blackStart, BLACK_ON_WHITE)
    .replaceAll(blackEnd, '\u001b[39;49m');
}
