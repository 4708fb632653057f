import { keyMarks } from '../../views/diagram/diagram-key.tsx';
import type { KeyMark } from '../../views/diagram/pen.ts';
import { measureText } from '../../widgets/svg-context.ts';
import { SANS } from '../../widgets/svg-values.ts';

interface KeyLayout {
  readonly episodes: readonly { readonly number: number; readonly title: string }[];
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

export function layOutKey(episodes: KeyLayout['episodes'], drawn: ReadonlySet<KeyMark>, width: number): KeyLayout {
  const marks = keyMarks.filter(({ name }) => drawn.has(name));
  const widest = Math.max(0, ...episodes.map(({ title }) => measureText(title, `12px ${SANS}`).width));
  const fitting = Math.floor((width - 2 * MARGIN_PX) / (SIGN_PX + widest + GAP_PX));
  const episodeColumns = Math.max(1, Math.min(MARK_COLUMNS, fitting));
  const marksTop = 2 * GAP_PX + Math.ceil(episodes.length / episodeColumns) * ROW_PX;
  const height = marksTop + Math.ceil(marks.length / MARK_COLUMNS) * ROW_PX;
  return { episodes, marks, width, height, episodeColumns, marksTop };
}

/** The key of a saved diagram, which begins at `top`: the title of each numbered episode, and the meaning of each mark in it. */
export function KeyDrawing({ layout, top }: { readonly layout: KeyLayout; readonly top: number }) {
  const { episodes, marks, width, episodeColumns, marksTop } = layout;
  const moveTo = (place: number, count: number, columns: number, firstY: number): string => {
    const rows = Math.ceil(count / columns);
    const x = MARGIN_PX + Math.floor(place / rows) * Math.floor((width - 2 * MARGIN_PX) / columns);
    return `translate(${x} ${top + firstY + (place % rows) * ROW_PX})`;
  };
  return (
    <svg className="diagram-key" fontSize={12} fill="var(--ink)">
      {episodes.map(({ number, title }, place) => (
        <g key={number} transform={moveTo(place, episodes.length, episodeColumns, GAP_PX)}>
          <circle cx={14} cy={7} r={9} fill="var(--line-soft)" />
          <text x={14} y={11} textAnchor="middle" fontWeight={600}>
            {number}
          </text>
          <text x={SIGN_PX} y={11}>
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
