import type { Setback } from '../../../core/kv/attempt-result.ts';
import { isSentOnce, type Operation } from '../../../core/kv/command.ts';
import { runningAmong } from '../../cluster-state/network.ts';
import type { HostEvent } from '../../../core/timeline/events/event.ts';
import type { Origin } from '../../../core/timeline/events/origin.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import type { EntryListener } from '../../../core/timeline/requests/entry-tracker.ts';
import { ReplyWatcher } from '../../../core/timeline/requests/reply-watcher.ts';
import { RequestIndex } from '../../../core/timeline/requests/request-index.ts';
import { isOverwritten, type RequestEnd, type RequestLife } from '../../../core/timeline/requests/request-life.ts';
import { MissedWrites } from '../../../core/timeline/requests/stale-reads.ts';
import { isLoadClient } from '../../../core/run/load.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { Commit, FactOf, NoteFact } from './fact.ts';
import { OvertakingReader } from './overtaking-reader.ts';
import { isSilentLeader } from '../../../core/timeline/view/outside-faults.ts';

/** Notes the steps of requests as facts. A reading can begin anywhere and outlives dropped events, so it fills an index of its own. */
export class RequestReader {
  readonly #note: NoteFact;
  readonly #index = new RequestIndex((...step) => void this.#steps.push(step));
  readonly #watcher: ReplyWatcher;
  readonly #missedWrites = new MissedWrites();
  readonly #overtakings: OvertakingReader;
  /** The steps in the logs that the index has found in the present event. */
  readonly #steps: Parameters<EntryListener>[] = [];
  /** The highest commit index at the outcome of each request. */
  readonly #knownCommits = new WeakMap<RequestLife, number>();
  #commitIndex = 0;
  /** When the clock last began to run again. Infinite by hand. */
  #runningSinceUs: number;
  /** The highest term that a node has won. It saves a view for each write of that term. */
  #wonTerm = 0;
  /** False once an append has found only one leader, until the next election. It saves a view for each write. */
  #mayHaveRivals = true;

  constructor(note: NoteFact, origin: Origin, before: View) {
    this.#note = note;
    this.#watcher = new ReplyWatcher(this.#index, origin);
    this.#overtakings = new OvertakingReader(note);
    this.#runningSinceUs = before.world.byHand === true ? Infinity : -Infinity;
    for (const request of before.requests) if (request.outcome === undefined) this.#index.adopt(request);
  }

  see(row: Row): void {
    const { actor, event, atUs } = row.event;
    const missed = this.#missedWrites.see(row.event);
    if (isLoadClient(actor)) return;
    const findBefore = (): View => row.before;
    const life = this.#index.add(this.#watcher.complete(row.event, findBefore), row.index, findBefore);
    if (event.type === 'applied') this.#overtakings.seeApplied(event);
    if (this.#steps.length > 0) for (const step of this.#steps.splice(0)) this.#noteStep(row, ...step);
    if (life?.end !== undefined) this.#noteOutcome(life, life.end, missed);
    else if (life !== undefined) this.#noteSending(life);
    else if (event.type === 'message-sent') this.#noteRedirect(row, event);
    else if (event.type === 'commit-advanced') this.#commitIndex = Math.max(this.#commitIndex, event.commitIndex);
    else if (event.type === 'became-leader' || event.type === 'state-report') {
      this.#mayHaveRivals = true;
      if (event.type === 'became-leader') this.#wonTerm = Math.max(this.#wonTerm, event.term);
    } else if (event.type === 'action' && event.action.type === 'set-by-hand') {
      this.#runningSinceUs = event.action.isOn ? Infinity : atUs;
    }
  }

  #noteSending({ requestId, operation, attempts, position }: RequestLife): void {
    const [to, setback] = [attempts.at(-1)?.node, attempts.at(-2)?.setback];
    if (to === undefined) this.#note({ type: 'submission', requestId, operation });
    else if (setback !== undefined && setback.cause !== 'redirect') {
      this.#note({ type: 'retry', requestId, operation, ...setback, to }, [position]);
    }
  }

