import { quoteIfPlus } from '../../../core/timeline/describe/name-operation.ts';
import { nodesOf, operationOf } from '../../../core/timeline/view/selectors.ts';
import { entryAt, lastIndexOf, type NodeView, type View } from '../../../core/timeline/view/view.ts';
import { entryBrief } from '../../views/logs/log-details.tsx';
import { oneLine } from '../../../core/base/text.ts';
import { measureDigits } from '../../widgets/text-width.ts';

export const MARGIN = 24;
export const NAMES_WIDTH = 108;
/** The columns of the terms, which is a part of `NAMES_WIDTH`, and of the commit indexes. */
export const TERMS_WIDTH = 44;
export const COMMITS_WIDTH = 60;
/** Where the first row starts. */
export const TOP = 44;
export const ROW_HEIGHT = 40;
const KEY_HEIGHT = 52;
const MIN_WIDTH = 680;
const MAX_WIDTH = 1_200;
const MIN_COLUMN_WIDTH = 76;
/** The room beside the text of an entry. */
const PADDING = 22;
/** The most characters of a key or a value. Longer ones end with an ellipsis. */
const MAX_CHARACTERS = 40;

export interface Column {
  readonly index: number;
  readonly left: number;
  readonly width: number;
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

/**
 * Takes as many of the last entries as fit, all as wide as the widest one. Empty places follow short logs. `measure` returns
 * the width of a text.
 */
export function layOutLogs(view: View, firstVoters: number | undefined, measure: (text: string) => number): LogsLayout {
  const rows = nodesOf(view);
  const frame = 2 * MARGIN + NAMES_WIDTH + COMMITS_WIDTH;
  const last = Math.max(0, ...rows.map(lastIndexOf));
  const textsAt = (index: number): readonly string[] => rows.map((node) => entryText(node, index, firstVoters));
  let [taken, width] = [0, MIN_COLUMN_WIDTH];
  for (let index = last; index >= 1; index -= 1) {
    const entries = rows.flatMap((node) => entryAt(node, index) ?? []);
    const termWidth = Math.ceil(measureDigits(Math.max(1, ...entries.map(({ term }) => String(term).length)), 14));
    const needed = Math.max(width, Math.ceil(Math.max(0, ...textsAt(index).map(measure))) + termWidth + PADDING);
    if (taken > 0 && frame + (taken + 1) * needed > MAX_WIDTH) break;
    [taken, width] = [taken + 1, needed];
    // Earlier entries are compacted or not loaded.
    if (entries.length === 0) break;
  }
  const count = Math.max(taken, Math.ceil((MIN_WIDTH - frame) / width));
  const columns = Array.from({ length: count }, (_, at) => {
    const index = last - taken + 1 + at;
    return { index, left: MARGIN + NAMES_WIDTH + at * width, width, texts: textsAt(index) };
  });
  return { rows, columns, width: frame + count * width, height: TOP + rows.length * ROW_HEIGHT + KEY_HEIGHT };
}

/** Unlike the screen, a picture has no tooltip for the rest of a key or a value. */
function entryText(node: NodeView, index: number, firstVoters: number | undefined): string {
  const entry = entryAt(node, index);
  if (entry === undefined) return '';
  const operation = operationOf(entry);
  if (operation?.type !== 'set' && operation?.type !== 'append') {
    return oneLine(entryBrief(entry, { ...node, firstVoters }));
  }
  return `${quoteIfPlus(shorten(operation.key))}${operation.type === 'set' ? '=' : '+'}${shorten(operation.value)}`;
}

function shorten(text: string): string {
  const characters = Array.from(oneLine(text));
  return characters.length > MAX_CHARACTERS ? `${characters.slice(0, MAX_CHARACTERS).join('')}…` : characters.join('');
}
