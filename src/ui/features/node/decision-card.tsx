import { ChevronLeft, ChevronRight } from 'lucide-react';
import { type ReactNode, useLayoutEffect, useMemo, useRef } from 'react';
import { durationOf, secondsOf } from '../../../base/text.ts';
import { parseBoxLine } from '../../../cluster/commands/typed-line.ts';
import type { Decision } from '../../../narration/decisions/decision.ts';
import { findDecidingTurn } from '../../../narration/decisions/deciding-turns.ts';
import type { Turn } from '../../../timeline/analysis/turns.ts';
import { sourceOf } from '../../../narration/narrated.ts';
import { wordDecision } from '../../../narration/words/decision-words.ts';
import type { SabotageName } from '../../../raft/rules.ts';
import type { NodeId } from '../../../raft/types.ts';
import { useActions, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import { showTurn } from '../../state/inspection.ts';
import { runOnPage } from '../../state/run-on-page.ts';
import { DecisionSteps } from '../../views/decision/decision-steps.tsx';
import { Button, IconButton } from '../../widgets/button.tsx';
import { canVisitHarm, visitHarm } from './visit-harm.ts';

export interface DecisionCardProps {
  readonly node: NodeId;
  readonly decision: Decision | undefined;
  readonly isPlaying: boolean;
  readonly isEarlier: boolean;
}

export function DecisionCard({ node, decision, isPlaying, isEarlier }: DecisionCardProps): ReactNode {
  const store = usePlaygroundStore();
  const actions = useActions();
  const page = { store, actions };
  const turn = decision?.turn;
  const words = useMemo(() => {
    const shown = store.getState();
    return decision && wordDecision(decision, sourceOf(shown), shown.clock.file !== undefined);
  }, [store, decision]);
  const canLeave = usePlayground((playground) =>
    canVisitHarm(playground, words?.checks.find(({ sabotage }) => sabotage !== undefined)?.sabotage),
  );
  const card = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = card.current;
    if (element === null || words === undefined) return undefined;
    revealDeciding(element);
    const observer = new ResizeObserver(() => revealDeciding(element));
    observer.observe(element);
    return () => observer.disconnect();
  }, [words]);
  const isHalfway = usePlayground(({ view }) => !isPlaying && view.eventCount < (turn?.to ?? 0));
  const isWhole = usePlayground(({ timeline }) => timeline.first === 0);
  const showHarm = (rule: SabotageName): void => {
    if (isPlaying && turn !== undefined) showTurn(page, turn);
    actions.attempt(() => visitHarm(page, rule));
  };
  return (
    <div ref={card} className="decision-card">
      <div className="decision-arrows">
        {turn !== undefined && (
          <Button look="quiet" title="Show the moment of this decision" onClick={() => showTurn(page, turn)}>
            {isEarlier ? <Age atUs={turn.atUs} /> : `${secondsOf(turn.atUs)} s`}
          </Button>
        )}
        <Arrow node={node} turn={turn} direction={-1} />
        <Arrow node={node} turn={turn} direction={1} />
      </div>
      <div aria-live={isPlaying ? 'off' : 'polite'} aria-atomic="true">
        <h2>
          {isEarlier && 'Earlier: '}
          {words?.title ?? (isWhole ? 'No decision yet' : 'No decision in the recent events')}
        </h2>
        {words?.input !== undefined && <p className="note">{words.input}</p>}
        {words !== undefined && <DecisionSteps words={words} onShowHarm={canLeave ? showHarm : undefined} />}
        {words?.difference !== undefined && <Difference text={words.difference} />}
        {isHalfway && <p className="note">At the moment shown, only a part of this has happened.</p>}
      </div>
    </div>
  );
}

/** The line about Figure 2 stays in sight if it covers at most this share of a low card. */
const MAX_PINNED_SHARE = 1 / 3;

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

/** Says how the decision differs from Figure 2, and offers a cluster without that difference. */
function Difference({ text }: { readonly text: string }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const canLeave = usePlayground(({ clock, challenge }) => (clock.file ?? challenge) === undefined);
  const startPaper = async (): Promise<void> => {
    const shown = store.getState();
    const parsed = parseBoxLine(`reset paper nodes ${shown.config.nodes}`, shown.view);
    if ('error' in parsed) throw new Error(parsed.error);
    await runOnPage(shown, actions, parsed.command);
    actions.notify('info', 'This new cluster appends no no-op, and moves nextIndex as in Figure 2.');
  };
  return (
    <p className="note decision-difference">
      {text}{' '}
      {canLeave && (
        <Button look="link" title="Start a new cluster with “reset paper”" onClick={() => actions.attempt(startPaper)}>
          Try the paper’s version
        </Button>
      )}
    </p>
  );
}

const AGE_INTERVAL_MS = 500;

function Age({ atUs }: { readonly atUs: number }) {
  return useThrottledSelector(({ shownUs }) => `${durationOf(Math.max(0, shownUs - atUs))} ago`, AGE_INTERVAL_MS);
}

interface ArrowProps {
  readonly node: NodeId;
  readonly turn: Turn | undefined;
  readonly direction: -1 | 1;
}

/** It keeps the focus at the first and the last decision, which a disabled button would lose. */
function Arrow({ node, turn, direction }: ArrowProps) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const timeline = usePlayground((playground) => playground.timeline);
  const start = usePlayground(({ view }) => (direction === 1 ? (turn?.to ?? view.eventCount) : (turn?.from ?? 0) - 1));
  // The search can pass thousands of heartbeats, so it runs again only if the timeline has changed on its side.
  const end = usePlayground((shown) => (direction === 1 ? shown.timeline.length - 1 : shown.timeline.first));
  const next = useMemo(
    () => ((end - start) * direction < 0 ? undefined : findDecidingTurn(timeline, node, start, direction)),
    [timeline, node, start, end, direction],
  );
  return (
    <IconButton
      icon={direction === 1 ? ChevronRight : ChevronLeft}
      label={direction === 1 ? 'Later decision' : 'Earlier decision'}
      aria-disabled={next === undefined}
      onClick={() => {
        if (next !== undefined) showTurn({ store, actions }, next);
      }}
    />
  );
}
