import { Popover } from 'radix-ui';
import { memo, useCallback } from 'react';
import { hasRun } from '../../cluster/cluster-control.ts';
import { type AffectedRequest, countAffectedRequests, findAffectedRequests } from '../../timeline/affected-requests.ts';
import { describeOperation } from '../../timeline/describe-message.ts';
import { describeLeaderChange } from '../../timeline/describe.ts';
import { describeUnsent, estimateUnsent } from '../../timeline/unsent-requests.ts';
import type { LeaderChange } from '../../timeline/view.ts';
import { countOf, durationOf, pluralize, secondsOf } from '../../timeline/words.ts';
import { useActions, useLayout, usePlayground, useThrottledSelector } from '../hooks.ts';
import type { Playground } from '../store.ts';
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
  // Other programs do not tell the timeouts of their clients.
  const isSimulated = usePlayground(({ clock }) => hasRun(clock));
  return (
    <>
      <p className="lead">
        {`${describeLeaderChange(change)}. `}
        <strong>{describeUnsent(timeline, change)}</strong>
      </p>
      <p className="lead">
        {change.retried > 0 &&
          `After the election, ${pluralize(change.retried, 'new request')} still went to the old leader. `}
        {isSimulated &&
          `If a node does not answer, a client waits ${countOf(timeline.config.client.attemptTimeoutMs)} ms (its attempt timeout) ` +
            'before it asks another. So a request can take longer than the outage. “New cluster” sets this timeout.'}
      </p>
    </>
  );
}

/** A button that lists all changes of leader, because the scrubber has room for only a few. */
export function LeaderChangeList() {
  const isNarrow = useLayout() === 'narrow';
  return (
    <Popover.Root>
      <Popover.Trigger
        className="leader-changes-button"
        aria-label="Leader changes"
        title="List each change of leader with its cost"
      >
        {isNarrow ? '≡' : 'Leader changes'}
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover affected leader-changes"
          aria-label="Leader changes"
          align="start"
          sideOffset={4}
          collisionPadding={8}
        >
          <h2>Leader changes</h2>
          <LeaderChangeRows />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

function LeaderChangeRows() {
  const { playback } = useActions();
  const changes = usePlayground(({ liveTimeline }) => liveTimeline.view.leaderChanges);
  if (changes.length === 0) return <p className="lead">Each election appears here with its cost.</p>;
  return (
    <ul>
      {[...changes].reverse().map((change) => {
        const { term, leader, lostUs, electedUs, committedUs } = change;
        const duration = committedUs === undefined ? '' : ` for ${durationOf(committedUs - lostUs)}`;
        return (
          <li key={`${term} ${leader}`}>
            <button type="button" title="Show the election" onClick={() => playback.goTo(electedUs)}>
              {`${secondsOf(electedUs)} s`}
            </button>
            <span>{`${leader}, term ${term}: no commits${duration}`}</span>
            <AffectedRequests change={change} />
          </li>
        );
      })}
    </ul>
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
        <span className="affected-reason">{outcome.reason}</span>
      )}
    </li>
  );
}

function hasFailed({ outcome }: AffectedRequest): boolean {
  return outcome !== undefined && outcome.type !== 'committed';
}
