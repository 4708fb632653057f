import { applyStep, emptyLogs, type History, type Step } from './history.ts';
import type { TypedLogs } from './typed-logs.ts';

/** Returns true if the leader of the step commits more than its commit index in the typed logs. */
export function commitsTooMuch({ nodes }: TypedLogs, { leader, commits = 0 }: Step): boolean {
  return commits > (nodes[leader]?.commitIndex ?? Infinity);
}

/**
 * The search chooses leaders by their logs alone, so a leader's commit index can seem to fall. This gives such a term to a node
 * that has the same log as the leader before and after it. That node gets the same votes, and all logs stay as they were, so the
 * rest of the history holds. A stated leader keeps the term that it still leads.
 */
export function withFittingLeaders(typedLogs: TypedLogs, history: History): History {
  let logs = emptyLogs(typedLogs.nodes.length);
  return history.map((step, place) => {
    const { leader, absent = [] } = step;
    const [before, after] = [logs, applyStep(logs, step)];
    logs = after;
    const isStillLed =
      typedLogs.nodes[leader]?.isLeader === true && history.slice(place + 1).every((later) => later.leader !== leader);
    if (isStillLed || !commitsTooMuch(typedLogs, step)) return step;
    const twin = typedLogs.nodes.findIndex(
      (_, node) =>
        !absent.includes(node) &&
        !commitsTooMuch(typedLogs, { ...step, leader: node }) &&
        [before, after].every((all) => all[node]?.join() === all[leader]?.join()),
    );
    if (twin === -1) return step;
    const copies = step.copies.with(twin, 0).with(leader, after[leader]?.length ?? 0);
    return { ...step, leader: twin, copies };
  });
}
