import { escapeHtml } from '../../core/base/html.ts';
import { estimateWidth } from '../../core/base/estimate-width.ts';
import type { ToldEpisode } from './report-episodes.ts';

const MARKER_SIZE = 24;
const DIGIT_WIDTH = 7;
const LABEL_FONT_PX = 14;
/** Where not all numbers fit, this much room stays beside each, so that it stands near its moment. */
const CROWDED_GAP = 12;
/** Where not all labels fit, they move no number farther than this from its moment. */
const MAX_SHIFT = 3 * MARKER_SIZE;

/**
 * Chooses at most `count` episodes for an overview, and keeps their order. Higher ranks come first. Within a rank, the next is the one
 * that is farthest from those already chosen, so that they cover the whole time.
 */
export function chooseEpisodes(
  episodes: readonly ToldEpisode[],
  count: number,
  placeOf: (atUs: number) => number,
): readonly ToldEpisode[] {
  if (episodes.length <= count) return episodes;
  const all = episodes.map((episode) => ({ episode, place: placeOf(episode.fromUs), gap: Infinity, isChosen: false }));
  for (let chosen = 0; chosen < count; chosen += 1) {
    const best = all
      .filter(({ isChosen }) => !isChosen)
      .reduce((one, other) => ((other.episode.rank - one.episode.rank || other.gap - one.gap) > 0 ? other : one));
    best.isChosen = true;
    for (const one of all) one.gap = Math.min(one.gap, Math.abs(one.place - best.place));
  }
  return all.filter(({ isChosen }) => isChosen).map(({ episode }) => episode);
}

/**
 * A row of that many pixels with as many numbers of episodes as fit, and then as many labels. A number that would cover its neighbour
 * moves aside, and a line leads to its moment. `scale` returns the place of a moment in percent.
 */
export function drawMarkers(
  all: readonly ToldEpisode[],
  scale: (atUs: number) => number,
  name: string,
  width: number,
): string {
  const size = MARKER_SIZE + DIGIT_WIDTH * Math.max(0, String(all.at(-1)?.number ?? 0).length - 2);
  const isCrowded = all.length * size > width;
  const episodes = isCrowded ? chooseEpisodes(all, Math.floor(width / (size + CROWDED_GAP)), scale) : all;
  const wanted = episodes.map(({ fromUs }) => (scale(fromUs) * width) / 100);
  const placeWith = (chosen: readonly ToldEpisode[]): readonly number[] => {
    const sizes = episodes.map((episode) => size + (chosen.includes(episode) ? measureLabel(episode) : 0));
    return spread(wanted, sizes, width + MARKER_SIZE / 2);
  };
  const shiftWith = (chosen: readonly ToldEpisode[]): number =>
    Math.max(...placeWith(chosen).map((x, place) => Math.abs(x - (wanted[place] ?? 0))));
  const fits = (chosen: readonly ToldEpisode[]): boolean =>
    chosen.reduce((sum, episode) => sum + measureLabel(episode), episodes.length * size) <= width &&
    (chosen.length === episodes.length || shiftWith(chosen) <= Math.max(MAX_SHIFT, shiftWith([])));
  const labelled = isCrowded ? [] : chooseLabelled(episodes, fits, scale);
  const places = placeWith(labelled);
  const [y, height, radius] = [MARKER_SIZE / 2, MARKER_SIZE + 12, size / 2 - 1];
  const lines: string[] = [];
  const discs = episodes.map((episode, place) => {
    const { number, fromUs, label, title } = episode;
    const x = `${(((places[place] ?? 0) * 100) / width).toFixed(1)}%`;
    lines.push(`<line class="pointer" x1="${x}" y1="${y + 10}" x2="${scale(fromUs)}%" y2="${height}"/>`);
    const text = `<text class="label" x="${x}" dx="${radius + 5}" y="${y}">${escapeHtml(label)}</text>`;
    const disc = `<ellipse cx="${x}" cy="${y}" rx="${radius}" ry="11"/><text class="number" x="${x}" y="${y}">${number}</text>`;
    return `<g><title>${escapeHtml(title)}</title>${disc}${labelled.includes(episode) ? text : ''}</g>`;
  });
  return `<svg class="${name}" height="${height}" aria-hidden="true">${lines.join('')}${discs.join('')}</svg>`;
}

function measureLabel({ label }: ToldEpisode): number {
  return 12 + estimateWidth(label, 'sans', LABEL_FONT_PX);
}

/** All episodes if their labels fit. Otherwise each that still fits, in the order of preference, and none of a lower rank than one without room. */
function chooseLabelled(
  episodes: readonly ToldEpisode[],
  fits: (chosen: readonly ToldEpisode[]) => boolean,
  scale: (atUs: number) => number,
): readonly ToldEpisode[] {
  if (fits(episodes)) return episodes;
  const preferred = new Set(episodes.flatMap((_, place) => chooseEpisodes(episodes, place + 1, scale)));
  const chosen: ToldEpisode[] = [];
  let lowestRank = -Infinity;
  for (const episode of preferred) {
    if (episode.rank < lowestRank) break;
    if (fits([...chosen, episode])) chosen.push(episode);
    else lowestRank = episode.rank;
  }
  return chosen;
}

/** Moves places to the right until each has its size, and back to the left where they would end beyond the limit. */
function spread(wanted: readonly number[], sizes: readonly number[], limit: number): readonly number[] {
  let edge = 0;
  const places = wanted.map((place, at) => {
    const moved = Math.max(place, edge);
    edge = moved + (sizes[at] ?? 0);
    return moved;
  });
  edge = limit;
  for (let at = places.length - 1; at >= 0; at -= 1) {
    edge = Math.min(places[at] ?? 0, edge - (sizes[at] ?? 0));
    places[at] = edge;
  }
  return places;
}
