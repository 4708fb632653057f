import { expect, it } from 'vitest';
import { drawMarkers } from '../../../src/play/reports/episode-markers.ts';
import type { ToldEpisode } from '../../../src/play/reports/report-episodes.ts';

it('the labels of some episodes do not push the numbers of others far from their moments', () => {
  const seconds = [0, 22, 69, 81, 106, 124, 132, 161, 173, 193, 217, 243, 263, 278, 320, 341, 412, 482, 542, 588];
  const episodes = seconds.map((fromUs, place) => {
    const rank = [69, 124, 173, 263, 482].includes(fromUs) ? 1 : 0;
    return { number: place + 1, fromUs, rank, label: 'Isolate n2', title: '' } as ToldEpisode;
  });
  const row = drawMarkers(episodes, (at) => at / 6, 'wide', 880);
  const shifts = Array.from(
    row.matchAll(/x1="([\d.]+)%" y1="\d+" x2="([\d.]+)%"/g),
    ([, place, moment]) => 8.8 * Math.abs(Number(place) - Number(moment)),
  );
  expect(shifts).toHaveLength(20);
  expect(Math.max(...shifts)).toBeLessThan(100);
  expect(row).toContain('class="label"');
});
