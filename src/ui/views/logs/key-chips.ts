import type { NodeId } from '../../../core/raft/types.ts';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import type { NodeView, View } from '../../../core/timeline/view/view.ts';
import { isKeyKnown } from '../../../core/timeline/view/known-keys.ts';
import { shortenMiddle } from '../../../play/narration/names/shorten.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { makeVisible } from './state-grid.tsx';
import { isSilent } from './store-comparison.ts';
import { hasUnappliedWrite } from './store-lag.ts';

// All sizes are in pixels, at the usual size of the type. key-list.css has the same ones.

const FONT_PX = 13;
/** The paddings of a chip and the gap to the next one, and the space before each value. */
const AROUND_PX = 16;
const SPACE_PX = 7;
const MAX_VALUE_PX = 12.5 * FONT_PX;
const MIN_VALUE_PX = 3.5 * FONT_PX;
const MAX_KEY_LETTERS = 16;
const MAX_NAMED_NODES = 4;
/** A line ends after this many keys that do not fit, so a large store costs no more than a small one. */
const MAX_SKIPPED_KEYS = 8;

/** A key with its values. It has several if nodes differ. */
export interface KeyChip {
  readonly key: string;
  readonly label: string;
  readonly groups: readonly Group[];
  /** A longer value ends in an ellipsis. */
  readonly maxValuePx: number;
}

/** Fills lines of the given widths with the first keys that fit. Each line starts with the first key that is left, however wide. */
export function fillLines(
  view: View,
  keys: readonly string[],
  widths: readonly number[],
): readonly (readonly KeyChip[])[] {
  const nodes = nodesOf(view).filter(({ id }) => !isSilent(view, id));
  const placed = new Set<string>();
  return widths.map((width) => {
    const line: KeyChip[] = [];
    let [sparePx, skipped] = [width, 0];
    for (const key of keys) {
      if (skipped === MAX_SKIPPED_KEYS) break;
      if (placed.has(key)) continue;
      const label = shortenMiddle(makeVisible(key), MAX_KEY_LETTERS);
      const chip = { key, label, groups: groupByValue(nodes, key), maxValuePx: MAX_VALUE_PX };
      const chipPx = measureChip(chip);
      if (chipPx > sparePx && line.length > 0) skipped += 1;
      else {
        line.push(chipPx > sparePx ? shortenValues(chip, sparePx) : chip);
        placed.add(key);
        sparePx -= chipPx;
      }
    }
    return line;
  });
}

/** Long values give way first. If that is not enough, key-list.css ends the chip in an ellipsis. */
function shortenValues(chip: KeyChip, widthPx: number): KeyChip {
  if (chip.maxValuePx <= MIN_VALUE_PX || measureChip(chip) <= widthPx) return chip;
  return shortenValues({ ...chip, maxValuePx: chip.maxValuePx - FONT_PX }, widthPx);
}

function measureChip({ label, groups, maxValuePx }: KeyChip): number {
  const measureGroup = ({ value, absence, nodes }: Group): number =>
    SPACE_PX +
    (value === undefined
      ? measureWidth(absence, 'sans', FONT_PX)
      : Math.min(maxValuePx, measureWidth(value, 'mono', FONT_PX))) +
    (groups.length > 1 ? measureWidth(`${nameHolders(nodes)},`, 'sans', FONT_PX) : 0);
  return groups.reduce((sum, group) => sum + measureGroup(group), AROUND_PX + measureWidth(label, 'mono', FONT_PX));
}

/** `old`: the nodes have applied fewer entries than those with the newest value. `wrong`: one of them has applied as many. */
interface Group {
  readonly value: string | undefined;
  readonly nodes: readonly NodeId[];
  readonly state: 'newest' | 'old' | 'wrong';
  /** Stands in place of a value. A key is not applied if the logs of the nodes have its entry. */
  readonly absence: 'missing' | 'not applied';
}

/** The known values of a key, the newest first. */
function groupByValue(compared: readonly NodeView[], key: string): readonly Group[] {
  const nodes = compared.filter((node) => isKeyKnown(node, key));
  const rank = ({ lastApplied, role }: NodeView): number => lastApplied + (role === 'leader' ? 0.5 : 0);
  const newestFirst = nodes.toSorted((one, other) => rank(other) - rank(one));
  const [newest] = newestFirst;
  // `null` stands for a value that is not applied yet.
  const valueOf = (node: NodeView): string | null | undefined =>
    node.store.get(key) ?? (hasUnappliedWrite(node, newest, key) ? null : undefined);
  return [...new Set(newestFirst.map(valueOf))].map((value, place) => {
    const holders = nodes.filter((node) => valueOf(node) === value);
    const isLevel = holders.some(({ lastApplied }) => lastApplied === newest?.lastApplied);
    const state = place === 0 ? 'newest' : isLevel ? 'wrong' : 'old';
    return {
      value: typeof value === 'string' ? makeVisible(value) : undefined,
      nodes: holders.map(({ id }) => id),
      state,
      absence: value === null ? 'not applied' : 'missing',
    };
  });
}

export function nameHolders(holders: readonly NodeId[]): string {
  return ` on ${holders.length > MAX_NAMED_NODES ? `${holders.length} nodes` : holders.join(' ')}`;
}
