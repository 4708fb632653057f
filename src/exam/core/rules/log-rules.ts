import { endOf, entryAt, holds, termAt } from '../program/node-state.ts';
import { commandIn, lastIndexIn, type RpcOf } from '../program/rpc.ts';
import { rpcIn, type Send, sendsOf, snapshotIn } from '../program/step.ts';
import type { ExamRuleId, Finding } from './exam-rules.ts';
import { ancestorAt, isNewer, nameEntry } from './known-entries.ts';
import {
  type StepContext,
  checkNotStale,
  finding,
  lostEntry,
  lostInRestart,
  promiseEntry,
  promiseTerm,
  seemsToKeepEntry,
  judge,
} from './node-record.ts';
import { causedIn } from './places.ts';

// The rules of AppendEntries and InstallSnapshot that concern the log.

/** Notes what an input gives to the node, and what it allows the node to forget. */
export function noteInput(context: StepContext): void {
  const { step, record, entries } = context;
  const { input, node } = step;
  const rpc = rpcIn(step);
  if (input.type === 'start') {
    record.life.earlierSnapshotIndex = record.snapshotIndex;
    const isInSnapshot = record.snapshotIndex > 0 && record.entry.index <= record.snapshotIndex;
    record.suspect = lostInRestart(context, isInSnapshot ? 'snapshot-not-saved' : 'log-not-saved');
  }
  const snapshotIndex = snapshotIn(step)?.index ?? (rpc?.kind === 'snapshot' ? rpc.last.index : undefined);
  if (snapshotIndex !== undefined) {
    record.snapshotIndex = Math.max(record.snapshotIndex, snapshotIndex);
    if (record.suspect === 'drops-matching-entries') record.suspect = 'snapshot-drops-entries';
  }
  const isLate = rpc?.kind === 'append' && rpc.prev !== undefined && lastIndexIn(rpc) < record.entry.index;
  if (input.type === 'start' || snapshotIndex !== undefined || isLate) record.possibleTruncations.push(step);
  if (rpc?.kind !== 'append' && rpc?.kind !== 'snapshot') return;
  record.leaderTerm = Math.max(record.leaderTerm, rpc.term);
  record.life.hasHeardLeader = true;
  record.life.heardMs = step.clockMs;
  if (rpc.term >= Math.max(record.bindingTerm, Math.min(record.term, record.life.term))) {
    record.entry = entries.commonEntry(record.entry, entries.leaders.get(rpc.term)?.last ?? entries.root);
  }
  const isRefused = sendsOf(step).some(
    ({ rpc: reply, request }) => request === rpc && reply.kind === 'append-reply' && !reply.isSuccess,
  );
  if (rpc.kind === 'snapshot') entries.deliverSnapshot(node, rpc.last.index);
  else if (!isRefused) entries.deliver(node, rpc.entries, rpc.term);
}

/** Checks the log that a node reports. */
export function checkLog(context: StepContext): Finding | undefined {
  const { step, record, entries } = context;
  const { log } = step.reported;
  if (log === undefined) return undefined;
  const rpc = rpcIn(step);
  if (!holds(log, record.entry)) {
    if (step.after.role === 'leader' && step.input.type !== 'snapshot') record.suspect = 'leader-rewrites-log';
    return lostEntry(context, `its log now ends with ${nameEntry(endOf(log))}`);
  }
  record.suspect = 'drops-matching-entries';
  record.possibleTruncations = [];
  const isInstalled = rpc?.kind === 'snapshot' && log.base.index === rpc.last.index;
  if (isInstalled && log.entries.length > 0 && !holds(step.before.log, rpc.last)) {
    const what = `keeps the entries after a snapshot that ends with ${nameEntry(rpc.last)}, although its log had another entry there.`;
    judge(context, 'snapshot-keeps-conflict', what);
  }
  for (const entry of log.entries) {
    const own = entryAt(step.before.log, entry.index);
    if (own?.term === entry.term && commandIn(own) === commandIn(entry)) continue;
    if (entries.mayHave(step.node, entry)) continue;
    const rule: ExamRuleId =
      step.input.type === 'propose'
        ? 'follower-takes-write'
        : step.after.role === 'leader'
          ? 'leader-rewrites-log'
          : 'appends-wrongly';
    return finding(context, rule, `puts ${nameEntry(entry)} into its log, which no leader has sent to it.`);
  }
  return undefined;
}

