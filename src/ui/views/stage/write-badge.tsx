import { Lock } from 'lucide-react';
import { type CSSProperties, memo, useMemo } from 'react';
import type { Tallies, TallyUnit } from '../../../core/base/tally.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { tallyConfirmed } from '../../../play/cluster-state/copies.ts';
import { accountOfRead } from '../../../play/cluster-state/read.ts';
import { findEntry } from '../../../play/cluster-state/request-entry.ts';
import { isFlooded } from '../../../core/timeline/view/busy.ts';
import { isSameData } from '../../../core/run/world.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { termAt } from '../../../core/timeline/view/view.ts';
import { usePlayground } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { followedWrites } from '../../../play/narration/names/followed-writes.ts';
import { MajorityMark, measureMajorityMark } from '../../widgets/majority-mark.tsx';
import { type Emphasis, useEmphasis } from '../../state/emphasis.ts';
import { rulesIn } from '../../../core/timeline/view/quorum.ts';
import type { Operation } from '../../../core/kv/command.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { LABEL_FONT_PX, labelRequest } from './request-label.ts';

const NOTE_FONT_PX = 12;
const MAX_WIDTH_IN_RADII = 7;

/** How long a committed write stays on the stage: in real milliseconds, and at least in virtual microseconds. */
const LOCKED_MS = 3_000;
const MIN_LOCKED_US = 300_000;

/** A leader counts the copies that it knows of. The line of the request counts those on disk, which can be more. */
const KNOWN_COPIES = 'copies';

interface RequestOnNode {
  readonly state: 'neutral' | 'locked' | 'open';
  readonly hue: string;
  readonly operation: Operation;
  /** Empty unless the node leads, and waits for the copies of a write or the confirmations of a read. */
  readonly tallies: Tallies;
  readonly unit: TallyUnit;
  /** A word or two before the dots. It says what they count, or what a read waits for. */
  readonly note: string;
}

/** Finds the latest request, if it is a read that waits on the node, or for its round. */
function findReadOn(id: NodeId, playground: Playground, { hide }: Emphasis): RequestOnNode | undefined {
  const { view } = playground;
  const request = view.requests.last();
  const node = view.nodes[id];
  if (node === undefined || request === undefined || request.outcome !== undefined || isFlooded(view)) return undefined;
  const read = accountOfRead(playground, request);
  if (read === undefined) return undefined;
  const badge = {
    state: 'open',
    hue: termColor(node.term, view.termHues),
    operation: request.operation,
  } as const;
  if (read.way === 'log') {
    const entry = findEntry(playground, request);
    if (entry === undefined || termAt(node, entry.index) !== entry.term) return undefined;
    const hue = termColor(entry.term, view.termHues);
    const isLocked = node.commitIndex >= entry.index;
    if (isLocked && node.role !== 'leader') return undefined;
    const isCounting = node.role === 'leader' && !isLocked && !hide.includes('commits');
    const tallies = isCounting ? tallyConfirmed(node, entry.index, rulesIn(view)) : [];
    return { ...badge, hue, tallies, unit: 'copy', note: isCounting ? KNOWN_COPIES : '' };
  }
  const { step, way, index, confirmations } = read;
  const isConfirming = id === read.leader && (step === 'round' || step === 'next-round' || step === 'first-commit');
  if (step === 'sent' || (id !== read.node && !isConfirming)) return undefined;
  const isCounting = isConfirming && step === 'round';
  const answered = way === 'lease' ? 'by lease' : way === 'stale' ? 'stale' : 'answered';
  const note = isCounting ? 'round' : step === 'apply' ? `needs ${index}` : step === 'answered' ? answered : 'waits';
  return {
    ...badge,
    state: step === 'answered' ? 'neutral' : 'open',
    tallies: isCounting ? confirmations : [],
    unit: 'confirmation',
    note,
  };
}

