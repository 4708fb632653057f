import { useMemo } from 'react';
import { timeOf } from '../../../core/timeline/events/event.ts';
import { adviseOnChange } from '../../../play/narration/moment/change-advice.ts';
import { Button } from '../../widgets/button.tsx';
import { describeLeaderChange } from '../../../core/timeline/describe/describe.ts';
import type { Origin } from '../../../core/timeline/events/origin.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import { accountOf, isStandstill } from '../../../play/cluster-state/account.ts';
import { findLeaseWait } from '../../../play/cluster-state/leases.ts';
import { describeUnsent } from '../../../core/timeline/request-queries/unsent-requests.ts';
import { nameStatus, type NodeSpan, spanAt } from '../../../core/timeline/view/outline.ts';
import { findMoment, type Timeline } from '../../../core/timeline/timeline.ts';
import type { Interruption, LeaderChange } from '../../../core/timeline/view/view.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import type { PlaybackActions } from '../../state/store.ts';
import { countOf, durationOf } from '../../../core/base/text.ts';
import { LEASE_LOST } from '../../../core/timeline/describe/event-texts.ts';
import { findShortTiming } from '../../../play/cluster-state/short-timing.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** Undefined unless the leader before this change stepped down because of its lease. */
export function describeLostLease({ view }: Timeline, { term }: LeaderChange): string | undefined {
  const former = view.leaderChanges.filter((change) => change.term < term).at(-1);
  return former?.hasLostLease === true ? `${former.leader} stepped down: ${LEASE_LOST}` : undefined;
}

/** Says in a few words why the former leader was lost. Undefined if the timeline does not tell. */
export function describeCause(
  { outline, view }: Timeline,
  { lostUs, leaderlessUs, electedUs }: Pick<LeaderChange, 'lostUs' | 'leaderlessUs' | 'electedUs'>,
): string | undefined {
  // If the first leader is lost before it commits, the change to its successor also begins at 0.
  if (lostUs === 0) return view.leaderChanges.some((one) => one.electedUs < electedUs) ? undefined : 'First election';
  const former = outline.leaders.filter(({ fromUs }) => fromUs < lostUs).at(-1)?.node;
  if (former === undefined) return undefined;
  if (leaderlessUs > lostUs) return `${former} started a transfer`;
  const marks = outline.actions.filter((mark) => timeOf(mark) === lostUs && mark.isContact !== true);
  if (marks.some(({ action }) => action.type === 'power-failure')) return 'Power failure';
  const own = marks.filter(({ action }) => 'node' in action && action.node === former).at(-1);
  if (own?.command?.isNewAddress) return `${former} changed its address`;
  const last = own?.action.type;
  if (last === 'kill') return `${former} was killed`;
  if (last === 'restart' || last === 'revive') return `${former} was restarted`;
  const span = spanAt(outline.nodes.get(former) ?? [], lostUs);
  // A late event may have ended that span before the outage.
  if (span === undefined || !outline.isOwnTime(span.toUs)) return undefined;
  if (span.status !== 'up') return `${former} was ${nameStatus(span)}`;
  if (span.role !== 'leader') return `${former} stepped down`;
  // A follower rejects its leader from the moment at which it leaves the term, although it is still in reach.
  const leavesTerm = (spans: readonly NodeSpan[]): boolean =>
    (spanAt(spans, lostUs - 1)?.term ?? Infinity) <= span.term && (spanAt(spans, lostUs)?.term ?? 0) > span.term;
  const [follower] = [...outline.nodes].find(([, spans]) => leavesTerm(spans)) ?? [];
  return follower === undefined ? `${former} lost its majority` : `${follower} left ${former} for a higher term`;
}

/** Says in a few words why a leader that stayed could not commit new writes. */
export function describeInterruption(timeline: Timeline, { fromUs, transferTo }: Interruption): string | undefined {
  if (transferTo !== undefined) return `The transfer to ${transferTo} timed out`;
  return describeCause(timeline, { lostUs: fromUs, leaderlessUs: fromUs, electedUs: fromUs });
}

/** Each checked action costs a view of the past. */
const MAX_CHECKED_ACTIONS = 4;

