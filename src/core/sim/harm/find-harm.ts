import type { AppliedEntry, ClientRequest, Harm, HarmFacts, RunResult, Stall } from '../../check/harm/harm.ts';
import { isStaleRead } from '../../timeline/requests/stale-reads.ts';
import type { Violation } from '../../check/invariants/invariant-catalog.ts';
import { InvariantChecker } from '../../check/invariants/invariant-checker.ts';
import { type EventOf, isSameEntry, TrackedCluster } from '../../check/invariants/tracked-cluster.ts';
import { LinearizabilityChecker } from '../../check/linearizability/linearizability-checker.ts';
import type { KvCommand, OperationResult } from '../../kv/command.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry, NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { Run } from '../../run/run.ts';
import { SEARCH_LIMITS } from '../fuzz/play-checked.ts';
import { goalOf, ProgressChecker } from '../fuzz/progress.ts';
import { playInParts } from '../simulator.ts';

/**
 * Plays a run past all violated invariants, and returns its worst harm. A wrong answer, a second leader, and a lost or repeated write
 * rank first. Different commands at one index often lead to one of these, so the run goes on after them. A stall ranks last, because
 * a node that notices a safety bug halts, and so makes it look like a liveness bug.
 */
export function findHarm(run: Run): RunResult {
  const watcher = new HarmWatcher(run);
  for (const events of playInParts(run)) {
    for (const event of events) {
      watcher.see(event);
      if (watcher.isDone) return watcher.finish();
    }
  }
  return watcher.finish();
}

/** `submitted` and `ended` count events. */
interface TrackedRequest extends ClientRequest {
  readonly requestId: string;
  readonly submitted: number;
  ended?: { readonly index: number; readonly atUs: number };
  result?: OperationResult;
}

interface AppliedWrite {
  readonly write: ClientRequest;
  readonly index: number;
}

class HarmWatcher {
  readonly #run: Run;
  readonly #cluster: TrackedCluster;
  readonly #goal: ReturnType<typeof goalOf>;
  readonly #progress: ProgressChecker | undefined;
  readonly #history: LinearizabilityChecker;
  readonly #requests = new Map<string, TrackedRequest>();
  /** The clients, by the names that they use in commands. */
  readonly #clients = new Map<string, string>();
  /** The writes that clients know to be committed. */
  readonly #known: (AppliedWrite & { readonly requestId: string; readonly isRead: boolean })[] = [];
  /** The first write that gave a key a value, by key and value. */
  readonly #origins = new Map<string, AppliedWrite>();
  /** The index at which each command first changed a store. */
  readonly #effects = new Map<string, number>();
  readonly #leaders: { readonly node: NodeId; readonly term: number; readonly atUs: number }[] = [];
  /** The entry that was last applied at each index. */
  readonly #applied = new Map<number, AppliedEntry>();
  #differentCommands: Harm | undefined;
  #latestLeader: { readonly node: NodeId; readonly term: number } | undefined;
  #index = 0;
  #harm: Harm | undefined;
  #recoveryUs: number | undefined;

  constructor(run: Run) {
    this.#run = run;
    this.#cluster = new TrackedCluster(run.config, false);
    this.#goal = goalOf(run);
    this.#progress = this.#goal && new ProgressChecker(this.#goal);
    // Stale reads promise nothing.
    this.#history = new LinearizabilityChecker(SEARCH_LIMITS, (operation) => !isStaleRead(operation, run.config.reads));
  }

  get isDone(): boolean {
    return this.#harm !== undefined || this.#recoveryUs !== undefined;
  }

