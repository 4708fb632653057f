import type { NodeId } from '../../../core/raft/types.ts';
import type { Located, Proposed } from '../program/protocol.ts';
import type { Step } from '../program/step.ts';
import type { Finding } from './exam-rules.ts';
import { causedIn } from './places.ts';

interface Write {
  /** The steps in which a node has got it. Leaders of different terms can get the same one. */
  readonly given: Step[];
  result?: Proposed & Located;
  /** Its first application. */
  applied?: { readonly node: NodeId; readonly index: number };
}

/** Checks the results of `Start` against `GetState` and the applied entries. It reads no message. */
export class ProposalRules {
  readonly #writes = new Map<string | undefined, Write>();

  see(step: Step): Finding | undefined {
    if (step.input.type === 'propose') {
      const write = this.#writes.get(step.input.command) ?? { given: [] };
      write.given.push(step);
      this.#writes.set(step.input.command, write);
    }
    for (const output of step.outputs) {
      if (output.type !== 'proposed' && output.type !== 'apply') continue;
      const write = this.#writes.get(output.command);
      const given = write?.given.length === 1 ? write.given[0] : undefined;
      if (write === undefined || given === undefined) continue;
      if (output.type === 'proposed') write.result = output;
      else write.applied ??= { node: step.node, index: output.serviceIndex ?? output.index };
      const fault =
        (output.type === 'proposed' ? faultByState(output, given, step) : undefined) ?? faultByEntry(write, given);
      if (fault === undefined) continue;
      const what = `${given.node} gets the write ${output.command}, and Start returns ${fault}.`;
      return causedIn({ rule: 'wrong-start-result', node: given.node, what }, given, write.result?.at ?? given.at);
    }
    return undefined;
  }
}

/** The result may have any state that the node was in between the call and the return. */
function faultByState({ term, isLeader }: Proposed, given: Step, returned: Step): string | undefined {
  const present = returned.reported.term;
  if (!isLeader || present === undefined) return undefined;
  if (given === returned && given.before.role !== 'leader' && given.after.role !== 'leader') {
    return 'true as isLeader, but GetState returns false';
  }
  const isPossible = term >= Math.min(given.before.term, present) && term <= present;
  return isPossible ? undefined : `term ${term}, but GetState returns term ${present}`;
}

/** A leader may refuse a write, and a follower may pass one on. */
function faultByEntry({ result, applied }: Write, given: Step): string | undefined {
  if (result === undefined || applied === undefined) return undefined;
  if (!result.isLeader) {
    const leads = given.before.role === 'leader' && given.reported.role === 'leader';
    return leads ? `false as isLeader, but ${given.node} leads, and the write is committed` : undefined;
  }
  if (result.index === applied.index) return undefined;
  return `index ${result.index}, but ${applied.node} applies the write at index ${applied.index}`;
}
