import { secondsOf } from '../../../core/base/text.ts';
import { describeDifferentSettings } from '../../../core/timeline/describe/describe-settings.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { MAX_STALLS } from '../../../core/timeline/view/stall-record.ts';
import { totalStalls } from '../../../core/timeline/view/stalls.ts';
import { MAX_LEADER_CHANGES } from '../../../core/timeline/view/view.ts';
import { keyMarks } from '../../views/diagram/diagram-key.tsx';
import { drawDiagram } from '../../views/diagram/draw.ts';
import { EventTables } from '../../views/diagram/event-tables.ts';
import { layOutLanes } from '../../views/diagram/lanes.ts';
import { type KeyMark, type Palette, readPalette, scaleOf, Targets } from '../../views/diagram/pen.ts';
import { createOffscreen } from '../../widgets/offscreen.ts';
import { framePicture, type Picture } from '../../widgets/picture.ts';
import { measureText, SvgContext } from '../../widgets/svg-context.ts';
import { SANS } from '../../widgets/svg-values.ts';
import type { Theme } from '../../widgets/theme.ts';
import { fitText } from '../../widgets/wrap-text.ts';
import { type FigureRow, listFigures, writeFigure } from './compared-figures.ts';
import { type Comparison, mapPair, type Pair } from './play-compared.ts';

/** With the caption that `framePicture` adds, the picture is 1280 by 720. */
const WIDTH = 1_280;
const HEIGHT = 688;
const MARGIN = 24;
const INNER_WIDTH = WIDTH - 2 * MARGIN;
/** The heights of the parts of a run's band, from its top. The diagram gets the rest. */
const NAME_PX = 34;
const SETTINGS_LINE_PX = 22;
const FIGURES_PX = 72;
const DETAIL_LINE_PX = 18;
const GAP_PX = 20;
const KEY_LINE_PX = 20;
/** A long name gets smaller type before it is cut. */
const NAME_SIZES_PX = { most: 24, least: 16 };

/** Draws a slide with a band for each run: its name, its own settings, its diagram and its figures. */
export async function drawComparison(comparison: Comparison, names: Pair<string>, theme: Theme): Promise<Picture> {
  const { runs, endUs } = comparison;
  const { box, ink, render, dispose } = await createOffscreen(theme, WIDTH, HEIGHT);
  try {
    const settings = mapPair(runs, (_, place) =>
      fitText(describeRun(comparison, place), `17px ${SANS}`, INNER_WIDTH, 2),
    );
    const columns = layOutColumns(listFigures(comparison));
    const headPx = NAME_PX + SETTINGS_LINE_PX * Math.max(...settings.map(({ length }) => length));
    const detailLines = Math.max(...columns.flatMap(({ details }) => details.map(({ length }) => length)));
    const wordsPx = headPx + FIGURES_PX + detailLines * DETAIL_LINE_PX;
    const tools = {
      tables: mapPair(runs, ({ timeline }) => readTables(timeline)),
      endUs,
      palette: readPalette(box, true),
    };
    const drawAbove = (keyTop: number) => {
      const bandPx = (keyTop - MARGIN) / 2;
      return { bandPx, ...drawDiagrams({ ...tools, top: MARGIN + headPx, bandPx, height: bandPx - wordsPx }) };
    };
    // The key takes its room from the diagrams, but only a first drawing shows which marks it must explain.
    const key = layOutKey(drawAbove(HEIGHT).drawn);
    const { bandPx, markup } = drawAbove(HEIGHT - key.height);
    const namePx = findNameSize(names);
    const words = render(
      <svg fill="var(--ink)">
        {mapPair(names, (name, place) => (
          <g key={place} transform={`translate(${MARGIN} ${MARGIN + place * bandPx})`}>
            <text y={20} fontSize={namePx} fontWeight={700}>
              {fitText(name, `700 ${namePx}px ${SANS}`, INNER_WIDTH, 1)}
            </text>
            <Lines lines={settings[place]} y={NAME_PX + 10} stepPx={SETTINGS_LINE_PX} fontSize={17} />
            <Figures columns={columns} place={place} top={headPx + bandPx - wordsPx} />
            <rect y={bandPx - GAP_PX / 2 - 2} width={INNER_WIDTH} height={1} fill="var(--line)" />
          </g>
        ))}
        <Key marks={key.marks} top={HEIGHT - key.height} />
      </svg>,
    );
    return framePicture({
      width: WIDTH,
      height: HEIGHT,
      markup: markup + words,
      caption: describeSource(comparison),
      ink,
    });
  } finally {
    dispose();
  }
}

