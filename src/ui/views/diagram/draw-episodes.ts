import type { Episode } from '../../../play/narration/episodes/episodes.ts';
import { firstWhere } from '../../../core/base/first-where.ts';
import type { NumberedEpisodes } from '../timeline/run-episodes.ts';
import { EPISODES_PX } from './lanes.ts';
import { type Pen, widthOf } from './pen.ts';

/** The number of an episode, above the moment at which it begins. */
export interface EpisodeBadge {
  readonly episode: Episode;
  readonly number: number;
  readonly isOpen: boolean;
  /** Its middle. */
  readonly x: number;
  readonly width: number;
}

const GAP_PX = 2;
/** The room that shows that numbers are left out. */
const SKIP_PX = 40;

/**
 * The open episode gets its number first, and then the others from the newest back. A number gives way to the left by at most its
 * width, and is left out if that is not enough. In a crowd only some episodes have a number, each at its own moment.
 */
function placeBadges(
  { context, palette, window, x }: Pen,
  { episodes, firstNumber, openPlace = -1 }: NumberedEpisodes,
): readonly EpisodeBadge[] {
  const badgeAt = (place: number): EpisodeBadge | undefined => {
    const episode = episodes[place];
    if (episode === undefined || episode.fromUs < window.fromUs || episode.fromUs > window.toUs) return undefined;
    const number = firstNumber + place;
    const width = Math.max(EPISODES_PX, widthOf(context, String(number), palette.boldFont) + 6);
    return { episode, number, isOpen: place === openPlace, x: x(episode.fromUs), width };
  };
  const open = badgeAt(openPlace);
  const badges: EpisodeBadge[] = [];
  let freeX = Infinity;
  for (let place = firstWhere(episodes.length, (at) => (episodes[at]?.fromUs ?? 0) > window.toUs) - 1; ; place -= 1) {
    const badge = badgeAt(place);
    if (badge === undefined) return badges;
    const middleX = Math.min(badge.x, freeX - badge.width / 2);
    const leftX = middleX - badge.width / 2 - GAP_PX;
    const crowdsOpen = open !== undefined && place > openPlace && leftX < open.x - open.width / 2 - GAP_PX;
    const followsSkip = (badges.at(-1)?.number ?? 0) > badge.number + 1;
    const isCrowded = badge.x - (badgeAt(place - 2)?.x ?? -Infinity) < badge.width;
    const fits = followsSkip ? badge.x + SKIP_PX < freeX : badge.x - middleX <= (isCrowded ? 0 : badge.width + GAP_PX);
    if (!badge.isOpen && (crowdsOpen || !fits)) continue;
    badges.push({ ...badge, x: middleX });
    freeX = leftX;
  }
}

/** The numbers of the episodes, in their row above the labels. Returns where they are. */
export function drawEpisodes(pen: Pen, numbered: NumberedEpisodes): readonly EpisodeBadge[] {
  const { context, lanes, palette } = pen;
  if (lanes.labelsTop === 0) return [];
  context.font = palette.boldFont;
  const badges = placeBadges(pen, numbered);
  for (const { number, isOpen, x, width } of badges) {
    context.fillStyle = isOpen ? palette.ink : palette.lineSoft;
    context.beginPath();
    context.roundRect(x - width / 2, 0, width, EPISODES_PX, EPISODES_PX / 2);
    context.fill();
    context.fillStyle = isOpen ? palette.paper : palette.ink;
    context.fillText(String(number), x - widthOf(context, String(number)) / 2, EPISODES_PX / 2 + 0.5);
  }
  return badges;
}
