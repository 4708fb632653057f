import { splitGraphemes } from './graphemes.ts';

export type Typeface = 'mono' | 'sans';

/** The width of each letter of the monospaced typeface. */
export const MONO_EM = 0.6;

/**
 * Estimates the width of a line of semibold text, in pixels. It serves only where nothing can be measured: Node.js has no typefaces,
 * and an exported page is drawn later, in those of its reader. The screen uses `measureWidth`.
 */
export function estimateWidth(text: string, typeface: Typeface, fontPx: number): number {
  const widthOf = (letter: string): number => {
    if (/\p{Emoji_Presentation}/u.test(letter)) return 1.25;
    if (/^[^ -\u052F\u2000-\u22FF]/u.test(letter)) return 1;
    if (typeface === 'mono') return MONO_EM;
    if (/[ijlftrI .,:'’]/.test(letter)) return 0.33;
    if (/[mwMW@…]/.test(letter)) return 0.95;
    return /[A-Z]/.test(letter) ? 0.7 : 0.6;
  };
  return splitGraphemes(text).reduce((sum, letter) => sum + widthOf(letter), 0) * fontPx;
}