function findNameSize(names: Pair<string>): number {
  const { most, least } = NAME_SIZES_PX;
  const widest = Math.max(...names.map((name) => measureText(name, `700 ${most}px ${SANS}`).width));
  return Math.max(least, Math.min(most, Math.floor((most * INNER_WIDTH) / widest) - 1));
}

function describeRun({ runs, endUs }: Comparison, place: 0 | 1): string {
  const { untilUs } = runs[place].run;
  return [
    ...describeDifferentSettings(runs[0].run, runs[1].run).map((texts) => texts[place]),
    ...(untilUs < endUs ? [`saved at ${secondsOf(untilUs)} s, and played on without further actions`] : []),
  ].join(' · ');
}

function describeSource({ runs, endUs }: Comparison): string {
  const [{ run: one }, { run: other }] = runs;
  const seed = one.seed === other.seed ? `, seed ${one.seed}` : '';
  const lacksMarks = runs.some(
    ({ timeline: { view }, outages }) =>
      Math.max(outages.count, view.leaderChanges.length) >= MAX_LEADER_CHANGES ||
      totalStalls(view, endUs).count > MAX_STALLS,
  );
  const remark = lacksMarks ? 'The figures count all outages and stalls, but the diagrams mark only the latest. ' : '';
  return `${remark}Virtual time 0 to ${secondsOf(endUs)} s${seed}. Whitewater`;
}

function readTables(timeline: Timeline): EventTables {
  const tables = new EventTables(timeline, timeline, 'summary');
  tables.advance(Infinity, () => 0);
  return tables;
}

interface Diagrams {
  readonly tables: Pair<EventTables>;
  readonly endUs: number;
  readonly palette: Palette;
  /** The top of the first diagram, and the distance to that of the second. */
  readonly top: number;
  readonly bandPx: number;
  readonly height: number;
}

function drawDiagrams({ tables: both, top, bandPx, height, endUs, palette }: Diagrams) {
  // Two contexts would give their clipping paths the same id.
  const context = new SvgContext();
  const drawn = new Set<KeyMark>();
  const window = { fromUs: 0, toUs: Math.max(1, endUs), follows: true };
  // Room for moves by hand would give each run a scale of its own.
  const spacing = { moves: [], lastUs: endUs };
  for (const [place, tables] of both.entries()) {
    const lanes = { ...layOutLanes(tables, INNER_WIDTH + MARGIN / 2, height), left: 48, spacing };
    const tools = { context, tables, window, lanes, palette, endUs, drawn, targets: new Targets(), isFaint: false };
    context.save();
    context.translate(MARGIN / 2, top + place * bandPx);
    drawDiagram({ ...tools, x: scaleOf(window, lanes) }, { shownUs: undefined, trace: undefined, found: undefined });
    context.restore();
  }
  return { markup: context.markup, drawn };
}

interface Column extends FigureRow {
  readonly x: number;
  readonly details: Pair<readonly string[]>;
}

