import { isTimeoutClause, RESENT_CLAUSE } from '../../kv/attempt-reasons.ts';
import type { ClientReply, RequestEvent, RequestOutcome } from '../../kv/client-message.ts';
import type { NodeId } from '../../raft/types.ts';
import type { HostEvent } from '../../timeline/events/event.ts';
import type { Origin } from '../../timeline/events/origin.ts';
import type { Row } from '../../timeline/export/excerpt.ts';
import { isLoadClient } from '../../timeline/run/load.ts';
import type { RequestView, View } from '../../timeline/view/view.ts';
import type { NoteFact, Setback } from './fact.ts';
import { type Write, WriteReader } from './write-reader.ts';

interface OpenRequest extends Write, Pick<RequestView, 'client' | 'submittedUs'> {
  /** The index of its submission. Undefined if that was before the first event. */
  readonly index: number | undefined;
  attempts: number;
  /** The last attempt, with what has come of it so far. */
  attempt: Setback | undefined;
  /** The node whose reply has brought the result. It need not be that of the last attempt. */
  source?: NodeId;
}

/** Follows each request as its client sees it, and lets a {@link WriteReader} follow it through the logs. */
export class RequestReader {
  readonly #note: NoteFact;
  readonly #writes: WriteReader;
  /** A real node does not report its replies to clients. */
  readonly #silence: Setback['cause'];
  readonly #open = new Map<string, OpenRequest>();
  /** The replies to open requests that are on their way, by the id of their message. */
  readonly #replies = new Map<string, ClientReply>();
  /** When the clock last began to run again. Infinite by hand. */
  #runningSinceUs: number;

