import { Lock } from 'lucide-react';
import { type CSSProperties, memo, useMemo } from 'react';
import type { Tallies } from '../../../base/tally.ts';
import type { NodeId } from '../../../raft/types.ts';
import { isSameData } from '../../../timeline/run/world.ts';
import { termColor } from '../../../timeline/view/term-hues.ts';
import { termAt } from '../../../timeline/view/view.ts';
import { usePlayground } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { chipLabel, followedWrites } from '../../../narration/names/followed-writes.ts';
import { tallyConfirmed } from '../../../narration/moment/node-status.ts';
import { MajorityMark, measureMajorityMark } from '../../widgets/majority-mark.tsx';
import { type Emphasis, useEmphasis } from '../../state/emphasis.ts';
import { rulesIn } from '../../../timeline/view/quorum.ts';

/** The widths of characters in badges, in pixels. Measuring a text would force a layout. */
const WORD_WIDTH = 7.5;
const MONO_WIDTH = 8.4;

/** How long a committed write stays on the stage: in real milliseconds, and at least in virtual microseconds. */
const LOCKED_MS = 3_000;
const MIN_LOCKED_US = 300_000;

interface WriteOnNode {
  readonly state: 'neutral' | 'locked' | 'open';
  readonly hue: string;
  readonly label: string;
  /** Empty unless the node leads and waits for copies. */
  readonly copies: Tallies;
}

/** Finds the newest followed write that a node has. */
function findWriteOn(
  id: NodeId,
  playground: Playground,
  { hide, labels }: Emphasis,
  isGuided: boolean,
): WriteOnNode | undefined {
  const { view, shownUs, playback, clock } = playground;
  const node = view.nodes[id];
  if (node === undefined) return undefined;
  for (const { request, entry } of followedWrites(playground)) {
    if (entry === undefined || termAt(node, entry.index) !== entry.term) continue;
    const isLocked = node.commitIndex >= entry.index;
    // The logs show who knows of a commit. A story can be without them.
    if (isLocked && !isGuided && (node.role !== 'leader' || node.term !== entry.term)) return undefined;
    const stayUs = Math.max(MIN_LOCKED_US, LOCKED_MS * 1_000 * (playback?.speed ?? clock.speed));
    const endedUs = request.endedUs ?? shownUs;
    // By hand almost no time passes, so it stays until the next move.
    const isOld = shownUs > endedUs + stayUs || (view.move?.atUs ?? 0) > endedUs;
    // A node that restarts has forgotten what is committed, but such a write is old news.
    if ((isLocked || request.outcome?.type === 'committed') && isOld) {
      return undefined;
    }
    const isCounting = node.role === 'leader' && !isLocked && !hide.includes('commits');
    return {
      state: hide.includes('commits') ? 'neutral' : isLocked ? 'locked' : 'open',
      hue: termColor(entry.term, view.termHues),
      label: chipLabel(request.operation, labels),
      copies: isCounting ? tallyConfirmed(node, entry.index, rulesIn(playground.config)) : [],
    };
  }
  return undefined;
}

/** Returns a selector that keeps its result while that stays equal, so that the badge is drawn only when it changes. */
function selectWriteOn(
  id: NodeId,
  emphasis: Emphasis,
  isGuided: boolean,
): (playground: Playground) => WriteOnNode | undefined {
  let last: WriteOnNode | undefined;
  return (playground) => {
    const next = findWriteOn(id, playground, emphasis, isGuided);
    if (!isSameData(last, next)) last = next;
    return last;
  };
}

interface WriteBadgeProps {
  readonly isGuided: boolean;
  readonly id: NodeId;
  readonly radius: number;
  readonly maxWidth: number;
}

/** A label that has to be cut keeps this many characters. */
const MIN_LABEL_LENGTH = 3;

/** A write that has landed on a node. The leader counts its copies, and locks it when it is committed. */
export const WriteBadge = memo(function WriteBadge({ id, radius, maxWidth, isGuided }: WriteBadgeProps) {
  const emphasis = useEmphasis();
  const write = usePlayground(useMemo(() => selectWriteOn(id, emphasis, isGuided), [id, emphasis, isGuided]));
  if (write === undefined) return null;
  const { state, hue, label: whole, copies } = write;
  // The words of a story are never cut. They take the room of the lock, and the copies move to a line above them.
  const isWorded = Object.values(emphasis.labels).includes(whole);
  const markWidth = copies.length === 0 ? 0 : measureMajorityMark(copies).width;
  const isStacked = markWidth > 0 && isWorded && whole.length * WORD_WIDTH + markWidth + 22 > maxWidth;
  const lockWidth = state === 'locked' && !isWorded ? 17 : 0;
  const otherWidth = lockWidth + (markWidth === 0 || isStacked ? 0 : markWidth + 6) + 16;
  const length = Math.max(MIN_LABEL_LENGTH + 1, Math.floor((maxWidth - otherWidth) / MONO_WIDTH));
  const characters = Array.from(whole);
  const label = !isWorded && characters.length > length ? `${characters.slice(0, length - 1).join('')}…` : whole;
  const labelWidth = label.length * (isWorded ? WORD_WIDTH : MONO_WIDTH);
  const width = otherWidth + labelWidth;
  const left = 8 - width / 2;
  const top = isStacked ? -28 : -12;
  return (
    <g transform={`translate(0 ${-radius - 5})`} style={{ '--hue': hue } as CSSProperties}>
      <g key={state} className="write-badge" data-state={state}>
        <rect x={-width / 2} y={top} width={width} height={12 - top} rx={6} />
        {lockWidth > 0 && <Lock x={left} y={-7} size={13} strokeWidth={2.75} />}
        <text
          className={isWorded ? 'write-label worded' : 'write-label'}
          x={left + lockWidth + (isWorded ? labelWidth / 2 : 0)}
          y={5}
        >
          {label}
        </text>
        {markWidth > 0 && (
          <MajorityMark
            tallies={copies}
            unit="copy"
            at={isStacked ? { x: -markWidth / 2, y: -17 } : { x: left + labelWidth + 6, y: 0 }}
          />
        )}
      </g>
    </g>
  );
});
