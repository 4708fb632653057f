/**
 * Guesses the word that a person meant: one that starts with the typed text, or else the one with the smallest edit distance,
 * if that is small for its length.
 */
export function closestWord(typed: string, words: readonly string[]): string | undefined {
  const lower = typed.toLowerCase();
  // The distance between any two words of one letter is 1.
  if (lower.length <= 1) return undefined;
  const begun = words.filter((word) => word.startsWith(lower));
  if (begun[0] !== undefined && lower.length >= 2) return begun[0];
  const most = lower.length <= 3 ? 1 : 2;
  let best: { readonly word: string; readonly distance: number } | undefined;
  for (const word of words) {
    const distance = editDistance(lower, word);
    if (distance <= most && (best === undefined || distance < best.distance)) best = { word, distance };
  }
  return best?.word;
}

/** As {@link closestWord}, for names that have capital letters. Ignores case. */
export function closestName(typed: string, names: readonly string[]): string | undefined {
  const lowerCase = names.map((name) => name.toLowerCase());
  const closest = closestWord(typed, lowerCase);
  return closest === undefined ? undefined : names[lowerCase.indexOf(closest)];
}

/** Damerau-Levenshtein distance (restricted: no letter is moved twice). */
function editDistance(a: string, b: string): number {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, column) => column)];
  const cell = (row: number, column: number): number => rows[row]?.[column] ?? 0;
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    rows.push(current);
    for (let column = 1; column <= b.length; column++) {
      const same = a[row - 1] === b[column - 1] ? 0 : 1;
      let distance = Math.min(cell(row - 1, column) + 1, cell(row, column - 1) + 1, cell(row - 1, column - 1) + same);
      const swapped = row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      if (swapped) distance = Math.min(distance, cell(row - 2, column - 2) + 1);
      current.push(distance);
    }
  }
  return cell(a.length, b.length);
}
