import type { Operation } from '../../../core/kv/command.ts';
import type { Entry } from '../../../core/raft/types.ts';
import { nodesOf, operationOf } from '../../../core/timeline/view/selectors.ts';
import { lastIndexOf, type NodeView, termAt, type View } from '../../../core/timeline/view/view.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import type { Chronicle, NotedRequest } from './chronicle.ts';
import { listFacts } from '../facts/fact.ts';
import { isSameWrite } from '../facts/own-commands.ts';
import { findDataLoss } from '../../../core/run/action-traits.ts';

/**
 * The state of a write at the end of an excerpt. The first three were acknowledged to their client. `unproven`: the events
 * do not show whether the cluster still has it. `refused`: it was never applied. `unanswered`: the client has given up.
 * The client of the last three still waits: for a write that is committed, for one whose entry is overwritten, or for any other.
 */
export type Fate = 'kept' | 'lost' | 'unproven' | 'refused' | 'unanswered' | PendingFate;

type PendingFate = 'pendingCommitted' | 'pendingOverwritten' | 'pending';

export type WriteFates = Readonly<Record<Fate, readonly NotedRequest[]>>;

export function findWriteFates(chronicle: Chronicle, excerpt: Excerpt): WriteFates {
  const fates: Record<Fate, NotedRequest[]> = {
    kept: [],
    lost: [],
    unproven: [],
    refused: [],
    unanswered: [],
    pendingCommitted: [],
    pendingOverwritten: [],
    pending: [],
  };
  const judge = createJudge(chronicle, excerpt);
  const judgePending = createPendingJudge(chronicle, excerpt);
  for (const request of chronicle.requests) {
    const { operation, outcome } = request;
    if (operation.type === 'get') continue;
    if (outcome === undefined) fates[judgePending(request)].push(request);
    else if (outcome.type === 'unknown') fates.unanswered.push(request);
    else if (outcome.type === 'failed' || outcome.result.type !== 'ok') fates.refused.push(request);
    else fates[judge(outcome.index, operation)].push(request);
  }
  return fates;
}

/** No fact tells the commit of a write before its answer, so this looks for its entries among those that the store has executed. */
function createPendingJudge(chronicle: Chronicle, { events }: Excerpt): (request: NotedRequest) => PendingFate {
  const pending = chronicle.requests.filter(({ outcome }) => outcome === undefined);
  const starts = new Map(pending.map(({ requestId, start }) => [requestId, start.index]));
  const owners = new Map<string, string>();
  for (const { requestId, index, entry } of listFacts(chronicle.facts, 'append')) {
    if (index > (starts.get(requestId) ?? Infinity)) owners.set(`${entry.index}/${entry.term}`, requestId);
  }
  const committed = new Set<string | undefined>();
  for (const { event } of owners.size === 0 ? [] : events) {
    if (event.type !== 'applied' || event.result?.type === 'refused' || event.result?.type === 'expired') continue;
    committed.add(owners.get(`${event.entry.index}/${event.entry.term}`));
  }
  const overwritten = new Set(resolveUnanswered(pending, chronicle).overwritten);
  return (request) => {
    if (committed.has(request.requestId)) return 'pendingCommitted';
    return overwritten.has(request) ? 'pendingOverwritten' : 'pending';
  };
}

/** The writes whose clients still wait at the end. */
export function listPending({ pendingCommitted, pendingOverwritten, pending }: WriteFates): readonly NotedRequest[] {
  return [...pendingCommitted, ...pendingOverwritten, ...pending];
}

/** The writes without an acknowledgement whose fate the logs show. */
export function resolveUnanswered(
  unanswered: readonly NotedRequest[],
  { facts }: Chronicle,
): Readonly<Record<'committed' | 'overwritten', readonly NotedRequest[]>> {
  const [committed, overwritten] = [new Set<string>(), new Set<string>()];
  for (const fact of facts) {
    if (fact.type === 'late-commit' || (fact.type === 'outcome' && fact.commit !== undefined)) {
      committed.add(fact.requestId);
    }
    if (fact.type === 'overwrite') overwritten.add(fact.requestId);
    // A retry has given it another chance.
    if (fact.type === 'append') overwritten.delete(fact.requestId);
  }
  return {
    committed: unanswered.filter(({ requestId }) => committed.has(requestId)),
    overwritten: unanswered.filter(({ requestId }) => overwritten.has(requestId)),
  };
}

/**
 * An acknowledged write is lost if the last leader lacks it, or if no node has it.
 * Otherwise it is kept, as long as Raft's promises hold: after a violation or damage to a disk, a later leader can still lack it.
 */
function createJudge(
  { after, applied, actions }: Chronicle,
  { provenance, violations }: Excerpt,
): (index: number, operation: Operation) => Fate {
  const nodes = nodesOf(after);
  const newest = after.leaderChanges.at(-1);
  const leader = nodes.find(({ id, term, role }) => id === newest?.leader && term === newest.term && role === 'leader');
  // The logs of a real cluster are reported late and in parts, so a gap in them proves nothing.
  const areLogsKnown = provenance.origin !== 'real' && provenance.isPartial !== true;
  const isBroken = violations.length > 0 || provenance.examFailure !== undefined;
  const isAtRisk = actions.some(({ action }) => findDataLoss(action) !== undefined);
  return (index, operation) => {
    const entries = applied.get(index) ?? [];
    const own = entries.length === 1 ? entries : entries.filter((entry) => isEntryOf(entry, operation));
    if (entries.length > 1 && own.length !== 1) return 'unproven';
    const term = own[0]?.term;
    const holders = nodes.filter((node) => holds(node, index, term));
    const isMissing = holders.length === 0 || (leader !== undefined && !holders.includes(leader));
    if (isMissing) return areLogsKnown && term !== undefined && !isOnOtherDisk(after) ? 'lost' : 'unproven';
    return isBroken || (isAtRisk && leader === undefined) ? 'unproven' : 'kept';
  };
}

function isEntryOf(entry: Entry, operation: Operation): boolean {
  const held = operationOf(entry);
  return held !== undefined && isSameWrite(held, operation);
}

/** Without the term of the entry, only a node that has committed that far is known to hold it. */
function holds(node: NodeView, index: number, term: number | undefined): boolean {
  if (index <= node.base.index) return true;
  if (term === undefined) return index <= node.commitIndex;
  return index <= lastIndexOf(node) && termAt(node, index) === term;
}

/** A backup of a disk can hold what all nodes have lost. */
function isOnOtherDisk(view: View): boolean {
  return view.leadership.lostUs !== undefined && nodesOf(view).some(({ diskCopy }) => diskCopy !== undefined);
}
