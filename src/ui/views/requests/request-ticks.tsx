import { Check, ChevronRight } from 'lucide-react';
import type { Phases } from '../../narration/request-phases.ts';
import { MajorityMark } from '../../widgets/majority-mark.tsx';

const PHASES = [
  ['At the leader', 'Leader'],
  ['Copies', 'Copies'],
  ['Committed', 'Commit'],
] as const;

interface RequestTicksProps {
  readonly phases: Phases;
  /** The hue of the entry's term. */
  readonly color: string | undefined;
}

/** The phases of a write in a row. Those that are done have a tick, and the current one is bold. */
export function RequestTicks({ phases: { doneCount, copies }, color }: RequestTicksProps) {
  return PHASES.map(([label, short], place) => {
    const state = place < doneCount ? 'done' : place === doneCount ? 'current' : 'ahead';
    const hasDots = label === 'Copies' && copies.length > 0;
    return (
      <span key={label} className="request-phase" data-state={state} style={{ color }}>
        {place > 0 && <ChevronRight className="phase-arrow" size={14} aria-hidden="true" />}
        {state === 'done' && !hasDots && <Check size={14} strokeWidth={3} aria-hidden="true" />}
        <span className="phase-label" data-short={short}>
          <span>{label}</span>
        </span>
        {hasDots && <MajorityMark tallies={copies} unit="copy" />}
      </span>
    );
  });
}
