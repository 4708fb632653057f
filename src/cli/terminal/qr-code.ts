import { renderUnicodeCompact } from 'uqr';
import type { Terminal } from './terminal.ts';

/**
 * Some cameras read only dark modules on a light ground, so the code sets both colours. Without colours the ground is unknown, and the
 * code is drawn for a dark one.
 */
export function drawQrCode(text: string, { blackOnWhite }: Pick<Terminal, 'blackOnWhite'>): string {
  if (blackOnWhite === undefined) return renderUnicodeCompact(text, { border: 2 });
  // Line by line, because a terminal that scrolls fills the new line with the present colour.
  return renderUnicodeCompact(text, { border: 2, invert: true }).replaceAll(/.+/g, (line) => blackOnWhite(line));
}
