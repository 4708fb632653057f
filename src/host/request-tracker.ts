import type { ClientRead, ClientReply, ClientRequest, ReadVia } from '../kv/client-message.ts';
import type { LogCommand, OperationResult } from '../kv/command.ts';
import { assertUnreachable, type Entry, type NodeId } from '../raft/types.ts';
import type { Effect, Input } from '../raft/inputs-and-effects.ts';
import type { ActorId, HostEvent, LinkMessage } from '../timeline/events/event.ts';
import { forwardRequest } from './link-message.ts';
import { MAX_SHORT_CHARACTERS, type RequestWindows } from './admission/request-windows.ts';
import type { KvStateMachine } from '../kv/state-machine.ts';
import { TransientMap } from '../base/transient-map.ts';

type Accepted = Extract<Effect, { readonly type: 'proposal-accepted' }>;
type Refused = Extract<Effect, { readonly type: 'proposal-refused' }>;

export type FullOutcome = Extract<ClientReply['outcome'], { readonly type: 'full' | 'busy' }>;

export interface ProposalTrackerPorts {
  readonly leader: () => NodeId | undefined;
  /** The command as it goes into the log. */
  readonly commandOf: (nowUs: number, request: ClientRequest) => ClientRequest['command'];
  /** Returns the answer to a command for which this leader has no space. Takes it as it goes into the log. */
  readonly refuseWithoutSpace: (command: LogCommand) => FullOutcome | undefined;
  /** Limits the unanswered requests of this node's clients. Left out: there is no limit. */
  readonly windows?: RequestWindows | undefined;
  readonly emit: (nowUs: number, event: HostEvent) => void;
  readonly send: (nowUs: number, to: ActorId, message: LinkMessage) => void;
}

/**
 * Tracks the commands of clients. A command waits until the core accepts it, at the latest at the end of the turn, and then until
 * its entry is applied. A command that the core refuses is forwarded to the leader, or refused.
 */
export class ProposalTracker {
  readonly #ports: ProposalTrackerPorts;
  readonly #forwarding: boolean;
  readonly #pending = new PendingProposals();
  /** The proposals of this turn, by the id that the core knows. */
  readonly #proposing = new TransientMap<number, { readonly request: ClientRequest; readonly requester: Requester }>();
  #proposingAppends = 0;
  #count = 0;

  /** `forwarding`: forwards a refused request to the leader, if it is known (thesis 6.2). */
  constructor(forwarding: boolean, ports: ProposalTrackerPorts) {
    this.#forwarding = forwarding;
    this.#ports = ports;
  }

  /** How many commands wait to be applied. */
  get size(): number {
    return this.#pending.size;
  }

  /** How many `append` operations wait to be applied, with those of this turn. */
  get appendCount(): number {
    return this.#pending.appendCount + this.#proposingAppends;
  }

  /** Accepts a command. Returns the input for the core; undefined if the command waits here already. */
  take(nowUs: number, from: ActorId, request: ClientRequest): Input | undefined {
    const { requestId, forwardedFor, command } = request;
    const isAppend = 'operation' in command && command.operation.type === 'append';
    const requester = { requestId, from, forwardedFor, commandKey: commandKeyOf(request), isAppend };
    // A window of another node would wait for its answer until the request counts as lost.
    if (this.#pending.isRepeat(requester, this.#ports.windows !== undefined)) return undefined;
    const proposed = this.#ports.commandOf(nowUs, request);
    const full = this.#ports.refuseWithoutSpace(proposed);
    if (full !== undefined) {
      this.#reply(nowUs, requester, full);
      return undefined;
    }
    if (forwardedFor === undefined && this.#ports.windows?.reserveOnLeader(nowUs, request) === false) {
      this.#reply(nowUs, requester, { type: 'busy' });
      return undefined;
    }
    this.#count += 1;
    if (isAppend) this.#proposingAppends += 1;
    this.#proposing.set(this.#count, { request, requester });
    return { type: 'propose', proposalId: this.#count, command: proposed };
  }

  accepted({ proposalId, index, term }: Accepted): void {
    const proposing = this.#proposing.get(proposalId);
    if (proposing !== undefined) this.#pending.add(index, { term, ...proposing.requester });
  }

  refused(nowUs: number, refusal: Refused): void {
    const proposing = this.#proposing.get(refusal.proposalId);
    if (proposing === undefined) return;
    const { request, requester } = proposing;
    const { reason, leader } = refusal;
    const forwarded =
      this.#forwarding && reason === 'not-leader' ? forwardRequest(request, requester.from, leader) : undefined;
    if (leader === undefined || forwarded === undefined) return this.#reply(nowUs, requester, refusalOf(refusal));
    const decision = this.#ports.windows?.reserveForwarding(nowUs, forwarded) ?? 'forward';
    if (decision === 'busy') this.#reply(nowUs, requester, { type: 'busy' });
    if (decision !== 'forward') return;
    const { requestId } = request;
    this.#ports.emit(nowUs, {
      type: 'request-forwarded',
      requestId,
      client: requester.from,
      to: leader,
      rule: 'forwarding',
    });
    this.#ports.send(nowUs, leader, forwarded);
  }

