import { expect, it } from 'vitest';
import { type EpisodeText, fitEpisodes } from '../../../src/play/reports/markdown-room.ts';
import { ranks } from '../../../src/play/reports/report-episodes.ts';

const episodes = Array.from({ length: 1_000 }, (_, place): EpisodeText => ({
  rank: place % 10 === 0 ? ranks.fault : ranks.violation,
  heading: `## ${place + 1}. n1 is killed, and n2 takes over; x=${place} is committed; safety is violated\n\n`,
  story: '_1.00 s._ Two nodes led in the same term. The older one had not heard of the election.\n\n',
  table: '| Log | 1 |\n',
  hasEvents: true,
}));

it('episodes with a violation keep their headings while those fit', () => {
  const { texts, note } = fitEpisodes(episodes, 80_000);
  expect(texts.filter((text) => text !== '')).toHaveLength(900);
  expect(note).toMatch(/100 of its 1,000 episodes and the text of \d+ episodes with a violation\./);
});

it('the last of them are left out too if even their headings do not fit', () => {
  const { texts, note } = fitEpisodes(episodes, 60_000);
  const kept = texts.filter((text) => text !== '');
  expect(texts.join('').length + note.length).toBeLessThanOrEqual(60_000);
  expect(kept[0]).toMatch(/^## 2\. /);
  expect(note).toContain(`${1_000 - kept.length} of its 1,000 episodes and the text of ${kept.length} episodes`);
});
