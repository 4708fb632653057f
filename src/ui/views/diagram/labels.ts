import { firstWhere } from '../../../core/base/first-where.ts';
import { LABEL_LINE_PX } from './lanes.ts';
import { kindOfMark, type Mark, marksIn, nameLabel, nameMark, nameMarks } from './marks.ts';
import { type Pen, widthOf } from './pen.ts';
import { durationOf, startOf } from '../../../core/base/text.ts';
import { markDoubts } from '../../../core/timeline/describe/words.ts';
import { findMoveNumber } from '../../../core/timeline/view/move-columns.ts';
import { findOutageEndUs } from '../../../core/timeline/view/view.ts';

/** The words of a label. `remark` follows `text` in a quiet colour. */
interface Wording {
  /** The mark that `text` names, or the first of them. */
  readonly subject: Mark;
  readonly text: string;
  readonly textWidth: number;
  readonly remark: string;
  /** Quiet words before `text`, and their width with the space. */
  readonly prefix: string;
  readonly prefixWidth: number;
  readonly width: number;
}

/** A label above the lanes, for one mark or for several that are too close for a label each. */
export interface Label extends Wording {
  /** In the order of their events. */
  readonly marks: readonly Mark[];
  readonly fromX: number;
  /** The room that the words and the marks take together. */
  readonly startX: number;
  readonly endX: number;
}

/** Between a label and its moment, and between two labels. */
const INDENT_PX = 6;
const GAP_PX = 8;
/** The cross of a node that has stopped ends this far right of its moment. */
const SIGN_PX = 16;
/** Between a text and its remark. */
export const SPACE_PX = 4;
const MAX_NAME_PX = 220;
/** The name of a write beside an action is cut at this width. */
const MAX_REMARK_PX = 90;
/** A name that is cut shorter says too little. */
const MIN_NAME_PX = 80;
const MAX_ROW_PX = 120;
/** The most names on the upper line. */
const MAX_LISTED = 12;

/**
 * Gives every mark of the window a label, from left to right. No label reaches over a mark that it does not stand for, because it
 * would seem to name that one. So a label without room takes in the next marks, and counts them.
 */
export function placeLabels(pen: Pen): readonly Label[] {
  const { tables, window, lanes, x } = pen;
  const marks = marksIn(tables, window);
  const placeOf = (position: number): number => x(marks[position]?.atUs ?? Infinity);
  const labels: Label[] = [];
  let [first, end] = [0, 1];
  while (end <= marks.length) {
    const isLast = end === marks.length;
    const room = { fromX: freeAfter(labels.at(-1)), toX: isLast ? lanes.width : placeOf(end) - 2 };
    // A row of close marks is divided once its label has room, or else it would have one label for any length.
    const isApart = isLast || placeOf(end) >= Math.min(placeOf(end - 1) + SIGN_PX, placeOf(first) + MAX_ROW_PX);
    const label = isApart ? place(pen, marks.slice(first, end), room) : undefined;
    if (label !== undefined) {
      labels.push(label);
      [first, end] = [end, end + 1];
    } else if (!isLast) {
      // A crowd is taken in with large steps, because a long run has thousands of marks.
      const nearX = placeOf(first) + 3 * GAP_PX;
      const beyond = firstWhere(marks.length, (position) => placeOf(position) > nearX);
      end = Math.min(marks.length, Math.max(end + Math.ceil((end - first) / 8), beyond));
    } else if (labels.length > 0) first -= labels.pop()?.marks.length ?? 0;
    else break;
  }
  for (const [position, label] of labels.entries()) {
    labels[position] = withOutage(pen, label, roomAt(pen, labels, position));
  }
  return labels;
}

interface Room {
  readonly fromX: number;
  readonly toX: number;
}

function freeAfter(label: Label | undefined): number {
  return label === undefined ? 0 : label.endX + SIGN_PX;
}

function roomAt({ lanes }: Pen, labels: readonly Label[], position: number): Room {
  const after = labels[position + 1];
  return { fromX: freeAfter(labels[position - 1]), toX: after === undefined ? lanes.width : after.startX - GAP_PX };
}

/** A label is right of the mark that it names, or else left of it. If neither has room, a single name is cut, and a count stands above its marks. */
function place(pen: Pen, marks: readonly Mark[], room: Room): Label | undefined {
  const [firstX, lastX] = [pen.x(marks[0]?.atUs ?? 0), pen.x(marks.at(-1)?.atUs ?? 0)];
  const names = nameLabel(marks);
  const subjectX = pen.x(names[0]?.first.atUs ?? 0);
  const [rightPx, leftPx] = [room.toX - subjectX - INDENT_PX, subjectX - INDENT_PX - room.fromX];
  const roomPx = Math.max(rightPx, leftPx);
  const namePx = marks.length === 1 && roomPx >= MIN_NAME_PX ? roomPx : MAX_NAME_PX;
  const usual = wordMarks(pen, names, namePx, false);
  // Left of its action, a label ends with the name. Otherwise the name would stand at the earlier marks.
  const isNameLast = usual !== undefined && usual.width > rightPx && firstX < subjectX;
  const wording = isNameLast ? wordMarks(pen, names, namePx, true) : usual;
  if (wording === undefined) return undefined;
  const besideX = wording.width <= rightPx ? subjectX + INDENT_PX : subjectX - INDENT_PX - wording.width;
  const fromX = wording.width <= roomPx ? besideX : room.toX - INDENT_PX - wording.width;
  if (wording.width > roomPx && (marks.length === 1 || fromX < room.fromX)) return undefined;
  return { marks, fromX, startX: Math.min(fromX, firstX), endX: Math.max(fromX + wording.width, lastX), ...wording };
}

