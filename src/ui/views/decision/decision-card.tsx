import { type ReactNode, useLayoutEffect, useMemo, useRef } from 'react';
import type { Decision } from '../../../play/narration/decisions/decision.ts';
import { sourceOf } from '../../../play/narration/narrated.ts';
import { type DecisionWords, wordDecision } from '../../../play/narration/words/decision-words.ts';
import type { SabotageName } from '../../../core/raft/rules.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { DecisionSteps } from './decision-steps.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './decision-card.css';

interface DecisionCardProps {
  readonly words: DecisionWords | undefined;
  /** The title if there are no `words`. */
  readonly emptyTitle: string;
  /** The decision no longer tells the present. */
  readonly isEarlier: boolean;
  /** A screen reader announces each new decision. */
  readonly isAnnounced?: boolean;
  /** Beside the title. */
  readonly tools?: ReactNode;
  /** After the difference from Figure 2. */
  readonly differenceLink?: ReactNode;
  readonly onShowHarm?: ((rule: SabotageName) => void) | undefined;
  /** Below the effects. */
  readonly children?: ReactNode;
}

export function useDecisionWords(decision: Decision | undefined): DecisionWords | undefined {
  const store = usePlaygroundStore();
  return useMemo(() => {
    const shown = store.getState();
    return decision && wordDecision(decision, sourceOf(shown), shown.clock.file !== undefined);
  }, [store, decision]);
}

/** One decision of a node: its input, its checks and its effects. */
export function DecisionCard({
  words,
  emptyTitle,
  isEarlier,
  isAnnounced = false,
  tools,
  differenceLink,
  onShowHarm,
  children,
}: DecisionCardProps): ReactNode {
  const card = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = card.current;
    if (element === null || words === undefined) return undefined;
    // It also reports the first size, before the paint.
    const observer = new ResizeObserver(() => revealDeciding(element));
    observer.observe(element);
    return () => observer.disconnect();
  }, [words]);
  return (
    <div ref={card} className="decision-card">
      {tools}
      <div aria-live={isAnnounced ? 'polite' : 'off'} aria-atomic="true">
        <Translatable as="h2">
          {isEarlier && 'Earlier: '}
          {words?.title ?? emptyTitle}
        </Translatable>
        {words?.input !== undefined && (
          <Translatable as="p" className="note">
            {words.input}
          </Translatable>
        )}
        {words !== undefined && <DecisionSteps words={words} onShowHarm={onShowHarm} />}
        {words?.difference !== undefined && (
          <p className="note decision-difference">
            <Translatable>{words.difference}</Translatable> {differenceLink}
          </p>
        )}
        {children}
      </div>
    </div>
  );
}

/** The line about Figure 2 stays in sight if it covers at most this share of a low card. */
const MAX_PINNED_SHARE = 1 / 4;

/** Scrolls a low card just far enough for the check that matters. `scrollIntoView` would also move the page. */
function revealDeciding(card: HTMLElement): void {
  card.scrollTop = 0;
  const differencePx = card.querySelector('.decision-difference')?.getBoundingClientRect().height ?? 0;
  const isPinned = card.scrollHeight > card.clientHeight && differencePx <= card.clientHeight * MAX_PINNED_SHARE;
  card.toggleAttribute('data-pinned', isPinned);
  const check = (
    card.querySelector('[data-mark=broken]') ?? card.querySelector('li:has(strong)')
  )?.getBoundingClientRect();
  const title = card.querySelector('h2')?.getBoundingClientRect();
  if (check === undefined || title === undefined) return;
  const bottom = card.getBoundingClientRect().bottom - (isPinned ? differencePx : 0);
  card.scrollTop = Math.max(0, Math.min(check.bottom - bottom, check.top - title.bottom));
}
