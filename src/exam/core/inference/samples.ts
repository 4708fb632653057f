import type { NodeId } from '../../../core/raft/types.ts';
import { answeredIdOf, requestIdOf } from '../program/open-requests.ts';
import { unwrap, type Unwrapped } from '../program/rpc.ts';
import { sendsOf, snapshotIn } from '../program/step.ts';
import type { Phase, Probe } from './probe.ts';

/** A command of the probe. */
export interface Write {
  readonly command: string;
  readonly leader: NodeId;
  readonly atUs: number;
  /** The term that its leader reported. */
  readonly term: number | undefined;
  /** Its index for the service. If no node applies it, its number among the writes. */
  index: number;
  readonly appliers: Set<NodeId>;
  /** Nodes have applied it at different indexes. */
  isDisputed?: true;
}

/** What is certain about a node without a look at its messages. */
interface Sender {
  /** Undefined if it does not report them. */
  readonly term: number | undefined;
  readonly firstTerm: number | undefined;
  readonly leads: boolean | undefined;
  readonly applied: Write | undefined;
  /** The last write that was given or sent to it. */
  readonly received: Write | undefined;
  /** The last write in its snapshot. */
  readonly compacted: Write | undefined;
}

/** A message of the probe, with the facts at its moment. */
export interface Sample extends Unwrapped {
  readonly body: unknown;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly atUs: number;
  readonly phase: Phase;
  /** Its sender is the node that the phase is about. */
  readonly isStaged: boolean;
  readonly sender: Sender;
  /** The reported term of its sender has risen in this step. */
  readonly isNewTerm: boolean;
  readonly writes: readonly Write[];
  /** The request whose id it names. Without an id, the last message from its receiver, unless the sender has sent one back since. */
  readonly after: Sample | undefined;
  /** The last write that its sender had before `after` arrived. */
  readonly had: Write | undefined;
}

export interface Samples {
  readonly messages: readonly Sample[];
  readonly writes: readonly Write[];
}

const newSender: Sender = {
  term: undefined,
  firstTerm: undefined,
  leads: undefined,
  applied: undefined,
  received: undefined,
  compacted: undefined,
};

/** The writes whose commands are anywhere in a value. */
export function writesIn(value: unknown, writes: readonly Write[]): readonly Write[] {
  const text = JSON.stringify(value ?? null);
  return text.includes('=') ? writes.filter(({ command }) => text.includes(`"${command}"`)) : [];
}

export function collectSamples({ director, phases }: Probe): Samples {
  const messages: Sample[] = [];
  const writes: Write[] = [];
  const senders = new Map<NodeId, Sender>();
  const flying = new Map<string, Sample>();
  const unanswered = new Map<string, Pick<Sample, 'after' | 'had'>>();
  for (const [place, step] of director.play.steps.entries()) {
    const { node, input, atUs } = step;
    const before = senders.get(node) ?? newSender;
    const term = step.reported.term ?? before.term;
    let { applied, received } = before;
    if (input.type === 'propose') {
      received = { command: input.command, leader: node, atUs, term, index: writes.length + 1, appliers: new Set() };
      writes.push(received);
    }
    if (input.type === 'message') {
      const after = flying.get(input.messageId);
      unanswered.set(`${node}/${input.from}`, { after, had: received });
      const id = requestIdOf(input.body);
      if (id !== undefined) unanswered.set(`${node}/${input.from}/${id}`, { after, had: received });
      received = after?.writes.at(-1) ?? received;
    }
    for (const output of step.outputs) {
      const write = output.type === 'apply' ? writes.find(({ command }) => command === output.command) : undefined;
      if (write === undefined || output.type !== 'apply') continue;
      if (write.appliers.size === 0) write.index = output.index;
      else if (write.index !== output.index) write.isDisputed = true;
      write.appliers.add(node);
      applied = write;
    }
    const snapshot = snapshotIn(step);
    const compacted = snapshot === undefined ? before.compacted : writes.find(({ index }) => index === snapshot.index);
    const leads = director.play.machineOf(node).reportsRole ? step.after.role === 'leader' : undefined;
    const sender = { term, firstTerm: before.firstTerm ?? term, leads, applied, received, compacted };
    senders.set(node, sender);
    for (const { to, body, flight } of sendsOf(step)) {
      const { phase = 'alone', sender: staged } = phases.filter(({ from }) => from <= place).at(-1) ?? {};
      const { after, had } =
        unanswered.get(`${node}/${to}/${answeredIdOf(body) ?? ''}`) ?? unanswered.get(`${node}/${to}`) ?? {};
      const unwrapped = unwrap(body, director.subject.dialect);
      const moment = { atUs, phase, isStaged: staged === node, isNewTerm: (term ?? 0) > (before.term ?? Infinity) };
      const sample = {
        body,
        from: node,
        to,
        sender,
        after,
        had,
        writes: writesIn(unwrapped.args, writes),
        ...moment,
        ...unwrapped,
      };
      unanswered.delete(`${node}/${to}`);
      messages.push(sample);
      if (flight !== undefined) flying.set(flight.messageId, sample);
    }
  }
  return { messages, writes };
}
