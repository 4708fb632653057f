import { GripHorizontal, Server } from 'lucide-react';
import { type CSSProperties, type KeyboardEvent, type PointerEvent, useRef, useState } from 'react';
import { listed } from '../../../core/base/text.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import '../../views/emphasis.css';
import './majorities.css';

interface MajoritiesPictureProps {
  readonly servers: readonly string[];
  /** The names of the two majorities. */
  readonly labels: readonly string[];
}

/** Servers in a row, and two outlines of a majority that the reader moves along it. They always share a server. */
export function MajoritiesPicture({ servers, labels }: MajoritiesPictureProps) {
  const size = Math.floor(servers.length / 2) + 1;
  const [starts, setStarts] = useState([0, Math.min(1, servers.length - size - 1)]);
  const settled = starts.map((start) => Math.round(start));
  const shared = servers.slice(Math.max(...settled), Math.min(...settled) + size);
  return (
    <figure
      className="scene majorities"
      aria-label="Two majorities"
      style={{ '--servers': servers.length, '--size': size } as CSSProperties}
    >
      <div className="majorities-row">
        {servers.map((name) => (
          <div key={name} className="majorities-server" data-shared={shared.includes(name) ? '' : undefined}>
            <Server aria-hidden="true" />
            <strong>{name}</strong>
          </div>
        ))}
        {[...starts.entries()].map(([which, start]) => (
          <Outline
            key={which}
            label={labels[which] ?? ''}
            side={which === 0 ? 'top' : 'bottom'}
            servers={servers}
            size={size}
            start={start}
            onMove={(moved) => setStarts((before) => before.map((other, at) => (at === which ? moved : other)))}
          />
        ))}
      </div>
      <figcaption>
        <strong role="status">
          <Translatable>{`${listed(shared)} ${shared.length === 1 ? 'is' : 'are'} in both.`}</Translatable>
        </strong>
        <Translatable>{`To stay apart, they would need ${size} + ${size} servers. There are only ${servers.length}.`}</Translatable>
      </figcaption>
    </figure>
  );
}

interface OutlineProps {
  readonly label: string;
  /** Where its handle is. */
  readonly side: 'top' | 'bottom';
  readonly servers: readonly string[];
  /** The number of servers inside it. */
  readonly size: number;
  /** The position of its first server. It has a fraction during a drag. */
  readonly start: number;
  readonly onMove: (start: number) => void;
}

function Outline({ label, side, servers, size, start, onMove }: OutlineProps) {
  const grip = useRef<{ readonly x: number; readonly start: number }>(undefined);
  const [last, settled] = [servers.length - size, Math.round(start)];
  const moveTo = (wanted: number): void => onMove(Math.max(0, Math.min(last, wanted)));
  const drag = ({ clientX, currentTarget }: PointerEvent<HTMLElement>): void => {
    const serverPx = (currentTarget.parentElement?.clientWidth ?? 1) / servers.length;
    if (grip.current !== undefined) moveTo(grip.current.start + (clientX - grip.current.x) / serverPx);
  };
  const press = (event: KeyboardEvent): void => {
    const [before, after] = [settled - 1, settled + 1];
    const wanted = { ArrowLeft: before, ArrowDown: before, ArrowRight: after, ArrowUp: after, Home: 0, End: last }[
      event.key
    ];
    if (wanted === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    // Otherwise an arrow key would also go to another step.
    event.preventDefault();
    moveTo(wanted);
  };
  return (
    <div
      className="majorities-outline"
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={last}
      aria-valuenow={settled}
      aria-valuetext={listed(servers.slice(settled, settled + size))}
      data-side={side}
      style={{ '--start': start } as CSSProperties}
      onKeyDown={press}
      onPointerDown={({ clientX, currentTarget, pointerId }) => {
        currentTarget.setPointerCapture(pointerId);
        grip.current = { x: clientX, start };
      }}
      onPointerMove={drag}
      onLostPointerCapture={() => {
        grip.current = undefined;
        moveTo(settled);
      }}
    >
      <span>
        <GripHorizontal aria-hidden="true" />
        <span className="one-line">{label}</span>
      </span>
    </div>
  );
}
