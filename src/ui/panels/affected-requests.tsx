import { Popover } from 'radix-ui';
import { memo, useCallback, useState } from 'react';
import { hasRun } from '../../cluster/cluster-control.ts';
import {
  type AffectedRequest,
  countAffectedRequests,
  findAffectedRequests,
  hasAttemptTimedOut,
} from '../../timeline/affected-requests.ts';
import { describeOperation } from '../../timeline/describe-message.ts';
import { describeLeaderChange } from '../../timeline/describe.ts';
import { describeUnsent, estimateUnsent } from '../../timeline/unsent-requests.ts';
import type { Interruption, LeaderChange } from '../../timeline/view.ts';
import { countOf, durationOf, pluralize, secondsOf } from '../../timeline/words.ts';
import { keepMovedFocus, useActions, usePlayground, useShown, useThrottledSelector } from '../hooks.ts';
import type { Playground } from '../store.ts';
import { describeCause, describeInterruption } from './leader-change.tsx';
import { OVERWRITTEN, wasOverwritten } from './request-list.tsx';
import '../styles/affected-requests.css';

const MAX_ROWS = 500;
/** Real time between two updates of an open list. */
const DRAW_EVERY_MS = 500;

interface AffectedRequestsProps {
  readonly change: LeaderChange;
  readonly onOpenChange?: (term: number, isOpen: boolean) => void;
}

