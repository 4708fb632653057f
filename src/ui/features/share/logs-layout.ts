import { nodesOf, operationOf } from '../../../timeline/view/selectors.ts';
import { entryAt, lastIndexOf, type NodeView, type View } from '../../../timeline/view/view.ts';
import { entryBrief } from '../../views/logs/log-details.tsx';
import { oneLine } from '../../../base/text.ts';

export const MARGIN = 24;
export const NAMES_WIDTH = 84;
/** Where the first row starts. */
export const TOP = 44;
export const ROW_HEIGHT = 44;
const KEY_HEIGHT = 32;
const MIN_WIDTH = 600;
const MAX_WIDTH = 1_200;
const MIN_COLUMN_WIDTH = 76;
/** The room beside the text of an entry. */
const PADDING = 24;
const DIGIT_WIDTH = 8;
/** The most characters of a key or a value. Longer ones end with an ellipsis. */
const MAX_CHARACTERS = 40;

export interface Column {
  readonly index: number;
  readonly left: number;
  readonly width: number;
  /** The room of the longest term in the column. */
  readonly termWidth: number;
  /** The command of each row. */
  readonly texts: readonly string[];
}

/** All in CSS pixels. */
export interface LogsLayout {
  readonly rows: readonly NodeView[];
  readonly columns: readonly Column[];
  readonly width: number;
  readonly height: number;
}

/** Makes each column as wide as its entries need, and takes as many of the last ones as fit. `measure` returns the width of a text. */
export function layOutLogs(view: View, firstVoters: number | undefined, measure: (text: string) => number): LogsLayout {
  const rows = nodesOf(view);
  const sizes: Omit<Column, 'left'>[] = [];
  let used = 2 * MARGIN + NAMES_WIDTH;
  for (let index = Math.max(0, ...rows.map(lastIndexOf)); index >= 1; index -= 1) {
    const entries = rows.flatMap((node) => entryAt(node, index) ?? []);
    const termWidth = DIGIT_WIDTH * Math.max(1, ...entries.map(({ term }) => String(term).length));
    const texts = rows.map((node) => entryText(node, index, firstVoters));
    const textWidth = Math.max(0, ...texts.map(measure));
    const width = Math.max(MIN_COLUMN_WIDTH, Math.ceil(textWidth) + termWidth + PADDING);
    if (sizes.length > 0 && used + width > MAX_WIDTH) break;
    sizes.unshift({ index, width, termWidth, texts });
    used += width;
    // Earlier entries are compacted or not loaded.
    if (entries.length === 0) break;
  }
  let right = MARGIN + NAMES_WIDTH;
  const columns = sizes.map((size) => {
    right += size.width;
    return { ...size, left: right - size.width };
  });
  return { rows, columns, width: Math.max(MIN_WIDTH, used), height: TOP + rows.length * ROW_HEIGHT + KEY_HEIGHT };
}

/** Unlike the screen, a picture has no tooltip for the rest of a key or a value. */
function entryText(node: NodeView, index: number, firstVoters: number | undefined): string {
  const entry = entryAt(node, index);
  if (entry === undefined) return '';
  const operation = operationOf(entry);
  if (operation?.type !== 'set' && operation?.type !== 'append') {
    return oneLine(entryBrief(entry, { ...node, firstVoters }));
  }
  return `${shorten(operation.key)}${operation.type === 'set' ? '=' : '+'}${shorten(operation.value)}`;
}

function shorten(text: string): string {
  const characters = Array.from(oneLine(text));
  return characters.length > MAX_CHARACTERS ? `${characters.slice(0, MAX_CHARACTERS).join('')}…` : characters.join('');
}
