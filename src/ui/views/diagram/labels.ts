import type { Action } from '../../../timeline/run/action.ts';
import { describeAction } from '../../../timeline/describe/describe-action.ts';
import { firstWhere, type OutlineMark } from '../../../timeline/view/outline.ts';
import { LABEL_LINE_PX } from './lanes.ts';
import { type Pen, widthOf } from './pen.ts';
import { capitalize, durationOf } from '../../../base/text.ts';

/** Actions that break something. */
const faults: ReadonlySet<Action['type']> = new Set([
  'kill',
  'crash',
  'restart',
  'pause',
  'cut',
  'isolate',
  'split',
  'clog',
  'flap',
  'damage-disk',
  'empty-disk',
  'power-failure',
]);

/** Something that can get a label above the lanes. */
interface Subject extends OutlineMark {
  readonly color: string;
  readonly isBold: boolean;
  /** Called only if there may be room, because a long run has thousands of actions. */
  readonly name: () => string;
}

/** A label with its place. `remark` follows `text` in a quiet colour. */
export interface Label extends Subject {
  readonly line: number;
  readonly text: string;
  readonly textWidth: number;
  remark: string;
  fromX: number;
  toX: number;
}

/** Between a label and its moment, and between two labels. */
const INDENT_PX = 6;
const GAP_PX = 8;
const MAX_LETTERS = 32;
/** With more writes in sight, single ones get no label. */
const MAX_NAMED_WRITES = 24;

export function isFault({ type }: Action): boolean {
  return faults.has(type);
}

/** The marks that the window shows, at least two pixels apart. */
export function visibleMarks<Mark extends OutlineMark>({ window, x }: Pen, marks: readonly Mark[]): readonly Mark[] {
  const shown: Mark[] = [];
  let lastX = -Infinity;
  const first = firstWhere(marks.length, (place) => (marks[place]?.atUs ?? 0) >= window.fromUs);
  for (let place = first; place < marks.length; place += 1) {
    const mark = marks[place];
    if (mark === undefined || mark.atUs > window.toUs) break;
    // Actions at the same moment are common, because the clock is often paused.
    if (x(mark.atUs) < lastX + 2 && mark.atUs !== shown.at(-1)?.atUs) continue;
    lastX = x(mark.atUs);
    shown.push(mark);
  }
  return shown;
}

/** Places as many labels as fit without overlaps: violations first, then faults, other actions and writes. */
export function placeLabels(pen: Pen): readonly Label[] {
  const { palette, tables } = pen;
  const { outline } = tables.whole;
  const labels: Label[] = [];
  const placeAll = (subjects: readonly Subject[]): void => {
    for (const subject of subjects) {
      const label = place(pen, subject, labels);
      if (label !== undefined) labels.push(label);
    }
  };
  const violations = [...outline.violations].sort((one, other) => one.atUs - other.atUs);
  const broken = { color: palette.broken, isBold: true };
  placeAll(visibleMarks(pen, violations).map((mark) => ({ ...mark, ...broken, name: () => 'Violation' })));
  const actions = visibleMarks(pen, outline.actions).map((mark) => ({ ...mark, name: () => nameOf(mark.action) }));
  placeAll(actions.filter(({ action }) => isFault(action)).map((mark) => ({ ...mark, ...broken })));
  const others = actions.filter(({ action }) => !isFault(action));
  placeAll(others.map((mark) => ({ ...mark, color: palette.ink, isBold: true })));
  for (const label of labels) addOutage(pen, label, labels);
  const writes = visibleMarks(pen, tables.writes);
  if (writes.length <= MAX_NAMED_WRITES) {
    placeAll(writes.map((mark) => ({ ...mark, color: palette.ink, isBold: false, name: () => mark.text })));
  }
  return labels;
}

function nameOf(action: Action): string {
  if (action.type === 'split' && action.groups.flat().length > 0) {
    return `Split ${action.groups.map(({ length }) => length).join(' | ')}`;
  }
  if (action.type === 'heal' && action.links === undefined) return 'Heal';
  if (action.type === 'set-load') return action.load === undefined ? 'Stop the load' : 'Start a load';
  return capitalize(describeAction(action));
}

function isFree(labels: readonly Label[], line: number, fromX: number, toX: number): boolean {
  return labels.every((other) => other.line !== line || other.toX + GAP_PX <= fromX || toX + GAP_PX <= other.fromX);
}

/** A label is right of its moment, or left of it at the border. */
function place({ context, lanes, palette, x }: Pen, subject: Subject, labels: readonly Label[]): Label | undefined {
  const atX = x(subject.atUs);
  for (let line = 0; line < lanes.labelLines; line += 1) {
    if (labels.some((other) => other.line === line && other.fromX < atX && atX < other.toX)) continue;
    const name = subject.name();
    const text = name.length > MAX_LETTERS ? `${name.slice(0, MAX_LETTERS - 1).trimEnd()}…` : name;
    context.font = subject.isBold ? palette.boldFont : palette.font;
    const textWidth = widthOf(context, text);
    const fromX = atX + INDENT_PX + textWidth <= lanes.width ? atX + INDENT_PX : atX - INDENT_PX - textWidth;
    const toX = fromX + textWidth;
    if (fromX >= 0 && isFree(labels, line, fromX, toX)) {
      return { ...subject, line, text, textWidth, remark: '', fromX, toX };
    }
  }
  return undefined;
}

/** Says for how long no write could commit, as the red rule and the caption do, if the leader was lost at the label. */
function addOutage({ context, lanes, palette, tables, x }: Pen, label: Label, labels: readonly Label[]): void {
  const change = tables.whole.view.leaderChanges.find(({ leaderlessUs }) => leaderlessUs === label.atUs);
  if (change?.committedUs === undefined || change.lostUs === 0) return;
  const lasted = durationOf(change.committedUs - change.lostUs);
  const others = labels.filter((other) => other !== label);
  const isLeft = label.toX < x(label.atUs);
  context.font = palette.font;
  for (const remark of [` · ${lasted} without writes`, ` · ${lasted}`]) {
    const width = widthOf(context, remark);
    const [fromX, toX] = isLeft ? [label.fromX - width, label.toX] : [label.fromX, label.toX + width];
    if (fromX < 0 || toX > lanes.width || !isFree(others, label.line, fromX, toX)) continue;
    Object.assign(label, { remark, fromX, toX });
    return;
  }
}

/** The middle of a line of labels. The first line is nearest to the lanes. */
export function heightOfLine({ lanes }: Pen, line: number): number {
  return (lanes.labelLines - line - 0.5) * LABEL_LINE_PX;
}
