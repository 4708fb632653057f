import type { NodeId } from '../../../core/raft/types.ts';
import type { Rpc } from '../program/rpc.ts';
import { sendsOf, type Step } from '../program/step.ts';
import type { Finding } from './exam-rules.ts';

/** Enough for two rounds of a loop with two requests. */
const MAX_MESSAGES = 8;

interface Message {
  readonly messageId: string | undefined;
  readonly atUs: number;
  readonly rpc: Rpc;
}

/** The same for the messages that one loop repeats, although terms rise and logs grow. */
function formOf({ rpc }: Message): string {
  if (rpc.kind === 'append') return `append after ${rpc.prev?.index}, ${rpc.entries.length > 0}`;
  return `${rpc.kind} ${('isSuccess' in rpc && rpc.isSuccess) || ('isGranted' in rpc && rpc.isGranted)}`;
}

/**
 * Picks the messages between a stuck node and its peer that show a stall, and ends the run after them.
 * They begin at `fromUs`. By default that is the start of the loop: from there on, all messages are like those of the later half.
 */
export function showStuck(
  steps: readonly Step[],
  node: NodeId,
  peer: NodeId,
  fromUs?: number,
): Pick<Finding, 'stuck' | 'untilUs'> {
  const messages = steps.filter((step) => step.node === node).flatMap((step) => messagesWith(peer, step));
  const loop = new Set(messages.slice(Math.floor(messages.length / 2)).map(formOf));
  const later =
    fromUs === undefined
      ? messages.slice(messages.map((message) => loop.has(formOf(message))).lastIndexOf(false) + 1)
      : messages.filter(({ atUs }) => atUs >= fromUs);
  const start = Math.max(
    0,
    later.findIndex(({ rpc }) => !rpc.kind.endsWith('-reply')),
  );
  const shown = later.slice(start, start + MAX_MESSAGES);
  return {
    stuck: { node, messageIds: shown.flatMap(({ messageId }) => messageId ?? []) },
    untilUs: shown.at(-1)?.atUs,
  };
}

function messagesWith(peer: NodeId, step: Step): readonly Message[] {
  const { input, atUs } = step;
  const sent = sendsOf(step).filter(({ to }) => to === peer);
  return [
    ...(input.type === 'message' && input.from === peer ? [{ messageId: input.messageId, atUs, rpc: input.rpc }] : []),
    ...sent.map(({ flight, rpc }) => ({ messageId: flight?.messageId, atUs, rpc })),
  ];
}
