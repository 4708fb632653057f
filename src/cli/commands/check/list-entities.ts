// A course's site can leave entities of HTML in its export. They are decoded before the cells are split, because the semicolon of
// `&amp;` separates no cells, and a link can have one in its query. But the quote of `&quot;` is text, and must not end a cell either.
// So a decoded character that has a role in CSV or Markdown stays masked until its cell is split off.
import { decodeHTMLStrict } from 'entities/decode';

const SYNTAX = '",;|\\';
/** Unicode reserves these code points for use within a program. */
const MASKS = '\uFDD0\uFDD1\uFDD2\uFDD3\uFDD4';
const MASK = /[\uFDD0-\uFDD4]/g;

/** Decodes each entity. A tab or a line break becomes a space. */
export function decodeEntities(text: string): string {
  const replaceMasks = (some: string): string => some.replaceAll(MASK, '\uFFFD');
  return replaceMasks(text).replaceAll(/&#?\w+;/g, (entity) => {
    const decoded = replaceMasks(decodeHTMLStrict(entity));
    return MASKS[SYNTAX.indexOf(decoded)] ?? decoded.replace(/\s/, ' ');
  });
}

/** Restores the characters that {@link decodeEntities} has masked. */
export function unmask(cell: string): string {
  return cell.replaceAll(MASK, (mask) => SYNTAX.charAt(MASKS.indexOf(mask)));
}
