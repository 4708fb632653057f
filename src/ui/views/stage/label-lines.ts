import { measureWidth } from '../../widgets/text-width.ts';
import type { Box } from './geometry.ts';

export interface LabelLine {
  readonly text: string;
  readonly isDetail: boolean;
  readonly fontPx: number;
}

/** The shape of a node tells these roles too. */
const plainRoles: ReadonlySet<string> = new Set(['Follower', 'Leader', '']);

/** Fits a role and a detail into the box of a label. If only one line fits, the detail replaces a plain role, and yields to any other. */
export function fitLabel(role: string, detail: string | undefined, box: Box, fontPx: number): readonly LabelLine[] {
  const fit = (text: string, isDetail: boolean): LabelLine => ({
    text,
    isDetail,
    fontPx: Math.min(isDetail ? 12 : fontPx, Math.floor(box.width / measureWidth(text, 'sans', 1))),
  });
  const hasTwoLines = box.height >= 2 * fontPx;
  if (detail !== undefined && !hasTwoLines && plainRoles.has(role)) return [fit(detail, true)];
  if (!hasTwoLines) return [fit(role, false)];
  const whole = fit(role, false);
  if (detail !== undefined && whole.fontPx >= 12) return [whole, fit(detail, true)];
  return whole.fontPx === fontPx ? [whole] : role.split(/(?<=[ -])(?=\S+$)/).map((part) => fit(part, false));
}