/** Each column is as wide as its title and values. The details share the rest, and break into two lines if they must. */
function layOutColumns(rows: readonly FigureRow[]): readonly Column[] {
  const widthOf = (text: string | undefined, font: string): number => measureText(text ?? '', `${font} ${SANS}`).width;
  const sized = rows.map((row) => {
    const { title, figures } = row;
    const values = figures.map(({ value, unit }) => widthOf(value, '700 24px') + widthOf(` ${unit ?? ''}`, '14px'));
    const least = Math.max(widthOf(title, '14px'), ...values) + GAP_PX;
    const details = figures.map(({ detail }) => Math.min(INNER_WIDTH / 3, widthOf(detail, '14px')) + GAP_PX + 1);
    return { row, least, wanted: Math.max(least, ...details) - least };
  });
  const spare = INNER_WIDTH - sized.reduce((sum, { least }) => sum + least, 0);
  const wantedInAll = sized.reduce((sum, { wanted }) => sum + wanted, 0);
  const share = Math.max(0, Math.min(1, spare / Math.max(1, wantedInAll)));
  const padding = Math.max(0, Math.min(3 * GAP_PX, (spare - wantedInAll) / rows.length));
  let x = 0;
  return sized.map(({ row, least, wanted }) => {
    const width = least + share * wanted + padding;
    x += width;
    const details = mapPair(row.figures, ({ detail = '' }) => fitText(detail, `14px ${SANS}`, width - GAP_PX, 2));
    return { ...row, x: x - width, details };
  });
}

interface FiguresProps {
  readonly columns: readonly Column[];
  readonly place: 0 | 1;
  readonly top: number;
}

function Figures({ columns, place, top }: FiguresProps) {
  return columns.map(({ title, figures, x, details }) => {
    const { value, unit } = figures[place];
    const isSame = writeFigure(figures[0]) === writeFigure(figures[1]);
    return (
      <g key={title} transform={`translate(${x} ${top})`} fontSize={14} fill="var(--ink-soft)">
        <text y={12}>{title}</text>
        <text y={39}>
          <tspan fontSize={24} fontWeight={isSame ? 400 : 700} fill={isSame ? undefined : 'var(--ink)'}>
            {value}
          </tspan>
          {unit !== undefined && ` ${unit}`}
        </text>
        <Lines lines={details[place]} y={59} stepPx={DETAIL_LINE_PX} fontSize={14} />
      </g>
    );
  });
}

interface LinesProps {
  readonly lines: readonly string[];
  readonly y: number;
  readonly stepPx: number;
  readonly fontSize: number;
}

function Lines({ lines, y, stepPx, fontSize }: LinesProps) {
  return lines
    .map((line, place) => ({ line, lineY: y + place * stepPx }))
    .map(({ line, lineY }) => (
      <text key={lineY} y={lineY} fontSize={fontSize}>
        {line}
      </text>
    ));
}

/** The room for a sample of a mark, before its words. */
const SAMPLE_PX = 36;

type PlacedMark = (typeof keyMarks)[number] & { readonly x: number; readonly y: number };

function layOutKey(drawn: ReadonlySet<KeyMark>): { readonly marks: readonly PlacedMark[]; readonly height: number } {
  const marks: PlacedMark[] = [];
  let [x, y] = [0, 0];
  for (const mark of keyMarks.filter(({ name }) => drawn.has(name))) {
    const width = SAMPLE_PX + measureText(mark.meaning, `12px ${SANS}`).width;
    if (x + width > INNER_WIDTH) [x, y] = [0, y + KEY_LINE_PX];
    marks.push({ ...mark, x, y });
    x += width + GAP_PX;
  }
  return { marks, height: y + KEY_LINE_PX };
}

function Key({ marks, top }: { readonly marks: readonly PlacedMark[]; readonly top: number }) {
  return (
    <g className="diagram-key" fontSize={12} fill="var(--ink-soft)">
      {marks.map(({ name, meaning, path, x, y }) => (
        <g key={name} transform={`translate(${MARGIN + x} ${top + y})`}>
          <g data-mark={name}>
            <path d={path} />
          </g>
          <text x={SAMPLE_PX} y={11}>
            {meaning}
          </text>
        </g>
      ))}
    </g>
  );
}
