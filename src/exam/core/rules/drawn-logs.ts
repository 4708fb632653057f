import type { Entry, NodeId } from '../../../core/raft/types.ts';
import { entryAt, type Log } from '../program/node-state.ts';
import { commandIn } from '../program/rpc.ts';
import { sendsOf, type Step } from '../program/step.ts';
import { inSentences } from './clues.ts';
import type { ExamRuleId, Finding } from './exam-rules.ts';
import { causedIn, placed } from './places.ts';
import { findShiftedEntry } from './shifted-entries.ts';

/** The failures in which a node shows an entry at a wrong index. */
const signsOfMisplacing: ReadonlySet<ExamRuleId> = new Set([
  'wrong-last-entry',
  'wrong-previous-entry',
  'applies-other-command',
  'accepts-gap',
  'logs-differ',
]);

/** Further failures that follow if a leader sends its entries at wrong indexes. */
const signsOfShifting: ReadonlySet<ExamRuleId> = new Set([
  ...signsOfMisplacing,
  'wrong-start-result',
  'leader-rewrites-log',
  'never-replicates',
]);

/**
 * Compares the logs that are drawn from a node's private fields with the messages. Such a log is a guess, so it never causes a failure.
 *
 * Each write is unique, and its first AppendEntries gives its index. A drawn log that has a write elsewhere can mean two things.
 * If its first write is already elsewhere while the node itself sends or applies it at the right index, the drawing is wrong.
 * If an earlier write is in its place, the numbering is right, and the node has misplaced the entry: [x=1, x=2, x=1]. That explains
 * why it later names an entry that it never got.
 *
 * The message itself is wrong if the leader's drawn log and the result of its `Start` agree on another index.
 */
export class DrawnLogs {
  /** A node has contradicted its drawn log. */
  isMisnumbered = false;
  /** Undefined for a write that no message has carried yet. */
  readonly #indexes = new Map<string | undefined, number | undefined>();
  /** For each node, the first entry that is misplaced now, and the step that put it there. */
  readonly #misplaced = new Map<NodeId, { readonly entry: Entry; readonly step: Step }>();
  /** The results of `Start`, as `node/index/command`. */
  readonly #started = new Set<string>();
  /** The first message with a write at a wrong index. */
  #shifted: Finding | undefined;
  /** The end of each node's drawn snapshot. */
  readonly #bases = new Map<NodeId, number>();

  see(step: Step, log: Log | undefined): void {
    const { node, input, outputs } = step;
    if (input.type === 'propose') this.#indexes.set(input.command, this.#indexes.get(input.command));
    if (log === undefined || outputs.length === 0) return;
    this.#shifted ??= this.#findShifted(step, log);
    // The drawing counts from the snapshot on the disk. If an older one replaces that, the log in memory no longer begins there.
    this.isMisnumbered ||= log.base.index < (this.#bases.get(node) ?? 0);
    this.#bases.set(node, log.base.index);
    const sent = sendsOf(step).flatMap(({ rpc }) => (rpc.kind === 'append' ? rpc.entries : []));
    for (const entry of sent) {
      const command = commandIn(entry);
      if (this.#indexes.has(command)) this.#indexes.set(command, this.#indexes.get(command) ?? entry.index);
    }
    const writes = log.entries.filter((entry) => this.#indexOf(entry) !== undefined);
    const entry = writes.find((write) => this.#indexOf(write) !== write.index);
    if (entry === undefined) this.#misplaced.delete(node);
    else if (entry === writes[0]) {
      const shown = [
        ...sent.map((one) => ({ index: one.index, command: commandIn(one) })),
        ...outputs.filter((output) => output.type === 'apply'),
      ];
      this.isMisnumbered ||= shown.some(
        ({ index, command }) => command === commandIn(entry) && commandIn(entryAt(log, index)) !== command,
      );
    } else if (!this.#misplaced.has(node)) this.#misplaced.set(node, { entry, step });
  }

  /** Names a misplaced entry as the cause of a failure, if it can explain it. */
  explain(failure: Finding): Finding {
    const { node, rule, what } = failure;
    if (this.#shifted !== undefined && signsOfShifting.has(rule)) {
      const later = inSentences(this.#shifted.what.slice(0, -1), `The result: ${what}`);
      return {
        ...this.#shifted,
        untilUs: failure.untilUs,
        what: later.what,
        result: what,
        clues: { ...this.#shifted.clues, ...later.clues },
      };
    }
    const misplaced = this.#misplaced.get(node);
    if (misplaced === undefined || this.isMisnumbered || !signsOfMisplacing.has(rule)) return failure;
    const { entry, step } = misplaced;
    const isRequest = step.input.type === 'message' && step.input.rpc.kind === 'append';
    const reply = sendsOf(step).find(({ rpc }) => rpc.kind === 'append-reply');
    if (!isRequest && reply === undefined) return failure;
    const title = `${node} has put the leader's entry ${this.#indexOf(entry)} at index ${entry.index} of its log`;
    const words = inSentences(title, `That shows later: ${what}`);
    return causedIn({ rule: 'appends-wrongly', node, ...words }, step, isRequest ? step.at : reply?.at);
  }

  #findShifted(step: Step, log: Log): Finding | undefined {
    const { node, atUs, outputs, reported } = step;
    for (const output of outputs) {
      if (output.type === 'proposed' && output.isLeader) this.#started.add(`${node}/${output.index}/${output.command}`);
    }
    for (const { rpc, at } of sendsOf(step)) {
      if (rpc.kind !== 'append' || rpc.term !== reported.term) continue;
      const shifted = findShiftedEntry(node, rpc.entries, log);
      if (shifted === undefined || !this.#started.has(`${node}/${shifted.own.index}/${commandIn(shifted.own)}`)) {
        continue;
      }
      return { ...placed(shifted.finding, at), origin: { node, atUs, what: shifted.finding.what } };
    }
    return undefined;
  }

  #indexOf(entry: Entry): number | undefined {
    return this.#indexes.get(commandIn(entry));
  }
}