/** Finds the followed write that is last in the log of a node. It can have been sent before the others. */
function findWriteOn(
  id: NodeId,
  playground: Playground,
  { hide }: Emphasis,
  isGuided: boolean,
): RequestOnNode | undefined {
  const { view, shownUs, playback, clock } = playground;
  const node = view.nodes[id];
  if (node === undefined) return undefined;
  const writes = followedWrites(playground).toSorted(
    (one, other) => (other.entry?.index ?? 0) - (one.entry?.index ?? 0),
  );
  for (const { request, entry } of writes) {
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
      operation: request.operation,
      tallies: isCounting ? tallyConfirmed(node, entry.index, rulesIn(view)) : [],
      unit: 'copy',
      note: isCounting ? KNOWN_COPIES : '',
    };
  }
  return undefined;
}

/** Returns a selector that keeps its result while that stays equal, so that the badge is drawn only when it changes. */
function selectRequestOn(
  id: NodeId,
  emphasis: Emphasis,
  isGuided: boolean,
): (playground: Playground) => RequestOnNode | undefined {
  let last: RequestOnNode | undefined;
  return (playground) => {
    const next = findReadOn(id, playground, emphasis) ?? findWriteOn(id, playground, emphasis, isGuided);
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

/** A label that has to be cut keeps this width, in pixels: that of five letters. */
const MIN_LABEL_WIDTH = 42.5;

/** A request that has landed on a node. The leader counts the copies of a write, or the confirmations of a read. */
export const WriteBadge = memo(function WriteBadge({ id, radius, maxWidth, isGuided }: WriteBadgeProps) {
  const emphasis = useEmphasis();
  const write = usePlayground(useMemo(() => selectRequestOn(id, emphasis, isGuided), [id, emphasis, isGuided]));
  if (write === undefined) return null;
  const { state, hue, operation, tallies, unit } = write;
  const whole = labelRequest(operation, emphasis.labels);
  // The words of a story are never cut. They take the room of the lock, and the dots move to a line above them.
  const isWorded = Object.values(emphasis.labels).includes(whole);
  const widthOf = (text: string): number => measureWidth(text, isWorded ? 'sans' : 'mono', LABEL_FONT_PX);
  const wholeNoteWidth = measureWidth(write.note, 'sans', NOTE_FONT_PX);
  const allDotsWidth = tallies.length === 0 ? 0 : measureMajorityMark(tallies).width;
  // Dots without room would cover a neighbour.
  const leastWidth = Math.min(widthOf(whole), MIN_LABEL_WIDTH) + allDotsWidth + 22;
  const dotsWidth = isGuided || isWorded || leastWidth <= maxWidth ? allDotsWidth : 0;
  const bareWidth = widthOf(whole) + dotsWidth + 22;
  const isStacked = dotsWidth > 0 && isWorded && bareWidth > maxWidth;
  // A story has its own words for the dots. Between small nodes, a note would cover a neighbour.
  const hasRoom = bareWidth + wholeNoteWidth + 5 <= Math.min(maxWidth, radius * MAX_WIDTH_IN_RADII);
  const note = isGuided || !hasRoom || dotsWidth < allDotsWidth ? '' : write.note;
  const noteWidth = note === '' ? 0 : wholeNoteWidth + (dotsWidth > 0 ? 5 : 0);
  const markWidth = noteWidth + dotsWidth;
  const lockWidth = state === 'locked' && !isWorded ? 17 : 0;
  const otherWidth = lockWidth + (markWidth === 0 || isStacked ? 0 : markWidth + 6) + 16;
  const label = labelRequest(operation, emphasis.labels, Math.max(MIN_LABEL_WIDTH, maxWidth - otherWidth));
  const labelWidth = widthOf(label);
  const width = otherWidth + labelWidth;
  const left = 8 - width / 2;
  const mark = isStacked ? { x: -markWidth / 2, y: -17 } : { x: left + labelWidth + 6, y: 0 };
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
        {note !== '' && (
          <text className="write-note" x={mark.x} y={mark.y + 4} fontSize={NOTE_FONT_PX}>
            {note}
          </text>
        )}
        {dotsWidth > 0 && <MajorityMark tallies={tallies} unit={unit} at={{ x: mark.x + noteWidth, y: mark.y }} />}
      </g>
    </g>
  );
});
