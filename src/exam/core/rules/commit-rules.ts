import { listed, shown } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { endOf, termAt } from '../program/node-state.ts';
import { quoted } from '../program/protocol.ts';
import type { RpcOf } from '../program/rpc.ts';
import { rpcIn, sendsOf, snapshotIn, type Step, type StepOutput } from '../program/step.ts';
import { termsBefore, wasStale } from './arrivals.ts';
import type { ExamRuleId, Finding } from './exam-rules.ts';
import { ancestorAt, type KnownEntry, nameEntry } from './known-entries.ts';
import { explainUnstored } from './missing-entries.ts';
import { type StepContext, checkNotStale, finding, promiseEntry, judge } from './node-record.ts';
import { SavedSnapshots } from './saved-snapshots.ts';
import { withCause } from './usual-cause.ts';

/** The rules of commits, and of what the service gets. */
export class CommitRules {
  readonly #proposed = new Set<string | undefined>();
  readonly #applied = new Map<number, { readonly command: string | undefined; readonly node: NodeId }>();
  /** The snapshots of the service, as `index/data`. */
  readonly #snapshots = new Set<string>();
  readonly #saved = new SavedSnapshots();

  noteInput(step: Step): void {
    this.#saved.see(step);
    if (step.input.type === 'propose') this.#proposed.add(step.input.command);
    const snapshot = snapshotIn(step);
    if (snapshot !== undefined) this.#snapshots.add(`${snapshot.index}/${snapshot.data}`);
  }

  /** The node treats the entry at that index as committed. */
  checkCommit(context: StepContext, index: number): Finding | undefined {
    const { step, record, entries } = context;
    if (index <= record.life.commit) return undefined;
    record.life.commit = index;
    const { log } = step.reported;
    const leader = entries.leaders.get(step.after.term);
    const isLeader = leader?.node === step.node && step.after.role === 'leader';
    const term = (log && termAt(log, index)) ?? (isLeader ? ancestorAt(leader.last, index)?.term : undefined);
    const safe = entries.committableAt(index);
    const isPastEnd = log !== undefined && index > endOf(log).index;
    const isOther = term !== undefined && term !== safe?.term;
    if (safe !== undefined && !isOther && !isPastEnd) {
      const others = entries.holdersOf(safe).filter((node) => node !== step.node);
      if (isLeader && others.length < entries.majority) promiseEntry(context, safe);
      if (isLeader && others.length + 1 < entries.majority) {
        judge(context, 'commits-on-half', `commits ${nameEntry(safe)}, which only half of the nodes have.`);
      }
      return undefined;
    }
    const own = term === undefined ? undefined : entries.at({ index, term });
    const name = own === undefined ? `entry ${index}` : nameEntry(own);
    if (isLeader) return describeEarlyCommit(context, own, name);
    const fault = isPastEnd
      ? `its log ends at index ${endOf(log).index}`
      : safe === undefined
        ? 'no leader has committed it'
        : `the leader has committed ${nameEntry(safe)}`;
    return record.life.gap ?? finding(context, followerRuleOf(context), `commits ${name}, but ${fault}.`);
  }

  checkApply(
    context: StepContext,
    { index, command, skipsNothing }: Extract<StepOutput, { readonly type: 'apply' }>,
  ): Finding | undefined {
    const { step, record } = context;
    const { applied, restored } = record.life;
    if (index < 1) {
      return withCause(
        finding(context, 'applies-out-of-order', `applies entry ${index}, but indexes begin at 1.`),
        'The service gets the position of the entry in a list, or lastApplied before it is increased.',
      );
    }
    if (index <= applied) {
      const when = index === applied ? 'again' : `after entry ${applied}`;
      return finding(
        context,
        'applies-out-of-order',
        `applies entry ${index} ${applied === restored ? `after a snapshot up to entry ${applied}` : when}.`,
      );
    }
    const early = this.checkCommit(context, index);
    if (early !== undefined) return early;
    record.life.applied = index;
    // A node may keep its no-ops from the service.
    for (let skipped = applied + 1; skipped < index; skipped += 1) {
      const missed = this.#commandAt(context, skipped);
      if (missed === undefined && skipsNothing !== true) continue;
      if (missed === undefined && this.#isNoOp(context, skipped, index)) {
        judge(context, 'no-op-in-lab', `keeps entry ${skipped}, which has no command of Start, from its service.`);
        continue;
      }
      const what = `applies entry ${index}, but its service has not got entry ${skipped}${missed === undefined ? '' : `, ${missed}`}.`;
      if (skipped > record.snapshotIndex) return finding(context, 'applies-out-of-order', what);
      // The service that takes no gaps is that of the Go lab. It reads the saved snapshot itself at each start.
      return skipsNothing === true && record.snapshotIndex === record.life.earlierSnapshotIndex
        ? this.#saved.explain(
            finding(context, 'snapshot-not-saved', `${what} At the restart, its disk had no snapshot with that entry.`),
            skipped,
          )
        : finding(context, 'snapshot-not-restored', what);
    }
    const [expected, first] = [this.#commandAt(context, index), this.#applied.get(index)];
    if (first === undefined) this.#applied.set(index, { command, node: step.node });
    const isWrong = expected === undefined ? first !== undefined && this.#proposed.has(command) : command !== expected;
    if (!isWrong) return undefined;
    const right = `${first === undefined ? 'the committed entry has' : `${first.node} has applied`} ${expected ?? 'no command'}`;
    const applies = `applies ${shown(command ?? 'nothing')} at index ${index}`;
    const sent = context.entries.committableAt(index);
    const isSender = sent?.term === step.after.term && step.after.role === 'leader' && sent.command === expected;
    if (isSender && expected !== undefined) {
      return withCause(
        finding(context, 'applies-other-command', `${applies}, but has sent ${shown(expected)} as that entry.`),
        'An index is off by one, either where the leader picks the entries after prevLogIndex, or where it applies them.',
      );
    }
    const isOwnEntry = this.#isUncommittedEntry(context, index, command);
    if (isOwnEntry && record.life.gap !== undefined) return record.life.gap;
    // The right entry has arrived, and no reply has shown yet whether the node accepted it.
    const isUnanswered =
      record.entry.index < index && context.entries.committableAt(index)?.receivers.has(step.node) === true;
    const rule =
      !isOwnEntry || isUnanswered
        ? 'applies-other-command'
        : record.entry.index >= index
          ? 'keeps-conflict'
          : followerRuleOf(context);
    const found = finding(context, rule, `${applies}, but ${right} there.`);
    return explainUnstored(context, found) ?? found;
  }

