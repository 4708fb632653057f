import type { LogPlace, NodeId } from '../../../core/raft/types.ts';
import { doneIn } from '../program/chunks.ts';
import { compacted, endingAt, withAppend } from '../program/infer-state.ts';
import { endOf, firstState, holds, type Log, termAt } from '../program/node-state.ts';
import { lastIndexIn } from '../program/rpc.ts';
import { rpcIn, sendsOf, snapshotIn, type Step } from '../program/step.ts';
import { type Context, deliveriesIn, type Delivery } from './situation.ts';

// The logs of the nodes, for the conditions of situations.
//
// The inferred log of a step has only the entries that the node has sent or surely acknowledged. That is too little here.
// A leader that is cut off may never send its writes, and yet they conflict with the log of the next leader. So a node
// that reports no log gets the one that Figures 2 and 13 make of its inputs.

const logsAfter = new WeakMap<Step, Log>();

/** The log of a node after all these steps, which are its own since the play began. */
export function logAfter(steps: readonly Step[]): Log {
  let { log } = firstState;
  for (const step of steps) {
    const known = step.reported.log ?? logsAfter.get(step);
    log = known ?? advance(log, step, steps);
    if (known === undefined) logsAfter.set(step, log);
  }
  return log;
}

function advance(before: Log, step: Step, steps: readonly Step[]): Log {
  if (step.isCutShort) return before;
  const { term, role } = step.before;
  const [got, snapshot] = [rpcIn(step), snapshotIn(step)];
  let log = before;
  if (got?.kind === 'append' && got.term >= term && fits(log, got.prev)) log = withAppend(log, got);
  // Some programs never set `done`. Their snapshot counts once it is restored.
  const isPart = got?.kind === 'snapshot' && step.input.type === 'message' && doneIn(step.input.body) === false;
  if (got?.kind === 'snapshot' && got.term >= term && !isPart) log = compacted(log, got.last);
  const restored = step.outputs.find((output) => output.type === 'restore');
  const source = restored && deliveriesIn(steps, 'snapshot').find(({ rpc }) => rpc.last.index === restored.index);
  if (source !== undefined) log = compacted(log, source.rpc.last);
  if (step.input.type === 'propose' && role === 'leader') log = endingAt(log, { index: endOf(log).index + 1, term });
  for (const { rpc } of sendsOf(step)) {
    if (rpc.kind === 'append' && rpc.term === step.after.term) log = withAppend(log, rpc);
  }
  if (snapshot === undefined) return log;
  return compacted(log, { index: snapshot.index, term: termAt(log, snapshot.index) ?? 0 });
}

/** Just before the step. */
export function logOf(node: NodeId, { earlier }: Context): Log {
  return logAfter(earlier(node));
}

export function lastOf(node: NodeId, context: Context): LogPlace {
  return endOf(logOf(node, context));
}

/** A bare heartbeat names no place, so it fits any log. */
export function fits(log: Log, prev: LogPlace | undefined): boolean {
  return prev === undefined || holds(log, prev);
}

export function holdersOf(entry: LogPlace, context: Context): readonly NodeId[] {
  return context.nodes.filter((node) => holds(logOf(node, context), entry));
}

/** The nodes that have the entry, or that a message brings it to before the script ends. */
export function reachOf(entry: LogPlace, context: Context): ReadonlySet<NodeId> {
  const later = deliveriesIn(context.later(), 'append').filter(({ rpc }) =>
    rpc.entries.some(({ index, term }) => index === entry.index && term === entry.term),
  );
  return new Set([...holdersOf(entry, context), ...later.map(({ node }) => node)]);
}

/** The first of the entries at whose index the log has another term. */
export function findConflict(log: Log, entries: readonly LogPlace[]): LogPlace | undefined {
  return entries.find(({ index, term }) => (termAt(log, index) ?? term) !== term);
}

/** The last index that the reply acknowledges, or 0 for a refusal. Without a sure request, the last that it can acknowledge. */
export function acknowledgedBy({ from, rpc, messageId }: Delivery<'append-reply'>, { earlier }: Context): number {
  if (!rpc.isSuccess) return 0;
  const steps = earlier(from);
  for (const [position, step] of steps.entries()) {
    const send = sendsOf(step).find(({ flight }) => flight?.messageId === messageId);
    if (send === undefined) continue;
    if (send.request?.kind === 'append') return lastIndexIn(send.request);
    return rpc.matchIndex ?? endOf(logAfter(steps.slice(0, position + 1))).index;
  }
  return 0;
}

/** The highest leaderCommit that has reached the node. */
export function commitToldTo(node: NodeId, { earlier }: Context): number {
  return Math.max(0, ...deliveriesIn(earlier(node), 'append').map(({ rpc }) => rpc.commit ?? 0));
}
