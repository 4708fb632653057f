import type { ClientReply, RequestOutcome } from '../../../../src/core/kv/client-message.ts';
import type { Operation } from '../../../../src/core/kv/command.ts';
import { parseCommand } from '../../../../src/core/kv/parse-command.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import type { Logged, Recording, Step } from './recording.ts';

/** A message that a client has sent, and the first reply of that node before the next one. */
export interface Attempt {
  readonly step: Step;
  readonly to: NodeId;
  reply?: ClientReply;
  /** A person has ended it. `by-hand`: no timer has run meanwhile. */
  resent?: 'by-hand' | 'after-clock';
}

/** All that became of one request, on the network and in the logs. */
export interface Trail {
  readonly step: Step;
  readonly client: string;
  readonly operation: Operation;
  readonly attempts: Attempt[];
  /** Empty for a read. */
  readonly appends: Logged[];
  readonly applied: Recording['applied'];
  /** The client has told its caller. */
  end?: { readonly step: Step; readonly outcome: RequestOutcome };
}

const known = new WeakMap<Recording, ReadonlyMap<string, Trail>>();

/** By the id of the request. */
export function trailsOf(recording: Recording): ReadonlyMap<string, Trail> {
  const trails = known.get(recording) ?? followRequests(recording);
  known.set(recording, trails);
  return trails;
}

function followRequests({ steps, events, stepOf, appends, applied }: Recording): ReadonlyMap<string, Trail> {
  const trails = new Map<string, Trail>();
  const writes = new Map<string | undefined, Trail>();
  for (const step of steps) {
    const { action, received, sent } = step;
    if (action?.type === 'request') {
      trails.set(action.requestId, {
        step,
        client: action.client,
        operation: action.operation,
        attempts: [],
        appends: [],
        applied: [],
      });
    }
    if (received?.message.type === 'client-reply') {
      const trail = trails.get(received.message.requestId);
      const attempt = trail?.attempts.at(-1);
      if (trail?.client === received.to && trail.end === undefined && attempt?.to === received.from) {
        attempt.reply ??= received.message;
      }
    }
    for (const { from, to, message, isCopy } of sent) {
      const trail = 'requestId' in message ? trails.get(message.requestId) : undefined;
      if (trail?.client !== from || isCopy) continue;
      const last = trail.attempts.at(-1);
      if (last !== undefined && action?.type === 'resend') {
        last.resent = steps.slice(last.step.number, step.number).every(({ after }) => after.world.byHand === true)
          ? 'by-hand'
          : 'after-clock';
      }
      trail.attempts.push({ step, to });
      if (message.type === 'client-request' && trail.operation.type !== 'get') {
        writes.set(identify(message.command), trail);
      }
    }
    for (let index = step.firstIndex; stepOf[index] === step; index += 1) {
      const event = events[index]?.event;
      if (event?.type !== 'request-ended') continue;
      const trail = trails.get(event.requestId);
      if (trail !== undefined) trail.end = { step, outcome: event.outcome };
    }
  }
  const findWrite = ({ entry }: Logged): Trail | undefined =>
    entry.type === 'command' ? writes.get(identify(entry.command)) : undefined;
  for (const one of appends) findWrite(one)?.appends.push(one);
  for (const one of applied) findWrite(one)?.applied.push(one);
  return trails;
}

function identify(value: unknown): string | undefined {
  const command = parseCommand(value);
  return command && `${command.client}/${command.sequence}`;
}