  checkRestore(context: StepContext, index: number, data: unknown): Finding | undefined {
    const { step, record, entries } = context;
    const rpc = rpcIn(step);
    // Some programs begin with an empty snapshot.
    if (index === 0) return undefined;
    const sources = snapshotsBehind(context, index);
    const source = sources.at(-1);
    const stale =
      source !== undefined && sources.every((request) => wasStale(context, request))
        ? checkNotStale(context, source.term, 'stale-snapshot', 'installs a snapshot', termsBefore(context, source))
        : undefined;
    if (stale !== undefined) return stale;
    if (typeof data !== 'string' || !this.#snapshots.has(`${index}/${data}`)) {
      return finding(
        context,
        'wrong-snapshot-data',
        `restores ${quoted(data)} as the snapshot up to entry ${index}, which no service has made.`,
      );
    }
    if (index < record.life.applied) {
      const what = `resets its service to entry ${index}, although it has applied entry ${record.life.applied}.`;
      return finding(context, 'snapshot-goes-back', what);
    }
    record.life.applied = index;
    record.life.restored = index;
    if (source !== undefined) {
      record.installed = { ...source.last, step };
      const isAnswered = source === rpc && sendsOf(step).some(({ request }) => request === source);
      if (isAnswered) promiseEntry(context, entries.at(source.last), true);
    }
    return undefined;
  }

  /** The write that is committed at that index. Undefined for a no-op, and if it is unknown. */
  #commandAt({ entries }: StepContext, index: number): string | undefined {
    const commands = [this.#applied.get(index)?.command, entries.committableAt(index)?.command];
    return commands.find((command) => this.#proposed.has(command));
  }

  /** For an entry without a known write. It is a no-op only if messages show the write of the `applied` entry, and so can be read. */
  #isNoOp({ entries }: StepContext, index: number, applied: number): boolean {
    return (
      entries.committableAt(index)?.parent !== undefined && this.#proposed.has(entries.committableAt(applied)?.command)
    );
  }

  /** Returns true if some leader has sent the command at that index. */
  #isUncommittedEntry({ entries }: StepContext, index: number, command: string | undefined): boolean {
    return [...entries.leaders.values()].some(
      ({ last }) => command !== undefined && ancestorAt(last, index)?.command === command,
    );
  }
}

/** The requests from which a restored snapshot can come. Empty if it can be one that the node had already. */
function snapshotsBehind({ step, record: { life } }: StepContext, index: number): readonly RpcOf<'snapshot'>[] {
  const requests = [...life.arrivals.keys()]
    .filter((rpc) => rpc.kind === 'snapshot')
    .filter(({ last }) => last.index === index);
  const isNew = index > Math.max(life.earlierSnapshotIndex, life.applied);
  return isNew || requests.at(-1) === rpcIn(step) ? requests : [];
}

function followerRuleOf({ record }: StepContext): ExamRuleId {
  return record.life.hasHeardLeader ? 'commit-past-message' : 'commit-at-start';
}

function describeEarlyCommit(context: StepContext, own: KnownEntry | undefined, name: string): Finding {
  const { step, entries } = context;
  const holders = own === undefined ? [step.node] : entries.holdersOf(own);
  if (own !== undefined && own.term < step.after.term && holders.length >= entries.safeCopies) {
    const what = `commits ${name} in term ${step.after.term}, before an entry of its own term has a majority`;
    return finding(
      context,
      'figure-8',
      what,
      'A node with an entry of a later term at that index could still be elected, and overwrite it.',
    );
  }
  const what = `commits ${name}, but only ${listed(holders)} can have it`;
  return finding(context, 'commit-without-majority', what, `It needs ${entries.majority} nodes.`);
}
