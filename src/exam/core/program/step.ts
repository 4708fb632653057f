import type { NodeId } from '../../../core/raft/types.ts';
import type { NodeState } from './node-state.ts';
import type { EncodingFlaw, Located, Proposed, ServiceStatus } from './protocol.ts';
import { nameRpc, type Rpc } from './rpc.ts';

/** One step of a node, as the exam understands it. The first entry has index 1. Its `at` is the handler of the input. */
export interface Step extends Located {
  readonly node: NodeId;
  readonly atUs: number;
  /** The node's own clock. */
  readonly clockMs: number;
  readonly input: StepInput;
  /** In their order. A crash ends them early. */
  readonly outputs: readonly StepOutput[];
  readonly before: NodeState;
  readonly after: NodeState;
  /** The parts of `after` that the node reported. The others are inferred, so no verdict may rest on them. */
  readonly reported: Partial<NodeState>;
  /** The log in its events is reported, or read from its fields. Otherwise that log is inferred from messages. */
  readonly showsLog?: boolean;
  /** The node crashed while it saved. */
  readonly isCutShort: boolean;
  /** If it is cut short: the save that has failed, from 1, and how many the whole step has. */
  readonly crash?: { readonly save: number; readonly saves: number } | undefined;
  /** Its service was held when the step began, so the node may have been unable to act on its inputs. */
  readonly wasServiceHeld?: boolean;
}

export type StepInput =
  | { readonly type: 'start' | 'wake' | 'service' }
  | {
      readonly type: 'message';
      readonly from: NodeId;
      readonly rpc: Rpc;
      /** As the program wrote it. */
      readonly body?: unknown;
      readonly messageId: string;
      /** The term of the request that this reply answers, if that is certain. */
      readonly requestTerm: number | undefined;
    }
  | { readonly type: 'propose'; readonly command: string }
  | { readonly type: 'snapshot'; readonly index: number; readonly data: string };

export interface Send extends Located {
  readonly type: 'send';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly rpc: Rpc;
  /** As the program wrote it. */
  readonly body?: unknown;
  /** The request that this reply answers, if that is certain. */
  readonly request: Rpc | undefined;
  /** Without a sure request: those that it can answer. Absent if it can be any that the receiver has sent. */
  readonly possibleRequests?: readonly Rpc[];
  /** Undefined if the network has lost the message at once. */
  readonly flight?: { readonly messageId: string; readonly dueUs: number } | undefined;
}

export type StepOutput = Located & Effect;

type Effect =
  | Send
  | Proposed
  | EncodingFlaw
  | ServiceStatus
  /** Only the disk of a Go lab has a known place for the snapshot, which is in base64. */
  | { readonly type: 'save'; readonly snapshot?: string }
  /** The last save has removed the snapshot from the disk. */
  | { readonly type: 'erase' }
  | {
      readonly type: 'apply';
      readonly index: number;
      readonly command: string | undefined;
      readonly skipsNothing?: boolean;
      /** The index that the service has got, if it counts only writes. `Start` counts in that way, too. */
      readonly serviceIndex?: number;
    }
  /** The node's own service has made a snapshot. */
  | { readonly type: 'compact'; readonly index: number; readonly data: string }
  | { readonly type: 'restore'; readonly index: number; readonly data: unknown };

export function sendsOf({ outputs }: Pick<Step, 'outputs'>): readonly Send[] {
  return outputs.filter((output) => output.type === 'send');
}

/** The snapshot that the node's service has made in this step. */
export function snapshotIn({
  input,
  outputs,
}: Pick<Step, 'input' | 'outputs'>): { readonly index: number; readonly data: string } | undefined {
  return outputs.find((output) => output.type === 'compact') ?? (input.type === 'snapshot' ? input : undefined);
}

/** The message that the step handles. */
export function rpcIn({ input }: Pick<Step, 'input'>): Rpc | undefined {
  return input.type === 'message' ? input.rpc : undefined;
}

/** Returns true if the step sends a reply that may be to an earlier input. */
export function answersLate(step: Step): boolean {
  return sendsOf(step).some(
    ({ rpc, request }) => rpc.kind.endsWith('-reply') && (request === undefined || request !== rpcIn(step)),
  );
}

/** Begins a sentence: "When n2 starts". */
export function describeInput(node: NodeId, input: StepInput): string {
  switch (input.type) {
    case 'start':
      return `When ${node} starts`;
    case 'wake':
      return `When the timer of ${node} ends`;
    case 'service':
      return `When the service of ${node} is released`;
    case 'message':
      return `When ${node} gets ${nameRpc(input.rpc)} from ${input.from}`;
    case 'propose':
      return `When ${node} gets the write ${input.command}`;
    case 'snapshot':
      return `When ${node} gets a snapshot up to entry ${input.index} from its service`;
  }
}
