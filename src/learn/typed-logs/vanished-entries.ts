import type { PlannedStep } from './backward-search.ts';
import { applyStep, emptyLogs, endsIn, type History, type Step } from './history.ts';
import type { Log } from './typed-logs.ts';

/**
 * Turns a plan into a history, if it can. The plan lets a node win with an entry that no final log has, and does not say how that
 * entry vanishes. So another node takes the place of the winner until then, and is overwritten later. The result is checked.
 */
export function addVanishedEntries(
  plan: readonly PlannedStep[],
  finals: readonly (Log | undefined)[],
): History | undefined {
  const isFor = (step: PlannedStep, later: PlannedStep | undefined): boolean =>
    later?.leader === step.leader && later.needsVanishedEntry;
  const lastWins: { readonly place: number; readonly length: number }[] = [];
  let logs = emptyLogs(finals.length);
  const steps = plan.map((step, place): Step => {
    const { term, leader, copies } = step;
    logs = applyStep(logs, step);
    const next = plan.slice(place + 1).find((later) => later.leader === leader);
    if (step.needsVanishedEntry && !isFor(step, next)) lastWins.unshift({ place, length: logs[leader]?.length ?? 0 });
    return { term, leader, copies, appends: isFor(step, next) ? Math.max(1, step.appends) : step.appends };
  });
  const choose = (history: History, [win, ...earlier]: typeof lastWins): History | undefined => {
    if (win === undefined) return endsIn(history, finals) ? history : undefined;
    for (const standIn of finals.keys()) {
      const found = choose(replaceLeader(history, win.place, win.length, standIn), earlier);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return choose(steps, lastWins);
}

/** Swaps the leader of that step with the stand-in, up to that step. There the stand-in passes on the first `length` entries. */
function replaceLeader(history: History, place: number, length: number, standIn: number): History {
  const winner = history[place]?.leader ?? standIn;
  const swap = (node: number): number => (node === winner ? standIn : node === standIn ? winner : node);
  return history.map((step, at) => {
    if (at > place) return step;
    const copies = step.copies.map((_, node) =>
      at === place && node === winner ? length : (step.copies[swap(node)] ?? 0),
    );
    return { ...step, leader: swap(step.leader), copies };
  });
}
