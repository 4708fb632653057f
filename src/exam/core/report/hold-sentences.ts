import type { NodeId } from '../../../core/raft/types.ts';
import { rpcIn, type Step } from '../program/step.ts';
import type { StepSentence } from './step-sentences.ts';

/** Tells when a service is held and when it reads on, and the snapshots in between. A hold that never began is not told. */
export function holdSentences(steps: readonly Step[]): readonly StepSentence[] {
  const sentences: StepSentence[] = [];
  const lastTaken = new Map<NodeId, string>();
  const toldSnapshots = new Map<NodeId, number>();
  for (const step of steps) {
    const { node, atUs, input, outputs, wasServiceHeld = false } = step;
    const tell = (rest: string, isAtEnd = false): void => {
      sentences.push({ step, isAtEnd, sentence: { atUs, nodes: [node], rest } });
    };
    const rpc = rpcIn(step);
    if (!wasServiceHeld) toldSnapshots.delete(node);
    else if (input.type === 'service') tell(`The service of ${node} is released.`);
    else if (input.type === 'snapshot') tell(`The service of ${node} has a snapshot up to entry ${input.index} ready.`);
    else if (rpc?.kind === 'snapshot' && toldSnapshots.get(node) !== rpc.last.index) {
      toldSnapshots.set(node, rpc.last.index);
      tell(`A snapshot up to entry ${rpc.last.index} reaches ${node} while its service is held.`);
    }
    if (input.type === 'start') lastTaken.delete(node);
    for (const output of outputs) {
      if (output.type === 'apply') lastTaken.set(node, ` after entry ${output.index}`);
      if (output.type === 'restore') lastTaken.set(node, ` after a snapshot up to entry ${output.index}`);
      if (output.type === 'service' && output.isHeld) {
        tell(`The service of ${node} is held${lastTaken.get(node) ?? ''}.`, true);
      }
    }
  }
  return sentences;
}
