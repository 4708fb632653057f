// Lays out text by its width in a terminal, where a Chinese character or an emoji takes two columns.
import stringWidth from 'string-width';
import { splitGraphemes } from '../../core/base/graphemes.ts';

/** Begins each further line of a wrapped text. */
export const INDENT = '    ';

/** Latin letters, curly quotes and `…` take one column each. `string-width` is fast only for ASCII. */
const NARROW = /^[ -~À-ſ‘’“”…]*$/;

/** The number of columns that a text takes. */
export function widthOf(text: string): number {
  return NARROW.test(text) ? text.length : stringWidth(text);
}

/** Adds spaces up to a width. */
export function pad(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - widthOf(text)));
}

/** Cuts a text between two letters, so that it fits a width together with its `…`. */
export function shorten(text: string, width: number): string {
  return widthOf(text) <= width ? text : `${splitWord(text, width - 1)[0]?.trimEnd() ?? ''}…`;
}

/** Breaks a text between words. Without `columns`, it stays one line. */
export function wrapWords(text: string, columns: number | undefined): readonly string[] {
  return wrap(text.split(' '), columns);
}

/**
 * Joins parts with spaces, and starts an indented line for a part that does not fit. A part that is wider than a line breaks between
 * its words, and such a word between its letters. Spaces at the end of a part take no room at the end of a line.
 */
export function wrap(parts: readonly string[], columns = Infinity): readonly string[] {
  if (columns === Infinity) return [parts.join(' ').trimEnd()];
  const room = Math.max(1, columns - INDENT.length);
  const fits = (text: string, width: number): boolean => widthOf(text.trimEnd()) <= width;
  const pieces = parts.flatMap((part, at) => {
    if (fits(part, at === 0 ? columns : room)) return part;
    return part.split(' ').flatMap((word) => (fits(word, room) ? word : splitWord(word, room)));
  });
  const lines: string[] = [];
  let line = '';
  let width = 0;
  for (const piece of pieces) {
    const visible = widthOf(piece.trimEnd());
    if (visible > 0 && width + visible > columns) {
      lines.push(line.trimEnd());
      [line, width] = [INDENT, INDENT.length];
    }
    line += `${piece} `;
    width += widthOf(piece) + 1;
  }
  return [...lines, line.trimEnd()];
}

function splitWord(word: string, room: number): readonly string[] {
  const pieces: string[] = [];
  let piece = '';
  let width = 0;
  for (const letter of splitGraphemes(word)) {
    const more = widthOf(letter);
    if (piece !== '' && width + more > room) {
      pieces.push(piece);
      [piece, width] = ['', 0];
    }
    piece += letter;
    width += more;
  }
  return [...pieces, piece];
}
