import { expect, it } from 'vitest';
import { listEpisodeLines } from '../../../src/ui/features/share/episode-key.ts';

/** Each letter is the title of an episode. */
function listLines(titles: string, drawn: readonly number[]): string {
  return listEpisodeLines(drawn, (number) => titles.charAt(number - 1))
    .map(({ label, title }) => `${label} ${title}`)
    .join(', ');
}

it('episodes in a row with one title share a line of the key', () => {
  expect(listLines('abbbcb', [1, 2, 3, 4, 5, 6])).toBe('1 a, 2–4 b, 5 c, 6 b');
});

it('a range includes episodes without a drawn number only if they have its title', () => {
  expect(listLines('aaaabaa', [1, 4, 6, 7])).toBe('1–4 a, 6–7 a');
});
