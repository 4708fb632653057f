import { Popover } from 'radix-ui';
import { useState } from 'react';
import { isSimulated } from '../../../cluster/cluster-control.ts';
import { usePlayground, useThrottledSelector } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import { Button } from '../../widgets/button.tsx';
import type { CaptionText } from '../../narration/news.ts';
import { headlineOf } from '../../narration/headline.ts';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { selectTurn, usePacedCaption, WORD_INTERVAL_MS } from './word-pace.ts';
import './why.css';

const Why = lazyPart('The explanation', async () => (await import('./why.tsx')).Why);

/** The state of the cluster. */
export function Headline() {
  const { hide } = useEmphasis();
  const [title, detail, isBroken] = useThrottledSelector(
    (playground) => Object.values(headlineOf(playground, hide)).join('\n'),
    WORD_INTERVAL_MS,
    selectTurn,
  ).split('\n');
  const isPast = usePlayground(
    ({ cursor, clock }) => cursor !== undefined && (isSimulated(clock) || clock.real !== undefined),
  );
  return (
    <>
      <h2 data-broken={isBroken === 'true' ? '' : undefined}>{title}</h2>
      <p>
        {isPast && <span className="past-mark">Past</span>}
        {detail}
      </p>
    </>
  );
}

/** The latest news. "Why?" keeps the explanation of the moment of its click, while the cluster goes on. */
export function Caption() {
  const caption = usePacedCaption();
  const { text } = caption;
  const [asked, setAsked] = useState<CaptionText>();
  return (
    <Popover.Root open={asked !== undefined} onOpenChange={(isOpen) => setAsked(isOpen ? caption : undefined)}>
      <Popover.Anchor asChild>
        <p>
          <span>
            {text
              .split(/\b(n\d+)\b/)
              .map((part, place) => (place % 2 === 0 ? part : <b key={`${part} ${String(place)}`}>{part}</b>))}
          </span>{' '}
          <Popover.Trigger asChild>
            <Button look="link">Why?</Button>
          </Popover.Trigger>
        </p>
      </Popover.Anchor>
      <Popover.Portal>
        <Popover.Content
          className="popover why"
          aria-label="Why?"
          side="top"
          sideOffset={8}
          collisionPadding={8}
          onCloseAutoFocus={keepMovedFocus}
        >
          {asked && <Why isNeeded caption={asked} onDone={() => setAsked(undefined)} />}
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
