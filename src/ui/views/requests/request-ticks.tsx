import { Check, ChevronRight } from 'lucide-react';
import type { Phases } from '../../../narration/moment/request-phases.ts';
import { MajorityMark } from '../../widgets/majority-mark.tsx';

/** A phase has another name until it ends, so that it does not read as done. */
const PHASES = [
  { label: 'At the leader', pending: 'To the leader', short: 'Leader' },
  { label: 'Copies', pending: 'Copies', short: 'Copies' },
  { label: 'Committed', pending: 'Commit', short: 'Commit' },
] as const;

const spokenStates = { done: 'done', current: 'under way', ahead: 'not yet' } as const;

interface RequestTicksProps {
  readonly phases: Phases;
  /** The hue of the entry's term. */
  readonly color: string | undefined;
  /** True to leave room for a long name. */
  readonly isShort: boolean;
}

/** The phases of a request in a row. Those that are done have a tick, and the current one is bold. */
export function RequestTicks({ phases: { doneCount, copies }, color, isShort }: RequestTicksProps) {
  return PHASES.map(({ label, pending, short }, place) => {
    const state = place < doneCount ? 'done' : place === doneCount ? 'current' : 'ahead';
    const hasDots = label === 'Copies' && copies.length > 0;
    return (
      <span key={label} className="request-phase" data-state={state} style={{ color }}>
        {place > 0 && <ChevronRight className="phase-arrow" size={14} aria-hidden="true" />}
        {state === 'done' && !hasDots && <Check size={14} strokeWidth={3} aria-hidden="true" />}
        <span className="phase-label" data-short={short}>
          <span>{isShort ? short : state === 'done' ? label : pending}</span>
        </span>
        <span className="visually-hidden">{`: ${spokenStates[state]}. `}</span>
        {hasDots && <MajorityMark tallies={copies} unit="copy" />}
      </span>
    );
  });
}
