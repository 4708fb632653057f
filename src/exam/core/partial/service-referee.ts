import { shown } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { quoted } from '../program/protocol.ts';
import { parseWrite } from '../program/service-data.ts';
import { snapshotIn, type Step, type StepOutput } from '../program/step.ts';
import type { ExamRuleId, Finding } from '../rules/exam-rules.ts';
import { findLineOfOutput, placed } from '../rules/places.ts';
import { ProposalRules } from '../rules/proposal-rules.ts';

type Output<Type> = Extract<StepOutput, { readonly type: Type }>;

/** A broken rule, and the words that continue the name of the node. */
type Fault = readonly [rule: ExamRuleId, what: string];

/** Judges what a service sees of its node: the reported term, the answers to writes, and the applied entries. It reads no message. */
export class ServiceReferee {
  /** Since the last start of each node. */
  readonly #lives = new Map<NodeId, { term: number; applied: number }>();
  /** The first node that has applied each index. `write` is undefined for a no-op. */
  readonly #applied = new Map<number, { readonly write: string | undefined; readonly node: NodeId }>();
  /** As `index/data`. */
  readonly #snapshots = new Set<string>();
  readonly #proposals = new ProposalRules();

  see(step: Step): Finding | undefined {
    const { node, input, outputs, reported } = step;
    const life = (input.type === 'start' ? undefined : this.#lives.get(node)) ?? { term: 0, applied: 0 };
    this.#lives.set(node, life);
    const found = ([rule, what]: Fault, output?: StepOutput): Finding =>
      placed({ rule, node, what: `${node} ${what}` }, findLineOfOutput(rule, step, output));
    const { term = life.term } = reported;
    if (term < life.term) return found(['term-goes-back', `goes back from term ${life.term} to term ${term}.`]);
    life.term = term;
    for (const made of [snapshotIn(step), input.type === 'snapshot' ? input : undefined]) {
      if (made !== undefined) this.#snapshots.add(`${made.index}/${made.data}`);
    }
    for (const output of outputs) {
      const fault = this.#check(node, life.applied, output);
      if (fault !== undefined) return found(fault, output);
      if (output.type === 'apply' || output.type === 'restore') life.applied = Math.max(life.applied, output.index);
    }
    return this.#proposals.see(step);
  }

  #check(node: NodeId, applied: number, output: StepOutput): Fault | undefined {
    if (output.type === 'erase') return ['snapshot-erased', 'saves its state, and erases its snapshot with that save.'];
    if (output.type === 'apply') return this.#checkApply(node, applied, output);
    return output.type === 'restore' && output.index > 0 ? this.#checkRestore(applied, output) : undefined;
  }

  #checkApply(node: NodeId, applied: number, { index, command }: Output<'apply'>): Fault | undefined {
    if (index < 1) return ['applies-out-of-order', `applies entry ${index}, but indexes begin at 1.`];
    if (index <= applied) return ['applies-out-of-order', `applies entry ${index} after entry ${applied}.`];
    const isSkippedWrite = (one: number): boolean =>
      one > applied && one < index && this.#applied.get(one)?.write !== undefined;
    const gap = index === applied + 1 ? undefined : [...this.#applied.keys()].find(isSkippedWrite);
    if (gap !== undefined) {
      return ['applies-out-of-order', `applies entry ${index}, but its service has not got entry ${gap}.`];
    }
    const write = parseWrite(command) && command;
    const first = this.#applied.get(index) ?? { write, node };
    this.#applied.set(index, first);
    if (first.write === write) return undefined;
    const [own, other] = [write, first.write].map((one) => (one === undefined ? 'no write' : shown(one)));
    return ['applies-other-command', `applies ${own} at index ${index}, but ${first.node} has applied ${other} there.`];
  }

  #checkRestore(applied: number, { index, data }: Output<'restore'>): Fault | undefined {
    if (typeof data !== 'string' || !this.#snapshots.has(`${index}/${data}`)) {
      return [
        'wrong-snapshot-data',
        `restores ${quoted(data)} as the snapshot up to entry ${index}, which no service has made.`,
      ];
    }
    if (index >= applied) return undefined;
    return ['snapshot-goes-back', `resets its service to entry ${index}, although it has applied entry ${applied}.`];
  }
}
