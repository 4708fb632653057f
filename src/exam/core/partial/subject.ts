import type { Probe } from '../inference/probe.ts';
import type { Samples } from '../inference/samples.ts';
import { Dialect, type Mapping, noShifts } from '../program/dialect.ts';
import { opaqueLayout } from '../program/layout.ts';
import type { Subject } from '../subject.ts';

/** The program as the probe has seen it, for an exam that reads no message. */
export function partialSubject(
  { director, hasCompacted }: Probe,
  { messages, writes }: Samples,
  mapping: Mapping,
): Subject {
  const outputs = director.play.steps.flatMap((step) => step.outputs);
  const replication = writes.some(({ appliers }) => appliers.size > 0) || messages.some((one) => one.writes.length > 0);
  const crashes = outputs.some(({ type }) => type === 'save');
  const apply = outputs.some((output) => output.type === 'apply' && output.index === 0) ? 1 : 0;
  return {
    ...director.subject,
    canHoldService: director.play.machineOf('n1').service !== undefined,
    dialect: new Dialect(mapping, { ...noShifts, apply }, opaqueLayout),
    has: { elections: true, replication, crashes, snapshots: replication && hasCompacted, random: true },
  };
}
