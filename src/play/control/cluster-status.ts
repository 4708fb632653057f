import { findAffectedRequests } from '../../core/timeline/request-queries/affected-requests.ts';
import { presentTimingWarning } from '../../core/timeline/timing/timing-warnings.ts';
import { listWaiting } from '../../core/run-input/moves.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import { membershipIn, presentConfiguration } from '../../core/timeline/view/membership.ts';
import type { RunConfig } from '../../core/run/run.ts';
import { leaderOf } from '../../core/timeline/view/selectors.ts';
import { stallsIn } from '../../core/timeline/view/stalls.ts';
import { lastIndexOf } from '../../core/timeline/view/view.ts';
import { hasAllKeys } from '../../core/timeline/view/known-keys.ts';
import type { ClockStatus } from './clock-status.ts';
import type { ClusterStatus, NodeStatus } from './status-types.ts';
import { measuredRoundTrips } from './measured-round-trips.ts';

/** The status after the last event of a timeline. */
export function statusOf(timeline: Timeline, clock: ClockStatus, seed: number, config: RunConfig): ClusterStatus {
  const { view } = timeline;
  const configuration = presentConfiguration(view);
  const nodes = view.world.nodes.flatMap((id): NodeStatus[] => {
    const node = view.nodes[id];
    const machine = view.world.machines[id];
    if (node === undefined || machine === undefined) return [];
    const { role, term, votedFor, leader, commitIndex, lastApplied } = node;
    return [
      {
        id,
        status: machine.status,
        role,
        membership: membershipIn(configuration, id),
        term,
        votedFor,
        leader,
        commitIndex,
        lastApplied,
        lastLogIndex: lastIndexOf(node),
        logBaseIndex: Math.min(node.base.index, node.snapshot?.index ?? 0),
        snapshotIndex: node.snapshot?.index ?? 0,
        // Immutable's toObject() skips `constructor` and `__proto__`.
        store: Object.fromEntries(node.store),
        hasAllKeys: hasAllKeys(node),
        failure: machine.failure ?? node.halted,
      },
    ];
  });
  const term = Math.max(0, ...nodes.map((node) => node.term));
  const { world, interruptions } = view;
  const leaderChanges = view.leaderChanges.map((change) => ({
    ...change,
    requests: findAffectedRequests(timeline, change),
  }));
  const cuts = [...world.cuts];
  const timingWarning =
    clock.program === undefined
      ? presentTimingWarning(world, config, configuration.voters, measuredRoundTrips(clock.real))
      : undefined;
  const leader = leaderOf(view);
  const status = { clock, seed, config, leader, term, leaderChanges, interruptions, nodes, configuration, cuts };
  const waiting = listWaiting(view).map(({ messageId, from, to, isHeld = false, message }) => ({
    messageId,
    from,
    to,
    isHeld,
    message,
  }));
  return {
    ...status,
    stalls: stallsIn(view, clock.nowUs),
    timingWarning,
    waiting,
    ...(view.otherOutages && { otherOutages: view.otherOutages }),
    ...(view.move && { move: view.move.number }),
    ...(world.regions && { regions: world.regions }),
  };
}
