import { startOf } from '../../../core/base/text.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import type { Box, Point } from '../stage/geometry.ts';
import { boxAround } from './spread.ts';

export const SIGN_HEIGHT = 24;
const SIGN_FONT_PX = 14;
/** The room on both sides of the name together. */
const SIGN_PADDING_PX = 18;
const MAX_NAME_LENGTH = 22;

export function shorten(region: string): string {
  return region.length > MAX_NAME_LENGTH ? `${startOf(region, MAX_NAME_LENGTH - 1)}…` : region;
}

/** The box of a region's name. */
export function signAround(at: Point, region: string): Box {
  return boxAround(at, measureWidth(shorten(region), 'sans', SIGN_FONT_PX) + SIGN_PADDING_PX, SIGN_HEIGHT);
}