  /** Called at the end of each turn, when the core has accepted or refused every proposal. */
  turnEnds(): void {
    this.#proposing.clear();
    this.#proposingAppends = 0;
  }

  /** Answers the request whose entry was applied or replaced. */
  applied(nowUs: number, { index, term }: Entry, result: OperationResult | undefined): void {
    const pending = this.#pending.take(index);
    if (pending === undefined) return;
    const outcome: ClientReply['outcome'] =
      pending.term === term && result !== undefined
        ? { type: 'applied', index, result }
        : { type: 'leadership-lost', leader: this.#ports.leader() };
    this.#reply(nowUs, pending, outcome);
    for (const requester of pending.others ?? []) this.#reply(nowUs, requester, outcome);
  }

  /** Answers the requests whose entries follow `index`: a former leader does not know whether they will be committed. */
  abandonAfter(nowUs: number, index: number): void {
    for (const pending of this.#pending.takeAfter(index)) {
      this.#reply(nowUs, pending, { type: 'leadership-lost', leader: this.#ports.leader() });
    }
  }

  #reply(nowUs: number, { requestId, from, forwardedFor }: Requester, outcome: ClientReply['outcome']): void {
    const reply: ClientReply = { type: 'client-reply', requestId, outcome, ...(forwardedFor && { forwardedFor }) };
    if (forwardedFor === undefined) this.#ports.windows?.release(nowUs, reply);
    this.#ports.send(nowUs, from, reply);
  }
}

function refusalOf({ reason, leader, limit }: Extract<Effect, { type: 'proposal-refused' }>): ClientReply['outcome'] {
  switch (reason) {
    case 'not-leader':
      return { type: 'not-leader', leader };
    case 'too-many-pending':
      return { type: 'busy', ...(limit && { limit }) };
    case 'transferring':
      return { type: 'transferring' };
    default:
      return assertUnreachable(reason);
  }
}

/** The actor that waits for an answer. `forwardedFor`: the client whose request it forwarded. */
export interface Requester {
  readonly requestId: string;
  readonly from: ActorId;
  readonly forwardedFor: ActorId | undefined;
  /** The same for all retries of the command. */
  readonly commandKey: string;
  readonly isAppend: boolean;
}

/** A proposal in the leader's log whose client waits. */
export interface PendingProposal extends Requester {
  readonly term: number;
  /** The requesters that sent the same command earlier, one for each other sender. */
  readonly others?: readonly Requester[];
}

/** The proposals that wait to be applied. `maxUncommittedEntries` bounds how many of them are accepted before a commit. */
export class PendingProposals {
  readonly #byIndex = new TransientMap<number, PendingProposal>();
  /** Indexes by the key of the command: two clients may use the same request id. */
  readonly #indexes = new TransientMap<string, number>();
  #appendCount = 0;

