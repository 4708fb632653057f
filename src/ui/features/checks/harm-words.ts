import { durationOf, pluralize, shown } from '../../../core/base/text.ts';
import type { AppliedEntry, ClientRequest, Harm, RunResult, Stall } from '../../../core/check/harm/harm.ts';
import type { OperationResult } from '../../../core/kv/command.ts';
import { assertUnreachable } from '../../../core/raft/types.ts';
import { describeResult } from '../../../core/timeline/describe/describe-message.ts';
import { chipLabel } from '../../../play/narration/names/followed-writes.ts';

/** A few words, and the facts behind them. */
export interface HarmWords {
  readonly title: string;
  readonly text: string;
}

const missedGoals = {
  write: 'no write commits',
  read: 'no read is answered',
  transfer: 'no new leadership transfer succeeds',
} as const;

const reachedGoals = {
  write: 'A write commits',
  read: 'A read is answered',
  transfer: 'A leadership transfer succeeds',
} as const;

export function describeHarm(harm: Harm): HarmWords {
  switch (harm.type) {
    case 'two-leaders':
      return {
        title: 'Two leaders in one term',
        text: `${harm.leaders[0]} and ${harm.leaders[1]} are both elected in term ${harm.term}.`,
      };
    case 'lost-write': {
      const write = nameOf(harm.write);
      const promise = harm.isRead ? `A client has read ${write}` : `A client was told that ${write} is committed`;
      return {
        title: harm.isRead ? 'A committed write is lost' : 'An acknowledged write is lost',
        text: `${promise}, but the leader ${harm.leader} commits another entry at its index ${harm.index}.`,
      };
    }
    case 'applied-twice': {
      const { node, write, indexes, value } = harm;
      const effect =
        write.operation.type === 'append' && value !== undefined ? ` The key now holds ${shown(value)}.` : '';
      return {
        title: 'A write is applied twice',
        text: `${nameOf(write)} took effect at index ${indexes[0]}, and ${node} applies it again at index ${indexes[1]}.${effect}`,
      };
    }
    case 'wrong-answer': {
      const { request, result, after } = harm;
      const earlier = after === undefined ? '' : `, after ${nameOf(after)} was acknowledged`;
      return {
        title: 'A client gets a wrong answer',
        text: `${describeAnswer(request, result)}${earlier}. No order of the requests explains that.`,
      };
    }
    case 'different-commands':
      return {
        title: 'Two nodes apply different commands',
        text: `At index ${harm.index}, ${harm.applied.map(describeApplied).join(' and ')}.`,
      };
    case 'failed-check':
      return {
        title: harm.invariant === 'no-halt' ? 'A node reaches a state that Raft rules out' : 'A safety check fails',
        text: `${harm.description} ${describeStall(harm.stall)}`,
      };
    case 'stall':
      return { title: 'The cluster stalls', text: describeStall(harm) };
    default:
      return assertUnreachable(harm);
  }
}

function describeApplied({ node, entry, operation }: AppliedEntry): string {
  return `${node} applies ${operation === undefined ? `a ${entry.type} entry` : nameOf({ operation })}`;
}

function describeStall({ goal, forUs, elections }: Stall): string {
  const leaders = elections < 2 ? '' : ` It elects a leader ${pluralize(elections, 'time')}.`;
  return `The network is healthy, but ${missedGoals[goal]} in ${durationOf(forUs)}.${leaders}`;
}

/** Tells what becomes of the same term or request if the rule is in place. */
export function describeWithRule(harm: Harm, result: RunResult): HarmWords {
  if (result.harm !== undefined) return describeHarm(result.harm);
  if (!result.isDecided) return { title: 'Unknown', text: 'The requests have too many orders to check them all.' };
  return { title: 'No harm', text: describeAbsence(harm, result) };
}

function describeAbsence(harm: Harm, { leaders, results, recoveryUs }: RunResult): string {
  switch (harm.type) {
    case 'two-leaders': {
      const leader = leaders.find(({ term }) => term === harm.term);
      return leader === undefined ? `No node wins term ${harm.term}.` : `Only ${leader.node} wins term ${harm.term}.`;
    }
    case 'lost-write': {
      const write = nameOf(harm.write);
      const result = results.get(harm.requestId);
      if (harm.isRead) {
        const read = { ...harm.write, operation: { type: 'get', key: harm.write.operation.key } } as const;
        return `${describeAnswer(read, result)}. No client sees a write that is lost later.`;
      }
      return result?.type === 'ok'
        ? `${write} is acknowledged, and no leader commits another entry in its place.`
        : `${write} is not acknowledged, so no client relies on it.`;
    }
    case 'applied-twice':
      return 'No write is applied twice.';
    case 'wrong-answer': {
      const { request, requestId, after } = harm;
      const result = results.get(requestId);
      const answer = describeAnswer(request, result);
      if (result === undefined) return `${answer}, instead of a wrong one.`;
      return after === undefined || results.has(after.requestId)
        ? `${answer}. One order of the requests explains all answers.`
        : `${answer}. That is correct, because ${nameOf(after)} is not acknowledged.`;
    }
    case 'different-commands':
      return `No two nodes apply different commands at index ${harm.index}, or at any other.`;
    case 'failed-check':
      return describeRecovery(harm.stall, recoveryUs);
    case 'stall':
      return describeRecovery(harm, recoveryUs);
    default:
      return assertUnreachable(harm);
  }
}

function describeRecovery({ goal }: Stall, recoveryUs = 0): string {
  return `${reachedGoals[goal]} ${durationOf(recoveryUs)} after the network heals.`;
}

function nameOf({ operation }: Pick<ClientRequest, 'operation'>): string {
  const name = chipLabel(operation);
  return operation.type === 'set' ? name : `“${name}”`;
}

function describeAnswer(request: ClientRequest, result: OperationResult | undefined): string {
  const { type, key } = request.operation;
  const subject = type === 'get' ? `The read of ${shown(key)}` : `The request ${nameOf(request)}`;
  if (result === undefined) return `${subject} gets no result`;
  if (type !== 'get' || result.type !== 'ok') return `${subject} is answered “${describeResult(result)}”`;
  return result.value === undefined ? `${subject} finds no value` : `${subject} returns ${shown(result.value)}`;
}
