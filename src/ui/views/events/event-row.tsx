import {
  ArrowDownToLine,
  CircleAlert,
  CircleCheck,
  CircleDashed,
  CircleX,
  Crown,
  Dot,
  Lock,
  type LucideIcon,
  Power,
  Send,
  Users,
  Vote,
  Zap,
} from 'lucide-react';
import { memo } from 'react';
import type { Operation } from '../../../core/kv/command.ts';
import { describeLeaderChange, markIfLate } from '../../../core/timeline/describe/describe.ts';
import { type EventBody, type TimelineEvent, timeOf } from '../../../core/timeline/events/event.ts';
import type { LeaderChange } from '../../../core/timeline/view/view.ts';
import { describeOnScreen } from '../../../play/narration/names/event-words.ts';
import { isMainEvent } from './main-events.ts';
import { secondsOf } from '../../../core/base/text.ts';

interface EventRowProps {
  readonly event: TimelineEvent;
  /** For an election: how long no write could be committed. */
  readonly leaderChange: LeaderChange | undefined;
  /** For the end of a request: what it asked for. */
  readonly operation: Operation | undefined;
  readonly position: number;
  readonly row: number;
  /** The colour of its term, if it has one. */
  readonly color: string | undefined;
  /** True if the screen shows the cluster just after this event. */
  readonly isShown: boolean;
  readonly isFile: boolean;
  readonly isReal: boolean;
}

/** One event of the list. Its text wraps. */
export const EventRow = memo(function EventRow(props: EventRowProps) {
  const { event, leaderChange, position, row, color, isShown, isFile, isReal, operation } = props;
  const { text, section } = describeOnScreen(event, { isFile, isReal, operation });
  const isMain = isMainEvent(event);
  const isBroken = isFailure(event.event);
  const Icon = isBroken ? CircleX : isMain ? (icons[event.event.type] ?? CircleAlert) : Dot;
  const isTurn = leaderChange !== undefined || (isMain && event.event.type === 'action');
  return (
    <div
      id={eventRowId(position)}
      className={`event${isShown ? ' shown' : ''}${isBroken ? ' broken' : ''}`}
      role="option"
      aria-selected={isShown}
      aria-posinset={row + 1}
      aria-setsize={-1}
      data-position={position}
      data-weight={isTurn ? 'turn' : isMain ? undefined : 'detail'}
    >
      <span className="event-time">{secondsOf(timeOf(event))}</span>
      <Icon size={16} aria-hidden="true" style={isBroken ? undefined : { color }} />
      <span className="event-text">
        {leaderChange === undefined
          ? text
          : markIfLate(`${leaderChange.leader} leads term ${leaderChange.term}`, event)}
      </span>
      {section !== undefined && <span className="event-section">{section}</span>}
      {leaderChange !== undefined && <span className="event-cost">{describeLeaderChange(leaderChange)}</span>}
    </div>
  );
});

export function eventRowId(position: number): string {
  return `event-${position}`;
}

const icons: Partial<Readonly<Record<EventBody['type'], LucideIcon>>> = {
  action: Zap,
  started: Power,
  'became-pre-candidate': CircleDashed,
  'became-candidate': CircleDashed,
  'vote-cast': Vote,
  'became-leader': Crown,
  'transfer-started': Crown,
  'became-follower': ArrowDownToLine,
  'snapshot-installed': ArrowDownToLine,
  'configuration-changed': Users,
  removed: Users,
  'node-left': Users,
  'request-submitted': Send,
  'commit-advanced': Lock,
  'request-ended': CircleCheck,
  note: Dot,
  'role-unknown': Dot,
};

function isFailure(event: EventBody): boolean {
  if (event.type === 'message-sent') return event.delivery !== 'sent';
  if (event.type === 'request-ended') return event.outcome.type !== 'committed';
  return event.type === 'halted';
}
