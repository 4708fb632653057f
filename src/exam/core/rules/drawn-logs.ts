import type { Entry, NodeId } from '../../../raft/types.ts';
import { entryAt, type Log } from '../program/node-state.ts';
import { commandIn } from '../program/rpc.ts';
import { sendsOf, type Step } from '../program/step.ts';
import { inSentences } from './clues.ts';
import type { ExamRuleId, Finding } from './exam-rules.ts';
import { causedIn } from './places.ts';

/** The failures in which a node shows an entry at a wrong index. */
const signsOfMisplacing: ReadonlySet<ExamRuleId> = new Set([
  'wrong-last-entry',
  'wrong-previous-entry',
  'applies-other-command',
  'accepts-gap',
  'logs-differ',
]);

/**
 * Compares the logs that are drawn from a node's private fields with the messages. Such a log is a guess, so it never causes a failure.
 *
 * Each write is unique, and its first AppendEntries gives its index. A drawn log that has a write elsewhere can mean two things.
 * If its first write is already elsewhere while the node itself sends or applies it at the right index, the drawing is wrong.
 * If an earlier write is in its place, the numbering is right, and the node has misplaced the entry: [x=1, x=2, x=1]. That explains
 * why it later names an entry that it never got.
 */
export class DrawnLogs {
  /** A node has contradicted its drawn log. */
  isMisnumbered = false;
  /** Undefined for a write that no message has carried yet. */
  readonly #indexes = new Map<string | undefined, number | undefined>();
  /** For each node, the first entry that is misplaced now, and the step that put it there. */
  readonly #misplaced = new Map<NodeId, { readonly entry: Entry; readonly step: Step }>();

  see(step: Step, log: Log | undefined): void {
    const { node, input, outputs } = step;
    if (input.type === 'propose') this.#indexes.set(input.command, this.#indexes.get(input.command));
    if (log === undefined || outputs.length === 0) return;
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

  #indexOf(entry: Entry): number | undefined {
    return this.#indexes.get(commandIn(entry));
  }
}