  get size(): number {
    return this.#byIndex.size;
  }

  get appendCount(): number {
    return this.#appendCount;
  }

  add(index: number, proposal: PendingProposal): void {
    this.#byIndex.set(index, proposal);
    this.#indexes.set(proposal.commandKey, index);
    if (proposal.isAppend) this.#appendCount += 1;
  }

  /**
   * Returns true if the command waits here already. A retry needs no second entry. The answer goes to the latest requester,
   * because the earlier one may be gone. With `answersOthers`, other senders get it too.
   */
  isRepeat(requester: Requester, answersOthers = false): boolean {
    const index = this.#indexes.get(requester.commandKey);
    const pending = index === undefined ? undefined : this.#byIndex.get(index);
    if (index === undefined || pending === undefined) return false;
    const { term, others: earlier = [], ...latest } = pending;
    const others = [...earlier, latest].filter(({ from }) => from !== requester.from);
    this.#byIndex.set(index, { ...requester, term, isAppend: latest.isAppend, ...(answersOthers && { others }) });
    return true;
  }

  take(index: number): PendingProposal | undefined {
    const pending = this.#byIndex.get(index);
    if (pending === undefined) return undefined;
    this.#byIndex.delete(index);
    this.#indexes.delete(pending.commandKey);
    if (pending.isAppend) this.#appendCount -= 1;
    return pending;
  }

  takeAfter(index: number): readonly PendingProposal[] {
    return [...this.#byIndex.keys()].flatMap((at) => (at > index ? (this.take(at) ?? []) : []));
  }
}

/** Identifies a command across retries: by its sequence number, or by the request if it opens a session. */
export function commandKeyOf({ requestId, command }: Pick<ClientRequest, 'requestId' | 'command'>): string {
  if ('type' in command) return `open ${requestId.length} ${requestId} ${command.client}`;
  return `${command.sequence} ${command.session ?? ''} ${command.client}`;
}

/** The most reads that wait on one node. The next one is answered with `busy`. */
export const MAX_WAITING_READS = 1_000;

/** With `defersLongReads`: the most reads of long values that wait for their turn, and the characters that one turn answers. */
export const MAX_DEFERRED_READS = 10_000;
export const READ_CHARACTERS_PER_TURN = 1_048_576;

interface PendingRead {
  readonly client: ActorId;
  readonly read: ClientRead;
}

interface ReadTrackerPorts {
  readonly store: () => KvStateMachine;
  /** Reads of long values wait for {@link ReadTracker.answerLongReads}, because writing many of them to clients would delay heartbeats. */
  readonly defersLongReads?: boolean | undefined;
  /** Returns true if a store that has applied `lastApplied` may answer a read at `readIndex` (thesis 6.4). */
  readonly mayAnswer: (readIndex: number, lastApplied: number) => boolean;
  readonly emit: (nowUs: number, event: HostEvent) => void;
  readonly reply: (nowUs: number, client: ActorId, requestId: string, outcome: ClientReply['outcome']) => void;
}

/**
 * Tracks reads that do not go through the log. A read waits until the core gives it a read index, and then until the store has
 * applied that index (thesis 6.4).
 */
export class ReadTracker {
  readonly #ports: ReadTrackerPorts;
  /** Reads that wait for a read index, by the id that the core knows. */
  readonly #unconfirmed = new TransientMap<number, PendingRead>();
  /** Reads that wait for the store. */
  #ready: { readonly asked: PendingRead; readonly index: number; readonly via: ReadVia }[] = [];
  /** Reads of long values that the store may answer, by request id. They hold no value, because it may be replaced meanwhile. */
  readonly #deferred = new TransientMap<string, { readonly asked: PendingRead; readonly via: ReadVia }>();
  #count = 0;

  constructor(ports: ReadTrackerPorts) {
    this.#ports = ports;
  }

  get hasLongReads(): boolean {
    return this.#deferred.size > 0;
  }