  see(event: TimelineEvent): void {
    this.#cluster.apply({ index: this.#index, event });
    this.#history.see(event);
    this.#progress?.see(event);
    if (this.#progress?.isDone === true) this.#recoveryUs = event.atUs - (this.#goal?.fromUs ?? 0);
    const facts = this.#check(event);
    if (facts !== undefined) this.#harm = { ...facts, atUs: event.atUs };
    this.#index += 1;
  }

  finish(): RunResult {
    const verdict = this.#history.verdict();
    const wrongAnswer = verdict.type === 'not-linearizable' ? this.#findWrongAnswer() : undefined;
    return {
      harm: wrongAnswer ?? this.#harm ?? this.#differentCommands ?? this.#findStall(),
      isDecided: verdict.type === 'linearizable' || wrongAnswer !== undefined,
      results: new Map([...this.#requests].flatMap(([id, { result }]) => (result === undefined ? [] : [[id, result]]))),
      leaders: this.#leaders.map(({ node, term }) => ({ node, term })),
      recoveryUs: this.#recoveryUs,
    };
  }

  #check({ actor, atUs, event }: TimelineEvent): HarmFacts | undefined {
    switch (event.type) {
      case 'became-leader': {
        const { term } = event;
        const other = this.#leaders.find((leader) => leader.term === term && leader.node !== actor);
        this.#leaders.push({ node: actor, term, atUs });
        if (term >= (this.#latestLeader?.term ?? 0)) this.#latestLeader = { node: actor, term };
        return other && { type: 'two-leaders', term, leaders: [other.node, actor] };
      }
      case 'request-submitted': {
        const { requestId, operation } = event;
        this.#requests.set(requestId, { client: actor, operation, requestId, submitted: this.#index });
        return undefined;
      }
      case 'message-sent': {
        const { message } = event;
        if (message.type === 'client-request' && message.forwardedFor === undefined) {
          this.#clients.set(message.command.client, actor);
        }
        return undefined;
      }
      case 'request-ended':
        return this.#checkAnswer(event, atUs);
      case 'commit-advanced':
        return actor === this.#latestLeader?.node ? this.#findLostWrite() : undefined;
      case 'applied':
        this.#differentCommands ??= this.#compareApplied(actor, event.entry, atUs);
        return this.#checkEffect(actor, event);
      default:
        return undefined;
    }
  }

  #checkAnswer({ requestId, outcome }: EventOf<'request-ended'>, atUs: number): HarmFacts | undefined {
    const request = this.#requests.get(requestId);
    if (request === undefined || outcome.type !== 'committed') return undefined;
    request.ended = { index: this.#index, atUs };
    request.result = outcome.result;
    const { client, operation } = request;
    if (outcome.result.type !== 'ok') return undefined;
    if (operation.type !== 'get') {
      this.#known.push({ write: { client, operation }, index: outcome.index, requestId, isRead: false });
    } else if (outcome.via === 'stale') {
      // Even a stale read returns only committed values.
      const origin = this.#origins.get(JSON.stringify([operation.key, outcome.result.value]));
      if (origin?.write.operation.type === 'set') this.#known.push({ ...origin, requestId, isRead: true });
    }
    return this.#findLostWrite();
  }

  #findLostWrite(): HarmFacts | undefined {
    if (this.#latestLeader === undefined) return undefined;
    const { node: leader, term } = this.#latestLeader;
    const { log, role, commitIndex = 0 } = this.#cluster.node(leader);
    if (role !== 'leader') return undefined;
    for (const known of this.#known) {
      const { write, index } = known;
      const entry = index <= commitIndex ? log.entryAt(index) : undefined;
      if (entry === undefined || this.#holdsWrite(entry, write)) continue;
      // A retry can have put the write elsewhere. Entries in a snapshot are unknown.
      const entries = Array.from({ length: log.lastIndex ?? 0 }, (_, place) => log.entryAt(place + 1));
      if (entries.every((other) => other !== undefined && !this.#holdsWrite(other, write))) {
        return { type: 'lost-write', ...known, leader, term };
      }
    }
    return undefined;
  }

  #compareApplied(node: NodeId, entry: Entry, atUs: number): Harm | undefined {
    const own = { node, entry, operation: commandOf(entry)?.operation };
    const other = this.#applied.get(entry.index) ?? own;
    this.#applied.set(entry.index, own);
    if (other.node === node || isSameEntry(other.entry, entry)) return undefined;
    // Two no-ops, or a command and its retry in a later term, leave the stores alike.
    if (JSON.stringify(other.operation) === JSON.stringify(own.operation)) return undefined;
    return { type: 'different-commands', index: entry.index, applied: [other, own], atUs };
  }

  #checkEffect(node: NodeId, { entry, change, isDuplicate }: EventOf<'applied'>): HarmFacts | undefined {
    const command = change === undefined || isDuplicate ? undefined : commandOf(entry);
    if (command === undefined) return undefined;
    const { client, session, sequence, operation } = command;
    const key = `${client}/${session ?? ''}/${sequence}`;
    const first = this.#effects.get(key) ?? entry.index;
    this.#effects.set(key, first);
    const write = { client: this.#clients.get(client) ?? client, operation };
    const effect = JSON.stringify([change?.key, change?.value]);
    if (!this.#origins.has(effect)) this.#origins.set(effect, { write, index: entry.index });
    if (first >= entry.index) return undefined;
    const earlier = this.#cluster.node(node).log.entryAt(first);
    if (earlier !== undefined && !this.#holdsWrite(earlier, write)) return undefined;
    return { type: 'applied-twice', write, node, indexes: [first, entry.index], value: change?.value };
  }

  #holdsWrite(entry: Entry, { client, operation }: ClientRequest): boolean {
    const command = commandOf(entry);
    if (command === undefined || this.#clients.get(command.client) !== client) return false;
    const own = command.operation;
    const isSameValue = ('value' in own && own.value) === ('value' in operation && operation.value);
    return own.type === operation.type && own.key === operation.key && isSameValue;
  }

  #findWrongAnswer(): Harm | undefined {
    const culprit = this.#history.explain()?.culprit;
    const requests = [...this.#requests.values()];
    const request = requests.find(({ submitted }) => submitted === culprit?.invokedAt);
    if (request?.ended === undefined || request.result === undefined) return undefined;
    const { client, operation, requestId, submitted, ended, result } = request;
    const [last] = requests
      .filter((other) => other.operation.type !== 'get' && other.operation.key === operation.key)
      .filter((other) => other.result?.type === 'ok' && (other.ended?.index ?? Infinity) < submitted)
      .sort((one, other) => (other.ended?.index ?? 0) - (one.ended?.index ?? 0));
    const after = last && { client: last.client, operation: last.operation, requestId: last.requestId };
    return { type: 'wrong-answer', request: { client, operation }, requestId, result, after, atUs: ended.atUs };
  }

  #findStall(): Harm | undefined {
    if (this.#goal === undefined || this.#recoveryUs !== undefined) return undefined;
    const { goal, fromUs } = this.#goal;
    const { untilUs } = this.#run;
    const elections = this.#leaders.filter(({ atUs }) => atUs >= fromUs).length;
    const stall: Stall = { type: 'stall', goal, forUs: untilUs - fromUs, elections };
    const violation = findFirstViolation(this.#run);
    if (violation === undefined) return { ...stall, atUs: untilUs };
    const { invariant, description, events } = violation;
    return { type: 'failed-check', invariant, description, stall, atUs: events.at(-1)?.event.atUs ?? untilUs };
  }
}

function findFirstViolation(run: Run): Violation | undefined {
  const checker = new InvariantChecker(run.config);
  for (const events of playInParts(run)) {
    if (events.some((event) => checker.see(event) !== undefined)) break;
  }
  return checker.violation;
}

function commandOf(entry: Entry): KvCommand | undefined {
  return entry.type === 'command' ? parseCommand(entry.command) : undefined;
}
