import { measureWidth } from '../../widgets/text-width.ts';

// The margins, colours and legend that the lab's plots share.

export const TOP = 24;
/** The ticks and the title of the horizontal axis, pixels. */
export const AXIS_HEIGHT = 44;
export const LEFT = 52;
/** A narrower plot has fewer ticks, and its panels are below each other, pixels. */
export const WIDE_PLOT_WIDTH = 660;

/**
 * The colours of Raft terms, because they can be told apart in both themes. No graph has more than six series.
 * The second graph of Figure 16 draws the last five, so these differ from each other too.
 */
const seriesColors = ['term-0', 'term-1', 'term-2', 'term-3', 'term-4', 'term-5', 'term-3', 'term-4', 'term-2', 'ink'];

export function seriesColor(place: number): string {
  return `var(--${seriesColors[place] ?? 'ink'})`;
}

export const DIAMOND = 'M-6,0 L0,-6 L6,0 L0,6 Z';

const LEGEND_FONT_PX = 14;
export const LEGEND_LINE_HEIGHT = 24;

interface LegendEntry {
  readonly name: string;
  /** Decides the colour. */
  readonly place: number;
  readonly isMark?: boolean;
}

interface LegendLayout {
  readonly items: readonly (LegendEntry & { readonly x: number; readonly y: number })[];
  readonly height: number;
}

/** Breaks the names into lines that fit the width, after the room for a title. */
export function layOutLegend(entries: readonly LegendEntry[], width: number, title?: string): LegendLayout {
  let [x, line] = [title === undefined ? 0 : measureWidth(title, 'sans', LEGEND_FONT_PX) + 12, 0];
  const items = entries.map((entry) => {
    const itemWidth = 34 + measureWidth(entry.name, 'sans', LEGEND_FONT_PX);
    if (x > 0 && x + itemWidth - 14 > width) [x, line] = [0, line + 1];
    x += itemWidth;
    return { ...entry, x: x - itemWidth, y: (line + 0.5) * LEGEND_LINE_HEIGHT };
  });
  return { items, height: (line + 1) * LEGEND_LINE_HEIGHT };
}

/** Names the colours above the plot, so that a saved picture has them, too. */
export function Legend({ items }: Pick<LegendLayout, 'items'>) {
  return items.map(({ name, place, isMark, x, y }) => (
    <g key={name} transform={`translate(${x} ${y})`}>
      {isMark === true ? (
        <path className="lab-published" transform="translate(8 0)" stroke={seriesColor(place)} d={DIAMOND} />
      ) : (
        <line className="lab-line" x2={14} stroke={seriesColor(place)} />
      )}
      <text className="lab-name" x={20} dy="0.35em">
        {name}
      </text>
    </g>
  ));
}
