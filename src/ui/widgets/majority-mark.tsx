import type { ReactElement } from 'react';
import { describeTallies, neededIn, type Tallies, type Tally, type TallyUnit } from '../../core/base/tally.ts';

/** Lengths in pixels, beside a text of `FONT_SIZE`. */
const FONT_SIZE = 14;
const PITCH = 11;
const JOINT_PITCH = 8;
/** The dots of a longer row move closer and shrink, down to `MIN_PITCH`. Below that they could not be counted, so they become a bar. */
const MAX_ROW_WIDTH = 77;
const MIN_PITCH = 5;
const LINE_ROOM = 4;
const HEIGHT = 16;
const JOINT_HEIGHT = 18;

interface Layout {
  readonly width: number;
  readonly height: number;
  /** The distance between the centres of two dots. */
  readonly pitch: number;
  /** The position of the line. The rows of a joint configuration share it. */
  readonly lineX: number;
}

/** Returns the size of a mark, for a caller that draws a frame or a text around it. */
export function measureMajorityMark(tallies: Tallies): Layout {
  const isJoint = tallies.length > 1;
  const before = Math.max(1, ...tallies.map(neededIn));
  const after = Math.max(0, ...tallies.map((tally) => tally.voters - neededIn(tally)));
  const pitch = Math.min(isJoint ? JOINT_PITCH : PITCH, MAX_ROW_WIDTH / (before + after));
  return {
    width: Math.round((before + after) * pitch) + LINE_ROOM,
    height: isJoint ? JOINT_HEIGHT : HEIGHT,
    pitch,
    lineX: Math.round(before * pitch) + LINE_ROOM / 2,
  };
}

interface MajorityMarkProps {
  readonly tallies: Tallies;
  /** For the text that screen readers get: "2 votes, needs 3". */
  readonly unit: TallyUnit;
  /** Inside an SVG: the left end and the vertical centre. Without it, the mark sits in a line of text and scales with the font. */
  readonly at?: { readonly x: number; readonly y: number } | undefined;
}

/**
 * A dot for each voter, filled for those that count, and a line after the number needed. It has the colour of the text around it.
 * It needs no style sheet, so exported pictures can contain it.
 */
export function MajorityMark({ tallies, unit, at }: MajorityMarkProps): ReactElement {
  const layout = measureMajorityMark(tallies);
  const { width, height, lineX } = layout;
  const rows = tallies.map((tally, row) => drawRow(tally, ((row + 0.5) * height) / tallies.length, layout));
  const box =
    at === undefined
      ? { style: { width: toEm(width), height: toEm(height), verticalAlign: toEm(5 - height / 2), flex: 'none' } }
      : { x: at.x, y: at.y - height / 2, width, height };
  return (
    <svg
      className="majority-mark"
      role="img"
      aria-label={describeTallies(tallies, unit)}
      viewBox={`0 0 ${width} ${height}`}
      {...box}
    >
      <path d={rows.map((row) => row.filled).join('')} fill="currentColor" stroke="currentColor" strokeWidth={1} />
      <path
        d={rows.map((row) => row.hollow).join('')}
        fill="none"
        stroke="currentColor"
        strokeWidth={1}
        opacity={0.6}
      />
      <path d={`M${lineX},0v${height}`} fill="none" stroke="currentColor" strokeWidth={1.5} />
    </svg>
  );
}

/** Returns the paths of the voters that count, and of the others. */
function drawRow(tally: Tally, y: number, { pitch, lineX }: Layout): { filled: string; hollow: string } {
  const needed = neededIn(tally);
  const count = Math.min(tally.count, tally.voters);
  const leftOf = (voter: number): number =>
    lineX + (voter - needed) * pitch + (voter < needed ? -1 : 1) * (LINE_ROOM / 2);
  const drawDots = (from: number, to: number): string => {
    const radius = round(pitch * 0.41 - 0.5);
    const arcs = `a${radius},${radius} 0 1 0 ${2 * radius},0a${radius},${radius} 0 1 0 ${-2 * radius},0z`;
    return Array.from(
      { length: to - from },
      (_, step) => `M${round(leftOf(from + step) + pitch / 2 - radius)},${y}${arcs}`,
    ).join('');
  };
  const drawBar = (from: number, to: number): string =>
    from < to
      ? `M${round(leftOf(from) + 0.5)},${y - 2.5}h${round((to - from) * pitch - 1)}v5H${round(leftOf(from) + 0.5)}z`
      : '';
  const drawBars = (from: number, to: number): string =>
    drawBar(from, Math.min(to, needed)) + drawBar(Math.max(from, needed), to);
  const draw = pitch < MIN_PITCH ? drawBars : drawDots;
  return { filled: draw(0, count), hollow: draw(count, tally.voters) };
}

function round(length: number): number {
  return Math.round(length * 100) / 100;
}

function toEm(pixels: number): string {
  return `${round(pixels / FONT_SIZE)}em`;
}
