/** Estimates the width of a bold text in em. Measuring it would force a layout. */
export function estimateWidth(text: string): number {
  const widthOf = (letter: string): number => {
    if (/[ijlftrI1 .,:'’]/.test(letter)) return 0.33;
    if (/[mwMW@…]|[^\u0020-\u052F]/u.test(letter)) return 0.95;
    return /[A-Z]/.test(letter) ? 0.7 : 0.6;
  };
  return Array.from(text).reduce((sum, letter) => sum + widthOf(letter), 0);
}
