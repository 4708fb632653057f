import { Ban, Mail, Pause } from 'lucide-react';
import type { ReactElement } from 'react';
import { termColor } from '../../../timeline/view/term-hues.ts';
import type { MessageView } from '../../../timeline/view/view.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { usePlayground } from '../../state/hooks.ts';
import { angleOn, laneOf, pathOf, type Point, type Scene } from '../stage/geometry.ts';
import { shapeOf } from '../stage/message-mark.ts';
import { faceOf, measureFace, measureTerm } from './chip-face.ts';
import { CHIP_HEIGHT, findConnector } from './chip-slots.ts';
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

/** The number of messages without a chip, around the origin. */
export function CountMark({ label }: { readonly label: string }): ReactElement {
  // Beside chips, “+2” needs no envelope.
  const icon = label.startsWith('+') ? 0 : 12;
  const width = 14 + icon + 8 * label.length;
  return (
    <g className="count-mark" aria-hidden="true">
      <rect x={-width / 2} y={-11} width={width} height={22} rx={7} />
      {icon > 0 && <Mail x={5 - width / 2} y={-icon / 2} size={icon} strokeWidth={2.5} />}
      <text x={icon * 0.6} y={4}>
        {label}
      </text>
    </g>
  );
}

export function Connectors({ scene, waiting, slots }: Omit<Arrangement, 'counts'>): ReactElement {
  const lanes = waiting.flatMap(({ sent }) => {
    const box = slots.get(sent.messageId);
    return (box && findConnector(scene, sent.to, box)) ?? [];
  });
  return <path className="chip-connectors" d={lanes.map(pathOf).join('')} />;
}

/** The dashed line from the sender of a message to its receiver. */
export function WayMark({
  scene,
  sent,
}: {
  readonly scene: Scene;
  readonly sent: MessageView;
}): ReactElement | undefined {
  const color = useHue(sent);
  const lane = laneOf(scene, sent.from, sent.to);
  return (
    lane && (
      <g className="waiting-way" style={{ color }}>
        <path d={pathOf(lane)} strokeDasharray="3 6" />
        <path d="M-9,-5L-2,0L-9,5" transform={`${moveTo(lane.to)} rotate(${angleOn(lane, 1)})`} />
      </g>
    )
  );
}