/** Checks an AppendEntries that a leader sends. */
export function checkAppend(context: StepContext, { prev, entries: sent, term }: RpcOf<'append'>): Finding | undefined {
  const { step, entries } = context;
  const leader = entries.leaders.get(term);
  if (prev === undefined || leader === undefined) return undefined;
  const log = step.after.term === term ? step.reported.log : undefined;
  const other = [prev, ...sent].find(
    (place) => !entries.mayHave(step.node, place) || (log !== undefined && !holds(log, place)),
  );
  if (other !== undefined) {
    const what = `names ${nameEntry(other)} in AppendEntries, which is not in its log.`;
    return judge(context, sent.length === 0 ? 'wrong-entry-in-heartbeat' : 'wrong-previous-entry', what);
  }
  const { campaign } = context.record.life;
  const elected = campaign?.term === term ? campaign.last : undefined;
  const replacing = sent.find((entry) => entry.term === term && entry.index <= (elected?.index ?? 0));
  if (elected !== undefined && replacing !== undefined) {
    const what = `sends ${nameEntry(replacing)}, although it was elected with a log up to ${nameEntry(elected)}.`;
    return finding(context, 'leader-rewrites-log', what);
  }
  const changed = entries.add(prev, sent);
  if (changed !== undefined) {
    const rule = changed.term === term ? 'leader-rewrites-log' : 'logs-differ';
    return finding(
      context,
      rule,
      `sends ${nameEntry(changed)}, which had another command or followed another entry before.`,
    );
  }
  const last = entries.at(sent.at(-1) ?? prev);
  if (isNewer(last, leader.last)) leader.last = last;
  return undefined;
}

/** Checks the reply of a follower to AppendEntries. */
export function checkAppendReply(
  context: StepContext,
  { to, request }: Send,
  reply: RpcOf<'append-reply'>,
): Finding | undefined {
  const { step, entries } = context;
  if (request?.kind !== 'append') {
    const last = entries.leaders.get(reply.term)?.last;
    const entry = reply.isSuccess && last !== undefined ? ancestorAt(last, reply.matchIndex ?? 0) : undefined;
    if (entry !== undefined && reply.term >= context.record.term && entries.mayHave(step.node, entry)) {
      promiseEntry(context, entry);
    }
    return undefined;
  }
  if (!reply.isSuccess) return checkRefusal(context, request, reply);
  const { prev, term } = request;
  const isHeartbeat = request.entries.length === 0;
  const staleRule = prev === undefined ? 'stale-heartbeat' : 'stale-append';
  const stale = checkNotStale(context, term, staleRule, `accepts AppendEntries from ${to}, the leader`);
  // No commit rests on a heartbeat, unless it confirms an entry of the leader's term.
  promiseTerm(context, term, !isHeartbeat || (prev?.term === term && entries.mayHave(step.node, prev)));
  if (stale !== undefined || prev === undefined) return stale;
  const { log } = step.reported;
  if (!entries.mayHave(step.node, prev) || (log !== undefined && !holds(step.before.log, prev))) {
    const what = `accepts AppendEntries that follows ${nameEntry(prev)}, but it does not have that entry`;
    if (!isHeartbeat) return finding(context, 'accepts-gap', `${what}.`);
    context.record.life.gap = causedIn(
      finding(context, 'accepts-gap', what, 'It then commits a wrong entry.'),
      step,
      step.at,
    );
    return judge(context, 'unchecked-heartbeat', `${what}.`);
  }
  context.record.life.gap = undefined;
  context.record.hasAcceptedHeartbeat ||= isHeartbeat;
  const index = Math.min(lastIndexIn(request), reply.matchIndex ?? Infinity);
  const places = [prev, ...request.entries].filter((place) => place.index <= index);
  const missing = log && places.find((place) => !holds(log, place));
  if (log !== undefined && missing !== undefined) {
    const own = termAt(log, missing.index);
    const has = own === undefined ? 'does not append it' : `keeps its entry of term ${own} there`;
    return finding(
      context,
      own === undefined ? 'appends-wrongly' : 'keeps-conflict',
      `acknowledges ${nameEntry(missing)}, but ${has}.`,
    );
  }
  const last = places.at(-1);
  if (last !== undefined) promiseEntry(context, entries.at(last));
  return undefined;
}

/** A refusal proves a loss only if nothing else explains it: a new term, a late message or a compacted entry. */
function checkRefusal(
  context: StepContext,
  request: RpcOf<'append'>,
  reply: RpcOf<'append-reply'>,
): Finding | undefined {
  const { record, entries, step } = context;
  const { prev, term } = request;
  if (prev === undefined || step.reported.log !== undefined || term !== reply.term || term !== record.term) {
    return undefined;
  }
  const isCurrent =
    prev.index > record.snapshotIndex && prev.index >= record.life.commit && prev.index === record.entry.index;
  if (!isCurrent || entries.at(prev) !== record.entry) return undefined;
  if (seemsToKeepEntry(context) || (request.entries.length === 0 && !record.hasAcceptedHeartbeat)) return undefined;
  return lostEntry(context, 'it refuses AppendEntries that follows that entry');
}