/** True if no election could succeed in the middle of the outage, or just before one of its last actions. */
function lackedQuorum(timeline: Timeline, origin: Origin, change: LeaderChange): boolean {
  const { lostUs, electedUs, committedUs = electedUs, noQuorumUs } = change;
  if (noQuorumUs !== undefined) return true;
  const actions = timeline.outline.actions.filter(({ atUs }) => atUs > lostUs && atUs <= committedUs);
  return [(lostUs + committedUs) / 2, ...actions.slice(-MAX_CHECKED_ACTIONS).map(({ atUs }) => atUs - 1)]
    .map((atUs) => timeline.indexAt(atUs))
    .filter((index) => index >= timeline.first)
    .map((index) => timeline.viewAfter(index))
    .some((view) =>
      isStandstill(accountOf({ timeline, config: timeline.config, origin, view, nowUs: view.atUs }).problem),
    );
}

interface LeaderChangeCostProps {
  readonly timeline: Timeline;
  readonly change: LeaderChange;
}

/** Shows how long no write could be committed, and the times that were set. It advises only if it knows the cause. */
export function LeaderChangeCost({ timeline, change }: LeaderChangeCostProps) {
  const elected = timeline.viewAfter(timeline.indexAt(change.electedUs));
  // Otherwise that view is of a later moment.
  const isHeld = findMoment(timeline, { atUs: change.lostUs }) !== undefined;
  const { machines } = elected.world;
  const { min, max } = (machines[change.leader]?.timing ?? timeline.config).electionTimeoutMs;
  const waitMs = timeline.config.client.attemptTimeoutMs;
  const isProgram = usePlayground(({ clock }) => clock.program !== undefined);
  const origin = usePlayground((playground) => contextOf(playground).origin);
  const store = usePlaygroundStore();
  const advice = useMemo(() => adviseOnChange({ ...store.getState(), timeline }, change), [store, timeline, change]);
  const lostLease = describeLostLease(timeline, change);
  const leaseWait = isHeld ? findLeaseWait({ view: elected, nowUs: change.electedUs }, change.leader) : undefined;
  const short = lostLease === undefined ? undefined : findShortTiming(elected, timeline.config, change.electedUs);
  const cause = lackedQuorum(timeline, origin, change)
    ? 'For a part of this time there was no quorum. No timeout shortens that part.'
    : isProgram
      ? 'The timeouts in your program decide how long this takes.'
      : (advice ?? (isHeld ? short?.advice : 'The timeline has dropped the events of this change.'));
  return (
    <>
      <Translatable>{`${describeLeaderChange(change)}. ${describeUnsent(timeline, change)}`}</Translatable>
      <Translatable>
        {lostLease && `${lostLease}. `}
        {leaseWait &&
          `${change.leader} had to wait up to ${durationOf(leaseWait.untilUs - change.electedUs)} for an earlier lease. `}
        {cause ??
          `The election timeout of ${change.leader} was ${countOf(min)} to ${countOf(max)} ms. ` +
            `Clients wait up to ${countOf(waitMs)} ms for a node that does not answer.`}
      </Translatable>
    </>
  );
}

/** How long a change of leader takes when it is watched again, in real milliseconds. */
const WATCHED_MS = 10_000;
/** The least virtual time that is shown before the leader was lost, microseconds. */
const LEAD_US = 20_000;

/** The stretch from shortly before the cluster lost its leader until the next one has committed an entry. */
export function stretchOf({ lostUs, electedUs, committedUs }: LeaderChange): Parameters<PlaybackActions['watch']>[0] {
  const durationUs = (committedUs ?? electedUs) - lostUs;
  const fromUs = Math.max(0, lostUs - Math.max(LEAD_US, durationUs / 10));
  const slowness = (WATCHED_MS * 1_000) / (lostUs - fromUs + durationUs);
  return { fromUs, untilUs: committedUs, speed: 1 / Math.min(1_000, Math.max(1, Number(slowness.toPrecision(1)))) };
}

interface WatchAgainProps {
  readonly change: LeaderChange;
  readonly isShort?: boolean;
  readonly look?: 'quiet' | 'link';
}

/** Plays a change of leader again, slowly enough to follow each vote. */
export function WatchAgain({ change, isShort = false, look }: WatchAgainProps) {
  const { playback } = useActions();
  return (
    <Button
      className="watch-again"
      look={look}
      title={`Play the change to ${change.leader} in term ${change.term} again, slowly`}
      onClick={() => playback.watch(stretchOf(change))}
    >
      {isShort ? 'Watch again' : 'Watch it again, slowly'}
    </Button>
  );
}