  #noteRedirect(row: Row, { message, to, isDuplicate }: Extract<HostEvent, { readonly type: 'message-sent' }>): void {
    if (message.type !== 'client-reply' || isDuplicate) return;
    const node = row.event.actor;
    const { requestId, outcome, answeredBy = node } = message;
    if (outcome.type !== 'not-leader' || outcome.leader === undefined || answeredBy !== node) return;
    const life = this.#index.findOpen(to, requestId);
    if (life === undefined || life.attempts.at(-1)?.node !== node) return;
    const { operation, position } = life;
    // The index lacks the attempts before the first event.
    const attempts =
      position === undefined
        ? row.before.requests.findLast((one) => one.requestId === requestId)?.attempts
        : life.attempts.length;
    this.#note(
      { type: 'redirect', requestId, operation, node, leader: outcome.leader, isFirstAttempt: attempts === 1 },
      [position],
    );
  }

  #noteOutcome(life: RequestLife, { outcome, atUs, source }: RequestEnd, missed: Operation | undefined): void {
    const { requestId, operation, submittedUs, position } = life;
    const { commit, duplicate } = isWrite(life) ? life : {};
    const last = life.attempts.at(-1);
    this.#knownCommits.set(life, this.#commitIndex);
    this.#note(
      {
        type: 'outcome',
        requestId,
        operation,
        outcome,
        lengthUs: atUs - submittedUs,
        isByHand: submittedUs < this.#runningSinceUs,
        node: outcome.type === 'committed' ? source : last?.node,
        lastSetback: last?.setback,
        doubt: findDoubt(life),
        commit: commit && toCommit(commit),
        isDuplicate: duplicate !== undefined,
        isOverwritten: isWrite(life) && isOverwritten(life),
        ...(outcome.type === 'failed' && life.expiry !== undefined && { isExpired: true }),
        ...(missed && { missed }),
      },
      [position, commit?.position, duplicate?.position],
    );
    this.#overtakings.noteIfOvertaken(life);
  }

  #noteStep(row: Row, ...[step, life, own]: Parameters<EntryListener>): void {
    if (!isWrite(life)) return;
    const { requestId, operation, commit, end } = life;
    const subject = { requestId, operation };
    const { index, term, leader, position, deletion } = own;
    const entry = { index, term };
    if (step === 'append') {
      const isRetry = findDoubt(life) !== undefined || life.entries.length > 1;
      this.#note({ type: 'append', ...subject, leader, entry, isRetry, rank: this.#rankLeader(row, term) });
    } else if (step === 'overwrite') {
      const mayRetry = end === undefined && operation.node === undefined && !isSentOnce(operation);
      this.#note({ type: 'overwrite', ...subject, leader, entry, mayRetry }, [position, deletion]);
    } else if (commit === undefined) return;
    else if (step === 'duplicate') {
      const fact = { type: 'duplicate', ...subject, entryIndex: index, firstIndex: commit.entry.index } as const;
      if (end !== undefined) this.#note(fact, [commit.position, position]);
    } else if (end?.outcome.type === 'unknown' && index > (this.#knownCommits.get(life) ?? 0)) {
      this.#note({ type: 'late-commit', ...subject, ...toCommit(commit) }, [position]);
    } else if (end === undefined && term < this.#wonTerm && isInheritedByHand(row, term)) {
      this.#note({ type: 'late-commit', isAwaited: true, ...subject, ...toCommit(commit) }, [position]);
    }
    const { event } = row.event;
    if (step !== 'commit' || event.type !== 'applied') return;
    this.#overtakings.seeCommit(life, event);
    this.#overtakings.noteIfOvertaken(life);
  }

  #rankLeader(row: Row, term: number): FactOf<'append'>['rank'] {
    if (!this.#mayHaveRivals) return undefined;
    const view = row.after;
    this.#mayHaveRivals = Object.values(view.nodes).filter(({ role }) => role === 'leader').length > 1;
    const rivals = runningAmong(view, view.world.nodes).filter(
      (node) => node.role === 'leader' && node.term !== term && !isSilentLeader(view, node.id),
    );
    if (rivals.length === 0) return undefined;
    return rivals.some((node) => node.term > term) ? 'old' : 'new';
  }
}

/** The entries of a read are not worth telling, and those of another program are not certain. */
function isWrite({ operation, commandName }: RequestLife): boolean {
  return operation.type !== 'get' && commandName !== undefined;
}

function toCommit({ entry: { index, term, leader }, by }: NonNullable<RequestLife['commit']>): Commit {
  return { entry: { index, term }, author: leader, by };
}

/** A repeated attempt that may have reached a log. That at the node which had logged the write says the most. */
function findDoubt(life: RequestLife): Setback | undefined {
  const first = isWrite(life) ? life.entries[0] : undefined;
  let doubt: Setback | undefined;
  for (const [place, next] of life.attempts.slice(1).entries()) {
    const setback = life.attempts[place]?.setback;
    if (setback === undefined || setback.cause === 'redirect') continue;
    const { from, cause } = setback;
    if (first?.leader === from && first.position < next.position && doubt?.from !== from) doubt = setback;
    else if (cause === 'no-answer' || cause === 'resent' || cause === 'leadership-lost') doubt ??= setback;
  }
  return doubt;
}

/** No node answers for an entry of an earlier term, and by hand its client neither retries nor gives up. So no outcome would tell the commit. */
function isInheritedByHand({ before, event }: Row, term: number): boolean {
  return before.world.byHand === true && (before.nodes[event.actor]?.term ?? 0) > term;
}
