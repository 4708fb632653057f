import * as v from 'valibot';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Send } from '../program/step.ts';

const envelopeSchema = v.looseObject({ dest: v.string(), body: v.record(v.string(), v.unknown()) });

/** A line of Maelstrom's protocol. Its `src` says nothing about the sender, because nodes forward requests unchanged. */
export type Envelope = v.InferOutput<typeof envelopeSchema>;

export type Body = Envelope['body'];

/** Returns undefined if the line is no message. */
export function parseEnvelope(line: string): Envelope | undefined {
  try {
    const parsed = v.safeParse(envelopeSchema, JSON.parse(line));
    return parsed.success ? parsed.output : undefined;
  } catch {
    return undefined;
  }
}

/** A message from one node to another. */
export interface Message extends Send {
  readonly id: string;
  readonly body: Body;
  /** The text for the input of its receiver. */
  readonly line: string;
}

export type MessageFilter = (message: Message) => boolean;

export function othersThan(nodes: readonly NodeId[], ...left: readonly NodeId[]): readonly NodeId[] {
  return nodes.filter((node) => !left.includes(node));
}