function wordMarks(
  pen: Pen,
  [main, ...others]: ReturnType<typeof nameLabel>,
  namePx: number,
  isNameLast: boolean,
): Wording | undefined {
  const { context, palette } = pen;
  if (main === undefined) return undefined;
  const font = fontOf(pen, main.first);
  const text = shorten(pen, main.name, Math.min(namePx, others.length === 0 ? MAX_NAME_PX : MAX_NAME_PX / 2), font);
  const textWidth = widthOf(context, text, font);
  const rest = others
    .map(({ name }) => shorten(pen, name, MAX_REMARK_PX))
    .map((name) => (isNameLast ? `${name} +` : `+ ${name}`))
    .join(' ');
  const restWidth = rest === '' ? 0 : SPACE_PX + widthOf(context, rest, palette.font);
  const name = { subject: main.first, text, textWidth, width: textWidth + restWidth };
  return isNameLast
    ? { ...name, prefix: rest, prefixWidth: restWidth, remark: '' }
    : { ...name, prefix: '', prefixWidth: 0, remark: rest };
}

export function fontOf({ palette }: Pen, subject: Mark): string {
  return kindOfMark(subject) === 'write' ? palette.font : palette.boldFont;
}

/** No label has room for more. */
const MAX_LETTERS = 160;

/** Cuts a text to a width. It cuts between words if it can, because a part of `n12` or `400` names something else. */
function shorten({ context, palette }: Pen, whole: string, widthPx: number, font = palette.font): string {
  const text = whole.slice(0, MAX_LETTERS);
  if (text === whole && widthOf(context, text, font) <= widthPx) return text;
  const letters = firstWhere(text.length, (count) => widthOf(context, `${text.slice(0, count + 1)}…`, font) > widthPx);
  const space = text.lastIndexOf(' ', letters);
  return `${startOf(whole, space > 0 ? space : letters)}…`;
}

/** Says for how long no write could commit, as the red rule and the caption do, if one leader was lost at the label. */
function withOutage({ context, palette, tables, x }: Pen, label: Label, room: Room): Label {
  const { marks } = label;
  const [firstUs = 0, lastUs = 0] = [marks[0]?.atUs, listMoments(marks.at(-1)).at(-1)];
  const changes = tables.whole.view.leaderChanges.filter(
    ({ leaderlessUs }) => leaderlessUs >= firstUs && leaderlessUs <= lastUs,
  );
  const [change] = changes;
  if (changes.length > 1 || change?.committedUs === undefined || change.lostUs === 0) return label;
  const causes = marks.filter((mark) => kindOfMark(mark) !== 'write');
  if (!causes.flatMap(listMoments).includes(change.leaderlessUs)) return label;
  // Replies in flight can commit the no-op after the quorum was lost.
  const endUs = findOutageEndUs(tables.whole.view, change.committedUs);
  if (endUs === Infinity || findMoveNumber(tables.whole.outline, endUs) !== undefined) return label;
  const lasted = markDoubts(durationOf(endUs - change.lostUs), { isLowerBound: change.isLowerBound });
  const isLeft = label.fromX <= x(label.subject.atUs);
  // After the name of a write, a bare time would read as the latency of that write.
  for (const outage of [`· ${lasted} without writes`, ...(label.remark === '' ? [`· ${lasted}`] : [])]) {
    const remark = `${label.remark} ${outage}`.trimStart();
    const width = label.prefixWidth + label.textWidth + SPACE_PX + widthOf(context, remark, palette.font);
    const fromX = isLeft ? label.fromX + label.width - width : label.fromX;
    if (isLeft ? fromX < room.fromX : fromX + width > room.toX) continue;
    const [startX, endX] = [Math.min(fromX, label.startX), Math.max(fromX + width, label.endX)];
    return { ...label, remark, width, fromX, startX, endX };
  }
  return label;
}

/** The nodes of one reload can stop at several moments. */
function listMoments(mark: Mark | undefined): readonly number[] {
  if (mark === undefined) return [];
  return 'action' in mark && mark.whole !== undefined ? mark.whole.parts.map(({ atUs }) => atUs) : [mark.atUs];
}

/** For a second line of labels: the names behind each count. A picture has no pointer that could ask for them. */
export function placeNames(
  pen: Pen,
  labels: readonly Label[],
): readonly { readonly text: string; readonly fromX: number }[] {
  const { context, lanes, palette } = pen;
  const counted = labels.filter(({ marks }) => nameMarks(marks).some(({ isCount }) => isCount));
  context.font = palette.font;
  let freeX = 0;
  return counted.map((label, position) => {
    const names = label.marks.slice(0, MAX_LISTED).map(nameMark).join(', ');
    const list = label.marks.length > MAX_LISTED ? `${names}, …` : names;
    const toX = (counted[position + 1]?.fromX ?? lanes.width + GAP_PX) - GAP_PX;
    const isLast = position === counted.length - 1;
    const fromX = isLast ? Math.max(freeX, Math.min(label.fromX, toX - widthOf(context, list))) : label.fromX;
    const text = shorten(pen, list, toX - fromX + 0.5);
    freeX = fromX + widthOf(context, text) + GAP_PX;
    return { text, fromX };
  });
}

/** The middle of a line of labels. The first line is nearest to the lanes. */
export function heightOfLine({ lanes }: Pen, line: number): number {
  return lanes.labelsTop + (lanes.labelLines - line - 0.5) * LABEL_LINE_PX;
}
