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
export interface ObservedLife {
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

const known = new WeakMap<Recording, ReadonlyMap<string, ObservedLife>>();

/** By the id of the request. */
export function livesOf(recording: Recording): ReadonlyMap<string, ObservedLife> {
  const lives = known.get(recording) ?? followRequests(recording);
  known.set(recording, lives);
  return lives;
}

function followRequests({ steps, events, stepOf, appends, applied }: Recording): ReadonlyMap<string, ObservedLife> {
  const lives = new Map<string, ObservedLife>();
  const writes = new Map<string | undefined, ObservedLife>();
  for (const step of steps) {
    const { action, received, sent } = step;
    if (action?.type === 'request') {
      lives.set(action.requestId, {
        step,
        client: action.client,
        operation: action.operation,
        attempts: [],
        appends: [],
        applied: [],
      });
    }
    if (received?.message.type === 'client-reply') {
      const life = lives.get(received.message.requestId);
      const attempt = life?.attempts.at(-1);
      if (life?.client === received.to && life.end === undefined && attempt?.to === received.from) {
        attempt.reply ??= received.message;
      }
    }
    for (const { from, to, message, isCopy } of sent) {
      const life = 'requestId' in message ? lives.get(message.requestId) : undefined;
      if (life?.client !== from || isCopy) continue;
      const last = life.attempts.at(-1);
      if (last !== undefined && action?.type === 'resend') {
        last.resent = steps.slice(last.step.number, step.number).every(({ after }) => after.world.byHand === true)
          ? 'by-hand'
          : 'after-clock';
      }
      life.attempts.push({ step, to });
      if (message.type === 'client-request' && life.operation.type !== 'get') {
        writes.set(identify(message.command), life);
      }
    }
    for (let index = step.firstIndex; stepOf[index] === step; index += 1) {
      const event = events[index]?.event;
      if (event?.type !== 'request-ended') continue;
      const life = lives.get(event.requestId);
      if (life !== undefined) life.end = { step, outcome: event.outcome };
    }
  }
  const findWrite = ({ entry }: Logged): ObservedLife | undefined =>
    entry.type === 'command' ? writes.get(identify(entry.command)) : undefined;
  for (const one of appends) findWrite(one)?.appends.push(one);
  for (const one of applied) findWrite(one)?.applied.push(one);
  return lives;
}

function identify(value: unknown): string | undefined {
  const command = parseCommand(value);
  return command && `${command.client}/${command.sequence}`;
}