  constructor(note: NoteFact, origin: Origin, before: View) {
    this.#note = note;
    this.#writes = new WriteReader(note);
    this.#runningSinceUs = before.world.byHand === true ? Infinity : -Infinity;
    this.#silence = origin === 'simulator' ? 'no-answer' : 'unknown';
    for (const { requestId, operation, client, submittedUs, outcome, attempts, node } of before.requests) {
      if (outcome !== undefined || isLoadClient(client)) continue;
      const attempt = node === undefined ? undefined : ({ from: node, cause: 'unknown' } as const);
      this.#open.set(requestId, {
        subject: { requestId, operation },
        client,
        submittedUs,
        index: undefined,
        attempts,
        attempt,
        entries: [],
      });
    }
  }

  see(row: Row): void {
    const { actor, event, atUs } = row.event;
    switch (event.type) {
      case 'action':
        if (event.action.type === 'set-by-hand') this.#runningSinceUs = event.action.isOn ? Infinity : atUs;
        return;
      case 'request-submitted': {
        if (isLoadClient(actor)) return;
        const { requestId, operation } = event;
        const subject = { requestId, operation };
        this.#open.set(requestId, {
          subject,
          client: actor,
          submittedUs: atUs,
          index: row.index,
          attempts: 0,
          attempt: undefined,
          entries: [],
        });
        this.#note({ type: 'submission', ...subject });
        return;
      }
      case 'request-attempted':
        this.#seeAttempt(event);
        return;
      case 'message-sent':
        this.#seeMessage(actor, event);
        return;
      case 'message-received': {
        if (
          event.messageType !== 'client-reply' ||
          this.#open.size === 0 ||
          !actor.startsWith('c') ||
          isLoadClient(actor)
        ) {
          return;
        }
        // The copy that a person makes of a reply has no event.
        const reply = this.#replies.get(event.messageId) ?? row.before.messages.get(event.messageId)?.message;
        if (reply?.type !== 'client-reply') return;
        const request = this.#open.get(reply.requestId);
        if (request?.client !== actor) return;
        if ('result' in reply.outcome) request.source = event.from;
        // The client acts on the first reply to an attempt.
        if (request.attempt?.from !== event.from || request.attempt.cause !== this.#silence) return;
        // A node that passes a reply on has not decided it.
        const isPassedOn = (reply.answeredBy ?? event.from) !== event.from;
        request.attempt = { from: event.from, cause: isPassedOn ? 'unknown' : classifyReply(reply) };
        return;
      }
      case 'request-ended':
        this.#seeEnd(event.requestId, event.outcome, atUs);
        return;
      default:
        this.#writes.see(row);
    }
  }

  #seeAttempt({
    requestId,
    node,
    attempt,
    reason,
  }: Extract<RequestEvent, { readonly type: 'request-attempted' }>): void {
    const request = this.#open.get(requestId);
    if (request === undefined) return;
    const last = request.attempt;
    request.attempts = attempt;
    // A reply from before the first event can still arrive.
    request.attempt = { from: node, cause: request.index === undefined ? 'unknown' : this.#silence };
    if (last === undefined || last.cause === 'redirect') return;
    const isSilent = last.cause === 'no-answer' || (last.cause === 'unknown' && isTimeoutClause(reason));
    const setback: Setback = isSilent ? { ...last, cause: reason === RESENT_CLAUSE ? 'resent' : 'no-answer' } : last;
    // The attempt at the node that has logged the write says the most.
    const isAuthor = request.entries[0]?.author === last.from && request.doubt?.from !== last.from;
    if (isAuthor) request.doubt = setback;
    else if (isSilent || setback.cause === 'leadership-lost') request.doubt ??= setback;
    this.#note({ type: 'retry', ...request.subject, ...setback, to: node }, [request.index]);
  }

  #seeMessage(
    node: NodeId,
    { message, messageId, to, isDuplicate }: Extract<HostEvent, { readonly type: 'message-sent' }>,
  ): void {
    const request = 'requestId' in message ? this.#open.get(message.requestId) : undefined;
    if (request === undefined) return;
    const { subject, index, client, attempts, attempt } = request;
    // The earlier entries of a request from before the first event are unknown.
    if (message.type === 'client-request' && index !== undefined) this.#writes.follow(request, message.command);
    if (message.type !== 'client-reply' || to !== client) return;
    this.#replies.set(messageId, message);
    if (isDuplicate) return;
    const { outcome, answeredBy = node } = message;
    if (
      outcome.type === 'not-leader' &&
      outcome.leader !== undefined &&
      answeredBy === node &&
      attempt?.from === node
    ) {
      this.#note({ type: 'redirect', ...subject, node, leader: outcome.leader, isFirstAttempt: attempts === 1 }, [
        index,
      ]);
    }
  }

  #seeEnd(requestId: string, outcome: RequestOutcome, atUs: number): void {
    const request = this.#open.get(requestId);
    if (request === undefined) return;
    this.#open.delete(requestId);
    for (const [id, reply] of this.#replies) if (reply.requestId === requestId) this.#replies.delete(id);
    const { subject, index, submittedUs, attempt, doubt, commit, duplicate, isOverwritten = false } = request;
    this.#writes.end(request, outcome.type);
    this.#note(
      {
        type: 'outcome',
        ...subject,
        outcome,
        lengthUs: atUs - submittedUs,
        isByHand: submittedUs < this.#runningSinceUs,
        node: outcome.type === 'committed' ? findSource(request) : attempt?.from,
        lastSetback: outcome.type === 'committed' ? undefined : attempt,
        doubt,
        commit: commit?.fact,
        isDuplicate: duplicate !== undefined,
        isOverwritten,
      },
      [index, commit?.index, duplicate],
    );
  }
}

function findSource({ source, attempt, attempts }: OpenRequest): NodeId | undefined {
  return source ?? (attempts === 1 ? attempt?.from : undefined);
}

function classifyReply({ outcome }: ClientReply): Setback['cause'] {
  switch (outcome.type) {
    case 'not-leader':
      return outcome.leader === undefined ? 'no-leader' : 'redirect';
    case 'leadership-lost':
      return outcome.type;
    case 'applied':
    case 'read':
      return 'unknown';
    case 'behind':
    case 'busy':
    case 'full':
    case 'transferring':
      return 'refused';
  }
}
