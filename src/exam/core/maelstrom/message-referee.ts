import type { NodeId } from '../../../core/raft/types.ts';
import { firstState } from '../program/node-state.ts';
import { OpenRequests } from '../program/open-requests.ts';
import type { Rpc } from '../program/rpc.ts';
import type { Send, Step, StepInput } from '../program/step.ts';
import type { ExamRuleId, Finding } from '../rules/exam-rules.ts';
import { Referee } from '../rules/referee.ts';
import type { Message } from './envelope.ts';

interface Watched {
  /** The highest term in which it has acknowledged entries. */
  ackTerm: number;
  readonly open: OpenRequests;
}

/**
 * Gives {@link Referee} those facts about nodes in real time that are certain. A delivered message may be unread, and a node with threads
 * may write its messages in another order than it decides on them. So a delivery only widens what a node may know, and each message
 * that it writes is a step of its own.
 */
export class MessageReferee {
  readonly #referee: Referee;
  readonly #nodes = new Map<NodeId, Watched>();
  #isBlind = false;

  constructor(nodes: readonly NodeId[], warn: (finding: Finding) => void) {
    this.#referee = new Referee(nodes, Infinity, warn);
  }

  /** A message was not understood, and it may explain anything that follows. */
  stopJudging(): void {
    this.#isBlind = true;
  }

  start(node: NodeId): void {
    this.#nodes.delete(node);
    this.#see(node, { type: 'start' });
  }

  deliver({ id, from, to, rpc, body }: Message): void {
    this.#watched(to).open.add(from, rpc, body);
    this.#see(to, { type: 'message', from, rpc, messageId: id, requestTerm: undefined });
  }

  /** Also returns the request that a reply is likely to answer. That is for the picture, and for steering scenarios. */
  send(message: Omit<Message, 'request'>): { readonly finding: Finding | undefined; readonly likely: Rpc | undefined } {
    const { from, to } = message;
    const watched = this.#watched(from);
    const likely = watched.open.guess(message);
    const [pairing = { rpc: message.rpc, request: undefined }] = watched.open.pair([message]);
    const rpc = certainPart(pairing.rpc, watched);
    const finding = this.#see(from, { type: 'wake' }, { type: 'send', from, to, ...pairing, rpc });
    if (rpc.kind === 'append-reply' && rpc.isSuccess) {
      watched.ackTerm = Math.max(watched.ackTerm, rpc.term, likely?.term ?? 0);
    }
    return { finding, likely };
  }

  /** As in {@link Referee}. */
  explainUnjudged(rule: ExamRuleId): string | undefined {
    return this.#referee.explainUnjudged(rule);
  }

  /** Returns true if the rule needs the messages, and one was not understood. */
  isBlindTo(rule: ExamRuleId): boolean {
    return this.#isBlind && rule !== 'not-linearizable';
  }

  #see(node: NodeId, input: StepInput, send?: Send): Finding | undefined {
    if (this.#isBlind) return undefined;
    const after =
      send?.rpc.kind === 'append' ? { ...firstState, term: send.rpc.term, role: 'leader' as const } : firstState;
    const outputs = send === undefined ? [] : [send];
    const step: Step = {
      node,
      atUs: 0,
      clockMs: 0,
      input,
      outputs,
      before: firstState,
      after,
      reported: {},
      isCutShort: false,
    };
    return this.#referee.see(step);
  }

  #watched(node: NodeId): Watched {
    const watched = this.#nodes.get(node) ?? { ackTerm: 0, open: new OpenRequests() };
    this.#nodes.set(node, watched);
    return watched;
  }
}

/** Leaves out the last entry of a request for votes if a leader can have changed the log since the request was built. */
function certainPart(rpc: Rpc, { ackTerm }: Watched): Rpc {
  return rpc.kind === 'pre-vote' || (rpc.kind === 'vote' && ackTerm >= rpc.term) ? { ...rpc, last: undefined } : rpc;
}
