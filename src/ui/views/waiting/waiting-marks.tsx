import { Ban, Mail, Pause } from 'lucide-react';
import type { ReactElement } from 'react';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import type { MessageView } from '../../../core/timeline/view/view.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { usePlayground } from '../../state/hooks.ts';
import {
  angleOn,
  between,
  type Box,
  distance,
  laneOf,
  pathOf,
  type Point,
  type StageLayout,
} from '../stage/geometry.ts';
import { shapeOf } from '../stage/message-mark.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { faceOf, measureFace, measureTerm } from './chip-face.ts';
import { centerOf, CHIP_HEIGHT, discOf, type Stack } from './stacks.ts';
import type { Waiting } from './use-waiting.ts';
import type { Arrangement } from './arrangement.ts';
import './waiting.css';

export function useHue({ message }: MessageView): string {
  const { term } = shapeOf(message);
  return usePlayground(({ view }) => (term === undefined ? 'var(--ink)' : termColor(term, view.termHues)));
}

export function moveTo({ x, y }: Point): string {
  return `translate(${x} ${y})`;
}

/** A chip around the origin. A request is filled, a reply is outlined, and the hue is the term. */
export function ChipMark({ sent, reason, change }: Waiting): ReactElement {
  const { labels, hide } = useEmphasis();
  const face = faceOf(sent, labels, change);
  const color = useHue(sent);
  const width = measureFace(face);
  const termWidth = hide.includes('terms') ? 0 : measureTerm(face.term);
  const [right, top] = [width / 2, -CHIP_HEIGHT / 2];
  const signs = [
    ...(sent.isHeld === true ? [{ name: 'held', Icon: Pause }] : []),
    ...(reason === undefined ? [] : [{ name: 'blocked', Icon: Ban }]),
  ];
  return (
    <g
      className="chip-mark"
      style={{ color }}
      data-look={signs.length > 0 ? 'stopped' : face.isReply ? 'reply' : 'request'}
    >
      <rect className="chip-hull" x={0.5 - right} y={top + 0.5} width={width - 1} height={CHIP_HEIGHT - 1} rx={7} />
      <text x={1 - termWidth / 2} y={5}>
        <tspan className="chip-sender">{face.sender}</tspan>
        <tspan dx={5}>{face.content}</tspan>
      </text>
      {termWidth > 0 && (
        <>
          <path className="chip-divider" d={`M${right - termWidth},-7v14`} />
          <text className="chip-term" x={right - termWidth / 2 - 1} y={4.5}>{`t${face.term}`}</text>
        </>
      )}
      {signs.map(({ name, Icon }) => (
        <g
          key={name}
          className="chip-sign"
          data-sign={name}
          transform={moveTo({ x: name === 'held' ? -right : right, y: top + 4 })}
        >
          <circle r={8} />
          <Icon x={-5} y={-5} size={10} strokeWidth={3} />
        </g>
      ))}
    </g>
  );
}

/** The number of messages to one receiver, around the origin. */
export function CountMark({ total }: { readonly total: number }): ReactElement {
  const width = 26 + Math.ceil(measureWidth(String(total), 'sans', 12));
  return (
    <g className="count-mark" aria-hidden="true">
      <rect x={-width / 2} y={-11} width={width} height={22} rx={7} />
      <Mail x={5 - width / 2} y={-6} size={12} strokeWidth={2.5} />
      <text x={7} y={4}>
        {total}
      </text>
    </g>
  );
}

/** The ground of each stack, which is only behind its chips. It has a tail that points at the receiver, as a speech bubble has. */
export function StackMarks({ layout, stacks }: Pick<Arrangement, 'layout' | 'stacks'>): ReactElement {
  return (
    <g className="stack-marks">
      {stacks.map((stack) => (
        <g key={stack.to}>
          {[...stack.chips].map(([messageId, box]) => (
            <rect key={messageId} {...box} rx={7} />
          ))}
          <path d={outlineTail(layout, stack)} />
        </g>
      ))}
    </g>
  );
}

function outlineTail(layout: StageLayout, { to, anchor: { side }, box: whole, chips }: Stack): string {
  const center = layout.places.get(to) ?? whole;
  const measure = (chip: Box): number => distance(center, { x: whole.x, y: centerOf(chip).y });
  const [box = whole] = [...chips.values()].sort((one, other) => measure(one) - measure(other));
  const within = (at: number, start: number, length: number): number =>
    Math.max(start + CHIP_HEIGHT / 2, Math.min(at, start + length - CHIP_HEIGHT / 2));
  if (side === 'above' || side === 'below') {
    // A longer tail would cross the label or the badge of the node.
    const [y, length] = side === 'above' ? [box.y + box.height, 6] : [box.y, -6];
    return `M${within(center.x, box.x, box.width) - 6},${y}l6,${length}l6,${-length}z`;
  }
  const base = { x: side === 'left' ? box.x + box.width : box.x, y: within(center.y, box.y, box.height) };
  const tip = between(center, base, (discOf(layout, to, center).width / 2 - 2) / distance(center, base));
  return `M${base.x},${base.y - 4}L${tip.x},${tip.y}L${base.x},${base.y + 4}z`;
}

/** The dashed line from the sender of a message to its receiver. */
export function WayMark({
  layout,
  sent,
}: {
  readonly layout: StageLayout;
  readonly sent: MessageView;
}): ReactElement | undefined {
  const color = useHue(sent);
  const lane = laneOf(layout, sent.from, sent.to);
  return (
    lane && (
      <g className="waiting-way" style={{ color }}>
        <path d={pathOf(lane)} strokeDasharray="3 6" />
        <path d="M-9,-5L-2,0L-9,5" transform={`${moveTo(lane.to)} rotate(${angleOn(lane, 1)})`} />
      </g>
    )
  );
}
