import { keyMarks } from '../../views/diagram/diagram-key.tsx';
import type { KeyMark } from '../../views/diagram/pen.ts';
import { measureText } from '../../widgets/svg-context.ts';
import { SANS } from '../../widgets/svg-values.ts';
import type { EpisodeLine } from './episode-key.ts';

interface KeyLayout {
  readonly episodes: readonly EpisodeLine[];
  /** The room for the numbers of episodes, before their titles. */
  readonly labelPx: number;
  readonly marks: readonly (typeof keyMarks)[number][];
  readonly width: number;
  readonly height: number;
  readonly episodeColumns: number;
  /** Where the marks begin, below the episodes. */
  readonly marksTop: number;
}

const MARGIN_PX = 24;
const ROW_PX = 22;
const GAP_PX = 12;
/** The room for a number or a sample, before its words. */
const SIGN_PX = 36;
const MARK_COLUMNS = 3;
const BADGE_PX = 18;
/** Between a badge and its words. */
const BADGE_GAP_PX = 8;

function measureBadge(label: string): number {
  return Math.max(BADGE_PX, Math.ceil(measureText(label, `600 12px ${SANS}`).width) + 8);
}

export function layOutKey(episodes: KeyLayout['episodes'], drawn: ReadonlySet<KeyMark>, width: number): KeyLayout {
  const marks = keyMarks.filter(({ name }) => drawn.has(name));
  const widest = Math.max(0, ...episodes.map(({ title }) => measureText(title, `12px ${SANS}`).width));
  const labelPx = Math.max(SIGN_PX, ...episodes.map(({ label }) => measureBadge(label) + BADGE_GAP_PX));
  const fitting = Math.floor((width - 2 * MARGIN_PX) / (labelPx + widest + GAP_PX));
  const episodeColumns = Math.max(1, Math.min(MARK_COLUMNS, fitting));
  const marksTop = 2 * GAP_PX + Math.ceil(episodes.length / episodeColumns) * ROW_PX;
  const height = marksTop + Math.ceil(marks.length / MARK_COLUMNS) * ROW_PX;
  return { episodes, labelPx, marks, width, height, episodeColumns, marksTop };
}

/** The key of a saved diagram, which begins at `top`: the title of each numbered episode, and the meaning of each mark in it. */
export function KeyDrawing({ layout, top }: { readonly layout: KeyLayout; readonly top: number }) {
  const { episodes, labelPx, marks, width, episodeColumns, marksTop } = layout;
  const middleX = (labelPx - BADGE_GAP_PX) / 2;
  const moveTo = (place: number, count: number, columns: number, firstY: number): string => {
    const rows = Math.ceil(count / columns);
    const x = MARGIN_PX + Math.floor(place / rows) * Math.floor((width - 2 * MARGIN_PX) / columns);
    return `translate(${x} ${top + firstY + (place % rows) * ROW_PX})`;
  };
  return (
    <svg className="diagram-key" fontSize={12} fill="var(--ink)">
      {episodes.map(({ label, title }, place) => (
        <g key={label} transform={moveTo(place, episodes.length, episodeColumns, GAP_PX)}>
          <rect
            x={middleX - measureBadge(label) / 2}
            y={-2}
            width={measureBadge(label)}
            height={BADGE_PX}
            rx={BADGE_PX / 2}
            fill="var(--line-soft)"
          />
          <text x={middleX} y={11} textAnchor="middle" fontWeight={600}>
            {label}
          </text>
          <text x={labelPx} y={11}>
            {title}
          </text>
        </g>
      ))}
      {marks.map(({ name, meaning, path }, place) => (
        <g key={name} transform={moveTo(place, marks.length, MARK_COLUMNS, marksTop)}>
          <g data-mark={name}>
            <path d={path} />
          </g>
          <text x={SIGN_PX} y={11} fill="var(--ink-soft)">
            {meaning}
          </text>
        </g>
      ))}
    </svg>
  );
}
