/** A line in the key of a saved diagram. */
export interface EpisodeLine {
  /** `3`, or `3–21`. */
  readonly label: string;
  readonly title: string;
}

/**
 * Returns the lines for the episodes whose numbers are drawn, in ascending order. Episodes in a row with one title share a line. A
 * crowded diagram leaves out numbers, and a range includes those, so they must have that title too.
 */
export function listEpisodeLines(
  drawn: readonly number[],
  titleOf: (number: number) => string,
): readonly EpisodeLine[] {
  const haveTitle = (from: number, before: number, title: string): boolean => {
    for (let number = from; number < before; number += 1) if (titleOf(number) !== title) return false;
    return true;
  };
  const lines: { readonly first: number; last: number; readonly title: string }[] = [];
  for (const number of drawn) {
    const line = lines.at(-1);
    const title = titleOf(number);
    if (line?.title === title && haveTitle(line.last + 1, number, title)) line.last = number;
    else lines.push({ first: number, last: number, title });
  }
  return lines.map(({ first, last, title }) => ({ label: first === last ? String(first) : `${first}–${last}`, title }));
}
