import { Check, ChevronRight } from 'lucide-react';
import type { Phases } from '../../../play/narration/moment/request-phases.ts';
import { MajorityMark } from '../../widgets/majority-mark.tsx';

const spokenStates = { done: 'done', current: 'under way', ahead: 'not yet' } as const;

interface RequestTicksProps {
  readonly phases: Phases;
  /** The hue of the entry's term. */
  readonly color: string | undefined;
  /** True to leave room for a long name. */
  readonly isShort: boolean;
}

/** The phases of a request in a row. Those that are done have a tick, and the current one is bold. */
export function RequestTicks({ phases: { list, doneCount }, color, isShort }: RequestTicksProps) {
  return list.map(({ label, short, dots }, place) => {
    const state = place < doneCount ? 'done' : place === doneCount ? 'current' : 'ahead';
    return (
      <span key={short} className="request-phase" data-state={state} style={{ color }}>
        {place > 0 && <ChevronRight className="phase-arrow" size={14} aria-hidden="true" />}
        {state === 'done' && dots === undefined && (
          <Check className="phase-tick" size={14} strokeWidth={3} aria-hidden="true" />
        )}
        <span className="phase-label" data-short={short}>
          <span>{isShort ? short : label}</span>
        </span>
        <span className="visually-hidden">{`: ${spokenStates[state]}. `}</span>
        {dots !== undefined && <MajorityMark tallies={dots.tallies} unit={dots.unit} />}
      </span>
    );
  });
}
