import { CircleCheck, CircleHelp, CircleMinus, CircleX, History, Hourglass } from 'lucide-react';
import type { ReactNode } from 'react';
import { durationOf } from '../../../core/base/text.ts';
import { nameOf } from '../../../play/control/commands/print.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import type { RequestView } from '../../../core/timeline/view/view.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { accountOfRequest, wasOverwritten } from '../../../play/cluster-state/request.ts';
import { findEntry } from '../../../play/cluster-state/request-entry.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import { describeDetails, describeProgress } from '../../../play/narration/moment/request-status-words.ts';
import { chipLabel } from '../../../play/narration/names/followed-writes.ts';
import { findPhases, type Phases } from '../../../play/narration/moment/request-phases.ts';
import { RequestTicks } from './request-ticks.tsx';
import { useEmphasis } from '../../state/emphasis.ts';
import { findLabel } from '../../../play/narration/names/story-terms.ts';
import { hasStaleAnswer } from './stale-answer.ts';
import './requests.css';

const MAX_TITLE_VALUE = 500;
const LONG_NAME = 8;

function isClockPaused({ clock, cursor }: Playground): boolean {
  return !clock.playing && cursor === undefined && clock.file === undefined;
}

interface RequestLineProps {
  readonly request: RequestView;
  /** True to show the phases of a request in place of its sentence. */
  readonly hasTicks?: boolean;
  /** Replaces the usual sentence about its progress. */
  readonly sentence?: string;
  /** More facts, which the same click leads to. */
  readonly children?: ReactNode;
}

/** A request in one line. A click shows the moment of its outcome. */
export function RequestLine({ request, hasTicks = false, sentence, children }: RequestLineProps) {
  const { outcome, operation, submittedUs, endedUs } = request;
  const actions = useActions();
  const store = usePlaygroundStore();
  const progress = usePlayground((playground) =>
    describeProgress(contextOf(playground), request, isClockPaused(playground)),
  );
  // As text, because a new object would redraw the line for ever.
  const phases = usePlayground((playground) => {
    const found = hasTicks ? findPhases(contextOf(playground), request, isClockPaused(playground)) : undefined;
    return found && JSON.stringify(found);
  });
  const color = usePlayground((playground) => phases && findColor(request, playground));
  const details = usePlayground((playground) => describeDetails(contextOf(playground), request));
  const isOverwritten = usePlayground((playground) => wasOverwritten(playground, request));
  const showMoment = (): void => {
    const { stage } = accountOfRequest(contextOf(store.getState()), request);
    const deletion = stage.type === 'abandoned' ? stage.deletion : undefined;
    if (deletion === undefined) actions.playback.goTo(endedUs ?? submittedUs);
    else actions.rewind(deletion);
  };
  const result = outcome?.type === 'committed' ? outcome.result : undefined;
  // The line may cut these texts.
  const title = [
    nameOf(operation),
    phases && `${chipLabel(operation)} ${progress}`,
    details,
    result?.type === 'ok' && operation.type !== 'set' && result.value?.slice(0, MAX_TITLE_VALUE),
    result?.type !== 'ok' && result !== undefined && progress,
    isOverwritten && 'Its entry was overwritten. The client cannot know that.',
    'Click to see that moment.',
  ];
  return (
    <button
      type="button"
      className={`request ${outcome?.type ?? 'pending'}`}
      title={title.filter(Boolean).join('\n')}
      data-ticks={phases && (operation.type === 'get' ? 'read' : 'write')}
      onClick={showMoment}
    >
      {phases === undefined ? (
        <RequestSentence request={request} progress={sentence ?? progress} />
      ) : (
        <>
          <RequestName request={request} />
          <RequestTicks
            phases={JSON.parse(phases) as Phases}
            color={color}
            isShort={chipLabel(operation).length > LONG_NAME}
          />
        </>
      )}
      {children}
    </button>
  );
}

/** A request in a story, where the steps control the clock. */
export function PlainRequestLine({ request }: Pick<RequestLineProps, 'request'>) {
  const progress = usePlayground((playground) => describeProgress(contextOf(playground), request));
  const hasRegions = usePlayground(({ view }) => view.world.regions !== undefined);
  const isStale = usePlayground(({ view }) => hasStaleAnswer(request, view));
  const { submittedUs, endedUs } = request;
  return (
    <li className={`request ${request.outcome?.type ?? 'pending'}`}>
      <RequestSentence request={request} progress={isStale ? `${progress} It is stale.` : progress}>
        {hasRegions && endedUs !== undefined && <b className="request-duration">{durationOf(endedUs - submittedUs)}</b>}
      </RequestSentence>
    </li>
  );
}

function RequestSentence({ request, progress, children }: RequestLineProps & { readonly progress: string }) {
  const color = usePlayground((playground) => findColor(request, playground));
  const isStale = usePlayground(({ view }) => hasStaleAnswer(request, view));
  const Icon = isStale ? History : icons[classify(request)];
  return (
    <>
      <Icon size={16} style={{ color }} aria-hidden="true" />
      <span className="request-text">
        <RequestName request={request} /> <span className="request-outcome">{progress}</span>
        {children}
      </span>
    </>
  );
}

function RequestName({ request: { operation } }: Pick<RequestLineProps, 'request'>) {
  const label = findLabel(useEmphasis().labels, operation);
  return label === undefined ? (
    <code className="request-name">{chipLabel(operation)}</code>
  ) : (
    <q className="request-name">{label}</q>
  );
}

const icons = { pending: Hourglass, done: CircleCheck, unchanged: CircleMinus, refused: CircleX, unknown: CircleHelp };

function classify({ outcome }: RequestView): keyof typeof icons {
  if (outcome === undefined) return 'pending';
  if (outcome.type !== 'committed') return outcome.type === 'failed' ? 'refused' : 'unknown';
  if (outcome.result.type === 'ok') return 'done';
  return outcome.result.type === 'mismatch' ? 'unchanged' : 'refused';
}

/** Red for a refusal, otherwise the hue of the term of the request's entry, if it has one. */
function findColor(request: RequestView, { view, timeline }: Playground): string | undefined {
  const { outcome } = request;
  if (classify(request) === 'refused') return 'var(--broken)';
  const hasEntry = outcome === undefined || outcome.type === 'committed';
  const term = hasEntry ? findEntry({ view, timeline }, request)?.term : undefined;
  return term === undefined ? undefined : termColor(term, view.termHues);
}
