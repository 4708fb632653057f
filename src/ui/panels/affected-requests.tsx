import { Popover } from 'radix-ui';
import { memo } from 'react';
import { hasRun } from '../../cluster/cluster-control.ts';
import { type AffectedRequest, findAffectedRequests } from '../../timeline/affected-requests.ts';
import { describeOperation } from '../../timeline/describe-message.ts';
import { describeLeaderChange } from '../../timeline/describe.ts';
import type { LeaderChange } from '../../timeline/view.ts';
import { countOf, durationOf, pluralize, secondsOf } from '../../timeline/words.ts';
import { useActions, usePlayground, useThrottledSelector } from '../hooks.ts';
import type { Playground } from '../store.ts';
import '../styles/affected-requests.css';

const MAX_ROWS = 500;
/** Real time between two updates of an open list. */
const DRAW_EVERY_MS = 500;

interface AffectedRequestsProps {
  readonly change: LeaderChange;
}

/** A button that lists the requests that a change of leader delayed or failed, if there are any. */
export const AffectedRequests = memo(function AffectedRequests({ change }: AffectedRequestsProps) {
  const count = change.waiting + change.failed;
  if (count <= 0) return null;
  return (
    <Popover.Root>
      <Popover.Trigger
        className="affected-button"

        title={`List the requests that the change to term ${change.term} delayed or failed`}
      >
        {pluralize(count, 'request')}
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
          <p className="lead">{`${describeLeaderChange(change)}.`}</p>
          <RequestRows change={change} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
});

const revisionOf = ({ revision }: Playground): number => revision;

function RequestRows({ change }: { readonly change: LeaderChange }) {
  const { playback } = useActions();
  useThrottledSelector(revisionOf, DRAW_EVERY_MS);
  const canReplay = usePlayground(({ clock }) => hasRun(clock));
  const held = usePlayground(({ timeline, liveTimeline }) =>
    liveTimeline.indexAt(change.lostUs) >= liveTimeline.first ? liveTimeline : timeline,
  );
  // An older stretch that was played again has its own view of the change.
  const same = held.view.leaderChanges.find(({ term }) => term === change.term);
  const requests = same === undefined ? [] : findAffectedRequests(held, same);
  const rows = [...requests.filter(hasFailed), ...requests.filter((one) => !hasFailed(one))].slice(0, MAX_ROWS);
  const isPartial = held.dropped > 0 && requests.length < change.waiting + change.failed;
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
            <button type="button" onClick={() => playback.goTo(change.committedUs ?? change.electedUs)}>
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
