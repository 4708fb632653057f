import { type CSSProperties, type ReactNode, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { noTermHues } from '../../../timeline/term-hues.ts';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { drawBurst, drawMessage, type MessageShape } from './message-mark.ts';
import { createInk } from '../../widgets/ink.ts';
import { ClockMark, DiskMark, SlowMark, VoteDot } from './node-mark.tsx';
import './legend.css';

const plain: MessageShape = { form: 'ballot', hollow: false, crossed: false, dashed: false, ticks: [], term: 1 };
const heartbeat: MessageShape = { ...plain, form: 'heartbeat' };

const nodeSamples: readonly (readonly [status: string, meaning: string])[] = [
  ['follower', 'Follower'],
  ['candidate', 'Candidate. The fill is its share of the votes for a majority.'],
  ['leader', 'Leader'],
  ['paused', 'Paused: it handles nothing now.'],
  ['down', 'Down'],
  ['halted', 'Halted: it refuses to go on.'],
];

const messageSamples: readonly (readonly [shape: MessageShape, meaning: string])[] = [
  [plain, 'Vote request'],
  [{ ...plain, hollow: true }, 'Vote granted. Every reply is hollow.'],
  [{ ...plain, hollow: true, crossed: true }, 'Vote refused. A cross is always a refusal.'],
  [{ ...plain, dashed: true }, 'Pre-vote request'],
  [heartbeat, 'Heartbeat'],
  [{ ...plain, form: 'entries', ticks: [1, 1] }, 'Log entries, one line each'],
  [{ ...plain, form: 'block' }, 'Snapshot'],
  [{ ...plain, form: 'arrow' }, 'Start an election now, for a transfer of leadership'],
  [{ ...plain, form: 'client', term: undefined }, 'Request of a client'],
];

const linkSamples: readonly (readonly [marks: Readonly<Record<`data-${string}`, string>>, meaning: string])[] = [
  [{ 'data-severed': '' }, 'Faint dots: the link is cut by a split.'],
  [{ 'data-fault': 'lossy' }, 'Bold dots: the link loses, repeats or reorders messages.'],
  [{ 'data-fault': 'slow' }, 'Dashes: the link is slow.'],
  [{ 'data-state': 'flapping' }, 'Red dashes: the link goes down and up.'],
];

/** A button that opens the meaning of all marks on the ring. The ring stays usable. */
export function RingLegend() {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    if (!isOpen) return undefined;
    const close = (event: KeyboardEvent): void => {
      if (event.key === 'Escape') setOpen(false);
    };
    addEventListener('keydown', close);
    return () => removeEventListener('keydown', close);
  }, [isOpen]);
  return (
    <>
      <button
        type="button"
        className="button quiet legend-button"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {isOpen ? 'Close legend' : 'Legend'}
      </button>
      {isOpen && (
        <section className="ring-legend" aria-label="Legend of the ring">
          <p>
            <ExplainedText text="Colour and number show the term." />
          </p>
          <ul>
            {nodeSamples.map(([status, meaning]) => (
              <Sample key={status} meaning={meaning}>
                <NodeSample status={status} />
              </Sample>
            ))}
            <Sample meaning="Time until its election timer runs out. Around a leader: its lease.">
              <circle className="timer-sample" r={9} pathLength={100} strokeDasharray="65 35" transform="rotate(-90)" />
            </Sample>
            <Sample meaning="Votes for a candidate: granted, refused, no answer yet.">
              <VoteDot x={-10} y={0} vote />
              <VoteDot x={0} y={0} vote={false} />
              <VoteDot x={10} y={0} vote={undefined} />
            </Sample>
            <Sample meaning="A disk write. Struck out: the disk has a fault.">
              <DiskMark isBad={false} />
            </Sample>
            <Sample meaning="The node handles messages slowly.">
              <SlowMark />
            </Sample>
            <Sample meaning="Its clock runs fast, or slow if its hand points left.">
              <ClockMark isFast />
            </Sample>
          </ul>
          <h3>Messages</h3>
          <ul>
            {messageSamples.map(([shape, meaning]) => (
              <li key={meaning}>
                <CanvasSample shape={shape} />
                <span>
                  <ExplainedText text={meaning} />
                </span>
              </li>
            ))}
            <li>
              <CanvasSample shape={undefined} />A message was lost, or its receiver is down.
            </li>
            <li className="faded-sample">
              <CanvasSample shape={heartbeat} />
              Faded: its receiver is down.
            </li>
          </ul>
          <h3>Network</h3>
          <ul>
            <Sample meaning="Shaded: one side of a split. Its nodes reach only each other.">
              <rect className="split-side" x={-14} y={-10} width={28} height={20} />
              <line className="split-reach" x1={14} y1={-10} x2={14} y2={10} />
            </Sample>
            {linkSamples.map(([marks, meaning]) => (
              <Sample key={meaning} meaning={meaning}>
                <g className="link" {...marks}>
                  <line className="link-line" x1={-14} x2={14} />
                </g>
              </Sample>
            ))}
          </ul>
        </section>
      )}
    </>
  );
}

function Sample({ meaning, children }: { readonly meaning: string; readonly children: ReactNode }) {
  return (
    <li>
      <svg
        viewBox="-16 -12 32 24"
        width="32"
        height="24"
        aria-hidden="true"
        style={{ '--hue': 'var(--term-0)' } as CSSProperties}
      >
        {children}
      </svg>
      <span>
        <ExplainedText text={meaning} />
      </span>
    </li>
  );
}

function NodeSample({ status }: { readonly status: string }) {
  return (
    <g className="node" data-status={status} data-role={status}>
      <circle className="node-hull" r={9} />
      {status === 'candidate' && <path className="node-votes" d="M-8,0 A8,8 0 0 0 8,0 Z" />}
      {status === 'paused' && <circle r={8} fill="url(#hatch)" />}
    </g>
  );
}

/** A mark that the ring draws on its canvas. Undefined: a lost message. */
function CanvasSample({ shape }: { readonly shape: MessageShape | undefined }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    const element = canvas.current;
    const context = element?.getContext('2d');
    if (!element || !context) return undefined;
    const draw = (): void => {
      const scale = devicePixelRatio;
      // This also clears the canvas.
      element.width = 32 * scale;
      element.height = 24 * scale;
      context.scale(scale, scale);
      context.translate(16, 12);
      if (shape === undefined) drawBurst(context, 0.4, ink);
      else drawMessage(context, shape, ink, noTermHues);
    };
    const { ink, dispose } = createInk(document.body, draw);
    draw();
    return dispose;
  }, [shape]);
  return <canvas ref={canvas} aria-hidden="true" />;
}