  /** Accepts a read. Returns the input for the core; undefined if the read is answered or waits already. */
  take(nowUs: number, client: ActorId, read: ClientRead): Input | undefined {
    const { requestId, mode } = read;
    if (this.#deferred.has(requestId)) return undefined;
    if (mode === 'stale') {
      this.#answerOrDefer(nowUs, { client, read }, 'stale');
      return undefined;
    }
    // A retry of a read that waits here: one answer serves both.
    if (this.#isWaiting(requestId)) return undefined;
    if (this.#unconfirmed.size + this.#ready.length >= MAX_WAITING_READS) {
      this.#ports.reply(nowUs, client, requestId, { type: 'busy' });
      return undefined;
    }
    this.#count += 1;
    this.#unconfirmed.set(this.#count, { client, read });
    return { type: 'read', readId: this.#count, mode };
  }

  ready({ readId, index, via }: Extract<Effect, { type: 'read-ready' }>): void {
    const asked = this.#unconfirmed.get(readId);
    if (asked === undefined) return;
    this.#unconfirmed.delete(readId);
    this.#ready.push({ asked, index, via });
  }

  refused(nowUs: number, { readId, reason, leader }: Extract<Effect, { type: 'read-refused' }>): void {
    const asked = this.#unconfirmed.get(readId);
    if (asked === undefined) return;
    this.#unconfirmed.delete(readId);
    const { client, read } = asked;
    const outcome =
      reason === 'too-many-pending' ? ({ type: 'busy' } as const) : ({ type: 'not-leader', leader } as const);
    this.#ports.reply(nowUs, client, read.requestId, outcome);
  }

  /** Answers the reads whose index the store has applied. Called at the end of each turn. */
  answerReady(nowUs: number): void {
    if (this.#ready.length === 0) return;
    const { lastApplied } = this.#ports.store();
    const due = this.#ready.filter(({ index }) => this.#ports.mayAnswer(index, lastApplied));
    if (due.length === 0) return;
    this.#ready = this.#ready.filter(({ index }) => !this.#ports.mayAnswer(index, lastApplied));
    for (const { asked, via } of due) this.#answerOrDefer(nowUs, asked, via);
  }

  /** Answers the oldest reads of long values. A later state of the store is still linearizable, because the clients still wait. */
  answerLongReads(nowUs: number): void {
    let characters = 0;
    for (const [requestId, { asked, via }] of this.#deferred) {
      if (characters >= READ_CHARACTERS_PER_TURN) return;
      characters += this.#lengthOf(asked);
      this.#deferred.delete(requestId);
      this.#answer(nowUs, asked, via);
    }
  }

  #lengthOf({ read }: PendingRead): number {
    return this.#ports.store().get(read.key)?.length ?? 0;
  }

  #answerOrDefer(nowUs: number, asked: PendingRead, via: ReadVia): void {
    const { requestId } = asked.read;
    const isLong = this.#ports.defersLongReads === true && this.#lengthOf(asked) > MAX_SHORT_CHARACTERS;
    if (!isLong) this.#answer(nowUs, asked, via);
    else if (this.#deferred.size < MAX_DEFERRED_READS) this.#deferred.set(requestId, { asked, via });
    else this.#ports.reply(nowUs, asked.client, requestId, { type: 'busy' });
  }

  #answer(nowUs: number, { client, read }: PendingRead, via: ReadVia): void {
    const { requestId, key, notBefore } = read;
    const store = this.#ports.store();
    const { lastApplied: index } = store;
    if (index < notBefore) {
      this.#ports.reply(nowUs, client, requestId, { type: 'behind', index });
      return;
    }
    const value = store.get(key);
    const result: OperationResult = { type: 'ok', value };
    this.#ports.emit(nowUs, { type: 'read-answered', requestId, key, value, index, via });
    this.#ports.reply(nowUs, client, requestId, { type: 'read', index, result, via });
  }

  #isWaiting(requestId: string): boolean {
    for (const { read } of this.#unconfirmed.values()) if (read.requestId === requestId) return true;
    return this.#ready.some(({ asked }) => asked.read.requestId === requestId);
  }
}
