import { useState } from 'react';
import { causeOf } from '../../../core/timeline/causes/causes.ts';
import { describeLeaderChange } from '../../../core/timeline/describe/describe.ts';
import { leaderChangeAt } from '../../../core/timeline/view/view.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { WhatIfButton } from '../actions/branch-items.tsx';
import { MessageFields } from '../message-fields.tsx';
import { OutageCostButton } from './outage-cost-button.tsx';
import type { EventIndex } from './event-index.ts';
import { describeOnScreen, findOperation } from '../../../play/narration/names/event-words.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import { explainReason } from './explain-event.tsx';
import { WatchAgain } from './leader-change.tsx';
import { EventDecisionLink } from '../decision/decision-link.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { useKeptFocus } from '../../widgets/use-kept-focus.ts';

/** Explains the selected event. While the clock is paused it explains the last one, so that each step is explained. */
export function SelectedEvent({ index }: { readonly index: EventIndex }) {
  const timeline = usePlayground((playground) => playground.timeline);
  const cursor = usePlayground((playground) => playground.cursor);
  const isPaused = usePlayground(({ clock }) => !clock.playing);
  const [pause, setPause] = useState({ isPaused, length: timeline.length });
  if (pause.isPaused !== isPaused) setPause({ isPaused, length: timeline.length });
  const position = cursor ?? (isPaused ? timeline.length - 1 : undefined);
  if (position === undefined || timeline.at(position) === undefined) return null;
  const isListed = index.lists(position);
  // A pause falls after any event. Only a step or a selection asks for a hidden one.
  if (cursor === undefined && timeline.length === pause.length && !isListed) {
    return (
      <p className="explained hint" role="status">
        <Translatable>Click an event, or take a step, to see why it happens.</Translatable>
      </p>
    );
  }
  return <Explanation position={position} isListed={isListed} />;
}

function Explanation({ position, isListed }: { readonly position: number; readonly isListed: boolean }) {
  const actions = useActions();
  const timeline = usePlayground((playground) => playground.timeline);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const origin = usePlayground((playground) => contextOf(playground).origin);
  const isReplaying = usePlayground(({ playback }) => playback?.isPlaying === true);
  const keptFocus = useKeptFocus();
  const event = timeline.at(position);
  if (event === undefined) return null;
  const description = describeOnScreen(event, { isFile, isReal, operation: findOperation(event, timeline.view) });
  const change = leaderChangeAt(timeline.view, event);
  const cause = causeOf(timeline, position);
  const causing = cause === undefined ? undefined : timeline.at(cause);
  const sent = event.event.type === 'message-received' ? causing : event;
  return (
    <div className="explained" role="status" aria-live={isReplaying ? 'off' : 'polite'} {...keptFocus}>
      <div className="explained-head">
        <WhatIfButton index={position} />
        <Translatable as="strong">{description.text}.</Translatable>{' '}
        {!isListed && <span className="note">Not in the list.</span>}
      </div>
      <p>
        <Translatable>
          <ExplainedText text={explainReason(timeline, position, origin, description)} />
        </Translatable>{' '}
        {!isReplaying && <EventDecisionLink index={position} look="link" />}
      </p>
      {sent?.event.type === 'message-sent' && <MessageFields from={sent.actor} message={sent.event.message} />}
      {change !== undefined && (
        <p>
          <Translatable>{`${describeLeaderChange(change)}. `}</Translatable>
          <WatchAgain change={change} look="link" /> <OutageCostButton change={change} />
        </p>
      )}
      {causing !== undefined && (
        <p className="explained-cause">
          <span className="note">Cause: </span>
          <Button look="link" className="cause" title="Show this event" onClick={() => actions.rewind(cause)}>
            {describeOnScreen(causing, { isFile, isReal }).text}
          </Button>
        </p>
      )}
    </div>
  );
}
