import type { ReactElement } from 'react';
import { listCarriedChanges } from '../../core/timeline/describe/configuration-brief.ts';
import type { AnyMessage } from '../../core/timeline/events/event.ts';
import { usePlayground } from '../state/hooks.ts';
import { countFirstVoters } from './logs/first-voters.ts';

/** Names the changes of members that a message carries, which its fields do not show. */
export function CarriedChanges({
  message,
  className,
}: {
  readonly message: AnyMessage;
  readonly className?: string;
}): ReactElement | null {
  const text = usePlayground((playground) =>
    listCarriedChanges(message, playground.view, countFirstVoters(playground))
      .map(({ index, brief }) => `Entry ${index} changes the members: ${brief}.`)
      .join(' '),
  );
  return text === '' ? null : <p className={className}>{text}</p>;
}
