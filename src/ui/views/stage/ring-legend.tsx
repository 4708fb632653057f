import { type CSSProperties, type ReactNode, useLayoutEffect, useRef } from 'react';
import { noTermHues } from '../../../core/timeline/view/term-hues.ts';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { MajorityMark } from '../../widgets/majority-mark.tsx';
import { drawBurst, drawMessage, type MessageShape } from './message-mark.ts';
import { createInk } from '../../widgets/ink.ts';
import { CountedRing, DissentMark, JointHalves, PendingMark } from './member-marks.tsx';
import { ClockMark, DiskMark, SlowMark } from './rim-marks.tsx';
import { LostCross } from './link-marks.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './legend.css';

const plain: MessageShape = { form: 'ballot', hollow: false, crossed: false, dashed: false, ticks: [], term: 1 };
const heartbeat: MessageShape = { ...plain, form: 'heartbeat' };

const nodeSamples: readonly (readonly [status: string, meaning: string])[] = [
  ['follower', 'Follower'],
  ['candidate', 'Candidate. The fill is its share of the votes for a majority.'],
  ['leader', 'Leader'],
  ['old', 'Pale: a leader that is replaced, or reaches no majority.'],
  ['paused', 'Paused: it handles nothing now.'],
  ['down', 'Down'],
  ['halted', 'Halted: it refuses to continue.'],
];

const messageSamples: readonly (readonly [shape: MessageShape, meaning: string])[] = [
  [plain, 'Vote request'],
  [{ ...plain, hollow: true }, 'Vote granted. Every reply is hollow.'],
  [{ ...plain, hollow: true, crossed: true }, 'Vote refused. A cross is always a refusal.'],
  [{ ...plain, dashed: true }, 'Pre-vote request'],
  [heartbeat, 'Heartbeat. Under a load, entries and their replies are dots, too.'],
  [{ ...plain, form: 'entries', ticks: [1, 1] }, 'Log entries, one line each'],
  [{ ...plain, form: 'check', hollow: true }, 'The follower has the entries on disk.'],
  [{ ...plain, form: 'block' }, 'Snapshot'],
  [{ ...plain, form: 'arrow' }, 'Start an election now, for a transfer of leadership'],
  [{ ...plain, form: 'client', term: undefined }, 'Request of a client'],
];

const linkSamples: readonly (readonly [marks: Readonly<Record<`data-${string}`, string>>, meaning: string])[] = [
  [{ 'data-fault': 'lossy' }, 'Dots: the link loses, repeats or reorders messages.'],
  [{ 'data-fault': 'slow' }, 'A thick line: the link is slow. The number is its latency.'],
  [{ 'data-state': 'flapping' }, 'Red dashes: the link goes down and up.'],
];

/** The meaning of all marks on the stage. */
export function RingLegend() {
  return (
    <div className="ring-legend">
      <h2>Legend</h2>
      <Translatable as="p">
        <ExplainedText text="Colour and number show the term. A write is a chip with its key and value: dashed until it is committed, then filled and locked on the leader." />
      </Translatable>
      <ul>
        {nodeSamples.map(([status, meaning]) => (
          <Sample key={status} meaning={meaning}>
            <NodeSample status={status} />
          </Sample>
        ))}
        <li>
          <MajorityMark tallies={[{ count: 1, voters: 3 }]} unit="vote" />
          <Translatable>
            <ExplainedText text="A dot for each voter, filled if it has voted or has a copy. A majority reaches the line. Two rows: the old and the new voters." />
          </Translatable>
        </li>
        <Sample meaning="Time until its election timer runs out. Around a leader: its lease. A badge says when the lease ends, or until when a new leader waits for an earlier one.">
          <circle className="timer-sample" r={9} pathLength={100} strokeDasharray="60 40" transform="rotate(125)" />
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
      <h3>Members</h3>
      <ul>
        <Sample meaning="A change is not committed yet. With + the node joins the voters, with − it leaves them or the cluster, and with L it becomes a learner.">
          <PendingMark membership="outsider" />
        </Sample>
        <Sample meaning="The nodes disagree, and this one has other members in its configuration.">
          <DissentMark />
        </Sample>
        <Sample meaning="The nodes disagree, and the selected one counts this voter.">
          <CountedRing sets="only" radius={9} />
        </Sample>
        <Sample meaning="The selected node has a joint configuration. Left half: one of its old voters. Right half: one of its new voters.">
          <CountedRing sets="both" radius={9} />
        </Sample>
        <Sample meaning="The same halves inside a node: its place in its own joint configuration.">
          <NodeSample status="follower" />
          <JointHalves sets="both" radius={4.5} />
        </Sample>
      </ul>
      <h3>Messages</h3>
      <ul>
        {messageSamples.map(([shape, meaning]) => (
          <li key={meaning}>
            <CanvasSample shape={shape} />
            <Translatable>
              <ExplainedText text={meaning} />
            </Translatable>
          </li>
        ))}
        <li>
          <CanvasSample shape={undefined} />
          <Translatable>A message was lost, or its receiver is down.</Translatable>
        </li>
        <li className="faded-sample">
          <CanvasSample shape={heartbeat} />
          <Translatable>Faded: its receiver is down.</Translatable>
        </li>
      </ul>
      <h3>Network</h3>
      <ul>
        <Sample meaning="The network is cut here. Nodes reach only those on their own island.">
          <line className="cut-line" x1={-14} x2={14} />
        </Sample>
        <Sample meaning="A cross: real nodes have lost their connection. Heal does not restore it.">
          <g className="link" data-state="lost">
            <line className="link-line" x1={-14} x2={14} />
            <LostCross x={0} y={0} angle={0} />
          </g>
        </Sample>
        {linkSamples.map(([marks, meaning]) => (
          <Sample key={meaning} meaning={meaning}>
            <g className="link" {...marks}>
              <line className="link-line" x1={-14} x2={14} />
            </g>
          </Sample>
        ))}
      </ul>
    </div>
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
      <Translatable>
        <ExplainedText text={meaning} />
      </Translatable>
    </li>
  );
}

function NodeSample({ status }: { readonly status: string }) {
  const role = status === 'old' ? 'leader' : status;
  return (
    <g className="node" data-status={role} data-role={role} data-trouble={status === 'old' ? status : undefined}>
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
