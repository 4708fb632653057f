import { Lock } from 'lucide-react';
import { type CSSProperties, memo } from 'react';
import type { NodeId } from '../../../raft/types.ts';
import { termColor } from '../../../timeline/view/term-hues.ts';
import { type NodeView, termAt } from '../../../timeline/view/view.ts';
import { usePlayground } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { chipLabel, followedWrites } from '../../narration/followed-writes.ts';
import { SMALL_RADIUS } from './geometry.ts';
import { countConfirmed, countVotes } from '../../narration/node-status.ts';
import { type Emphasis, useEmphasis } from '../../state/emphasis.ts';

/** The widths of characters in badges, in pixels. Measuring a text would force a layout. */
const DIGIT_WIDTH = 7.8;
const WORD_WIDTH = 7.5;
const MONO_WIDTH = 8.4;

/** The term, on the lower rim of a node. */
export const TermBadge = memo(function TermBadge({ term, radius }: { readonly term: number; readonly radius: number }) {
  const isLarge = radius >= SMALL_RADIUS;
  const width = String(term).length * DIGIT_WIDTH + (isLarge ? 46 : 10);
  const height = isLarge ? 22 : 16;
  return (
    <g className="term-badge" transform={`translate(0 ${radius + (isLarge ? 1 : 2)})`}>
      <rect x={-width / 2} y={-height / 2} width={width} height={height} rx={height / 2} />
      <text y={4}>{isLarge ? `term ${term}` : term}</text>
    </g>
  );
});

/** The votes of a candidate, on its upper rim. */
export function VoteBadge({ node, radius }: { readonly node: NodeView; readonly radius: number }) {
  const { granted, needed } = countVotes(node);
  const text = `${granted} of ${needed} votes`;
  const width = text.length * 7 + 14;
  return (
    <g className="vote-badge" transform={`translate(0 ${-radius - 5})`}>
      <rect x={-width / 2} y={-12} width={width} height={24} rx={12} />
      <text y={5}>{text}</text>
    </g>
  );
}

/** How long a committed write stays on the nodes: in real milliseconds, and at least in virtual microseconds. */
const LOCKED_MS = 3_000;
const MIN_LOCKED_US = 300_000;

/** Returns the state, the hue, the count and the label of the newest followed write that a node has, as lines of one text. */
function describeWriteOn(
  id: NodeId,
  { view, shownUs, playback, clock }: Playground,
  { hide, labels }: Emphasis,
): string {
  const node = view.nodes[id];
  if (node === undefined) return '';
  for (const { request, entry } of followedWrites(view)) {
    if (entry === undefined || termAt(node, entry.index) !== entry.term) continue;
    const isLocked = node.commitIndex >= entry.index;
    const stayUs = Math.max(MIN_LOCKED_US, LOCKED_MS * 1_000 * (playback?.speed ?? clock.speed));
    // A node that restarts has forgotten what is committed, but such a write is old news.
    if ((isLocked || request.outcome?.type === 'committed') && shownUs > (request.endedUs ?? shownUs) + stayUs) {
      return '';
    }
    const count =
      node.role === 'leader' && !isLocked && !hide.includes('commits') ? countConfirmed(node, entry.index) : '';
    return [
      hide.includes('commits') ? 'neutral' : isLocked ? 'locked' : 'open',
      termColor(entry.term, view.termHues),
      count,
      chipLabel(request.operation, labels),
    ].join('\n');
  }
  return '';
}

interface WriteBadgeProps {
  readonly id: NodeId;
  readonly radius: number;
  readonly maxWidth: number;
}

/** A label that has to be cut keeps this many characters. */
const MIN_LABEL_LENGTH = 3;

/** A write that has landed on a node. The leader counts its copies, and it locks when the node knows that it is committed. */
export const WriteBadge = memo(function WriteBadge({ id, radius, maxWidth }: WriteBadgeProps) {
  const emphasis = useEmphasis();
  const [state, hue, copies = '', whole] = usePlayground((playground) =>
    describeWriteOn(id, playground, emphasis),
  ).split('\n');
  if (whole === undefined) return null;
  // The words of a story are never cut. They take the room of the lock, and if need be that of the count.
  const isWorded = Object.values(emphasis.labels).includes(whole);
  const hasRoom = (whole.length + copies.length) * MONO_WIDTH < maxWidth;
  const count = !isWorded || copies === '' ? copies : hasRoom ? `(${copies})` : '';
  const lockWidth = state === 'locked' && !isWorded ? 17 : 0;
  const otherWidth = lockWidth + (count === '' ? 0 : count.length * 6.6 + 9) + 16;
  const length = Math.max(MIN_LABEL_LENGTH + 1, Math.floor((maxWidth - otherWidth) / MONO_WIDTH));
  const characters = Array.from(whole);
  const label = !isWorded && characters.length > length ? `${characters.slice(0, length - 1).join('')}…` : whole;
  const labelWidth = label.length * (isWorded ? WORD_WIDTH : MONO_WIDTH);
  const width = otherWidth + labelWidth;
  const left = 8 - width / 2;
  return (
    <g transform={`translate(0 ${-radius - 5})`} style={{ '--hue': hue } as CSSProperties}>
      <g key={state} className="write-badge" data-state={state}>
        <rect x={-width / 2} y={-12} width={width} height={24} rx={6} />
        {lockWidth > 0 && <Lock x={left} y={-7} size={13} strokeWidth={2.75} />}
        <text
          className={isWorded ? 'write-label worded' : 'write-label'}
          x={left + lockWidth + (isWorded ? labelWidth / 2 : 0)}
          y={5}
        >
          {label}
        </text>
        {count !== '' && (
          <text className="write-count" x={left + labelWidth + 8} y={5}>
            {count}
          </text>
        )}
      </g>
    </g>
  );
});
