import { nameOf } from '../../cluster/commands/print.ts';
import { missingLease } from '../../cluster/commands/run.ts';
import type { RequestOutcome } from '../../kv/client-message.ts';
import type { Operation } from '../../kv/command.ts';
import { atIndex } from '../../timeline/describe/describe-message.ts';
import { countCopies } from '../../timeline/analysis/entry-copies.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import type { RequestView, View } from '../../timeline/view/view.ts';
import { shortenCommand, shortenMiddle } from './shorten.ts';
import { countLoggings, findLoggedEntry, wasOverwritten } from './request-entries.ts';
import { shown } from '../../base/text.ts';

export const OVERWRITTEN = 'unknown to the client; its entry was overwritten';

/** A longer name would push the outcome out of its line. */
const MAX_NAME = 20;

/** The subject of {@link describeProgress}: `x=5`, `get x`. */
export function nameBriefly(operation: Operation): string {
  const key = shown(operation.key);
  switch (operation.type) {
    case 'set':
      return shortenCommand(`${key}=${shown(operation.value)}`, MAX_NAME);
    case 'get':
      return `get ${shortenMiddle(key, MAX_NAME - 4)}`;
    default: {
      const { node: _node, ...anywhere } = operation;
      return shortenMiddle(nameOf(anywhere), MAX_NAME);
    }
  }
}

/** Says in a beginner's words how far a request has come. The text follows its name. */
export function describeProgress(request: RequestView, view: View, timeline: Timeline, isPaused: boolean): string {
  const { outcome } = request;
  switch (outcome?.type) {
    case undefined:
      return describePending(request, view, timeline, isPaused);
    case 'committed':
      return describeSuccess(request, outcome, view);
    case 'failed':
      return `failed. ${simplify(outcome.reason)}`;
    case 'unknown':
      return wasOverwritten(request, view, timeline)
        ? OVERWRITTEN
        : `may or may not happen. ${simplify(outcome.reason)}`;
  }
}

function describePending(request: RequestView, view: View, timeline: Timeline, isPaused: boolean): string {
  const entry = findLoggedEntry(request, view, timeline);
  if (entry !== undefined) {
    const { held, needed } = countCopies(view, entry.index, entry.term);
    if (held >= needed) return `on ${entry.actor}, has enough copies to commit`;
    if (held === 0) return `on ${entry.actor}, is not on a disk yet`;
    return `on ${entry.actor}, has ${held} of the ${needed} copies that it needs`;
  }
  if (isPaused) return 'waits, because the clock is paused. Press Play.';
  if (request.attempts > 1 && view.leadership.state !== 'leader') return 'waits for a leader';
  const node = request.forwardedTo ?? request.node;
  return node === undefined ? 'is on its way' : `waits for ${node}`;
}

type Committed = Extract<RequestOutcome, { readonly type: 'committed' }>;

function describeSuccess({ operation, node }: RequestView, outcome: Committed, view: View): string {
  const { result, index, via } = outcome;
  if (result.type === 'mismatch') {
    return `wrote nothing: ${shown(operation.key)} ${result.actual === undefined ? 'does not exist' : `is ${shown(result.actual)}`}.`;
  }
  if (result.type !== 'ok') return `was refused. ${result.message}`;
  if (operation.type === 'get') {
    const found = result.value === undefined ? 'found no such key' : `returned ${shown(result.value)}`;
    if (via === 'stale') return `${found} from ${node ?? 'one node'} alone, which may be out of date.`;
    const lease = missingLease(operation, outcome);
    return lease === '' ? `${found}.` : `${found} via read-index${lease}.`;
  }
  const key = shown(operation.key);
  const effect = operation.type === 'append' ? ` It made ${key} ${shown(result.value ?? '')}.` : '';
  const term = view.committed.find(({ from, to }) => from <= index && index <= to)?.term;
  const copies = term === undefined ? undefined : countCopies(view, index, term);
  // Other programs do not report their logs, and disks can be wiped.
  if (copies === undefined || copies.held < copies.needed) return `was committed.${effect}`;
  const holders = copies.voters === 1 ? 'the only node has' : `${copies.held} of ${copies.voters} nodes have`;
  return `is safe: ${holders} it on disk.${effect}`;
}

/** The client's reasons are written for its log. */
function simplify(reason: string): string {
  return reason.replace(/ was not the leader, it named (\S+)/, ' was not the leader and sent you to $1');
}

/** The exact facts of a request: its index, the node that answered, and why it was sent again. */
export function describeDetails(request: RequestView, timeline: Timeline): string {
  const count = countLoggings(request, timeline);
  const logged = count > 1 ? `logged ${count === 2 ? 'twice' : `${count} times`}, applied once; ` : '';
  return logged + simplify(describeOutcome(request));
}

export function describeOutcome(request: RequestView): string {
  const { operation, outcome, node, attempts, retryReason, forwardedTo } = request;
  const forwarded = forwardedTo === undefined ? '' : `, forwarded by ${node}`;
  const count = attempts > 2 ? `${attempts} attempts, ` : '';
  const retried = `${forwarded}${retryReason === undefined ? '' : `; ${count}${retryReason}`}`;
  const by = forwardedTo ?? node ?? 'the cluster';
  const tries = attempts > 1 ? ` (${attempts} attempts)` : '';
  switch (outcome?.type) {
    case undefined:
      return node === undefined ? 'pending' : `pending, asking ${by}${retried}`;
    case 'committed':
      // A command that the log does not contain.
      if (outcome.result.type === 'refused' && outcome.index === 0) return `refused by ${by}${retried}`;
      if (outcome.via === undefined) return `committed${atIndex(outcome.index)} by ${by}${retried}`;
      if (outcome.via === 'stale') return `answered by ${node ?? 'one node'} alone; may be out of date`;
      return `read via ${outcome.via}${atIndex(outcome.index)} by ${by}${missingLease(operation, outcome)}${retried}`;
    case 'failed':
      return `failed: ${outcome.reason}${tries}`;
    case 'unknown':
      return `unknown: ${outcome.reason}${tries}`;
  }
}