/** A button that lists the requests that a change of leader delayed or failed, if there are any. */
export const AffectedRequests = memo(function AffectedRequests({ change, onOpenChange }: AffectedRequestsProps) {
  const unsent = useUnsent(change);
  const selectCount = useCallback(
    ({ liveTimeline }: Playground) => countAffectedRequests(liveTimeline, change),
    [change],
  );
  const count = useThrottledSelector(selectCount, DRAW_EVERY_MS);
  if (count <= 0) return null;
  return (
    <Popover.Root onOpenChange={(isOpen) => onOpenChange?.(change.term, isOpen)}>
      <Popover.Trigger
        className="affected-button"

        title={`List the requests that the change to term ${change.term} delayed or failed`}
      >
        {pluralize(count, 'request')}
        {unsent > 0 && `, ~${countOf(unsent)} unsent`}
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover affected"
          onCloseAutoFocus={keepMovedFocus}
          aria-label="Delayed and failed requests"
          align="start"
          sideOffset={4}
          collisionPadding={8}
        >
          <h2>{`Requests during the change to term ${change.term}`}</h2>
          <CostSummary change={change} />
          <RequestRows change={change} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
});

function useUnsent(change: LeaderChange): number {
  const select = useCallback(({ liveTimeline }: Playground) => estimateUnsent(liveTimeline, change), [change]);
  return useThrottledSelector(select, DRAW_EVERY_MS);
}

function CostSummary({ change }: AffectedRequestsProps) {
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  return (
    <>
      <p className="lead">
        {`${describeLeaderChange(change)}. `}
        <strong>{describeUnsent(timeline, change)}</strong>
      </p>
      {change.leaderlessUs > change.lostUs && (
        <p className="lead">
          The old leader refused new writes during the transfer, and their clients waited before they tried again.
        </p>
      )}
    </>
  );
}

/** A button that lists all changes of leader, because the scrubber has room for only a few. */
export function LeaderChangeList() {
  const actions = useActions();
  const [isOpen, setOpen] = useState(false);
  useShown('leader-changes', () => setOpen(true));
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  return (
    <Popover.Root open={isOpen} onOpenChange={setOpen}>
      <Popover.Trigger className="leader-changes-button" title="List each change of leader with its cost">
        Leader changes
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover affected leader-changes"
          onCloseAutoFocus={keepMovedFocus}
          aria-label="Leader changes"
          align="start"
          sideOffset={4}
          collisionPadding={8}
        >
          <header>
            <h2>Leader changes</h2>
            {!isFile && (
              <button type="button" onClick={() => actions.show('timing')}>
                Timeouts…
              </button>
            )}
          </header>
          <LeaderChangeRows />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

function LeaderChangeRows() {
  const changes = usePlayground(({ liveTimeline }) => liveTimeline.view.leaderChanges);
  const interruptions = usePlayground(({ liveTimeline }) => liveTimeline.view.interruptions);
  if (changes.length === 0) return <p className="lead">Each election appears here with its cost.</p>;
  const rows = [
    ...changes.map((change) => ({
      atUs: change.electedUs,
      row: <LeaderChangeRow key={`${change.term} ${change.leader}`} change={change} />,
    })),
    ...interruptions.map((outage) => ({
      atUs: outage.fromUs,
      row: <InterruptionRow key={`${outage.fromUs} ${outage.toUs}`} outage={outage} />,
    })),
  ];
  return <ul>{rows.sort((one, other) => other.atUs - one.atUs).map(({ row }) => row)}</ul>;
}

function LeaderChangeRow({ change }: { readonly change: LeaderChange }) {
  const { playback } = useActions();
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  const { term, leader, lostUs, electedUs, committedUs } = change;
  const duration = committedUs === undefined ? '' : ` for ${durationOf(committedUs - lostUs)}`;
  return (
    <li>
      <button type="button" title="Show the election" onClick={() => playback.goTo(electedUs)}>
        {`${secondsOf(electedUs)} s`}
      </button>
      <span>{`${leader}, term ${term}: no writes${duration}`}</span>
      <AffectedRequests change={change} />
      <span className="change-cause">{describeCause(timeline, change)}</span>
    </li>
  );
}

function InterruptionRow({ outage }: { readonly outage: Interruption }) {
  const { playback } = useActions();
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  const { fromUs, toUs } = outage;
  return (
    <li>
      <button type="button" title="Show the start of the outage" onClick={() => playback.goTo(fromUs)}>
        {`${secondsOf(fromUs)} s`}
      </button>
      <span>{`Same leader: no writes for ${durationOf(toUs - fromUs)}`}</span>
      <span className="change-cause">{describeInterruption(timeline, outage)}</span>
    </li>
  );
}

const revisionOf = ({ revision }: Playground): number => revision;

function RequestRows({ change }: { readonly change: LeaderChange }) {
  const { playback } = useActions();
  useThrottledSelector(revisionOf, DRAW_EVERY_MS);
  const canReplay = usePlayground(({ clock }) => hasRun(clock));
  const endUs = change.committedUs ?? change.electedUs;
  const held = usePlayground(({ timeline, liveTimeline }) =>
    liveTimeline.indexAt(change.lostUs) >= liveTimeline.first && timeline.view.atUs < endUs ? liveTimeline : timeline,
  );
  // An older stretch that was played again has its own view of the change.
  const same = held.view.leaderChanges.find(({ term }) => term === change.term);
  const known = same === undefined ? [] : findAffectedRequests(held, same);
  const requests = known.filter(({ submittedIndex }) => submittedIndex >= held.first);
  const rows = [...requests.filter(hasFailed), ...requests.filter((one) => !hasFailed(one))].slice(0, MAX_ROWS);
  // Only a moment before the held events starts a replay.
  const droppedUs = Math.max(0, Math.min(endUs, (held.at(held.first)?.atUs ?? Infinity) - 1));
  const isPartial = held.dropped > 0 && requests.length < countAffectedRequests(held, same ?? change);
  return (
    <>
      {/* Other programs do not tell the timeouts of their clients. */}
      {canReplay && hasAttemptTimedOut(held, requests) && (
        <p className="lead">
          {`If a node does not answer, a client waits ${countOf(held.config.client.attemptTimeoutMs)} ms (its attempt timeout) ` +
            'before it asks another. So a request can take longer than the outage. “New cluster” sets this timeout.'}
        </p>
      )}
      <ul>
        {rows.map((request) => (
          <RequestRow key={request.submittedIndex} request={request} />
        ))}
      </ul>
      {requests.length > MAX_ROWS && <p className="lead">{`And ${countOf(requests.length - MAX_ROWS)} more.`}</p>}
      {isPartial && (
        <p className="lead">
          {'The timeline has dropped events of these requests. '}
          {canReplay && (
            <button type="button" onClick={() => playback.goTo(droppedUs)}>
              Go back to them
            </button>
          )}
        </p>
      )}
    </>
  );
}

function RequestRow({ request }: { readonly request: AffectedRequest }) {
  const { rewind } = useActions();
  const { requestId, operation, submittedUs, submittedIndex, outcome, endedUs = submittedUs, endedIndex } = request;
  // The view has no requests of a load. A search of the timeline for each of them would take too long.
  const isOverwritten = usePlayground(({ view, timeline }) => {
    const own = outcome?.type === 'unknown' ? view.requests.findLast((one) => one.requestId === requestId) : undefined;
    return own !== undefined && wasOverwritten(own, view, timeline);
  });
  return (
    <li>
      <button type="button" title="Show the moment when it was submitted" onClick={() => rewind(submittedIndex)}>
        {`${secondsOf(submittedUs)} s`}
      </button>
      <span>{`${requestId}: ${describeOperation(operation)}`}</span>
      {outcome === undefined ? (
        <span>no outcome yet</span>
      ) : (
        <button type="button" title="Show the moment when it ended" onClick={() => rewind(endedIndex)}>
          {`${outcome.type === 'committed' ? 'answered' : outcome.type} after ${durationOf(endedUs - submittedUs)}`}
        </button>
      )}
      {outcome !== undefined && outcome.type !== 'committed' && (
        <span className="affected-reason">{isOverwritten ? OVERWRITTEN : outcome.reason}</span>
      )}
    </li>
  );
}

function hasFailed({ outcome }: AffectedRequest): boolean {
  return outcome !== undefined && outcome.type !== 'committed';
}
